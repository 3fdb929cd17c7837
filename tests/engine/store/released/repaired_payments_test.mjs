// The last release interrupts a payment and records an operator's repair. This version then resumes or undoes the run.
// Needs `sh tests/real/setup.sh postgres last_release`.
import assert from 'node:assert/strict';
import { after, describe, test } from 'node:test';

import { startPostgres } from '../../../support/postgres.mjs';
import { Project, runbook } from '../../../support/project.mjs';
import { seed } from '../../../support/random.mjs';
import { releasedProgram } from '../../../support/released.mjs';
import { sampled } from '../../../support/share.mjs';
import { PAYMENT, PayoutRun } from './payout_run.mjs';

const mark = (step, as) => ({ name: `mark ${step} ${as}`, args: ['mark', '@last', step, as, '--reason', 'checked'] });
const skip = (step) => ({ name: `skip ${step}`, args: ['skip', '@last', step, '--reason', 'checked'] });
const rewind = (step) => ({ name: `rewind to ${step}`, args: ['rewind', '@last', '--to', step, '--yes'] });
const rerun = (step) => ({ name: `--rerun ${step}`, args: ['resume', '--rerun', step, '--until', 'payout/invoice'] });

// `pays` has the permitted numbers of payments after a resume, by the state of the transaction at the repair.
// A late one is pending then, and mined before the next command.
// A pending transaction that was given up competes with the empty transfer that voids it.
const KEPT = { pending: [1], dropped: [0], mined: [1], late: [1] };
const GIVEN_UP = { pending: [0, 1], dropped: [0], mined: [1], late: [1] };
const RETRIED = { pending: [1], dropped: [1], mined: [1], late: [1] };

const REPAIRS = [
  { command: mark(PAYMENT, 'call-done'), pays: KEPT },
  { command: mark(PAYMENT, 'not-done'), pays: RETRIED },
  ...[PAYMENT, 'payout'].flatMap((step) => [
    { command: mark(step, 'done'), pays: { ...KEPT, finished: [1] } },
    { command: mark(step, 'failed'), pays: GIVEN_UP, exit: 1 },
    { command: skip(step), pays: { ...GIVEN_UP, finished: [1] } },
    // A rewind announces that it repeats a finished payment, and rejects an interrupted one.
    { command: rewind(step), pays: { finished: [2] } },
    // --rerun may repeat only a payment that was mined when it announced the repetition.
    { command: rerun(step), pays: { ...RETRIED, mined: [1, 2] } },
  ]),
  // The enclosing step has finished, so the recipe never sees this failure.
  { command: mark(PAYMENT, 'failed'), pays: { finished: [1] } },
  // The recipe no longer reaches the undo function of the later step.
  { command: mark('payout', 'failed'), pays: { finished: [1] }, exit: 1, undoFlags: ['--except', 'archive'] },
];

const CASES = REPAIRS.flatMap(({ pays, ...repair }) => Object.entries(pays).map(([state, permitted]) => {
  const name = `${repair.command.name}, with a ${state} payment`;
  return { name, state, permitted, ...repair };
}));

const SHARED_CASES = [
  'mark payout/alice call-done, with a pending payment',
  'mark payout/alice not-done, with a mined payment',
  'mark payout done, with a pending payment',
  'skip payout, with a dropped payment',
  'rewind to payout, with a finished payment',
];

/** Undoes the run, which must name each step that has acted, and must not deny that something remains. */
async function checkUndo(run, flags) {
  const paidBefore = await run.minedPayments();
  const { stderr } = await run.current(0, 'undo', '@last', '--yes', ...flags);
  const paid = await run.payments();
  assert.ok(paid <= Math.max(paidBefore, 1), `the undo has paid:\n${run.transcript}`);

  const payments = paid > 0 ? [PAYMENT] : [];
  const unnamed = [...run.commandSteps(), ...payments].filter((path) => !stderr.includes(path));
  assert.deepEqual(unnamed, [], `the undo does not name ${unnamed.join(', ')}:\n${run.transcript}`);
  const remaining = [...run.commandSteps().filter((path) => !run.undoneSteps().includes(path)), ...payments];
  if (remaining.length > 0) {
    assert.ok(!/Nothing is left to do/.test(stderr), `the effects of ${remaining.join(', ')} remain:\n${run.transcript}`);
  }
}

function declareTests({ name, command, state, permitted, exit = 0, undoFlags = [] }, index, newProject) {
  const edition = (index + seed) % 2 === 0 ? 1 : 3;
  async function repairedRun(t) {
    const project = await newProject(t);
    const run = await PayoutRun.leftByRelease(project, state, edition);
    await run.released(0, ...command.args);
    await project.migrate?.();
    if (state === 'late') await run.mine();
    return run;
  }

  test(`${name}: a resume ends with a payment count of ${permitted.join(' or ')}, and its undo names all effects (edition ${edition})`, async (t) => {
    const run = await repairedRun(t);
    const { code, stderr } = await run.current([exit, 12], 'resume', '--approve', 'go');
    const paid = await run.payments();
    const isContradicted = paid === 0 ? /[ -]done$/.test(command.name) : command.name.startsWith('skip') && state !== 'finished';
    assert.equal(code, isContradicted ? 12 : exit, run.transcript);
    if (isContradicted) assert.match(stderr, /RB1245/);
    assert.ok(permitted.includes(paid), `${paid} payments:\n${run.transcript}`);
    await checkUndo(run, undoFlags);
  });

  test(`${name}: an undo names all effects (edition ${edition})`, async (t) => {
    const run = await repairedRun(t);
    await checkUndo(run, undoFlags);
    if (state === 'dropped') assert.equal(await run.payments(), 0, `the undo has paid:\n${run.transcript}`);
  });
}

describe('SQLite', { concurrency: 2 }, () => {
  for (const [index, one] of sampled(CASES).entries()) declareTests(one, index, (t) => new Project(t));
});

const server = await startPostgres({ after }, { init: false });
await server.sql('CREATE ROLE runbook ROLE alice');
let databases = 0;

/** Returns a checkout whose database the last release has set up. */
async function sharedProject(t) {
  const db = await server.database(`d${++databases}`);
  const project = db.checkout(t);
  const init = (program) => project.sh(`'${program}' store init --state ${db.url('postgres')}`);
  await init(releasedProgram);
  return Object.assign(project, { migrate: () => init(runbook) });
}

describe('PostgreSQL', { concurrency: 2 }, () => {
  for (const [index, wanted] of sampled(SHARED_CASES).entries()) {
    declareTests(CASES.find(({ name }) => name === wanted), index, sharedProject);
  }
});
