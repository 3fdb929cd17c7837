// Mixes a run's changes with those of the plain tool, rolls back, and compares the live release with a model. See README.md.
import assert from 'node:assert/strict';

import { Random, seed } from '../../support/random.mjs';
import { sampled } from '../../support/share.mjs';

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
];

function seededSequence(random, kinds) {
  const events = Array.from({ length: 1 + random.below(3) }, () => random.pick('change', 'change', ...kinds));
  return `${random.pick('', 'hotfix ')}change ${events.join(' ')} | ${random.pick('step', 'step step', 'undo')}`;
}

/** Returns the release that must be live after these events and rollbacks, and whether a rollback must fail. */
function predict(events, rollbacks) {
  const changes = [];
  let live = 'good';
  events.forEach((event, i) => {
    if (event === 'change') changes.push({ before: live, release: `change${i}` });
    if (event === 'change' || event === 'hotfix') live = `${event}${i}`;
    if (event === 'revert') live = 'good';
  });
  for (const { before } of changes.slice(-rollbacks).reverse()) {
    if (live !== before && !changes.some(({ release }) => release === live)) return { live, fails: true };
    live = before;
    changes.pop();
  }
  return { live, fails: false };
}

/** Returns a step in which a colleague or an autoscaler runs a shell command. */
export const shellStep = (name, command) => `step('${name}', function() require('process').run { 'sh', '-ec', [=[${command}]=] } end)`;

export const changeStep = (release, options = '') =>
  `step('${release}', { undo = function() back() end, ${options} }, function() deploy '${release}' end)`;

export const ROLLBACK_STEP = `step('back', function() back() end)`;

/** Writes a recipe with the subject's `deploy(release)`, `restart()` and `back()`. */
export function writeRecipe({ project, prelude }, steps) {
  project.write('recipe.lua', `${prelude}\n${steps.join('\n')}\n`);
}

async function checkSequence(subject, sequence) {
  const { project, commands, live } = subject;
  const [events, endings] = sequence.split(' | ').map((part) => part.split(' '));
  const steps = events.map((event, i) => {
    if (event === 'change') return changeStep(`change${i}`);
    if (event === 'restart') return `step('restart${i}', function() restart() end)`;
    return shellStep(`${event}${i}`, commands[event](event === 'scale' ? 2 + (i % 2) : `${event}${i}`));
  });
  const isUndo = endings[0] === 'undo';
  if (!isUndo) steps.push(...endings.map((_, i) => `step('back${i}', function() back() end)`));
  writeRecipe(subject, steps);
  if (isUndo) await project.exits(0, 'run', 'recipe.lua');
  const { code, output } = await project.runbook(...(isUndo ? ['undo', '@last', '--yes'] : ['run', 'recipe.lua']));
  const expected = predict(events, isUndo ? events.length : endings.length);
  assert.deepEqual({ live: await live(), fails: code !== 0 }, expected, output);
  if (expected.fails) assert.match(output, /RB3(107|606).*not\s+recorded\s+as\s+its\s+own/s);
}

/** Runs the sequences as subtests of `t`. `newSubject(t)` deploys the releases `old` and then `good`. */
export async function compareRollbacks(t, kinds, newSubject) {
  const random = new Random(seed, t.name);
  const seeded = Array.from({ length: SEEDED_SEQUENCES }, () => seededSequence(random, kinds));
  const isSupported = (sequence) => sequence.split(' | ')[0].split(' ').every((event) => ['change', 'revert', ...kinds].includes(event));
  for (const sequence of sampled([...KNOWN_SEQUENCES.filter(isSupported), ...seeded])) {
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
  async 'a run without a change has the default of the tool'(subject) {
    writeRecipe(subject, [ROLLBACK_STEP]);
    await subject.project.exits(0, 'run', 'recipe.lua');
    assert.equal(await subject.live(), 'old');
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
  for (const [name, check] of sampled(Object.entries(cases))) {
    await t.test(`${t.name}: ${name}`, async (inner) => check(await newSubject(inner)));
  }
}
