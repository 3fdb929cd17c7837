// Everyday interruptions of three complete procedures.
import { CHECKOUTS, SAME_DIRECTORY } from '../../../support/resume_place.mjs';
import { playAll } from './operator.mjs';
import { check, once, repeatable } from './recipe.mjs';

// An application is deployed from a checkout on its server. Like npm, its tools list the project root.
const deployment = ({ pull = 'git pull -q --ff-only', bundle = 'web' } = {}) => ({
  files: {
    'tools/bundle.sh': 'ls >/dev/null; mkdir -p dist; cat "$1"/*.sh >"dist/$1"; sh -n "dist/$1"',
    'tools/migrate.sh': `ls >/dev/null; srv health || exit
      for file in sql/*; do grep -q "$file" servers/db || { grep -q table "$file" && echo "$file" >>servers/db; } || exit; done`,
    'tools/update.sh': 'git fetch -q\ngit pull -q --ff-only',
    'src/main.sh': 'v1', 'web/main.sh': 'v1', 'sql/1.sql': 'create table a',
  },
  steps: [
    repeatable('pull', pull), repeatable('migrate', 'sh tools/migrate.sh'), repeatable('server', 'sh tools/bundle.sh src'),
    repeatable('web', 'sh tools/bundle.sh web'), repeatable('restart', `srv upload dist/${bundle}`), check('check', 'srv health'),
  ],
  before: 'share', isHarmless: true, right: 'has v1 servers/uploaded',
});
const SQL_FIXED = {
  before: 'share; colleague put sql/2.sql "create tabel b"', change: 'put sql/2.sql "create table b"; commit', right: 'has 2.sql servers/db',
};

playAll({
  'a typo in the failed step is fixed': {
    ...deployment({ bundle: 'wbe' }), change: 'sed -i s/wbe/web/ r.lua', outcomes: 'silent silent -',
  },
  'an outage of the database ends': {
    ...deployment(), down: 'health', right: 'has 1.sql servers/db', outcomes: 'silent silent -',
  },
  'a fix of the failed build is pulled': {
    ...deployment(), before: 'share; colleague put web/main.sh "(v2"', change: 'pull put web/main.sh v2', right: 'has v2 servers/uploaded',
    outcomes: 'silent silent silent', places: SAME_DIRECTORY,
  },
  'the README is edited, and an editor leaves a swap file': {
    ...deployment(), down: 'upload', change: 'put README.md More; put src/.main.sh.swp x', outcomes: 'silent silent silent',
  },
  'a second release follows a successful one': {
    ...deployment(), firstExit: 0, change: 'colleague put web/main.sh v2', command: 'runbook run r.lua', right: 'has v2 servers/uploaded',
    outcomes: '- silent -',
  },
  'the next release follows a failed run that was finished by hand': {
    ...deployment(), down: 'upload', change: 'srv upload dist/web; colleague put web/main.sh v2',
    command: 'runbook run r.lua', answer: '--restart', right: 'has v2 servers/uploaded', outcomes: 'asks asks silent',
  },
  'a fix of the failed migration is committed': { ...deployment(), ...SQL_FIXED, outcomes: 'silent silent silent' },
  'a fix of the failed migration is committed after a script has pulled': {
    ...deployment({ pull: 'sh tools/update.sh' }), ...SQL_FIXED, outcomes: 'asks asks silent',
  },
});

// A service is released with make. Like gofmt, its test lists all directories. Like `go build`, its build asks Git for the version.
const SERVICE = {
  files: {
    'main.sh': 'echo v1', 'docs/setup.md': 'Setup',
    Makefile: `.PHONY: test build backup migrate
test:\n\t! grep -r --include='*.sh' --exclude-dir='.?*' ' $$' .
build:\n\tgit status --porcelain; git log -1 --format=%H; install -D main.sh bin/app
backup:\n\tsrv backup
migrate:\n\tsrv migrate`,
  },
  header: "params = { token = param.secret { env = 'TOKEN', @MAY_CHANGE } }", env: 'TOKEN = p.token', variables: { TOKEN: 'first-token' },
  steps: [
    check('test', 'make test'), repeatable('build', 'make build'), repeatable('upload', 'srv upload bin/app'), once('backup', 'make backup'),
    repeatable('pause', 'srv set paused yes'), once('migrate', 'make migrate'), repeatable('release', 'srv release'),
    repeatable('unpause', 'srv set paused no'), once('tag', 'git tag v1'),
  ],
  // Git opens the files of a checkout that is less than a second old.
  before: 'share; git ls-files | xargs touch -d "1 hour ago"; git status -s',
  isHarmless: true,
};
const released = (version) => `has ${version} servers/live && has migrated servers/db && has no servers/paused`;
const RELEASE_FAILED = { ...SERVICE, down: 'release', right: released('v1') };
const NEW_TOKEN = { change: 'put servers/token second-token', newVariables: { TOKEN: 'second-token' }, stopExit: 12 };

playAll({
  'the failed first test is fixed': {
    ...SERVICE, before: 'put main.sh "echo v1 "', change: 'put main.sh "echo v2"; commit', right: released('v2'), outcomes: 'silent silent -',
  },
  'the token expires': { ...RELEASE_FAILED, ...NEW_TOKEN, outcomes: 'asks asks silent', places: SAME_DIRECTORY },
  'runbook is killed during the migration': {
    ...SERVICE, before: 'put servers/signal-migrate KILL', firstExit: 137,
    repair: 'runbook mark @RUN migrate not-done --reason checked && runbook resume', right: released('v1'), outcomes: '- repaired -',
  },
  'the terminal hangs up during the backup': {
    ...SERVICE, before: 'put servers/signal-backup HUP', firstExit: [129, 143], right: released('v1'), outcomes: '- silent -',
  },
  'a page of the documentation is pulled': { ...RELEASE_FAILED, change: 'pull put docs/setup.md More', outcomes: 'asks asks silent' },
  'a colleague continues in another checkout with another token': {
    ...RELEASE_FAILED, ...NEW_TOKEN, change: `new_checkout; ${NEW_TOKEN.change}`, outcomes: '- asks silent',
  },
  'a CI job continues in a new checkout': { ...RELEASE_FAILED, change: 'new_checkout', newVariables: { CI: 'true' }, outcomes: '- silent -' },
  'an edit of the README is pulled': {
    ...RELEASE_FAILED, change: 'pull put README.md More', outcomes: 'silent silent silent', places: SAME_DIRECTORY,
  },
  'new code is pulled after the migration': {
    ...RELEASE_FAILED, isHarmless: false, change: 'pull put main.sh "echo v2"', right: released('v2'), outcomes: 'asks asks silent',
  },
});

// A plan is approved and applied. Like Python, its validator lists the project root.
const INFRASTRUCTURE = {
  files: {
    'infra/main.conf': 'size = 1', 'docs/guide.md': 'Guide', 'tools/validate.sh': 'ls >/dev/null; grep -q = "$1"', 'tools/smoke.sh': 'true',
  },
  steps: [
    check('validate', 'sh tools/validate.sh infra/main.conf'), repeatable('plan', 'cp infra/main.conf servers/plan'), "gate 'go'",
    repeatable('apply', 'srv upload servers/plan'), check('smoke', 'sh tools/smoke.sh'),
  ],
  isHarmless: true, right: 'has 1 servers/uploaded',
};
const APPLY_FAILED = { ...INFRASTRUCTURE, args: '--approve go', down: 'upload' };

playAll({
  'a typo in the configuration is fixed before the plan': {
    ...INFRASTRUCTURE, before: 'put infra/main.conf "size 2"; commit', change: 'put infra/main.conf "size = 2"',
    command: 'runbook resume --approve go', right: 'has 2 servers/uploaded', outcomes: 'silent silent -',
  },
  'the README is edited after the approval': {
    ...APPLY_FAILED, change: 'put README.md More', outcomes: 'silent silent silent', places: CHECKOUTS,
  },
  'a TODO list is pulled before the approval': {
    ...INFRASTRUCTURE, before: 'share', firstExit: 10, change: 'pull put TODO.md More; runbook approve @last go', outcomes: 'silent silent silent',
  },
  'a guide is edited after the approval': { ...APPLY_FAILED, change: 'put docs/guide.md More', outcomes: '- approval approval' },
  'the smoke test is fixed after the approved plan was applied': {
    ...INFRASTRUCTURE, before: 'put tools/smoke.sh false; commit', args: '--approve go', change: 'put tools/smoke.sh true; commit',
    outcomes: '- asks|approval approval',
  },
});
