// A plan of a recipe that starts the server of its target.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { freePort } from '../../support/ports.mjs';
import { Project } from '../../support/project.mjs';

async function plan(t, exit, before) {
  const project = new Project(t);
  project.write('r.lua', `${before}
    target('server', function() return require('http').get('http://127.0.0.1:${await freePort()}/').body end)
    step('use', function() require('process').run { 'touch', 'used' } end)`);
  return project.exits(exit, 'plan', 'r.lua');
}

test('a plan continues past a target that an earlier step may start', async (t) => {
  const output = await plan(t, 0, "step('start', function() require('service').start { 'sleep', '600', name = 'server' } end)");
  assert.match(output, /^use\n +run +touch used/m);
});

test('an unreachable target fails a plan that has skipped nothing', async (t) => {
  assert.match(await plan(t, 3, ''), /RB0701/);
});
