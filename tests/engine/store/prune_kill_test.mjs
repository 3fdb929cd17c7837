// A prune that is killed at a system call, or has no disk space, leaves every remaining run whole.
import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import { test } from 'node:test';
import { runbook } from '../../support/project.mjs';
import { Random, seed } from '../../support/random.mjs';
import { JOB, PruneProject } from './prune_project.mjs';

const RUNS = Number(process.env.PRUNE_RUNS ?? 150);
const KEEP = 5;

// The first result lists the runs, and whether each has all its events; the others must never change.
const CHECKS = [
  'SELECT id, head = (SELECT count(*) FROM event WHERE event.id BETWEEN number << 40 AND (number + 1) << 40) FROM run',
  'PRAGMA integrity_check',
  `SELECT id, payload FROM event WHERE id >> 40 IN (SELECT number FROM run ORDER BY created DESC LIMIT ${KEEP})`,
  "SELECT hash FROM blob WHERE CAST(content AS TEXT) <> 'CONTENT-old' ORDER BY hash",
  'SELECT (SELECT count(*) FROM event) - (SELECT sum(head) FROM run)',
];

/** Returns a project with `count` old runs and KEEP new ones, and functions that check it. */
async function filled(t, count) {
  const project = new PruneProject(t);
  project.write('job.lua', JOB);
  project.copyRun(await project.run(0, 'job.lua', '-p', 'tag=old'), count - 1);
  const kept = [];
  while (kept.length < KEEP) kept.push(await project.run(0, 'job.lua', '-p', `tag=new${kept.length}`));
  const [, ...constant] = project.query(...CHECKS);
  const log = `logs/${fs.readdirSync(project.path(`.runbook/runs/${kept[0]}/logs`))[0]}`;
  const hasFiles = (run) => ['secrets.json', log].every((name) => project.exists(`.runbook/runs/${run}/${name}`));

  function assertWhole(when) {
    const [runs, ...others] = project.query(...CHECKS);
    assert.deepEqual(others, constant, when);
    for (const [run, isComplete] of runs) assert.ok(isComplete && hasFiles(run), `${run} ${when}`);
    assert.ok(runs.length === KEEP || project.storeContains('CONTENT-old'), when);
    return runs.length;
  }

  async function assertPruned(when) {
    assert.deepEqual(project.directories(), [...kept].sort(), when);
    assert.ok(!project.storeContains('CONTENT-old') && !project.storeContains('"tag":"old"'), when);
    assert.equal(assertWhole(when), KEEP);
  }
  return { project, assertWhole, assertPruned };
}

/** Returns whether the prune was killed; it is not if it makes fewer than `n` such calls. */
async function pruneUntil(project, call, n) {
  const strace = ['strace', '-o', '/dev/null', '-e', `trace=${call}`, '-e', `inject=${call}:signal=KILL:when=${n}`];
  const { code, output } = await project.start(...strace, runbook, 'prune', '--keep', `${KEEP}`).ended;
  assert.ok(code === 0 || code === null, output);
  return code === null;
}

test(`a prune of ${RUNS} runs is killed again and again, and the last one finishes`, async (t) => {
  const { project, assertWhole, assertPruned } = await filled(t, RUNS);
  const calls = [['pwrite64', RUNS / 5], ['unlinkat', RUNS / 2], ['fdatasync', 2 + RUNS / 250], ['ftruncate', RUNS / 4]];
  const random = new Random(seed, 'rounds');
  const left = [];
  await project.sh('cp -a .runbook original');
  for (let round = 0; round < 12; round++) {
    const [call, limit] = calls[round % calls.length];
    const n = 1 + random.below(Math.ceil(limit));
    if (await pruneUntil(project, call, n)) {
      left.push(assertWhole(`after a kill at ${call} ${n}`));
    } else {
      await assertPruned(`after a prune that finished before ${call} ${n}`);
      await project.sh('rm -r .runbook; cp -a original .runbook');
    }
  }
  t.diagnostic(`runs left after each kill: ${left.join(' ')}`);
  assert.ok(left.length >= 4);
  await project.prune('--keep', `${KEEP}`);
  await assertPruned('at the end');
  await project.exits(0, 'doctor');
});

test('a kill at any sync or truncation, or at seeded writes, is finished by the next prune', async (t) => {
  const { project, assertWhole, assertPruned } = await filled(t, 2);
  await project.sh('cp -a .runbook original');
  let kills = 0;
  for (const [call, stride] of [['fdatasync', 1], ['ftruncate', 1], ['unlinkat', 4], ['pwrite64', process.env.PRUNE_RUNS ? 6 : 50]]) {
    const random = new Random(seed, call);
    for (let n = 1 + random.below(stride); ; n += 1 + random.below(stride)) {
      await project.sh('rm -r .runbook; cp -a original .runbook');
      if (!(await pruneUntil(project, call, n))) break;
      kills++;
      assertWhole(`after a kill at ${call} ${n}`);
      await project.prune('--keep', `${KEEP}`);
      await assertPruned(`after a kill at ${call} ${n} and another prune`);
    }
  }
  t.diagnostic(`${kills} kills`);
  assert.ok(kills > 15);
});

test('on a full disk a prune makes room by deleting logs, or says what to do', async (t) => {
  const { project, assertPruned } = await filled(t, 60);
  const script = `mkdir disk; mount -t tmpfs -o size=8m tmpfs disk
cp -r .runbook disk/state
mv disk/state/runs runs
if cat /dev/zero > disk/filler; then exit 9; fi
if "$0" prune --keep ${KEEP} --state disk/state; then exit 8; fi
rm -rf disk/filler disk/state/runs; cp -r runs disk/state/runs
if cat /dev/zero > disk/filler; then exit 9; fi
"$0" prune --keep ${KEEP} --state disk/state
rm -r .runbook; cp -a disk/state .runbook`;
  const { code, output } = await project.start('unshare', '--map-root-user', '--mount', 'sh', '-ec', script, runbook).ended;
  assert.equal(code, 0, output);
  assert.match(output, /No runs were removed[^]*RB5001.*\nhint: free a few MiB/);
  await assertPruned('after a full disk');
});
