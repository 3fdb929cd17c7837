// What undo, cancel and --rerun leave out, and the flags that include it.
import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import { test } from 'node:test';
import { Project } from '../../support/project.mjs';

function writeRecipe(project, body) {
  project.write('r.lua', `local fs, process = require 'fs', require 'process'
    local function did(text) process.run { 'sh', '-c', 'echo "$0" >> effects', text } end
    ${body}`);
}

const DRAIN = `each('node', { 'a', 'b' }, function(node)
  step('drain', { undo = function(result) did(node .. ' ' .. tostring(result)) end }, function()
    require('state').put('drained', node)
    if node == 'b' then fail 'stuck' end
    return 'ok'
  end)
end)`;

test('undo lists a failed step before and after, and --include-failed undoes it later', async (t) => {
  const project = new Project(t);
  writeRecipe(project, DRAIN);
  assert.match(await project.exits(1, 'run', 'r.lua'), /Rolls back node\/a\/drain.\n +runbook undo /);
  const output = await project.exits(0, 'undo', '@last', '--yes');
  assert.equal(output.match(/node\/b\/drain {2}\(failed\)\n.*--include-failed\n.*wrote: drained/g).length, 2);
  assert.doesNotMatch(output, /Nothing is left/);
  await project.exits(2, 'undo', '@last', '--include-failed');
  assert.deepEqual(project.lines('effects'), ['a ok']);
  assert.doesNotMatch(await project.exits(0, 'undo', '@last', '--include-failed', '--yes'), /not undone/);
  assert.deepEqual(project.lines('effects'), ['a ok', 'b nil']);
});

test('a corrected undo function needs --accept-changes, and --include-failed stays in effect', async (t) => {
  const project = new Project(t);
  writeRecipe(project, DRAIN.replace('tostring(result)', 'result'));
  await project.exits(1, 'run', 'r.lua');
  project.write('lib/text.lua', 'return { of = tostring }');
  writeRecipe(project, DRAIN.replace('tostring', "require('text').of"));
  const output = await project.exits(1, 'undo', '@last', '--include-failed', '--yes');
  assert.match(output, /Changed since the run: r.lua/);
  assert.match(output, /r.lua:4 .* \.\. result\)[^]*--accept-changes/);
  await project.exits(0, 'undo', '@last', '--accept-changes');
  assert.deepEqual(project.lines('effects'), ['b nil', 'a ok']);
});

test('a dry run of an undo shows its changes, and neither it nor a rejected edit is recorded', async (t) => {
  const project = new Project(t);
  writeRecipe(project, `step('outer', function()
    fs.make_directory 'etc'
    local file = process.run { 'echo', 'etc/version' }.text
    step('set', { undo = function(old) fs.write(file, old) end }, function() fs.write(file, 'v2') return 'v1' end)
  end)`);
  await project.exits(0, 'run', 'r.lua');
  assert.match(await project.exits(4, 'undo', '@last', '--dry-run', '--exit-code'), /undo\/outer\/set[^]*-v2[^]*\+v1/);
  writeRecipe(project, "error 'typo'");
  assert.match(await project.exits(3, 'undo', '@last', '--accept-changes', '--yes'), /hint: .*\n.*--accept-changes/);
  writeRecipe(project, "recipe {} error 'typo'");
  assert.match(await project.exits(12, 'undo', '@last', '--accept-changes', '--yes'), /typo[^]*RB1221/);
  assert.deepEqual(project.lines('etc/version'), ['v2']);
  await project.exits(0, 'undo', '@last', '--yes');
  assert.deepEqual(project.lines('etc/version'), ['v1']);
});

test('--rerun names the finally handlers that it does not repeat', async (t) => {
  const project = new Project(t);
  project.write('child.lua', "finally(function() require('process').sh 'echo child >> effects' end)");
  writeRecipe(project, "finally(function() did 'own' end) step('call', function() run_recipe 'child.lua' end) step('s', function() end)");
  await project.exits(0, 'run', 'r.lua');
  const output = await project.exits(0, 'resume', '@last', '--rerun', 's', '-o', 'quiet');
  assert.deepEqual(project.lines('effects'), ['child', 'own']);
  const flags = output.match(/will not run again.*resume with (.*)/)[1].split(' ');
  assert.doesNotMatch(await project.exits(0, 'resume', '@last', '--rerun', 's', ...flags), /will not run again/);
  assert.deepEqual(project.lines('effects'), ['child', 'own', 'child', 'own']);
});

const SETUP = "setup(function() return fs.read 'config' end)";

for (const [name, before] of [['before the first step', ''], ['after a step', "step('first', function() end)"]]) {
  test(`a run whose setup failed ${name} can be cancelled`, async (t) => {
    const project = new Project(t);
    writeRecipe(project, `finally(function() did 'cleanup' end) ${before} ${SETUP}`);
    await project.exits(before ? 1 : 3, 'run', 'r.lua');
    assert.match(await project.exits(0, 'cancel', '@last'), /warning: the recipe fails outside its steps/);
    assert.deepEqual(project.lines('effects'), ['cleanup']);
  });
}

test('a failing setup before started steps blocks a cancel, and --force says what it skipped', async (t) => {
  const project = new Project(t);
  project.write('config', '');
  writeRecipe(project, `${SETUP} finally(function() did 'cleanup' end) step('s', function() fail 'no' end)`);
  await project.exits(1, 'run', 'r.lua');
  fs.rmSync(project.path('config'));
  await project.exits(1, 'resume');
  await project.exits(1, 'cancel', '@last');
  const output = await project.exits(0, 'cancel', '@last', '--force');
  assert.match(output, /--force skipped any remaining finally handlers/);
  assert.doesNotMatch(output, /Nothing is left/);
});
