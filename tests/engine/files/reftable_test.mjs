// The Git checks of a resume in repositories of the reftable format. Needs `sh tests/real/setup.sh git`.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { cache } from '../../support/project.mjs';
import { APPROVE, CiJobs, COMMIT } from '../cli/ci_jobs.mjs';

/** Runs the script in a job that stops at a gate. */
async function gated(t, script) {
  const ci = await CiJobs.create(t, `shell('prepare', '${script}')\ngate 'go'`);
  ci.install('git', `GIT_DEFAULT_REF_FORMAT=reftable exec '${cache}/conda/git/bin/git' "$@"`);
  await ci.job(10, 'run', 'r.lua');
  assert.ok(ci.exists('work/.git/reftable'));
  return ci;
}

test("another commit stops the resume, and the run's commit does not", async (t) => {
  const ci = await gated(t, 'cat app.yaml');
  await ci.clone(COMMIT);
  assert.match(await ci.here(12, ...APPROVE), /RB1235/);
  assert.doesNotMatch(await ci.job(0, ...APPROVE), /warning/);
});

test('the stop names another branch', async (t) => {
  const ci = await gated(t, ':');
  await ci.clone('git switch -qc experiment');
  assert.match(await ci.here(12, ...APPROVE), /last ran on the branch \w+, but this checkout is on the branch experiment/);
});

test("a checkout needs the run's commit and tag", async (t) => {
  const ci = await gated(t, `${COMMIT}; git tag v1`);
  await ci.sh('mv work first');
  assert.match(await ci.job(12, ...APPROVE), /lacks the run's commit .* lacks the run's tag v1/);
  await ci.clone('git pull -q --tags ../first');
  await ci.here(0, ...APPROVE);
});
