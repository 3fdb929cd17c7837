// Mixes a run's changes with those of the plain tool, rolls back, and compares the live release with a model. See README.md.
import assert from 'node:assert/strict';

import { Random, seed } from '../../support/random.mjs';
import { sampled } from '../../support/share.mjs';

const SELECTED = new RegExp(process.env.CONFORMANCE_CASES ?? '');
const SEEDED_SEQUENCES = 10;
const KNOWN_SEQUENCES = [
  'change | step',
  'change restart | undo',
  'change scale | step',
  'change change | undo',
  'change change | step step step',
  'change hotfix | step',
  'change revert | undo',
  'change hotfix change | undo',
  'typo | step',
  'hotfix typo | step step',
  'change typo | step',
  'stuck change | undo',
  'stuck change change | step step',
  'stop change | undo',
  'change raced | step',
  'change recalled | step',
];

const EVERY_TOOL = ['change', 'revert', 'typo'];
const BEFORE_THE_RUN = ['stuck', 'stop'];
const DURING_A_WAIT = ['raced', 'recalled'];

function seededSequence(random, kinds) {
  const later = kinds.filter((kind) => ![...BEFORE_THE_RUN, ...DURING_A_WAIT].includes(kind));
  const events = Array.from({ length: 1 + random.below(3) }, () => random.pick('change', 'change', 'typo', ...later));
  const start = random.pick('', '', 'hotfix', ...kinds.filter((kind) => BEFORE_THE_RUN.includes(kind)));
  const end = random.pick('', '', '', ...kinds.filter((kind) => DURING_A_WAIT.includes(kind)));
  const rollbacks = end ? 'step' : random.pick('step', 'step step', 'undo');
  return `${[start, 'change', ...events, end].filter(Boolean).join(' ')} | ${rollbacks}`;
}

/** Returns the release that must serve after these events and rollbacks, and the pattern of the error, if there must be one. */
function predict(events, rollbacks) {
  const changes = [];
  let live = 'good';
  for (const [i, event] of events.entries()) {
    if (event === 'change') changes.push({ before: live, release: `change${i}` });
    if (event === 'change' || event === 'hotfix') live = `${event}${i}`;
    if (event === 'revert') live = 'good';
    if (event === 'stop') live = null;
    if (DURING_A_WAIT.includes(event)) {
      return { live: event === 'raced' ? `raced${i}` : live, error: /RB3(107|606).*no\s+longer\s+has\s+the\s+content/s };
    }
  }
  for (const { before } of changes.slice(-rollbacks).reverse()) {
    if (live !== before && !changes.some(({ release }) => release === live)) {
      return { live, error: /RB3(107|606).*not\s+recorded\s+as\s+its\s+own/s };
    }
    if (before === null) return { live, error: /had\s+no\s+working/ };
    live = before;
    changes.pop();
  }
  return { live };
}

/** Returns a step in which a colleague or an autoscaler runs a shell command. As a read, it does not count as the run's work. */
export const shellStep = (name, command) =>
  `step('${name}', function() require('process').run { 'sh', '-ec', [=[${command}]=], reads = true } end)`;

const ownCommandStep = (name, command) => `step('${name}', function() require('process').run { 'sh', '-ec', [=[${command}]=] } end)`;

/** A step that fails before its change, and whose failure the recipe catches. */
const typoStep = (name) => `assert(not pcall(step, '${name}', function() deploy(require('fs').read 'missing') end))`;

export const changeStep = (release, options = '') =>
  `step('${release}', { undo = function() back() end, ${options} }, function() deploy '${release}' end)`;

export const ROLLBACK_STEP = `step('back', function() back() end)`;

/** Writes a recipe with the subject's `deploy(release)`, `restart()` and `back(target)`. */
export function writeRecipe({ project, prelude }, steps) {
  project.write('recipe.lua', `${prelude}\n${steps.join('\n')}\n`);
}

async function checkSequence(subject, sequence) {
  const { project, commands, live } = subject;
  const [events, endings] = sequence.split(' | ').map((part) => part.split(' '));
  const steps = events.map((event, i) => {
    if (event === 'change') return changeStep(`change${i}`);
    if (event === 'typo') return typoStep(`typo${i}`);
    if (DURING_A_WAIT.includes(event)) return subject.interruptedChange(`unwanted${i}`, event === 'raced' ? `raced${i}` : null);
    if (event === 'restart') return `step('restart${i}', function() restart() end)`;
    return shellStep(`${event}${i}`, commands[event](event === 'scale' ? 2 + (i % 2) : `${event}${i}`));
  });
  const isUndo = endings[0] === 'undo';
  if (!isUndo) steps.push(...endings.map((_, i) => `step('back${i}', function() back() end)`));
  writeRecipe(subject, steps);
  if (isUndo) await project.exits(0, 'run', 'recipe.lua');
  const { code, output } = await project.runbook(...(isUndo ? ['undo', '@last', '--yes'] : ['run', 'recipe.lua']));
  const expected = predict(events, isUndo ? events.length : endings.length);
  assert.deepEqual({ live: await live(), fails: code !== 0 }, { live: expected.live, fails: 'error' in expected }, output);
  if (expected.error) assert.match(output, expected.error);
}

/**
 * Runs the sequences as subtests of `t`. `newSubject(t)` deploys the releases `old` and then `good`, and returns:
 * - `live()`: the release that the pods or allocations serve;
 * - `commands[KIND](release)`: the shell command of a colleague. That of `stuck` leaves a failed release while `good` serves;
 * - `interruptedChange(release, other)`: a step that deploys `release` and waits. Meanwhile a colleague deploys `other`, or
 *   rolls back if that is null.
 */
export async function compareRollbacks(t, kinds, newSubject) {
  const random = new Random(seed, t.name);
  const seeded = Array.from({ length: SEEDED_SEQUENCES }, () => seededSequence(random, kinds));
  const isSupported = (sequence) => sequence.split(' | ')[0].split(' ').every((event) => [...EVERY_TOOL, ...kinds].includes(event));
  for (const sequence of sampled([...KNOWN_SEQUENCES.filter(isSupported), ...seeded].filter((name) => SELECTED.test(name)))) {
    await t.test(`${t.name}: ${sequence}`, async (inner) => checkSequence(await newSubject(inner), sequence));
  }
}

/** Cases that every tool shares, by name. Each takes a new subject. */
export const SHARED_CASES = {
  async 'the command in the error lets the run continue'(subject) {
    writeRecipe(subject, [changeStep('bad'), shellStep('hotfix', subject.commands.hotfix('hotfix')), ROLLBACK_STEP]);
    const output = await subject.project.exits(1, 'run', 'recipe.lua', '--output', 'quiet');
    await subject.project.sh(output.match(/To replace it, run: (.*); then/)[1]);
    assert.match(await subject.project.exits(11, 'resume'), /was reverted.*--reuse bad/s);
    assert.match(await subject.project.exits(0, 'resume', '--reuse', 'bad'), /stays at/);
    assert.equal(await subject.live(), 'good');
  },
  async 'a recipe that only rolls back must ask for the previous release'(subject) {
    writeRecipe(subject, [ROLLBACK_STEP]);
    assert.match(await subject.project.exits(1, 'run', 'recipe.lua'), /recorded\s+no\s+change.*'previous'/s);
    assert.equal(await subject.live(), 'good');
    writeRecipe(subject, [`step('back', function() back 'previous' end)`]);
    await subject.project.exits(0, 'resume');
    assert.equal(await subject.live(), 'old');
  },
  async 'scaling is not a release'(subject) {
    writeRecipe(subject, [shellStep('scale', subject.commands.scale(3)), `step('back', function() back 'previous' end)`]);
    await subject.project.exits(0, 'run', 'recipe.lua');
    assert.equal(await subject.live(), 'old');
  },
  async 'a rollback fails if only a command of the run may have changed the release'(subject) {
    writeRecipe(subject, [ownCommandStep('deploy', subject.commands.hotfix('scripted')), typoStep('typo'), ROLLBACK_STEP]);
    assert.match(await subject.project.exits(1, 'run', 'recipe.lua'), /other\s+commands\s+may\s+have\s+changed/);
    assert.equal(await subject.live(), 'scripted');
  },
  async 'an undo fails if its step has deployed with an idempotent command'(subject) {
    const command = `require('process').run { 'sh', '-ec', [=[${subject.commands.hotfix('scripted')}]=], idempotent = true }`;
    writeRecipe(subject, [`step('deploy', { undo = function() back() end }, function() ${command} end)`]);
    await subject.project.exits(0, 'run', 'recipe.lua');
    assert.match(await subject.project.exits(1, 'undo', '@last', '--yes'), /other\s+commands\s+may\s+have\s+changed/);
    assert.equal(await subject.live(), 'scripted');
  },
  async 'the undo of a step that failed before its change keeps the release'(subject) {
    writeRecipe(subject, [`step('typo', { undo = function() back() end }, function() deploy(require('fs').read 'missing') end)`]);
    await subject.project.exits(1, 'run', 'recipe.lua');
    assert.match(await subject.project.exits(0, 'undo', '@last', '--yes', '--include-failed'), /stays at/);
    assert.equal(await subject.live(), 'good');
  },
  async 'the undo of a deployment that changed nothing keeps the release'(subject) {
    writeRecipe(subject, [changeStep('good')]);
    await subject.project.exits(0, 'run', 'recipe.lua');
    assert.match(await subject.project.exits(0, 'undo', '@last', '--yes'), /stays at/);
    assert.equal(await subject.live(), 'good');
  },
  async 'an undo reverts all changes of its step, and names the others'(subject) {
    const both = `step('both', { undo = function() back() end }, function() deploy 'second' deploy 'third' end)`;
    writeRecipe(subject, [`step('first', function() deploy 'first' end)`, both]);
    await subject.project.exits(0, 'run', 'recipe.lua');
    assert.match(await subject.project.exits(0, 'undo', '@last', '--yes'), /keeps the run's earlier changes of .*, from "first"/);
    assert.equal(await subject.live(), 'first');
  },
};

/** Runs a sample of these cases as subtests of `t`. */
export async function checkCases(t, cases, newSubject) {
  for (const [name, check] of sampled(Object.entries(cases).filter(([title]) => SELECTED.test(title)))) {
    await t.test(`${t.name}: ${name}`, async (inner) => check(await newSubject(inner)));
  }
}
