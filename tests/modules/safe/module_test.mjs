// The checks of the safe module that need no contracts.
import assert from 'node:assert/strict';
import test from 'node:test';

import { Project } from '../../support/project.mjs';

test("a project's lib/safe.lua takes precedence", async (t) => {
  const project = new Project(t);
  project.write('lib/safe.lua', `return { name = 'own' }`);
  project.write('recipe.lua', `output { found = require('safe').name .. ' ' .. type(require('runbook.safe').account) }`);
  assert.match((await project.runbook('run', 'recipe.lua')).output, /found: own function/);
});

test('mistakes in calls and options are rejected', async (t) => {
  const mistakes = [
    [`owners.propose('a', { to = to })`, 'propose is a method'],
    [`owners:propose('a', {})`, 'call 1 has no "to" address'],
    [`owners:propose('a', { { to = to }, { to = to, operation = 1 } })`, 'call 2 has the unknown field "operation"'],
    [`owners:propose('a', { [1] = { to = to }, [3] = { to = to } })`, 'call 2 is not a table'],
    [`owners:propose('a', { { to = to }, timeout = '1h' })`, 'the list of calls has the field "timeout"'],
    [`owners:propose('a', { 'pause()', to = to, data = '0x' })`, 'both a signature and data'],
    [`owners:propose('a', { to = to }, { nonce = 1 })`, 'file cannot set safe_tx_gas or nonce'],
    [`owners:propose('a', { to = to }, { expires = '1h' })`, 'unknown option "expires"; valid options: every, file'],
    [`safe.account { chain = {}, address = to }`, 'either the service option or the file option'],
    [`safe.account { chain = {}, address = to, service = {} }`, 'option "url" must be a string'],
    [`safe.account { chain = {}, address = to, file = 'a', approve = 'no' }`, 'option "approve" must be a boolean'],
  ];
  const project = new Project(t);
  project.write('recipe.lua', `local safe, to = require 'safe', '0x${'11'.repeat(20)}'
    local owners = safe.account { chain = {}, address = to, file = 'batch.json' }
    local function report(_, problem) log(('%s; %s'):format(problem.message, problem.hint)) end
    ${mistakes.map(([lua]) => `report(pcall(function() ${lua} end)) -- runbook: ignore`).join('\n')}`);
  const { output } = await project.runbook('run', 'recipe.lua');
  for (const [, message] of mistakes) assert.ok(output.includes(message), `${message}\n${output}`);
});

test('a crash test accepts run IDs in the keys of the project state', async (t) => {
  const project = new Project(t);
  project.write('recipe.lua', `step('put', function() require('state').put('k/' .. run_id(), { [run_id()] = step_path() }) end)`);
  project.write('recipe_test.lua', `local test = require 'test'
    test('put', function() test.equal(test.run('recipe.lua').status, 'ok') end)`);
  const { code, output } = await project.runbook('test', '--crash', 'recipe_test.lua');
  assert.equal(code, 0, output);
});

test('state.put_revision saves only the next revision', async (t) => {
  const project = new Project(t);
  project.write('recipe.lua', `local state, saved = require 'state', {}
    for position, revision in ipairs { 2, 1, 1, 2 } do
      saved[position] = tostring(step('put ' .. position, function() return state.put_revision('k', { revision = revision }) end))
    end
    output { saved = table.concat(saved, ' ') }`);
  assert.match((await project.runbook('run', 'recipe.lua')).output, /saved: false true false true/);
});
