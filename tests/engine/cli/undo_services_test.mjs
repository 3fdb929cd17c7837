// A running service is something to undo.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Project } from '../../support/project.mjs';

async function withService(t) {
  const project = new Project(t);
  project.write('r.lua', "step('start', function() require('service').start { 'sleep', '600', name = 'server' } end)");
  project.write('status.lua', `local p = recipe { params = { run = param.string {} } }
    step('read', function() assert(require('service').status({ 'server', run = p.run }).running) end)`);
  await project.exits(0, 'run', 'r.lua');
  const status = async () => JSON.parse((await project.runbook('status', 'r.lua', '--output', 'json')).stdout);
  const { run } = await status();
  project.defer(() => project.runbook('services', 'stop', run, 'server'));
  const isRunning = async () => (await project.runbook('run', 'status.lua', '--fresh', '-p', `run=${run}`)).code === 0;
  return { project, run, status, isRunning };
}

test('an undo stops the services of a run without undo functions, after a confirmation', async (t) => {
  const { project, run, status, isRunning } = await withService(t);
  const refused = await project.runbook('undo', run);
  assert.notEqual(refused.code, 0, refused.output);
  assert.match(refused.output, /server/);
  assert.ok(await isRunning());
  await project.exits(0, 'undo', run, '--yes');
  assert.equal((await status()).state, 'undone');
  assert.ok(!(await isRunning()));
});

test('a stopped service is nothing to undo', async (t) => {
  const { project, run, status } = await withService(t);
  await project.exits(0, 'services', 'stop', run, 'server');
  await project.exits(0, 'undo', run);
  assert.equal((await status()).state, 'ok');
});
