// A file is corrected after a finished non-idempotent call of an unfinished step has used it.
import assert from 'node:assert/strict';
import test from 'node:test';

import { InputProject, keeping, planIn } from './project.mjs';

const LOAD = "process.sh { 'cat >>live', stdin_file = 'conf' }";
const CALLS = { 'a command': LOAD, 'a function in Lua': "require('db').load 'conf'" };
const FILES = {
  conf: 'old',
  'lib/db.lua': `local M = {}
--- Loads a file.
--- Effect: once
--- Input: file
--- @param file path
function M.load(file) require('process').sh('cat >>live <' .. file) end
return M`,
};
const corrected = (t, call) =>
  new InputProject(t, `step('load', function() ${call} verify() end)`, FILES).failAndCorrect();

for (const [name, call] of Object.entries(CALLS)) {
  for (const [flag, expected] of [['--reuse', 'old'], ['--rerun', 'oldnew']]) {
    test(`a resume stops before it keeps ${name}, and ${flag} answers`, async (t) => {
      const project = await corrected(t, call);
      await project.exits(11, 'resume');
      const report = await project.exits(11, 'resume');
      assert.match(report, /conf has changed since the finished/);
      await project.follow(0, planIn(report).replace('--ANSWER', flag));
      assert.equal(project.read('live'), expected);
    });
  }
}

test('--reuse holds until the file changes again', async (t) => {
  const project = await corrected(t, `${LOAD} verify() fail 'later'`);
  await project.follow(1, keeping(await project.exits(11, 'resume')));
  await project.exits(1, 'resume');
  project.write('conf', 'newer');
  await project.exits(11, 'resume');
});

test('no question about a call that the operator has made by hand', async (t) => {
  const project = await corrected(t, "process.sh { 'grep new', stdin_file = 'conf' }");
  await project.follow(0, 'runbook mark @last load call-done --reason loaded');
});
