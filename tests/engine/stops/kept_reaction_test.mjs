// A failure occurs again, and the rollback that followed its first occurrence has finished.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { StopProject } from './cases.mjs';

const CHANGE = `process.sh { 'echo v2 >>"$HOME/effects"', idempotent = true }`;
const IN_STEPS = `local ok, problem = pcall(step, 'deploy', function() ${CHANGE} verify() end)
  if not ok then step('back', function() effect 'v1' end) error(problem, 0) end`;
const STATUS = `process.sh { 'test -e "$HOME/online"', reads = true, check = false }.code`;
const NOTE = /the\s+reaction\s+to\s+this\s+failure\s+has\s+not\s+run/;

for (const [name, recipe, flags, rerun] of [
  ['in a later step', IN_STEPS, [], 'back'],
  ['in a nested step', `step('release', function() ${IN_STEPS} end)`, [], 'release/back'],
  ['in the same step', `step('deploy', function() ${CHANGE}
    local ok, problem = pcall(verify) if not ok then effect 'v1' error(problem, 0) end end)`, ['--repeat', 'deploy'], 'deploy'],
  ['after a check that raises no error', `step('deploy', function() ${CHANGE}
    if ${STATUS} ~= 0 then effect 'v1' fail 'unhealthy' end end)`, ['--repeat', 'deploy'], 'deploy'],
]) {
  test(`the second failure names a rollback ${name}, and its printed command rolls back again`, async (t) => {
    const project = new StopProject(t);
    project.recipe(recipe);
    assert.doesNotMatch(await project.exits(1, 'run', 'r.lua'), NOTE);
    const output = await project.exits(1, 'resume', ...flags);
    assert.match(output, NOTE);
    assert.deepEqual(project.lines('effects'), ['v2', 'v1', 'v2']);
    const [, command] = output.match(new RegExp(`runbook (resume \\S+ --rerun ${rerun})\\s`));
    assert.doesNotMatch(await project.exits(1, ...command.split(' ')), NOTE);
    assert.deepEqual(project.lines('effects'), ['v2', 'v1', 'v2', 'v2', 'v1']);
  });
}

for (const [name, recipe] of Object.entries({
  'work before the failure': "step('a', function() effect 'a' end) step('b', function() effect 'b' verify() end)",
  'a fallback before the failure': `step('a', { on_replay = 'reuse' }, function()
    if not pcall(fs.read, 'optional') then effect 'fallback' end verify() end)`,
  'a reaction that only reads': `local ok, problem = pcall(step, 'check', verify)
    if not ok then step('inspect', function() fs.exists 'log' end) error(problem, 0) end`,
  'work after a read that succeeds': "step('a', function() process.sh { 'true', reads = true } effect 'a' fail 'no' end)",
  'work that a failed status has selected': `step('a', function() if ${STATUS} ~= 0 then effect 'create' end verify() end)`,
  'another item': "each('host', { 'a', 'b' }, { keep_going = true }, function(host) if host == 'a' then verify() end effect(host) end)",
  on_fail: "on_fail({ reverts = false }, function() effect 'alert' end) step('check', verify)",
})) {
  test(`the second failure says nothing about ${name}`, async (t) => {
    const project = new StopProject(t);
    project.recipe(recipe);
    await project.exits(1, 'run', 'r.lua');
    assert.doesNotMatch(await project.exits(1, 'resume'), NOTE);
  });
}
