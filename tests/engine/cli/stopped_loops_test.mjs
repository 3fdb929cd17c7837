// Loops after an unknown outcome, a conflict, a failed canary, or a failed item that has left the list.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Project } from '../../support/project.mjs';

function writeRecipe(project, body) {
  project.write('r.lua', `local fs, process = require 'fs', require 'process'
    local function did(text) process.run { 'sh', '-c', 'echo "$0" >> effects', text } end
    ${body}`);
}

for (const [options, started] of [['', []], ['keep_going = true', ['b', 'c']]]) {
  test(`after an unknown outcome, a sequential loop ${options ? 'with' : 'without'} keep_going starts ${started.length} more items`, async (t) => {
    const project = new Project(t);
    writeRecipe(project, `each('x', { 'a', 'b', 'c' }, { ${options} }, function(id)
      if id == 'a' then process.sh 'kill -9 $$' end
      did(id)
    end)`);
    await project.exits(11, 'run', 'r.lua');
    await project.exits(11, 'resume');
    assert.deepEqual(project.lines('effects'), started);
    await project.exits(0, 'mark', '@last', 'x/a', 'call-done', '--reason', 'checked');
    await project.exits(0, 'resume');
    assert.deepEqual(project.lines('effects').sort(), ['a', 'b', 'c']);
  });
}

test('a resumed concurrent loop examines every interrupted item before it starts a new one', async (t) => {
  const project = new Project(t);
  const write = (jobs, probe) => writeRecipe(project, `each('x', { 'a', 'b', 'c', 'd' }, { jobs = ${jobs} }, function(id)
    if id < 'c' then
      step('call', { probe = id == 'b' and ${probe} or nil }, function()
        process.sh('touch ' .. id .. '; until test -e a -a -e b; do sleep 0.01; done; kill -9 $$')
      end)
    end
    did(id)
  end)`);
  write(2, 'nil');
  await project.exits(11, 'run', 'r.lua');
  write(3, 'function() return outcome.done() end');
  await project.exits(11, 'resume');
  await project.exits(11, 'resume');
  assert.deepEqual(project.lines('effects'), ['b']);
  await project.exits(0, 'mark', '@last', 'x/a/call', 'call-done', '--reason', 'checked');
  await project.exits(0, 'resume');
  assert.deepEqual(project.lines('effects').sort(), ['a', 'b', 'c', 'd']);
});

test('a question about a conflict starts no further item', async (t) => {
  const project = new Project(t);
  const write = (options) => writeRecipe(project, `each('x', { 'a', 'b', 'c' }, { on_replay = 'ask', ${options} }, function(id)
    process.run { 'true', idempotent = true }
    did(id)
    process.run { 'test', '-e', 'fixed', reads = true }
  end)`);
  write('');
  await project.exits(1, 'run', 'r.lua');
  project.write('fixed', '');
  assert.match(await project.exits(11, 'resume'), /RB1227/);
  write('jobs = 2');
  await project.exits(11, 'resume');
  assert.deepEqual(project.lines('effects'), ['a']);
  write('jobs = 3');
  await project.exits(11, 'resume');
  assert.deepEqual(project.lines('effects').sort(), ['a', 'b', 'c'], 'items that run alongside it finish');
});

test('a failed first batch stops the loop with canary, and causes a warning without it', async (t) => {
  const project = new Project(t);
  const write = (options) => writeRecipe(project, `each('x', { 'a', 'b' }, { max_failures = 1, ${options} }, function(id)
    did(id)
    if id == 'a' then fail 'broken' end
  end)`);
  write('batches = 1, canary = true');
  assert.match(await project.exits(1, 'run', 'r.lua'), /the canary batch allows no failure/);
  assert.deepEqual(project.lines('effects'), ['a']);
  write('canary = true');
  assert.match(await project.exits(3, 'resume'), /canary requires the option batches/);
  write('batches = 1, canary = 1');
  assert.match(await project.exits(3, 'resume'), /"canary" cannot be a number/);
  write('batches = 1');
  await project.exits(1, 'resume');
  assert.deepEqual(project.lines('effects'), ['a', 'b']);
});

test('a failed item that left the list stops the run, but a caught failure does not', async (t) => {
  const project = new Project(t);
  project.write('due/jan', '');
  writeRecipe(project, `step('pay', { on_replay = 'repeat', retry = { attempts = 2, initial = '1ms' } }, function()
    each('x', fs.list 'due', function(id)
      fs.remove('due/' .. id)
      fail { 'offline', transient = true }
    end)
  end)
  pcall(each, 'caught', { 'a' }, function() fail 'expected' end)`);
  const output = await project.exits(12, 'run', 'r.lua', '-o', 'quiet');
  assert.match(output, /does not request: "pay\/x\/jan" \(did not finish\)\n/);
  await project.exits(0, 'resume', '--removed', 'pay/x/jan');
});
