// Dry runs of the hardhat module. A script in place of Hardhat records whether it was started.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Project } from '../../support/project.mjs';

test('only reads that compile nothing start Hardhat', async (t) => {
  const project = new Project(t);
  project.write('node_modules/.bin/hardhat', `#!/bin/sh\necho "$@" >> ${project.path('started')}\n`, 0o755);
  project.write('r.lua', `local fs, hardhat = require 'fs', require 'hardhat'
    step('read', function() hardhat.run { 'look.js', reads = true, compile = false } end)
    step('compile and read', function() hardhat.run { 'look.js', reads = true } end)
    step('compile', function() hardhat.compile { force = true } end)
    step('deploy', function() hardhat.deploy { network = 'local', tags = { 'a', 'b' } } end)
    step('write', function() fs.write('deployments/local/.chainId', '1', { parents = true }) end)
    step('deployments', function() hardhat.deployments { network = 'local' } end)`);
  const { stdout } = await project.runbook('plan', 'r.lua', '--output', 'json');
  const texts = (step) => JSON.parse(stdout).items.filter((item) => item.step === step).map((item) => item.text).join();
  assert.match(texts('compile and read'), /compiles first/);
  assert.equal(texts('compile'), 'hardhat compile --force');
  assert.equal(texts('deploy'), 'hardhat --network local deploy --tags a,b');
  assert.match(texts('deployments'), /which a dry run does not write/);
  assert.deepEqual(project.lines('started'), ['run --no-compile look.js']);
});
