// The key `edition` is accepted and selects nothing.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Project } from '../../support/project.mjs';

const STEPS = `local fs = require 'fs'
step('configure', function() fs.write('live.conf', fs.read 'app.conf') end)
step('deploy', function() assert(fs.exists 'online', 'offline') end)`;

for (const [place, header, configuration] of [
  ['the header', 'recipe { edition = 1 }'],
  ['runbook.yaml', '', 'version: 1\nedition: 1\n'],
  ['a runbook.yaml without other keys', '', 'edition: 1\n'],
]) {
  test(`a resume stops for a changed input despite an edition in ${place}`, async (t) => {
    const project = new Project(t);
    project.write('r.lua', `${header}\n${STEPS}`);
    project.write('app.conf', 'old');
    if (configuration) project.write('runbook.yaml', configuration);
    assert.doesNotMatch(await project.exits(0, 'check', 'r.lua'), /edition|warning/);
    assert.doesNotMatch(await project.exits(1, 'run', 'r.lua'), /edition|ignored|warning/);
    project.write('app.conf', 'corrected');
    project.write('online', '');
    assert.match(await project.exits(11, 'resume'), /app.conf has changed/);
  });
}

test('test.run ignores the option', async (t) => {
  const project = new Project(t);
  project.write('r.lua', 'assert(setup(function() end) == nil)');
  project.write('r_test.lua', `local test = require 'test'
    test('setup returns nil', function() test.equal(test.run('r.lua', { edition = 1 }).error, nil) end)`);
  await project.exits(0, 'test');
});

test('runbook new does not write the key', async (t) => {
  const project = new Project(t);
  assert.doesNotMatch(await project.exits(0, 'new', 'deploy'), /edition/);
  assert.doesNotMatch(project.read('deploy.lua'), /edition/);
  assert.ok(!project.exists('runbook.yaml'));
});
