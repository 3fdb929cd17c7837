// Compares interrupted runs of generated recipes with uninterrupted runs. README.md lists the environment variables.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isDeepStrictEqual } from 'node:util';

import { Project } from '../../support/project.mjs';
import { Random, seed } from '../../support/random.mjs';
import { startPostgres } from '../../support/postgres.mjs';
import { generatePlan, generateRecipe, recipeText } from './generator.mjs';
import { runTrial } from './trial.mjs';

const COUNT = Number(process.env.REPLAY_CASES ?? 8);
const SELECTED = process.env.REPLAY_CASE?.split(',').map(Number);
const POSTGRES_PERCENT = Number(process.env.REPLAY_POSTGRES ?? 0);
const SHAPES = (process.env.REPLAY_SHAPES ?? 'random,random,random,random,rollback,rollback,alert,job').split(',');
const CASES_PER_RECIPE = 4;
const WORKERS = 2;
const MAX_REPORTS = 10;

/** Runs a trial in a project of its own, which is removed at once. */
async function runInNewProject(steps, plan, database, name) {
  let remove;
  const scope = { after: (cleanup) => (remove = cleanup) };
  const project = database ? database.checkout(scope, 'alice', { RUNBOOK_PROJECT: name }) : new Project(scope);
  try {
    return await runTrial(project, steps, plan);
  } finally {
    await remove();
  }
}

/** Whether an idempotent command that also reads was repeated, and read another value. Each line is "COMMAND VALUE". */
function hasHiddenChangedRead({ hiddenReads }) {
  return new Set(hiddenReads).size > new Set(hiddenReads.map((line) => line.split(' ')[0])).size;
}

function judge(shape, trial, reference, plan) {
  const { sessions, ending } = trial;
  if (trial.isEndless) return 'FAILED: the suggested commands loop';
  if (![0, 1, 11, 12].includes(ending.code)) return `FAILED: exit code ${ending.code}`;
  if (sessions.length === 1 && trial.injected.length === 0) return 'FAILED: no fault was injected';
  if (sessions.some(({ warnings }) => warnings.some(({ kind }) => kind !== 'rollback'))) return 'FAILED: a warning instead of a question';
  if (isDeepStrictEqual(ending, reference.ending)) return 'same ending';
  if (plan.takesFirst && shape !== 'random' && ending.code !== 0) return 'cancelled, as suggested';
  if (shape === 'alert') return 'FAILED: an alert changed the ending';
  if (ending.code !== 0) return 'FAILED: dead end';
  return hasHiddenChangedRead(trial) ? 'different, within the limits' : 'FAILED: silent difference';
}

function describeSession({ args, code, faults, conflict, error, warnings }) {
  const notes = [
    ...faults.map(({ kind, at }) => `${kind} at ${at}`),
    ...warnings.map(({ kind, call }) => `warning: ${kind} of ${call}`),
    ...(conflict ? [`question: ${conflict} of ${error.detail.call}`] : []),
  ];
  return `  runbook ${args.join(' ')}: ${[code === null ? 'killed' : `exit ${code}`, ...notes].join('; ')}`;
}

function describeCase(steps, plan, { sessions, ending }, reference) {
  const differences = Object.keys({ ...reference.ending, ...ending })
    .filter((name) => !isDeepStrictEqual(ending[name], reference.ending[name]))
    .map((name) => `  ${name}: ${JSON.stringify(ending[name])}, but uninterrupted ${JSON.stringify(reference.ending[name])}`);
  const lines = recipeText(steps, plan).split('\n').map((line, index) => `${String(index + 1).padStart(4)} ${line}`);
  const generated = lines.slice(lines.findIndex((line) => line.includes('local v, results')) + 1).slice(0, steps.split('\n').length);
  const lastReport = ending.code === 0 ? '' : sessions.at(-1).report;
  return [...generated, JSON.stringify(plan), ...sessions.slice(0, 15).map(describeSession), ...differences, lastReport].join('\n');
}

test('an interrupted run of a generated recipe ends like an uninterrupted one', async (t) => {
  const database = POSTGRES_PERCENT > 0 ? await startPostgres(t, { roles: ['alice'] }) : null;
  const numbers = SELECTED ?? Array.from({ length: COUNT }, (_, number) => number);
  const recipeOf = (number) => Math.floor(number / CASES_PER_RECIPE);
  const totals = {};
  const failed = [];
  const count = (name, amount = 1) => (totals[name] = (totals[name] ?? 0) + amount);

  async function runCase(number, generated, reference) {
    const { shape, steps } = generated;
    const random = new Random(seed, 'case', number);
    const plan = { rollsBack: shape === 'rollback', ...generatePlan(random, generated, reference.reached) };
    // A `fail` that no call has caused looks like the effect of a reused result, for which the advice is conditional.
    const hasCauses = plan.faults.every(({ at }) => !at.startsWith('point'));
    plan.takesFirst = random.below(3) === 0 && hasCauses && !plan.startsOver;
    const isShared = random.below(100) < POSTGRES_PERCENT;
    const trial = await runInNewProject(steps, plan, isShared && database, `case-${number}`).catch((cause) => {
      throw new Error(`RUNBOOK_SEED=${seed} REPLAY_CASE=${number}: ${cause.message}`, { cause });
    });
    const verdict = judge(shape, trial, reference, plan);

    count(`${shape}: ${verdict}`);
    count(`cases on ${isShared ? 'PostgreSQL' : 'SQLite'}`);
    count('cases that take the first suggestion', Number(plan.takesFirst));
    count('cases with retry', Number(plan.retry !== 'none'));
    for (const { kind } of trial.injected) count(`faults: ${kind}`);
    for (const { code, conflict, warnings } of trial.sessions) {
      count('sessions');
      if (code === 10) count('sessions that waited at a gate');
      if (conflict) count(`questions: ${conflict}`);
      for (const { kind } of warnings) count(`warnings: ${kind}`);
    }
    const hasFailed = verdict.startsWith('FAILED');
    if (hasFailed) failed.push(number);
    if (SELECTED || (hasFailed && failed.length <= MAX_REPORTS)) {
      console.log(`${verdict}: RUNBOOK_SEED=${seed} REPLAY_CASE=${number}${isShared ? ' REPLAY_POSTGRES=100' : ''}`);
      console.log(describeCase(steps, plan, trial, reference));
    }
  }

  const recipes = new Set(numbers.map(recipeOf)).values();
  async function work() {
    for (const recipe of recipes) {
      const generated = generateRecipe(SHAPES, seed, 'recipe', recipe);
      const { steps } = generated;
      const reference = await runInNewProject(steps, { faults: [], isReference: true });
      assert.equal(reference.ending.code, 0, `the uninterrupted run failed:\n${steps}\n${reference.sessions[0].report}`);
      for (const number of numbers.filter((other) => recipeOf(other) === recipe)) {
        await runCase(number, generated, reference);
      }
    }
  }

  console.log(`RUNBOOK_SEED=${seed}, ${numbers.length} cases`);
  await Promise.all(Array.from({ length: WORKERS }, work));
  for (const name of Object.keys(totals).sort()) console.log(`${String(totals[name]).padStart(7)} ${name}`);
  assert.equal(failed.length, 0, `RUNBOOK_SEED=${seed} REPLAY_CASE=${failed.sort((a, b) => a - b).join()}`);
});
