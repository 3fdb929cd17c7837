// Results of steps that have several mebibytes.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { killAtEveryWrite } from '../../crash/large_result.mjs';
import { Project } from '../../support/project.mjs';

const CHECK = `step('check', function() require('process').sh { 'test -e online', reads = true } end)`;
const ROWS = 20_000;
const SECRET = 'hunter2hunter2';

const firstResult = async (project) => JSON.parse((await project.runbook('status', '--output', 'json')).stdout).steps[0].result;

test('the rows of a CSV file are replayed, shown, renamed and undone, and a secret in them is not stored', async (t) => {
  const project = new Project(t, { TOKEN: SECRET });
  project.write('rows.csv', `id,text\n${Array.from({ length: ROWS }, (_, i) => `${i},${'x'.repeat(100)}\n`).join('')}last,${SECRET}\n`);
  const recipe = (name, options) => `local fs, sh = require 'fs', require('process').sh
    local token = secret('token', { env = 'TOKEN' })
    local function undo(rows) fs.write('undone', tostring(#rows)) end
    local rows = step('${name}', { undo = undo, ${options} }, function() sh 'echo read >>ledger' return fs.csv 'rows.csv' end)
    assert(#rows == ${ROWS + 1} and rows[#rows].text == token)
    ${CHECK}`;
  project.write('r.lua', recipe('read', ''));
  assert.match(await project.exits(1, 'run', 'r.lua'), /RB0612/);
  project.write('r.lua', recipe('load', `renamed_from = 'read'`));
  assert.match(await project.exits(1, 'resume'), /RB0612/);
  assert.deepEqual(project.lines('ledger'), ['read']);
  assert.equal((await firstResult(project)).length, ROWS + 1);
  for (const command of [['status'], ['report'], ['resume', '--dry-run']]) {
    const { output } = await project.runbook(...command);
    assert.ok(output.includes('check') && output.length < 200_000 && !output.includes(SECRET), output.slice(0, 2000));
  }
  await project.sh(`! cat .runbook/state.db* | grep -q ${SECRET}`);
  await project.exits(0, 'undo', '@last', '--yes');
  assert.equal(project.read('undone'), String(ROWS + 1));
});

test('a step returns the results of 3,000 items', async (t) => {
  const project = new Project(t);
  project.write('r.lua', `local ids = {}
    for i = 1, 3000 do ids[i] = i end
    local results = step('all', function() return each('item', ids, function(i) return i .. ('x'):rep(400) end) end)
    assert(results['3000'] == 3000 .. ('x'):rep(400))
    ${CHECK}`);
  assert.match(await project.exits(1, 'run', 'r.lua'), /RB0612/);
  project.write('online', '');
  await project.exits(0, 'resume');
});

test('a skip takes a large result from a file', async (t) => {
  const project = new Project(t);
  project.write('r.lua', `assert(#${CHECK} == 2e6)`);
  project.write('result.json', JSON.stringify('x'.repeat(2e6)));
  await project.exits(1, 'run', 'r.lua');
  await project.exits(0, 'skip', '@last', 'check', '--reason', 'by hand', '--result', '@result.json');
  await project.exits(0, 'resume');
});

test('a kill at any write loses no large result', (t) => killAtEveryWrite(t, () => new Project(t)));
