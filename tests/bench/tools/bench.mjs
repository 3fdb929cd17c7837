// Compares steps with the plain commands that they replace. Run in a network namespace that has only loopback.
//   ROWS=REGEX  selects rows by their keys in WORK
//   ROUNDS=N    the number of rounds of every row
//   TRACE=1     prints each process, login and request, with its time
import assert from 'node:assert/strict';

import { Project, runbook } from '../../support/project.mjs';
import { median, printTable, yesOrNo } from '../report.mjs';
import { APPLY_FLOOR, HELM_FLOOR, apply, helmUpgrade, rollout } from './kubernetes.mjs';
import { Meter } from './meter.mjs';
import { nomadRun } from './nomad.mjs';
import { TERRAFORM_FLOOR, terraformApply } from './terraform.mjs';

// A goal is the highest acceptable value of a figure, which `of` computes from the results of runbook and of the script.
const processes = (most) => ({ name: 'Processes', most, digits: 0, of: (ours) => ours.processes });
const requests = (most) => ({ name: "Requests, divided by the script's", most, digits: 2, of: (ours, plain) => ours.requests / plain.requests });
const time = (most) => ({ name: "Time, divided by the script's", most, digits: 2, of: (ours, plain) => ours.seconds / plain.seconds });
const delay = (most) => ({ name: "Delay, minus the script's (s)", most, digits: 1, of: (ours, plain) => ours.delay - plain.delay });

// Besides its `script` and `recipe`, a row has `prepare(project, owner, meter)`, which starts its servers and returns two functions:
//   edit(version, isMeasured)  writes the input of the next run
//   verify(version)            checks that this version is deployed, and returns when it became ready, if the run waits for that
// A row's `floor` is its script with the reads that runbook's checks need.
const WORK = {
  apply_1: { title: '`apply`, 1 object', ...apply(1), floor: APPLY_FLOOR, goals: [time(1.8)] },
  apply_50: { title: '`apply`, 50 objects', ...apply(50), rounds: 1, goals: [requests(1.2)] },
  rollout_3s: { title: '`apply`, rollout of 3 s', ...rollout(3), goals: [delay(1)] },
  rollout_30s: { title: '`apply`, rollout of 30 s', ...rollout(30), rounds: 1, goals: [processes(13), delay(1)] },
  helm_1s: { title: 'Helm upgrade, rollout of 1 s', ...helmUpgrade(1), floor: HELM_FLOOR, goals: [processes(7), time(1.5)] },
  helm_30s: { title: 'Helm upgrade, rollout of 30 s', ...helmUpgrade(30), rounds: 1, goals: [processes(15), time(1.1)] },
  terraform: { title: 'Terraform init, plan and apply', ...terraformApply, floor: TERRAFORM_FLOOR, goals: [time(1.4)] },
  nomad: { title: 'Nomad job update', ...nomadRun },
};

function trace(heading, { start, end, events }, readyAt) {
  const all = [...events, ...(readyAt ? [{ at: readyAt, kind: 'ready', text: '' }] : []), { at: end, kind: 'end', text: '' }];
  console.error(heading);
  for (const { at, kind, text } of all.sort((a, b) => a.at - b.at)) console.error(`${((at - start) / 1000).toFixed(2).padStart(7)} ${kind} ${text}`);
}

function figures({ start, end, events }, readyAt) {
  assert.ok(!(readyAt > end), 'the command ended before the rollout');
  const count = (wanted) => events.filter(({ kind }) => kind === wanted).length;
  return { processes: count('process'), logins: count('login'), requests: count('request'), seconds: (end - start) / 1000, delay: (end - readyAt) / 1000 };
}

/** Returns the medians of runbook's figures, of the script's and, if the row has one, of the floor's. */
async function compare(work, owner, meter) {
  const project = new Project(owner, { PATH: meter.path });
  project.write('r.lua', `${work.recipe}\n`);
  const { edit, verify } = await work.prepare(project, owner, meter);
  const plain = { name: 'script', command: work.script, rounds: [] };
  const ours = { name: 'runbook', command: `'${runbook}' run r.lua`, rounds: [] };
  const floor = work.floor ? [{ name: 'floor', command: work.floor, rounds: [] }] : [];
  let version = 0;
  // The first runs create the objects, and fill the caches of the tools and of runbook.
  for (const { command } of [plain, ours, ...floor]) {
    edit(++version, false);
    await project.sh(command);
    await verify(version);
  }
  for (let round = 0; round < Number(process.env.ROUNDS ?? work.rounds ?? 3); round++) {
    for (const { name, command, rounds } of [plain, ours, ...floor]) {
      edit(++version, true);
      const measured = await meter.measure(() => project.sh(command));
      const readyAt = await verify(version);
      if (process.env.TRACE) trace(`${work.title}: ${name}`, measured, readyAt);
      rounds.push(figures(measured, readyAt));
    }
  }
  return [ours, plain, ...floor].map(({ rounds }) => Object.fromEntries(Object.keys(rounds[0]).map((name) => [name, median(rounds.map((round) => round[name]))])));
}

function report(results) {
  printTable(['Work', 'Processes', 'Logins', 'Requests', 'Time (s)', 'Delay (s)'], results.map(({ title, ours, plain }) => {
    const sides = [ours, plain];
    const cell = (name, digits = 0) => (sides.some((side) => side[name]) ? sides.map((side) => side[name].toFixed(digits)).join(' / ') : '');
    return [title, cell('processes'), cell('logins'), cell('requests'), cell('seconds', 1), cell('delay', 1)];
  }));
  const goalRows = results.flatMap(({ title, ours, plain, least, goals = [] }) => goals.map(({ name, most, digits, of }) => {
    const value = of(ours, plain).toFixed(digits);
    return [title, name, value, least ? of(least, plain).toFixed(digits) : '', `≤ ${most}`, yesOrNo(Number(value) <= most)];
  }));
  if (goalRows.length > 0) printTable(['Work', 'Figure', 'runbook', 'Floor', 'Goal', 'Reached'], goalRows);
}

const selected = Object.keys(WORK).filter((key) => new RegExp(process.env.ROWS ?? '').test(key));
assert.ok(selected.length > 0, `ROWS matches none of: ${Object.keys(WORK).join(', ')}`);
assert.match(process.env.ROUNDS ?? '1', /^[1-9]\d*$/, 'ROUNDS must be a positive integer');

const cleanups = [];
const owner = { after: (cleanup) => cleanups.unshift(cleanup) };
try {
  const meter = new Meter(owner);
  const results = [];
  for (const key of selected) {
    console.error(`measuring ${key}`);
    const [ours, plain, least] = await compare(WORK[key], owner, meter);
    results.push({ ...WORK[key], ours, plain, least });
  }
  report(results);
} finally {
  for (const cleanup of cleanups) await cleanup();
}
