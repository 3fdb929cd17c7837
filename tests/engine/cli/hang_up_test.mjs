// SIGHUP lets the running steps finish, and counts as an interruption.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Project, runbook } from '../../support/project.mjs';
import { waitUntil } from '../../support/wait.mjs';

const HEADER = `local sh = require('process').sh
local p = recipe { params = { day = param.string { default = '1' } } }
`;
const LOAD = "step('load', function() sh('touch ready; until [ -e go ]; do sleep 0.01; done; echo load ' .. p.day .. ' >>log') end)\n";
const PUBLISH = "step('publish', function() sh('echo publish ' .. p.day .. ' >>log') end)\n";

/** Sends SIGHUP twice during the step "load", as the kernel and a shell do. Returns the exit code. */
async function hangUp(project, ...args) {
  const run = project.start(runbook, ...args);
  await waitUntil(() => project.exists('ready'), { process: run });
  run.child.kill('SIGHUP');
  await waitUntil(() => run.output.includes('stopping after the running steps'), { process: run });
  run.child.kill('SIGHUP');
  project.write('go', '');
  return (await run.ended).code;
}

test('the running step finishes, no other starts, and --continue resumes the run', async (t) => {
  const project = new Project(t);
  project.write('r.lua', HEADER + LOAD + PUBLISH);
  assert.equal(await hangUp(project, 'run', 'r.lua'), 143);
  assert.deepEqual(project.lines('log'), ['load 1']);
  await project.exits(0, 'run', 'r.lua', '--continue');
  assert.deepEqual(project.lines('log'), ['load 1', 'publish 1']);
});

test('the nightly job of the manual runs again after a hang-up', async (t) => {
  for (const [flags, expected] of [[['--cancel-on-failure'], []], [[], ['publish 1']]]) {
    const project = new Project(t);
    project.write('r.lua', HEADER + LOAD + PUBLISH);
    const night = (day) => ['run', 'r.lua', '--continue', ...flags, '-p', `day=${day}`, '--once-for', day];
    assert.equal(await hangUp(project, ...night('1')), 143);
    await project.exits(0, ...night('2'));
    assert.deepEqual(project.lines('log'), ['load 1', ...expected, 'load 2', 'publish 2']);
  }
});

test('after a hang-up in the last step of an earlier run, the next run starts no step', async (t) => {
  const project = new Project(t);
  project.write('r.lua', `${HEADER}step('check', function() sh { 'test -e online', reads = true } end)\n${LOAD}`);
  await project.exits(1, 'run', 'r.lua');
  project.write('online', '');
  assert.equal(await hangUp(project, 'run', 'r.lua', '--continue', '-p', 'day=2'), 143);
  assert.deepEqual(project.lines('log'), ['load 1']);
});
