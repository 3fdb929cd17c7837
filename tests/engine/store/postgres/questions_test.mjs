// The lease of a run while a question about it waits at a terminal.
import assert from 'node:assert/strict';
import { after, describe, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';

import { startPostgres } from '../../../support/postgres.mjs';
import { TerminalRun } from '../../../support/terminal_run.mjs';

const db = await startPostgres({ after });
const REWIND = { args: ['resume', '--from', 'first'], text: 'Rewind and resume? [y/N]' };
const PARAMETER = { args: ['resume', '-p', 'tag=2'], text: 'your choice:' };
const UNFINISHED = { args: ['run', 'r.lua'], text: 'sh[o]w:' };
let projects = 0;

/** Returns two checkouts. The run has made the call of `first`, and the first checkout is at the question. */
async function atQuestion(t, { args, text }, lease) {
  const env = { RUNBOOK_LEASE_DURATION: lease, RUNBOOK_PROJECT: `project-${++projects}` };
  const [own, other] = ['alice', 'bob'].map((role) => db.checkout(t, role, env));
  for (const checkout of [own, other]) {
    checkout.write('r.lua', `local p = recipe { params = { tag = param.string { default = '1' } } }
      local sh = require('process').sh
      step('first', function() sh { 'echo first >>${own.path('effects')}', env = { TAG = p.tag } } end)
      step('second', function() sh { 'test -e ${own.path('online')}', reads = true } sh 'echo second >>${own.path('effects')}' end)`);
  }
  await own.exits(1, 'run', 'r.lua');
  const { run } = JSON.parse((await own.runbook('status', '-o', 'json')).stdout);
  own.write('online', '');
  const terminal = new TerminalRun(own, args);
  await terminal.expect(text);
  return { own, other, run, terminal };
}

describe('questions', { concurrency: 2 }, () => {
  for (const [question, keys, effects] of [
    [REWIND, ['y'], ['first', 'first', 'second']],
    [PARAMETER, ['u', 'Enter'], ['first', 'second']],
    [UNFINISHED, ['r', 'Enter'], ['first', 'second']],
    [{ args: ['run', 'r.lua', '--restart'], text: 'start a new run? [y/N]' }, ['y'], ['first', 'first', 'second']],
  ]) {
    test(`${question.args.join(' ')}: the lease outlasts a long question, and the session takes it over`, async (t) => {
      const { own, other, run, terminal } = await atQuestion(t, question, '3s');
      await sleep(3500);
      await other.exits(20, 'resume', run);
      terminal.press(...keys);
      await terminal.exits(0);
      assert.deepEqual(own.lines('effects'), effects);
    });
  }

  for (const [question, keys, code] of [
    [REWIND, ['n'], 12], [REWIND, ['C-c'], 130], [UNFINISHED, ['C-c'], 130], [PARAMETER, ['x', 'Enter'], 12], [PARAMETER, ['C-c'], 12],
  ]) {
    test(`${question.args.join(' ')}: ${keys[0]} releases the lease`, async (t) => {
      const { own, other, run, terminal } = await atQuestion(t, question, '10m');
      terminal.press(...keys);
      await terminal.exits(code);
      assert.equal(JSON.parse((await other.runbook('status', run, '-o', 'json')).stdout).state, 'failed');
      await other.exits(0, 'resume', run);
      assert.deepEqual(own.lines('effects'), ['first', 'second']);
    });
  }

  test('an answer after the lease was lost repeats nothing', async (t) => {
    const { own, other, run, terminal } = await atQuestion(t, REWIND, '3s');
    const pid = Number(/pid (\d+)/.exec(await other.exits(20, 'resume', run))[1]);
    process.kill(pid, 'SIGSTOP');
    try {
      await other.exits(0, 'resume', run);
    } finally {
      process.kill(pid, 'SIGCONT');
    }
    terminal.press('y');
    await terminal.shows(/exit [1-9]\d*\./);
    assert.deepEqual(own.lines('effects'), ['first', 'second']);
  });
});
