// `runbook test DIRECTORY`.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Project } from '../../support/project.mjs';

function projectWithTests(t) {
  const project = new Project(t);
  for (const name of ['db/backup', 'db/old/restore', 'web/deploy']) {
    project.write(`${name}.lua`, "step('s', function() end)");
    project.write(`${name}_test.lua`, `local test = require 'test' test('runs', function() test.run '${name.split('/').pop()}.lua' end)`);
  }
  return project;
}

const testedFiles = async (project, ...args) => (await project.exits(0, 'test', ...args)).match(/(?<=^ok +)\S+(?=:)/gm);

test('a directory selects the tests in it and below it', async (t) => {
  const project = projectWithTests(t);
  assert.deepEqual(await testedFiles(project, 'db/'), ['db/backup_test.lua', 'db/old/restore_test.lua']);
  assert.deepEqual(await testedFiles(project, 'web', 'db/backup_test.lua'), ['web/deploy_test.lua', 'db/backup_test.lua']);
});

test('a directory without tests is an error, also beside one that has some', async (t) => {
  const project = projectWithTests(t);
  project.write('docs/index.md', '');
  assert.match(await project.exits(3, 'test', 'db', 'docs'), /no tests found in \S+\/docs/);
});

test('a name still selects a recipe beside a directory of that name', async (t) => {
  const project = projectWithTests(t);
  project.write('web.lua', "step('s', function() end)");
  assert.deepEqual(await testedFiles(project, 'web'), ['web.lua']);
  assert.deepEqual(await testedFiles(project, 'web/'), ['web/deploy_test.lua']);
});
