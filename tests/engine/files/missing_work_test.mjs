// Another checkout never silently lacks the edits, commits, tags or build outputs of a run.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { APPLY, APPROVE, CiJobs, COMMIT, SET_IMAGE } from '../cli/ci_jobs.mjs';

const GATED = `${SET_IMAGE} gate 'go' ${APPLY}`;
const BUMP = `shell('bump', 'echo next >>app.yaml; ${COMMIT}; git tag v2')`;

async function waitingRun(t, recipe, options) {
  const ci = await CiJobs.create(t, recipe, options);
  await ci.job(10, 'run', 'r.lua');
  return ci;
}

async function warningKinds(ci) {
  return JSON.parse(await ci.here(0, 'status', '-o', 'json')).warnings?.map(({ kind }) => kind) ?? [];
}

test('a resume restores outside CI, but asks about a file that was reverted in the same checkout', async (t) => {
  const ci = await waitingRun(t, GATED);
  ci.env.CI = '';
  await ci.job(10, 'resume');
  assert.equal(ci.read('work/app.yaml'), 'shop:2\n');
  await ci.sh('git -C work checkout -q app.yaml');
  assert.match(await ci.here(11, ...APPROVE), /app\.yaml has changed since it was read while "set image" ran/);
  await ci.here(0, ...APPROVE, '--rerun', 'set image', '--reuse', 'go');
  assert.deepEqual(ci.done(), ['shop:2']);
});

test('a resume stops for the edit of a local run, which saves no copy', async (t) => {
  const ci = await waitingRun(t, GATED, { env: { CI: '' } });
  assert.equal(await ci.sh('find store -name "edits-*"'), '');
  assert.match(await ci.job(12, ...APPROVE), /app\.yaml is different \(step "set image"\)/);
  await ci.here(0, ...APPROVE, '--rerun', 'set image');
  assert.deepEqual(ci.done(), ['shop:2']);
});

test('a resume stops for an edit that cannot be restored, and for lost copies', async (t) => {
  const ci = await waitingRun(t, GATED);
  await ci.clone('echo shop:9 >app.yaml');
  assert.match(await ci.here(12, ...APPROVE), /edits of app\.yaml: the content here .* --rerun 'set image'/);
  await ci.sh('rm store/runs/*/files/edits-1');
  assert.match(await ci.job(12, ...APPROVE), /the copies are missing/);
  await ci.here(0, ...APPROVE, '--accept-files');
});

test("a job's log in the checkout does not stop later jobs", async (t) => {
  const ci = await waitingRun(t, `shell('one', 'echo 1 >>deploy.log') gate 'first' shell('two', 'echo 2 >>deploy.log') gate 'go'`);
  await ci.clone('echo second >deploy.log');
  await ci.here(10, 'resume', '--approve', 'first');
  await ci.clone('echo third >deploy.log');
  await ci.here(0, ...APPROVE);
  assert.deepEqual(await warningKinds(ci), []);
});

test('a missing commit and tag stop before any file is restored, so --rerun edits only once', async (t) => {
  const ci = await waitingRun(t, `${BUMP} gate 'go' ${APPLY}`);
  assert.match(await ci.job(12, ...APPROVE), /commit \w{12} \(step "bump"\) .* tag v2 \(step "bump"\) .* --rerun bump/);
  await ci.here(0, ...APPROVE, '--rerun', 'bump');
  assert.deepEqual(ci.done(), ['shop:1', 'next']);
});

test('a pushed commit must be checked out, and a successor must be accepted', async (t) => {
  const ci = await waitingRun(t, `${BUMP} shell('push', 'git pack-refs --all; git push -q origin v2') gate 'go'`);
  assert.match(await ci.job(12, ...APPROVE), /commit \w{12}: it is not checked out \(step "bump"\) Next/);
  await ci.clone(`git merge -q v2; ${COMMIT}`);
  assert.match(await ci.here(12, ...APPROVE), /RB1235/);
  assert.doesNotMatch(await ci.here(0, ...APPROVE, '--accept-changes', '--reuse', 'bump', '--reuse', 'push'), /lacks/);
});

test('a commit on another branch counts, and a deleted tag does not', async (t) => {
  const ci = await waitingRun(t, `shell('branch', 'git tag old; git checkout -qb side; ${COMMIT}')
    shell('return', 'git checkout -q -; git tag -d old') gate 'go'`, { env: { CI: '' } });
  assert.match(await ci.job(12, ...APPROVE), /directory: this checkout lacks the run's commit \w+ on the branch side \(step "branch"\) Next/);
});

test('a new ignored path is named at the gate, in the last lines and in both summaries', async (t) => {
  const ci = await CiJobs.create(t, `shell('build', 'mkdir public/build; echo js >public/build/app.js') gate 'go'`,
    { setup: 'mkdir public; touch public/index.html; echo build >.gitignore' });
  Object.assign(ci.env, { GITHUB_ACTIONS: 'true', GITHUB_STEP_SUMMARY: ci.path('summary') });
  assert.match(await ci.job(10, 'run', 'r.lua'), /will lack them: public\/build \(step "build"\)/);
  assert.match(await ci.job(0, ...APPROVE), /warning: build: .* lacked public\/build/);
  assert.match(ci.read('summary'), /will lack them: public\/build[^]*lacked public\/build/);
});

test('a failure after a restoration names the restored files', async (t) => {
  const ci = await waitingRun(t, `${SET_IMAGE} gate 'go' shell('publish', 'git diff --quiet')`);
  assert.match(await ci.job(1, ...APPROVE, '-o', 'quiet'), /keeps the restored edits of app\.yaml/);
});

for (const [CI, code, applied] of [['true', 0, ['shop:2']], ['', 12, []]]) {
  test(`the edit of a failed command counts once it is marked as done (CI=${CI})`, async (t) => {
    const ci = await CiJobs.create(t, `shell('edit', 'echo shop:2 >app.yaml; false') ${APPLY}`, { env: { CI } });
    await ci.job(1, 'run', 'r.lua');
    await ci.here(0, 'mark', '@last', 'edit', 'call-done', '--reason', 'checked');
    await ci.job(code, 'resume');
    assert.deepEqual(ci.done(), applied);
  });
}

test('a cancel without finally restores nothing, but an undo after it does', async (t) => {
  const ci = await waitingRun(t, `${SET_IMAGE}
    shell('deploy', 'true', { undo = function() sh 'cat app.yaml >>$DONE' end }) gate 'go'`);
  ci.env.CI = '';
  await ci.job(0, 'cancel', '@last');
  assert.equal(ci.read('work/app.yaml'), 'shop:1\n');
  await ci.here(0, 'undo', '@last', '--yes');
  assert.deepEqual(ci.done(), ['shop:2']);
});
