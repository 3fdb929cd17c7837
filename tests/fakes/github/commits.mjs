// Commits, and what only a test knows: how their checks went, and which secrets workflows have.
import { told } from '../stand_in.mjs';
import { answer, notFound, pageOf, refusal } from './answers.mjs';

/// Lets `handle` answer about the commit that a branch, a tag or a sha names.
const withCommit = (handle) => async (repository, { url }, ref) => {
  const sha = await repository.commit(ref);
  return sha ? handle(sha, repository, url) : refusal(422, `No commit found for SHA: ${ref}`);
};

export const read = withCommit(async (sha, repository) =>
  answer(200, { sha, commit: { message: await repository.git(['log', '-1', '--format=%B', sha]) } }),
);

export const readStatus = withCommit((sha, _, url) => {
  const { statuses = [] } = told();
  const has = (...states) => statuses.some(({ state }) => states.includes(state));
  const state = has('failure', 'error') ? 'failure' : has('pending') || statuses.length === 0 ? 'pending' : 'success';
  return answer(200, { sha, state, statuses: pageOf(statuses, url), total_count: statuses.length });
});

export const listChecks = withCommit((_sha, _repository, url) => {
  const { check_runs = [] } = told();
  return answer(200, { check_runs: pageOf(check_runs, url), total_count: check_runs.length });
});

const namesOf = (key) => (told()[key] ?? []).map((name) => ({ name }));

export function readSecret(_repository, _asked, name) {
  const secret = namesOf('secrets').find((its) => its.name === name);
  return secret ? answer(200, secret) : notFound();
}

export function listOrganizationSecrets(_repository, { url }) {
  const secrets = namesOf('organization_secrets');
  return answer(200, { secrets: pageOf(secrets, url), total_count: secrets.length });
}
