// The mode of a file with a secret, and paths that end in a slash.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Project } from '../../support/project.mjs';

function projectWith(t, body) {
  const project = new Project(t, { PASSWORD: 'hunter2-hunter2' });
  project.write('r.lua', `local crypto, fs = require 'crypto', require 'fs'
    local password = secret('password', { env = 'PASSWORD' })
    step('it', function() ${body} end)`);
  return project;
}

test('a new file with a secret is private, unless it has a mode', async (t) => {
  const project = projectWith(t, `fs.write('new', 'PASSWORD=' .. password) fs.write('public', 'text')
    fs.write('decoded', crypto.base64_encode(password), { bytes = true })
    fs.write('existing', password) fs.write('chosen', password, { mode = '0640' })`);
  project.write('existing', '');
  assert.match(await project.exits(0, 'plan', 'r.lua'), /new: new file, mode 0600/);
  await project.exits(0, 'run', 'r.lua');
  assert.equal(await project.sh('echo $(stat -c %a new decoded public existing chosen)'), '600 600 644 644 640');
});

for (const options of ['{}', '{ recursive = true }']) {
  test(`fs.remove('current/', ${options}) removes only the link`, async (t) => {
    const project = projectWith(t, `assert(fs.remove('current/', ${options}).removed)
      assert(fs.exists 'releases/v1/app' and not fs.exists 'current')`);
    await project.sh('mkdir -p releases/v1; touch releases/v1/app; ln -s releases/v1 current');
    await project.exits(0, 'plan', 'r.lua');
    await project.exits(0, 'run', 'r.lua');
  });
}

test('a trailing slash removes a directory, but not a file', async (t) => {
  const project = projectWith(t, "fs.remove('build/', { recursive = true }) assert(not fs.remove('file/').removed)");
  await project.sh('mkdir build; touch build/app file');
  await project.exits(0, 'run', 'r.lua');
  assert.deepEqual([project.exists('build'), project.exists('file')], [false, true]);
});

for (const call of ["write('conf/', 'x'", "copy('r.lua', 'conf/'"]) {
  test(`fs.${call}) never makes a file of that name`, async (t) => {
    const project = projectWith(t, `assert(not pcall(function() fs.${call}) end))
      assert(not pcall(function() fs.${call}, { parents = true }) end))`);
    await project.exits(0, 'run', 'r.lua');
    await project.sh('test ! -f conf');
  });
}
