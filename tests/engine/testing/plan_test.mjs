// `runbook test --plan` must notice a plan that differs from its run. The recipes cause that with situation().dry_run.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Project } from '../../support/project.mjs';

/** Tests a recipe with this body, and returns the exit code and the output. */
function testPlan(t, body, calls = 'process = {}') {
  const project = new Project(t);
  project.write('r.lua', `local crypto, process = require 'crypto', require 'process'
local is_plan = situation().dry_run
${body}`);
  project.write('r_test.lua', `local test = require 'test'
test('it runs', function() test.run('r.lua', { calls = { ${calls} } }) end)`);
  return project.runbook('test', '--plan');
}

const violations = {
  'a certain call that the run does not make': [
    "step('a', function() if is_plan then process.run { 'x' } end end)",
    /process.run in step "a" is listed as certain, but the run made no such call/],
  'a certain call with other options': [
    "step('a', function() process.run { 'x', tostring(is_plan) } end)",
    /option argv.2 is "true" in the plan/],
  'a difference beside a random value': [
    "step('a', function() process.run { 'x', crypto.random() .. ' ' .. tostring(is_plan) } end)",
    /option argv.2 is/],
  'a side effect that is not listed': [
    "step('a', function() if not is_plan then process.run { 'x' } end end)",
    /the run called process.run in step "a", which the plan does not list \(the step is planned\)/],
  'a step that a complete plan lacks': [
    "if not is_plan then step('a', function() process.run { 'x' } end) end",
    /missing from a complete plan/],
  'a plan that fails although the run succeeds': [
    "step('a', function() assert(not is_plan, 'no plans') end)",
    /the run succeeded, but the plan failed/],
  'a read that changes a file': [
    "step('a', function() process.run { 'touch', 'made', reads = true } end)",
    /the plan changed the project: files.made/, 'process = test.real'],
};

for (const [name, [body, expected, calls]] of Object.entries(violations)) {
  test(`reports ${name}`, async (t) => {
    const { code, output } = await testPlan(t, body, calls);
    assert.match(output, expected);
    assert.equal(code, 1);
  });
}

test('masks random values and times', async (t) => {
  const body = "step('a', function() process.run { 'x', crypto.random(), tostring(now()) } end)";
  const { code, output } = await testPlan(t, body);
  assert.match(output, /certain calls confirmed: 1; side effects listed: 1 of 1/);
  assert.equal(code, 0);
});

test('stops comparing at the first failed side effect', async (t) => {
  const body = "step('a', function() process.run { 'x' } end) step('b', function() process.run { 'y' } end)";
  const { code, output } = await testPlan(t, body, 'process = { code = 1 }');
  assert.match(output, /certain calls confirmed: 1;/);
  assert.equal(code, 0);
});
