// Pull requests: they live as long as the program.
import { told } from '../stand_in.mjs';
import { answer, invalid, notFound, refusal } from './answers.mjs';

const all = []; // { repository, number, title, body, head, base, state, merged, looks, … }

async function describe(pull, url) {
  const { repository, head, base, looks, ...rest } = pull;
  const end = async (branch, sha) => ({
    ref: branch,
    label: `${repository.name.split('/')[0]}:${branch}`,
    sha: sha ?? (await repository.head(branch)),
  });
  const address = `${url.origin}/${repository.name}/pull/${pull.number}`;
  return { ...rest, html_url: address, head: await end(head, pull.head_sha), base: await end(base) };
}

export async function create(repository, { url, value }) {
  const { title, head: given, base, body = null, draft = false } = value;
  const wrong = (error) => invalid('PullRequest', error);
  if (!title) return wrong({ field: 'title', code: 'missing_field' });
  const [owner] = repository.name.split('/');
  const head = given?.replace(`${owner}:`, '');
  for (const [field, branch] of Object.entries({ head, base })) {
    if (!branch || !(await repository.head(branch))) return wrong({ field, code: 'invalid' });
  }
  const isSame = (pull) => pull.repository.name === repository.name && pull.head === head && pull.base === base;
  if (all.some((pull) => isSame(pull) && pull.state === 'open')) {
    return wrong({ code: 'custom', message: `A pull request already exists for ${owner}:${head}.` });
  }
  if ((await repository.git(['rev-list', '--count', `refs/heads/${base}..refs/heads/${head}`])) === '0') {
    return wrong({ code: 'custom', message: `No commits between ${base} and ${head}` });
  }
  const number = all.filter((pull) => pull.repository.name === repository.name).length + 1;
  const pull = {
    repository,
    number,
    title,
    body,
    draft,
    head,
    base,
    state: 'open',
    merged: false,
    merged_at: null,
    looks: 0,
  };
  all.push(pull);
  return answer(201, await describe(pull, url));
}

const find = (repository, number) =>
  all.find((pull) => pull.repository.name === repository.name && pull.number === Number(number));

export async function list(repository, { url }) {
  const { state = 'open', head, base } = Object.fromEntries(url.searchParams);
  const [owner] = repository.name.split('/');
  const fits = (pull) =>
    pull.repository.name === repository.name &&
    ['all', pull.state].includes(state) &&
    (!head || head === `${owner}:${pull.head}`) &&
    (!base || base === pull.base);
  return answer(
    200,
    await Promise.all(
      all
        .filter(fits)
        .reverse()
        .map((pull) => describe(pull, url)),
    ),
  );
}

/// Merges as the button does, or as told.json says, and returns whether it could.
async function join(pull, title = `Merge pull request #${pull.number} from ${pull.head}`) {
  const { repository, base, head } = pull;
  const [onto, from] = [await repository.head(base), await repository.head(head)];
  const tree = from && (await repository.read('merge-tree', '--write-tree', onto, from));
  if (!tree) return false;
  const names = ['AUTHOR', 'COMMITTER'].flatMap((who) => [
    [`GIT_${who}_NAME`, 'Operator'],
    [`GIT_${who}_EMAIL`, 'operator@example.com'],
  ]);
  const { merge = 'merge', delete_branch: isDeleted } = told();
  const parents = merge === 'squash' ? ['-p', onto] : ['-p', onto, '-p', from];
  const words = ['commit-tree', tree, ...parents, '-F', '-'];
  const commit = await repository.git(words, { env: Object.fromEntries(names), input: title });
  if (!(await repository.move(base, onto, commit))) return false;
  if (isDeleted) await repository.git(['update-ref', '-d', `refs/heads/${head}`]);
  const merged_at = new Date().toISOString();
  Object.assign(pull, { state: 'closed', merged: true, merged_at, merge_commit_sha: commit, head_sha: from });
  return true;
}

export async function read(repository, { url }, number) {
  const pull = find(repository, number);
  if (!pull) return notFound();
  pull.looks++;
  if (pull.state === 'open' && pull.looks >= (told().merged_at_look ?? Infinity)) await join(pull);
  return answer(200, await describe(pull, url));
}

export async function change(repository, { url, value }, number) {
  const pull = find(repository, number);
  if (!pull) return notFound();
  const { title = pull.title, body = pull.body, state = pull.state } = value;
  if (state !== 'closed' && pull.merged) return invalid('PullRequest', { field: 'state', code: 'invalid' });
  Object.assign(pull, { title, body, state });
  return answer(200, await describe(pull, url));
}

export async function merge(repository, { value }, number) {
  const pull = find(repository, number);
  if (!pull) return notFound();
  const head = await repository.head(pull.head);
  if (value.sha && value.sha !== head) return refusal(409, 'Head branch was modified. Review and try the merge again.');
  if (pull.state !== 'open' || !(await join(pull, value.commit_title))) {
    return refusal(405, 'Pull Request is not mergeable');
  }
  return answer(200, { sha: pull.merge_commit_sha, merged: true, message: 'Pull Request successfully merged' });
}
