// `prune` keeps a run that may have the only copy of a generated secret.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Project } from '../../support/project.mjs';

for (const [name, call, isKept] of [
  ['a random password', "require('crypto').random { keep = 'password' }", true],
  ['the result of a non-idempotent command', "require('process').run { 'cat', 'token', keep = 'token' }.text", true],
  ['a secret that it has only read', "require('process').run { 'cat', 'token', keep = 'token', reads = true }.text", false],
]) {
  test(`a run with ${name} ${isKept ? 'needs --include-keys' : 'is removed'}`, async (t) => {
    const project = new Project(t);
    project.write('token', 'hunter2hunter2');
    project.write('r.lua', `step('s', function() return ${call} end)`);
    await project.exits(0, 'run', 'r.lua');
    await project.exits(0, 'run', 'r.lua');
    const prune = async (...flags) => JSON.parse(await project.exits(0, 'prune', '--keep', '1', '--output', 'json', ...flags));
    assert.deepEqual((await prune()).kept.map(({ reason }) => reason), isKept ? ['newest', 'generated_secret'] : ['newest']);
    assert.equal((await prune('--include-keys')).kept.length, 1);
  });
}
