// Kills `resume --from --yes` and `run --restart --yes` at every journal write. With the argument `postgres`, uses that store.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { startPostgres } from '../support/postgres.mjs';
import { Project } from '../support/project.mjs';
import { waitUntil } from '../support/wait.mjs';
import { journalKiller } from './journal_killer.mjs';

const db = process.argv.includes('postgres') ? await startPostgres({ after }) : null;
const runKilled = await journalKiller({ after });

// Each intended side effect has its own ID, by which the probe finds it.
const RECIPE = `local fs, process = require 'fs', require 'process'
  local function probe(calls)
    return fs.read('ledger'):find(calls[1].arguments.argv[4], 1, true) and outcome.done() or outcome.not_done()
  end
  local function once(name)
    step(name, { probe = probe }, function() process.run { 'sh', '-c', 'echo "$0" >>ledger', name .. ' ' .. uuid() } end)
  end
  finally(function() once 'clean' end)
  once 'order'
  once 'pay'
  once 'ship'
  step('check', function() assert(fs.exists 'online') end)`;

const runs = async (project) => JSON.parse((await project.runbook('runs', '-o', 'json')).stdout);

const CASES = [{
  command: ['resume', '--from', 'pay', '--yes'],
  hasBegun: async (project) => (await project.exits(0, 'show', '@last', '-o', 'json')).includes('run.rewound'),
  effects: 'order pay ship pay ship clean',
  firstRepeat: 3,
}, {
  command: ['run', 'r.lua', '--restart', '--yes'],
  hasBegun: async (project) => (await runs(project)).length > 1,
  effects: 'order pay ship clean order pay ship clean',
  firstRepeat: 4,
}];

async function failedRun(t) {
  const project = db ? db.checkout(t) : new Project(t);
  if (db) project.env.RUNBOOK_PROJECT = project.id;
  project.write('r.lua', RECIPE);
  await project.exits(1, 'run', 'r.lua');
  project.write('online', '');
  return project;
}

for (const { command, hasBegun, effects, firstRepeat } of CASES) {
  /** Returns nothing if the command ended before that point, and otherwise how the run was recovered. */
  async function killAndRecover(t, point, retypes) {
    const project = await failedRun(t);
    const killed = await runKilled(project, point, command);
    let recovery;
    if (killed.signal === 'SIGKILL') {
      // The server may still be executing the last append.
      if (db) await waitUntil(async () => await db.sql("SELECT count(*) FROM pg_stat_activity WHERE usename = 'alice'") === '0');
      recovery = { begun: await hasBegun(project), hasRepeated: project.lines('ledger').length > firstRepeat };
      // Events are grouped into commits by timing, so a point can move between two runs.
      const isTyped = !recovery.begun || (retypes && !recovery.hasRepeated);
      let again = await project.runbook(...(isTyped ? command : ['resume']));
      if (isTyped && again.code === 11) {  // both flags reject an open call, which a resume probes
        again = await project.runbook('resume');
        const hasFinishedCancel = again.code === 0 && (await runs(project))[0].state === 'cancelled';
        if (hasFinishedCancel) again = await project.runbook(...command);
      }
      assert.equal(again.code, 0, `point ${point}\n${killed.output}\n${again.output}`);
    } else {
      assert.equal(killed.code, 0, killed.output);
    }
    const done = project.lines('ledger').map((line) => line.split(' ')[0]).join(' ');
    const [latest, ...earlier] = (await runs(project)).map(({ state }) => state);
    // A new run that is restarted in turn runs its own finally handler.
    assert.equal(earlier.length > 1 ? done.replace('clean clean', 'clean') : done, effects, `point ${point}\n${killed.output}`);
    assert.equal(latest, 'ok');
    assert.deepEqual(earlier.filter((state) => state !== 'cancelled'), []);
    return recovery;
  }

  test(`${command.join(' ')} repeats its steps once, wherever it is killed`, async (t) => {
    const recoveries = [];
    for (let recovery; (recovery = await killAndRecover(t, recoveries.length + 1, false));) {
      recoveries.push(recovery);
      // Until a call has been repeated, typing the command again must be as safe as a resume.
      if (recovery.begun && !recovery.hasRepeated) await killAndRecover(t, recoveries.length, true);
    }
    t.diagnostic(`${recoveries.length} kill points`);
    assert.ok(recoveries.length >= 10 && !recoveries[0].begun && recoveries.at(-1).hasRepeated, JSON.stringify(recoveries));
  });
}
