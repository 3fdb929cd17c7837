// The checks of a resume with submodules and sparse checkouts.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { APPROVE, CiJobs, COMMIT } from '../cli/ci_jobs.mjs';

const SUBMODULE = 'git -c protocol.file.allow=always submodule -q';
const INIT = `${SUBMODULE} update --init`;
// The submodule lib contains the submodule inner, and is pinned to the first of its two commits.
const WITH_SUBMODULES = `git init -q ../inner; (cd ../inner; echo 1 >file; ${COMMIT})
  git init -q ../lib; (cd ../lib; mkdir conf; echo 1 >conf/file; ${SUBMODULE} add $OUTSIDE/inner; ${COMMIT})
  ${SUBMODULE} add $OUTSIDE/lib; (cd ../lib; echo 2 >conf/file; ${COMMIT})`;

/** Runs one step for each script in a job that stops at a gate. */
async function gated(t, scripts, { setup = WITH_SUBMODULES, checkout } = {}) {
  const steps = scripts.map((script, index) => `shell('s${index}', '${script}')`).join('\n');
  const ci = await CiJobs.create(t, `${steps}\ngate 'go'`, { setup });
  await ci.clone(checkout);
  await ci.here(10, 'run', 'r.lua');
  return ci;
}

test("a submodule at another commit than a step's stops the resume until that step runs again", async (t) => {
  const ci = await gated(t, [`${INIT} --remote`]);
  await ci.clone(INIT);
  assert.match(await ci.here(12, ...APPROVE), /lacks the run's version of the submodule lib: .*--rerun s0/);
  assert.match(await ci.here(10, ...APPROVE, '--rerun', 's0'), /last asked: lib\/conf\/file/);
  await ci.here(0, ...APPROVE);
  assert.equal(ci.read('work/lib/conf/file'), '2\n');
});

for (const change of ['git -C lib checkout -q origin/HEAD', 'echo 2 >lib/conf/file']) {
  test(`a colleague's submodule stops the resume until it is reset: ${change}`, async (t) => {
    const ci = await gated(t, [], { checkout: INIT });
    await ci.clone(`${INIT}; ${change}`);
    const [, reset] = /changes of lib .*aside\. (.*?) && runbook/.exec(await ci.here(12, ...APPROVE));
    await ci.sh(`cd work; ${reset}`);
    await ci.here(0, ...APPROVE);
    assert.equal(ci.read('work/lib/conf/file'), '1\n');
  });
}

for (const [checkout, warns] of [[':', true], [INIT, false]]) {
  test(`a submodule that a step has initialized ${warns ? 'warns if it is absent' : 'passes at the same commit'}`, async (t) => {
    const ci = await gated(t, [INIT]);
    await ci.clone(checkout);
    assert.equal(/warning: .* the submodule lib/.test(await ci.here(0, ...APPROVE)), warns);
  });
}

test('edits in a nested submodule that a step has initialized are compared', async (t) => {
  const ci = await gated(t, [`${INIT} --recursive; echo 2 >lib/inner/file`], { checkout: INIT });
  await ci.clone(`${INIT} --recursive`);
  assert.match(await ci.here(12, ...APPROVE), /lacks the run's edits of lib\/inner\/file/);
});

test('a correction in a submodule that a step has initialized stops the resume', async (t) => {
  const ci = await gated(t, [INIT, 'cat lib/conf/file']);
  ci.write('work/lib/conf/file', 'corrected\n');
  assert.match(await ci.here(11, ...APPROVE), /lib\/conf\/file has changed since it was read while "s1" ran/);
});

test('a file that a sparse checkout omits has not changed, but a deleted one has', async (t) => {
  const ci = await gated(t, ['cat app.yaml src/file'], { setup: 'mkdir src; echo 1 >src/file' });
  await ci.clone('git sparse-checkout set --cone deploy; test ! -e src; rm app.yaml');
  assert.match(await ci.here(11, ...APPROVE, '--accept-changes'), /app.yaml was deleted after/);
  await ci.sh('git -C work restore app.yaml');
  await ci.here(0, ...APPROVE);
});
