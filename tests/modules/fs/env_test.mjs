// fs.env returns the named variables of an env file, or fails.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Project } from '../../support/project.mjs';

function reading(t, content, options = '') {
  const project = new Project(t);
  project.write('.env', content);
  project.write('r.lua', `local fs = require 'fs'
    local found = step('read', function() return fs.env { '.env', names = { 'A', 'B', 'C' }, ${options} } end)
    step('write', function() fs.write('found', require('json').encode(found)) end)`);
  return project;
}

test('the last value of each name is returned, and other variables are ignored', async (t) => {
  const project = reading(t, '\ufeffA=old\r\n# comment\r\nexport A="a b" # why\r\nPATH=bin:$PATH\r\nB=\r\n');
  await project.exits(0, 'run', 'r.lua');
  assert.deepEqual(JSON.parse(project.read('found')), { A: 'a b', B: '' });
});

test('a kept value is a secret', async (t) => {
  const project = reading(t, 'A=correct-horse\n', "keep = { password = '/A' }");
  await project.exits(0, 'run', 'r.lua');
  assert.deepEqual(JSON.parse(project.read('found')), { A: 'correct-horse' });
  assert.doesNotMatch(await project.exits(0, 'show', '@last', '--output', 'json'), /correct-horse/);
});

test('shell syntax is an error that names the line, but not the value', async (t) => {
  for (const line of ['B=hunter$A', 'B="hunter', 'source hunter']) {
    const output = await reading(t, `A=1\n${line}\n`).exits(1, 'run', 'r.lua');
    assert.match(output, /RB0815[^]*\.env(:2:|: line 2)/);
    assert.doesNotMatch(output, /hunter/);
  }
});
