// Kills a run at each write to its store, while a step's result has several mebibytes.
import assert from 'node:assert/strict';

import { journalKiller } from './journal_killer.mjs';

const ROWS = 3_000;
// The step `use` acts only once the result is durable, so `read` must not run again after it.
const RECIPE = `local sh = require('process').sh
local rows = step('read', function()
  sh { 'echo read >>ledger', idempotent = true }
  local rows = {}
  for i = 1, ${ROWS} do rows[i] = { id = i, text = i .. ('x'):rep(1000) } end
  return rows
end)
for i = 1, ${ROWS} do assert(rows[i].id == i and rows[i].text == i .. ('x'):rep(1000)) end
step('use', function() sh { 'echo use >>ledger', idempotent = true } end)`;

/** `newProject` returns a project without runs. */
export async function killAtEveryWrite(t, newProject) {
  const runKilled = await journalKiller(t);
  const outcomes = new Set();
  for (let point = 1, isKilled = true; isKilled; point++) {
    const project = newProject(point);
    project.write('r.lua', RECIPE);
    const first = await runKilled(project, point, ['run', 'r.lua']);
    isKilled = first.code !== 0;
    assert.ok(!isKilled || first.code === null, first.output);
    const before = project.lines('ledger');
    const status = async () => JSON.parse((await project.runbook('status', '--output', 'json')).stdout || '{}');
    if ((await status()).state !== 'ok') await project.exits(0, 'run', 'r.lua', '--continue');
    assert.equal((await status()).steps[0].result.length, ROWS);
    const isRepeated = project.lines('ledger').slice(before.length).includes('read');
    assert.ok(!isRepeated || !before.includes('use'), `point ${point}`);
    if (before.includes('read')) outcomes.add(isRepeated ? 'repeated' : 'replayed');
  }
  assert.deepEqual([...outcomes].sort(), ['repeated', 'replayed']);
}
