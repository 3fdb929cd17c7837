// Repositories and their branches.
import { answer, notFound, refusal } from './answers.mjs';

export async function readRepository(repository, { url }) {
  const default_branch = await repository.defaultBranch();
  const clone_url = `${url.origin}/${repository.name}.git`;
  return answer(200, { full_name: repository.name, private: true, default_branch, clone_url });
}

export async function read(repository, _, branch) {
  const sha = await repository.head(branch);
  return sha ? answer(200, { name: branch, commit: { sha } }) : notFound('Branch not found');
}

const refOf = (branch, sha) => ({ ref: `refs/heads/${branch}`, object: { type: 'commit', sha } });

export async function readRef(repository, _, branch) {
  const sha = await repository.head(branch);
  return sha ? answer(200, refOf(branch, sha)) : notFound();
}

export async function create(repository, { value: { ref = '', sha } }) {
  const [, branch] = /^refs\/heads\/(.+)$/.exec(ref) ?? [];
  if (!branch) return refusal(422, "Reference name must start with 'refs/heads/'");
  if (await repository.head(branch)) return refusal(422, 'Reference already exists');
  if (!(await repository.move(branch, undefined, sha))) return refusal(422, 'Object does not exist');
  return answer(201, refOf(branch, sha));
}

export async function remove(repository, _, branch) {
  if (!(await repository.head(branch))) return refusal(422, 'Reference does not exist');
  await repository.git(['update-ref', '-d', `refs/heads/${branch}`]);
  return answer(204);
}
