// The options of service.start that also apply to a restart or a stop.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { test } from 'node:test';

import { Project } from '../support/project.mjs';

// After SIGINT, it needs a second to shut down.
const SERVER = 'trap "sleep 1; exit 0" INT; echo "${MODE-unset}" >>seen; echo ready; while :; do sleep 0.1; done';

function create(t, options, later) {
  const project = new Project(t, { MODE: 'inherited' });
  project.install('server', SERVER);
  project.write('r.lua', `local fs, service = require 'fs', require 'service'
    step('start', function() service.start { 'server', name = 'db', ready = { log = 'ready' }, ${options} } end)
    ${later}`);
  project.defer(() => project.runbook('cancel', '@last'));
  return project;
}

test('stop uses the grace of start', async (t) => {
  const project = create(t, `grace = '10ms'`, `step('stop', function() assert(service.stop('db').signal) end)`);
  await project.exits(0, 'run', 'r.lua');
});

test('false unsets a variable, also when a resume restarts the service', async (t) => {
  const project = create(t, `grace = '10ms', env = { MODE = false }, restart = 'on-resume'`, `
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
    project.write('r.lua', `step('start', function() require('service').start { 'sh', '-c', 'echo up; exec sleep 600', name = 'job', ${options} } end)
      gate 'continue'`);
    project.defer(() => project.runbook('cancel', '@last'));
    await project.exits(10, 'run', 'r.lua');
    await project.exits(0, 'services', 'stop', '@last', 'job');
    const output = await project.exits(12, 'resume', '--approve', 'continue');
    assert.match(output, new RegExp(`Next:.*\\n.*\\n +runbook ${first} [^]*--rerun start`));
    assert.equal(output.includes('submits another one'), first === 'cancel');
  });
}

test('another program on the port does not count as the service', async (t) => {
  const other = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
  await once(other, 'listening');
  t.after(() => other.close());
  const project = new Project(t);
  project.install('server', SERVER);
  const run = (exit, ready) => {
    project.write('r.lua', `local service = require 'service'
      step('start', function() service.start { 'server', name = 'db', port = ${other.address().port}, ready = { ${ready} } } end)
      step('stop', function() service.stop 'db' end)`);
    return project.exits(exit, 'run', 'r.lua', '--fresh');
  };
  assert.doesNotMatch(await run(0, `port = true, log = 'ready'`), /in use/);
  for (const ready of ['port = true', `http = 'http://127.0.0.1:{port}/'`]) {
    assert.match(await run(1, ready), /RB0901.*already\s+in\s+use/s);
  }
  for (const ready of [`port = 1, timeout = '100ms'`, `http = 'http://127.0.0.1:1/', timeout = '100ms'`]) {
    assert.doesNotMatch(await run(1, ready), /in\s+use/);
  }
});
