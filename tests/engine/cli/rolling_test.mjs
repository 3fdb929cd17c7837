// Rolling changes: batches, checks, tolerated failures, --retry-failed and --limit.
import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import { test } from 'node:test';
import { Project } from '../../support/project.mjs';

/** Writes roll.lua. A host fails after its first call while the file down/HOST exists. `LOOP` in `body` is the loop. */
function writeRecipe(project, options, { hosts = 8, body = 'LOOP' } = {}) {
  const loop = `local results, failures = each('roll', hosts, { ${options} }, function(host)
    did('drain ' .. host)
    process.run { 'test', '!', '-e', 'down/' .. host, reads = true }
    return host
  end)`;
  project.write('roll.lua', `local process = require 'process'
    local function did(text) process.run { 'sh', '-c', 'echo "$0" >> effects', text } end
    local function check(batch)
      did(('check %d: %s; failed: %s%s'):format(batch.number, table.concat(batch.items, ' '), table.concat(batch.failed, ' '),
        batch.last and '; last' or ''))
      process.run { 'test', '!', '-e', 'down/check', reads = true }
    end
    local hosts = {}
    for number = 1, ${hosts} do hosts[number] = 'h' .. number end
    ${body.replace('LOOP', loop)}`);
}

function setDown(project, ...hosts) {
  fs.rmSync(project.path('down'), { recursive: true, force: true });
  for (const host of hosts) project.write(`down/${host}`, '');
}

/** Returns the effects since the last call. */
function effects(project, prefix = '') {
  const lines = project.lines('effects').filter((line) => line.startsWith(prefix));
  project.write('effects', '');
  return lines;
}

test('batches grow as listed, the last size repeats, and each batch is checked', async (t) => {
  const project = new Project(t);
  writeRecipe(project, `batches = { 1, 2, '25%' }, check = check`, { hosts: 11 });
  await project.exits(0, 'run', 'roll.lua');
  assert.deepEqual(effects(project, 'check'), ['check 1: h1; failed: ', 'check 2: h2 h3; failed: ', 'check 3: h4 h5; failed: ',
    'check 4: h6 h7; failed: ', 'check 5: h8 h9; failed: ', 'check 6: h10 h11; failed: ; last']);
});

test('a failed check stops the loop, and an edit changes only batches that have not started', async (t) => {
  const project = new Project(t);
  writeRecipe(project, 'batches = 3, jobs = 1, check = check');
  setDown(project, 'check');
  await project.exits(1, 'run', 'roll.lua');
  assert.deepEqual(effects(project), ['drain h1', 'drain h2', 'drain h3', 'check 1: h1 h2 h3; failed: ']);
  setDown(project);
  writeRecipe(project, 'batches = 1, check = check', { hosts: 5 });
  await project.exits(0, 'resume');
  assert.deepEqual(effects(project), ['drain h4', 'check 2: h4; failed: ', 'drain h5', 'check 3: h5; failed: ; last']);
});

test('tolerated failures let the run go on, and only --retry-failed retries them', async (t) => {
  const project = new Project(t);
  writeRecipe(project, 'batches = 2, jobs = 1, max_failures = 2, check = check', { hosts: 4, body: `
    finally(function() did 'finally' end)
    LOOP
    step('after', function() did(('after %s %s %s'):format(results.h1, tostring(results.h2), failures.h2.code)) end)` });
  setDown(project, 'h2', 'h3');
  assert.match(await project.exits(1, 'run', 'roll.lua'), /RB1223[^]*roll\/h2[^]*roll\/h3[^]*--retry-failed/);
  assert.deepEqual(effects(project), ['drain h1', 'drain h2', 'check 1: h1; failed: h2', 'drain h3', 'drain h4',
    'check 2: h4; failed: h3; last', 'after h1 nil RB0612']);
  setDown(project, 'h3');
  assert.match(await project.exits(1, 'resume'), /RB1223/);
  assert.deepEqual(effects(project), []);
  assert.doesNotMatch(await project.exits(1, 'resume', '--retry-failed'), /roll\/h2: /);
  assert.deepEqual(effects(project), ['check 1: h1 h2; failed: ']);
  assert.match(await project.exits(0, 'skip', '@last', 'roll/h3', '--reason', 'decommissioned'), /resume \S+\n/);
  await project.exits(0, 'resume');
  assert.deepEqual(effects(project), ['finally']);
});

test('after a skip, the next command retries the items that are still failed', async (t) => {
  const project = new Project(t);
  writeRecipe(project, 'max_failures = 2', { hosts: 2 });
  setDown(project, 'h1', 'h2');
  await project.exits(1, 'run', 'roll.lua');
  assert.match(await project.exits(0, 'skip', '@last', 'roll/h1', '--reason', 'gone'), /resume \S+ --retry-failed/);
});

test('max_failures counts over all batches and all sessions', async (t) => {
  const project = new Project(t);
  writeRecipe(project, `batches = 2, jobs = 1, max_failures = '15%'`);
  setDown(project, 'h1', 'h3', 'h6');
  assert.match(await project.exits(1, 'run', 'roll.lua'), /2 of 8 items of roll failed \(max_failures allows 1\)[^]*tolerated items only with\s+--retry-failed/);
  assert.deepEqual(effects(project), ['drain h1', 'drain h2', 'drain h3']);
  setDown(project, 'h1', 'h6');
  assert.match(await project.exits(1, 'resume'), /RB1210/);
  assert.deepEqual(effects(project), ['drain h4', 'drain h5', 'drain h6']);
  setDown(project);
  await project.exits(0, 'resume', '--retry-failed');
  assert.deepEqual(effects(project), ['drain h7', 'drain h8']);
});

test('a failure never cancels an item of its batch', async (t) => {
  const project = new Project(t);
  project.write('roll.lua', `local process = require 'process'
    each('roll', { 'bad', 'slow', 'next' }, { batches = 2 }, function(host)
      if host == 'bad' then fail 'down' end
      process.run { 'sleep', '0.3', reads = true }
      process.run { 'sh', '-c', 'echo "$0" >> effects', host }
    end)`);
  await project.exits(1, 'run', 'roll.lua');
  assert.deepEqual(effects(project), ['slow']);
});

test('--retry-failed reaches into finished steps, and keeps their calls', async (t) => {
  const project = new Project(t);
  writeRecipe(project, 'max_failures = 1', { hosts: 2, body: `step('region', function() did 'region' LOOP end)` });
  setDown(project, 'h1');
  await project.exits(1, 'run', 'roll.lua');
  assert.deepEqual(effects(project), ['region', 'drain h1', 'drain h2']);
  setDown(project);
  await project.exits(0, 'resume', '--retry-failed');
  assert.deepEqual(effects(project), []);
});

test('a caught loop stays failed, and a cancel finds what follows a tolerated failure', async (t) => {
  const project = new Project(t);
  writeRecipe(project, 'batches = 2, max_failures = 1', { hosts: 6, body: `
    local ok, problem = pcall(function() LOOP end)
    step('after', function() did(#problem.detail.failures .. ' failures') end)
    finally(function() did(#problem.detail.failures .. ' at the end') end)` });
  setDown(project, 'h1', 'h3', 'h4');
  await project.exits(1, 'run', 'roll.lua');
  assert.equal(effects(project).at(-1), '3 failures');
  setDown(project);
  await project.exits(1, 'resume');
  await project.exits(0, 'cancel', '@last');
  assert.deepEqual(effects(project), ['3 at the end']);
});

test('a rewind to an item repeats the later batches, but not the rest of its own', async (t) => {
  const project = new Project(t);
  writeRecipe(project, 'batches = 2, jobs = 1, check = check', { hosts: 5, body: `LOOP gate 'end'` });
  await project.exits(10, 'run', 'roll.lua');
  effects(project);
  await project.exits(0, 'rewind', '@last', '--to', 'roll/h3', '--yes');
  await project.exits(10, 'resume');
  assert.deepEqual(effects(project), ['drain h3', 'check 2: h3 h4; failed: ', 'drain h5', 'check 3: h5; failed: ; last']);
});

test('a failed item that was removed from the list is named', async (t) => {
  const project = new Project(t);
  writeRecipe(project, 'max_failures = 1', { hosts: 2 });
  setDown(project, 'h2');
  await project.exits(1, 'run', 'roll.lua');
  writeRecipe(project, 'max_failures = 1', { hosts: 1 });
  assert.match(await project.exits(12, 'resume', '--retry-failed'), /"roll\/h2" \(did not finish\)/);
  await project.exits(0, 'resume', '--removed', 'roll/h2');
});

test('--limit applies to loops that opt in, and is kept by a resume', async (t) => {
  const project = new Project(t);
  writeRecipe(project, 'limit = true', { hosts: 12, body: `each('files', { 'a' }, did) LOOP` });
  setDown(project, 'h10');
  assert.match(await project.exits(1, 'run', 'roll.lua', '--limit', 'h1*, !h11', '--limit', 'h33'), /selects 3 of 12 items of roll; h33 matches none/);
  setDown(project);
  assert.match(await project.exits(12, 'resume', '--limit', 'h2'), /started with --limit/);
  await project.exits(0, 'resume');
  assert.deepEqual(effects(project), ['a', 'drain h1', 'drain h10', 'drain h12']);
  assert.doesNotMatch(await project.exits(0, 'plan', 'roll.lua', '--limit', 'h2'), /drain h1/);
});

test('a --limit that matches nothing fails, and can be corrected', async (t) => {
  const project = new Project(t);
  writeRecipe(project, 'jobs = 1');
  assert.match(await project.exits(2, 'run', 'roll.lua', '--limit', 'h1'), /RB1224[^]*limit = true/);
  await project.exits(2, 'run', 'roll.lua', '--limit', '');
  writeRecipe(project, 'limit = true', { body: `pcall(function() LOOP end) step('after', function() did 'after' end)` });
  assert.match(await project.exits(2, 'run', 'roll.lua', '--limit', 'web'), /matches no item of roll: its items are h1, h2/);
  assert.deepEqual(effects(project), []);
  await project.exits(0, 'resume', '--limit', 'h2');
  assert.deepEqual(effects(project), ['drain h2', 'after']);
  writeRecipe(project, `limit = 'optional'`, { body: `LOOP each('db', { 'db1' }, { limit = 'optional' }, did)` });
  await project.exits(0, 'run', 'roll.lua', '--limit', 'db*');
  assert.match(await project.exits(2, 'run', 'roll.lua', '--limit', 'web'), /matched no item of any loop/);
  assert.deepEqual(effects(project), ['db1']);
});

test('invalid options are rejected before any item runs', async (t) => {
  const project = new Project(t);
  for (const options of ['batches = 0', 'batches = {}', 'batches = { 1, 1.5 }', `batches = '25'`, `batches = '101%'`, `batches = 'nan%'`,
    'max_failures = -1', 'max_failures = true', 'check = 1', `limit = 'h1'`, 'batches = 1, keep_going = true', 'batchs = 1']) {
    writeRecipe(project, options);
    assert.match(await project.exits(3, 'run', 'roll.lua', '--fresh'), /batches|max_failures|check|limit/, options);
  }
  assert.deepEqual(effects(project), []);
});
