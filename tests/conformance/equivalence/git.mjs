// git.push and git.clone beside git.
import { recipeOf, rejected } from '../comparison.mjs';

export const systems = {
  /** Creates the commits and tags v1 and v2, a remote that has both, and an empty second repository. */
  git: () => (project) => project.sh(`git config --global user.name Ada; git config --global user.email ada@example.com
    git init -q --bare -b main origin.git; git init -q --bare second.git; git init -q -b main work; cd work
    for tag in v1 v2; do echo $tag >version; git add version; git commit -qm $tag; git tag -am $tag $tag; done
    git remote add origin ../origin.git; git push -q origin main v1 v2`),
};

function push(refspec, { before = ':' } = {}) {
  return async (project) => {
    await project.sh(`cd work; ${before}`);
    return rejected(project, {
      module: 'git',
      direct: `git -C work push origin '${refspec}'`,
      call: `git.push { '${refspec}', folder = 'work' }`,
      state: () => project.sh(`for remote in *.git; do git -C $remote for-each-ref --format="$remote %(refname) %(subject)"; done`),
    });
  };
}

/** The second call updates the clone of the first. */
function cloneTwice(flags, { fails, options = '' } = {}) {
  const call = `git.clone('origin.git', 'copy', { flags = { '${flags.join("', '")}' }, ${options} })`;
  const forgetRun = `git.run { 'config', 'runbook.run', 'earlier', folder = 'copy' }`;
  return (project) => ({
    direct: `git clone ${flags.join(' ')} origin.git copy`,
    recipe: recipeOf('git', `${call} ${forgetRun} ${call}`),
    state: async () => project.exists('copy') && [project.read('copy/version'), await project.sh('git -C copy tag')],
    fails,
  });
}

const SECOND_URL = `git commit -qm v3 --allow-empty; ln -s /bin/false ../second.git/hooks/pre-receive
  for name in origin second; do git remote set-url --add --push origin ../$name.git; done`;
const DECLINING_HOOK = 'ln -s /bin/false .git/hooks/pre-push';
const CREATED_BY_PUSH = `git remote set-url origin ../new.git
  git config remote.origin.receivepack 'git init -q --bare ../new.git; git-receive-pack'`;

export const git = {
  'git: a push of an older commit': push('v1^{}:main'),
  'git: a forced push of an older commit': push('+v1^{}:main'),
  'git: a second push URL declines': push('main', { before: SECOND_URL }),
  'git: another tag of the same commit': push('v2', { before: 'git tag -fam corrected v2' }),
  'git: a pre-push hook declines': push('main', { before: DECLINING_HOOK }),
  'git: a push creates the repository': push('main', { before: CREATED_BY_PUSH }),
  'git: clone --branch': cloneTwice(['--branch', 'v1']),
  'git: clone --no-tags': cloneTwice(['--no-tags']),
  'git: clone --branch with another ref': cloneTwice(['-b', 'v1'], { options: `ref = 'main'`, fails: /overrides --branch v1/ }),
  'git: clone --no-checkout': cloneTwice(['--no-checkout'], { fails: /--no-checkout/ }),
};
