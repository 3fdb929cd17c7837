// Applies sequences of repair commands to each recipe shape and starting state. See README.md.
import assert from 'node:assert/strict';
import { availableParallelism } from 'node:os';
import { test } from 'node:test';

import { startPostgres } from '../../support/postgres.mjs';
import { Random, seed } from '../../support/random.mjs';
import { sampled } from '../../support/share.mjs';
import { journalKiller } from '../journal_killer.mjs';
import { CORRECTION_SHAPES, DECLARATIONS } from './correction_recipes.mjs';
import { CorrectionTrial } from './correction_trial.mjs';
import { EditTrial, sequencesOfEdits } from './edit_trial.mjs';
import { Explorer } from './explorer.mjs';
import { Findings } from './findings.mjs';
import { KNOWN_FAULTS } from './known_faults.mjs';
import { Ledger } from './ledger.mjs';
import { Deployments, Payments, SignedPayments } from './payments.mjs';
import * as plans from './plans.mjs';
import { CONTAINERS } from './recipe_edits.mjs';
import { SHAPE_NAMES, Shape } from './shapes.mjs';
import { LocalStore, SharedStore } from './stores.mjs';
import { Trial } from './trial.mjs';

const SEQUENTIAL = SHAPE_NAMES.filter((name) => name !== 'concurrent');
const SAMPLE = { shapes: SEQUENTIAL, widths: [2, 1, 1] };
const BOTH = { commands: Ledger, payments: Payments };

/**
 * Each selection has its worlds and shapes. One with `widths` is a sample: see plans.mjs. `edits` is the number for each scenario.
 * `corrections` is the number of recipes for each shape and declaration, and `kills` the number for each recipe.
 */
const SELECTIONS = {
  whole: () => ({ worlds: BOTH, shapes: SEQUENTIAL, edits: Infinity, corrections: 20, kills: Infinity }),
  sample: () => ({ ...SAMPLE, worlds: BOTH, edits: 2, corrections: 2, kills: 3 }),
  corrections: () => ({ worlds: {}, corrections: 20, kills: 3 }),
  postgres: () => ({ ...SELECTIONS.sample(), isShared: true }),
  concurrent: () => ({ worlds: BOTH, shapes: ['concurrent'], widths: [8, 2, 1] }),
  signer: () => ({ ...SAMPLE, worlds: { payments: SignedPayments } }),
  deployment: () => ({ ...SAMPLE, worlds: { payments: Deployments } }),
  safe: async () => ({ ...SAMPLE, worlds: { proposals: (await import('./proposals.mjs')).Proposals } }),
};

const name = process.argv[2] ?? 'sample';
assert.ok(name in SELECTIONS, `the argument must be one of: ${Object.keys(SELECTIONS).join(', ')}`);
const { worlds, shapes, widths, isShared, edits = 0, corrections = 0, kills } = await SELECTIONS[name]();
const { REPAIRS_SEQUENCE, REPAIRS_ONLY = '' } = process.env;

/** Returns the moves of those lines that belong to a scenario. */
function sequencesOf(scenario, lines) {
  const own = lines.filter((line) => line.startsWith(`${scenario.name}:`));
  return own.map((line) => line.slice(scenario.name.length + 1).split(';').map((text) => text.trim()));
}

function plansOf(scenario) {
  if (!REPAIRS_SEQUENCE && !widths) return [plans.whole()];
  const sequences = sequencesOf(scenario, REPAIRS_SEQUENCE ? REPAIRS_SEQUENCE.split('\n') : KNOWN_FAULTS);
  return [sequences.length > 0 && plans.given(sequences), !REPAIRS_SEQUENCE && plans.sample(widths)].filter(Boolean);
}

const scenarios = Object.entries(worlds).flatMap(([world, World]) => shapes.flatMap((shape) => {
  return Object.entries(World.starts).filter(([, start]) => start.shapes?.includes(shape) ?? true).map(([start, definition]) => {
    return { name: `${world}/${shape}/${start}`, World, shape: new Shape(shape, World), start: definition };
  });
})).filter((scenario) => new RegExp(REPAIRS_ONLY).test(scenario.name) && plansOf(scenario).length > 0);

/** The starting states that also have a run with --until are marked true. */
const EDIT_STARTS = { 'failed-before': true, 'killed-after': false, waiting: false, dropped: true, 'mined-between': false };

function editSequencesOf(scenario) {
  if (REPAIRS_SEQUENCE) return sequencesOf(scenario, REPAIRS_SEQUENCE.split('\n'));
  const all = sequencesOfEdits(scenario.container);
  return edits === Infinity ? all : [...sequencesOf(scenario, KNOWN_FAULTS), ...new Random('sample', scenario.name).sample(all, edits)];
}

const editScenarios = Object.entries(edits > 0 ? worlds : {}).flatMap(([world, World]) => CONTAINERS.flatMap((container) => {
  return Object.entries(World.starts).filter(([start, { shapes: only }]) => start in EDIT_STARTS && !only).flatMap(([start, definition]) => {
    const scenario = { name: `edits/${world}/${container}/${start}`, World, container, start: definition };
    return [scenario, ...EDIT_STARTS[start] ? [{ ...scenario, name: `${scenario.name}-until`, hasUntil: true }] : []];
  });
})).filter((scenario) => new RegExp(REPAIRS_ONLY).test(scenario.name) && editSequencesOf(scenario).length > 0);

async function exploreEdits(scenario, store, world, findings) {
  const report = (moves, sequenceLength, kind, detail) => findings.add({ scenario, moves, sequenceLength }, kind, detail);
  const trial = new EditTrial(scenario, store, world, report);
  await trial.begin();
  for (const moves of editSequencesOf(scenario)) {
    await trial.apply(moves);
    findings.count({ moves }, true);
  }
}

const correctionScenarios = Array.from({ length: corrections }).flatMap((_, index) => CORRECTION_SHAPES.flatMap((shape) => {
  return DECLARATIONS.map((declaration) => {
    const title = `corrections/${shape}/${declaration}/${index + 1}`;
    return { name: title, shape, declaration, random: new Random(widths ? 'sample' : seed, title) };
  });
})).filter((scenario) => new RegExp(REPAIRS_ONLY).test(scenario.name) && (REPAIRS_SEQUENCE?.includes(`${scenario.name}:`) ?? true));

async function exploreCorrection(scenario, store, world, findings, runKilled) {
  const trial = new CorrectionTrial(scenario, store, world, (moves, kind, detail) => findings.add({ scenario, moves }, kind, detail));
  await trial.explore(runKilled, kills);
  findings.countCorrection(trial.counts);
}

// Payments spend most of their time waiting, so they start first, and several scenarios share a core.
const concurrency = Number(process.env.REPAIRS_JOBS ?? 6 * availableParallelism());

test(`no sequence of repair commands repeats or hides an effect: ${name}`, { concurrency }, async (t) => {
  const selected = [...correctionScenarios, ...editScenarios, ...scenarios];
  assert.ok(selected.length > 0, 'no scenario is selected');
  const findings = new Findings();
  const runKilled = correctionScenarios.length > 0 && await journalKiller(t);
  const server = isShared && await startPostgres(t, { settings: { max_connections: 10 * concurrency + 20 } });
  await Promise.all([...(widths ? selected : sampled(selected))].reverse().map((scenario) => t.test(scenario.name, async (own) => {
    const store = await (isShared ? SharedStore : LocalStore).create(own, server);
    if (scenario.declaration) {
      await exploreCorrection(scenario, store, new Ledger(own), findings, runKilled);
      return;
    }
    if (scenario.container) {
      await exploreEdits(scenario, store, new scenario.World(own), findings);
      return;
    }
    const trial = new Trial(scenario, store, new scenario.World(own), (...fault) => findings.add(...fault));
    await trial.begin();
    const restore = await trial.snapshot(true);
    for (const [index, plan] of plansOf(scenario).entries()) {
      await restore(index > 0);
      await new Explorer(trial, plan, findings).explore();
    }
  })));
  console.log(`scenarios: ${selected.length}; ${findings.counts}`);
  if (findings.hasFaults) {
    console.log(`${findings.faults}\nTo see the output of one sequence, pass its line in REPAIRS_SEQUENCE.`);
    assert.fail('sequences have faults');
  }
});
