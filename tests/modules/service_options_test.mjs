// The options of service.start that also apply to a restart or a stop.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Project } from '../support/project.mjs';

// After SIGINT, it needs a second to shut down.
const SERVER = 'trap "sleep 1; exit 0" INT; echo "${MODE-unset}" >>seen; echo ready; while :; do sleep 0.1; done';

function create(t, header, options, later) {
  const project = new Project(t, { MODE: 'inherited' });
  project.install('server', SERVER);
  project.write('r.lua', `recipe { ${header} }
    local fs, service = require 'fs', require 'service'
    step('start', function() service.start { 'server', name = 'db', ready = { log = 'ready' }, ${options} } end)
    ${later}`);
  project.defer(() => project.runbook('cancel', '@last'));
  return project;
}

test('stop uses the grace of start', async (t) => {
  const project = create(t, 'edition = 2', `grace = '10ms'`, `step('stop', function() assert(service.stop('db').signal) end)`);
  await project.exits(0, 'run', 'r.lua');
});

test('without an edition, a short grace is extended, and false is text', async (t) => {
  const project = create(t, '', `grace = '10ms', env = { MODE = false }`, `step('stop', function() assert(service.stop('db').exit == 0) end)`);
  assert.match(await project.exits(0, 'run', 'r.lua'), /sets MODE to "false"/);
  assert.deepEqual(project.lines('seen'), ['false']);
});

test('false unsets a variable, also when a resume restarts the service', async (t) => {
  const project = create(t, 'edition = 2', `grace = '10ms', env = { MODE = false }, restart = 'on-resume'`, `
    step('kill', function() require('process').sh('kill -9 -' .. service.status('db').pid) end)
    wait_until('gone', { every = '50ms' }, function() return not service.status('db').supervised end)
    gate 'go'
    wait_until('back', { every = '50ms' }, function() return #fs.rows 'seen' == 2 end)
    step('stop', function() service.stop 'db' end)`);
  await project.exits(10, 'run', 'r.lua');
  await project.exits(0, 'resume', '--approve', 'go');
  assert.deepEqual(project.lines('seen'), ['unset', 'unset']);
});

for (const [options, first] of [['', 'cancel'], [`port = 'auto'`, 'resume'], [`ready = { log = 'up' }`, 'resume']]) {
  test(`the advice for a lost service with { ${options} } starts with ${first}`, async (t) => {
    const project = new Project(t);
    project.write('r.lua', `recipe { edition = 3 }
      step('start', function() require('service').start { 'sh', '-c', 'echo up; exec sleep 600', name = 'job', ${options} } end)
      gate 'continue'`);
    project.defer(() => project.runbook('cancel', '@last'));
    await project.exits(10, 'run', 'r.lua');
    await project.exits(0, 'services', 'stop', '@last', 'job');
    const output = await project.exits(12, 'resume', '--approve', 'continue');
    assert.match(output, new RegExp(`Next:.*\\n.*\\n +runbook ${first} [^]*--rerun start`));
    assert.equal(output.includes('submits another one'), first === 'cancel');
  });
}
