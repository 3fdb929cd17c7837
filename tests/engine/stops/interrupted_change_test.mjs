// An idempotent call that was interrupted reports a change when it is repeated.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { KUBECONFIG } from '../../support/project.mjs';
import { StopProject } from './cases.mjs';

const RECIPE = `local k = require('kubectl').cluster { context = 'test', namespace = 'web' }
step('configure', function()
  local applied = k:apply { objects = { { apiVersion = 'v1', kind = 'ConfigMap', metadata = { name = 'app' } } } }
  process.sh { 'if [ -e kill ]; then rm kill; kill -9 $PPID; fi', reads = true }
  if applied[1].outcome ~= 'unchanged' then effect 'reload' end
end)`;

/** The mock's `apply` runs `first` once, and finds nothing to do afterwards. */
function create(t, first) {
  const project = new StopProject(t);
  project.install('kubectl', `case " $* " in
  *' config view '*) echo '${KUBECONFIG}' ;;
  *' apply '*) if [ ! -e applied ]; then touch applied; ${first}; fi; echo configmap/app unchanged ;;
esac`);
  project.recipe(RECIPE);
  return project;
}

test('a kill during an apply does not lose the reload, nor does a second kill after its repetition', async (t) => {
  for (const isKilledAgain of [false, true]) {
    const project = create(t, 'kill -9 $PPID; exit');
    await project.exits(null, 'run', 'r.lua');
    if (isKilledAgain) {
      project.write('kill', '');
      await project.exits(null, 'resume');
    }
    await project.exits(0, 'resume');
    assert.deepEqual(project.lines('effects'), ['reload']);
  }
});

test('a kill after an apply that changed nothing causes no reload', async (t) => {
  const project = create(t, 'touch kill');
  await project.exits(null, 'run', 'r.lua');
  await project.exits(0, 'resume');
  assert.equal(project.exists('effects'), false);
});

test('an apply that was rejected causes no reload', async (t) => {
  const project = create(t, 'echo "Error from server (Forbidden): no" >&2; exit 1');
  assert.notEqual((await project.runbook('run', 'r.lua')).code, 0);
  await project.exits(0, 'resume');
  assert.equal(project.exists('effects'), false);
});
