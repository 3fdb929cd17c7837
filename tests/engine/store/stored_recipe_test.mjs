// A cancel runs the stored copy of the recipe, or the current files with --accept-changes.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { RecipeProject } from '../../support/recipe_project.mjs';

const PRELUDE = `local function effect(name) require('process').run { 'sh', '-c', 'echo "$0" >>effects', name } end
local function act(name) step(name, function() effect(name) end) end
`;
const LOCK = "act 'lock' finally(function() effect 'unlock' end)";
const TUNNEL = "act 'open' finally(function() effect 'close' end)";
const RECIPE = `${LOCK} ${TUNNEL} gate 'go'`;

function edit(project, body) {
  project.write('r.lua', PRELUDE + body);
}

async function unfinishedRun(t, body, exit = 10) {
  const project = new RecipeProject(t);
  edit(project, body);
  await project.run(exit);
  return project;
}

const cancel = (project, exit, flags = '') => project.exits(exit, `runbook cancel @last ${flags}`);
const journal = (project) => project.sh('runbook show @last --output json');
const state = async (project) => JSON.parse(await project.sh('runbook status @last --output json')).state;

test('a finally handler with a mistake runs once it is corrected, and the others do not run again', async (t) => {
  const project = await unfinishedRun(t, RECIPE.replace("effect 'unlock'", "assert(nil)"));
  await cancel(project, 1);
  edit(project, RECIPE);
  await cancel(project, 1);
  assert.deepEqual(project.lines('effects'), ['lock', 'open', 'close']);
  await project.follow(0, '--accept-changes');
  assert.deepEqual([project.lines('effects'), await state(project)], [['lock', 'open', 'close', 'unlock'], 'cancelled']);
});

test('only --accept-changes uses an edited handler', async (t) => {
  for (const [flags, effect] of [['', 'unlock'], ['--accept-changes', 'release']]) {
    const project = await unfinishedRun(t, RECIPE);
    edit(project, RECIPE.replace('unlock', 'release'));
    await cancel(project, 0, flags);
    assert.deepEqual(project.lines('effects'), ['lock', 'open', 'close', effect]);
  }
});

for (const [problem, body] of Object.entries({
  'has lost its steps': LOCK,
  'has a new step before the recorded ones': `act 'new' ${RECIPE}`,
  'fails before its last handler': `${LOCK} error 'mistake' ${TUNNEL} gate 'go'`,
  'has a syntax error': `${RECIPE} end`,
})) {
  test(`a cancel with a recipe that ${problem} is rejected, and records only its request`, async (t) => {
    const project = await unfinishedRun(t, RECIPE);
    const before = await journal(project);
    edit(project, body);
    const { code, output } = await project.runbook('cancel', '@last', '--accept-changes');
    assert.notEqual(code, 0, output);
    assert.match(output, /runbook cancel \S+ --accept-changes[^]*runbook cancel \S+ --force/);
    assert.equal(await journal(project), before);
    await cancel(project, 0);
    assert.deepEqual(project.lines('effects'), ['lock', 'open', 'close', 'unlock']);
  });
}

test('the suggested --force ends the run without its handlers', async (t) => {
  const project = await unfinishedRun(t, RECIPE);
  edit(project, LOCK);
  assert.match(await cancel(project, 12, '--accept-changes'), /does not have the steps of this run/);
  await project.follow(0, '--force');
  assert.deepEqual([project.lines('effects'), await state(project)], [['lock', 'open'], 'cancelled']);
});

test('--accept-changes follows a run into a group, a loop and a step that has failed', async (t) => {
  for (const [last, exit] of [["group('g', function() gate 'go' end)", 10], ["each('e', { 'a' }, function() gate 'go' end)", 10], ["step('s', function() act 'x' fail 'no' end)", 1]]) {
    const project = await unfinishedRun(t, `${LOCK} ${last}`, exit);
    await cancel(project, 0, '--accept-changes');
    assert.equal(project.lines('effects').at(-1), 'unlock');
  }
});

for (const flags of ['', '--accept-changes']) {
  const command = `cancel ${flags}`.trim();

  test(`${command} ends a run that has failed outside its steps`, async (t) => {
    const project = await unfinishedRun(t, `${LOCK} error 'mistake' ${TUNNEL}`, 1);
    await cancel(project, 0, flags);
    assert.deepEqual([project.lines('effects'), await state(project)], [['lock', 'unlock'], 'cancelled']);
  });

  test(`${command} runs all handlers of a rewound run`, async (t) => {
    const project = await unfinishedRun(t, RECIPE);
    await project.exits(0, 'runbook rewind @last --to lock --yes');
    await cancel(project, 0, flags);
    assert.deepEqual([project.lines('effects'), await state(project)], [['lock', 'open', 'close', 'unlock'], 'cancelled']);
  });

  test(`${command} ends a run whose recipe has dropped a finished step`, async (t) => {
    const project = await unfinishedRun(t, `act 'old' ${RECIPE}`);
    edit(project, RECIPE);
    await project.exits(10, 'runbook resume');
    await cancel(project, 0, flags);
    assert.deepEqual([project.lines('effects'), await state(project)], [['old', 'lock', 'open', 'close', 'unlock'], 'cancelled']);
  });
}

test('a cancel stops if a resume has stored a recipe that fails before the recorded steps', async (t) => {
  const project = await unfinishedRun(t, RECIPE);
  edit(project, `${LOCK} error 'mistake' ${TUNNEL} gate 'go'`);
  await project.exits(1, 'runbook resume');
  assert.match(await cancel(project, 12, ''), /RB1228/);
  edit(project, RECIPE);
  await cancel(project, 0, '--accept-changes');
  assert.deepEqual(project.lines('effects'), ['lock', 'open', 'close', 'unlock']);
});

test('a cancel ends a run that has dropped a step, and then failed after its last one', async (t) => {
  const project = await unfinishedRun(t, `act 'old' ${LOCK} error 'mistake'`, 1);
  edit(project, `${LOCK} error 'mistake'`);
  await project.exits(1, 'runbook resume');
  await cancel(project, 0, '');
  assert.deepEqual(project.lines('effects'), ['old', 'lock', 'unlock']);
});

test('a cancel and an undo do not wait for their own command in setup', async (t) => {
  const setup = "setup(function() return require('process').run { 'true', reads = true }.code end)";
  const project = await unfinishedRun(t, `${setup} step('add', { undo = function() effect 'remove' end }, function() effect 'add' end) ${LOCK} gate 'go'`);
  await cancel(project, 0, '--accept-changes');
  await project.exits(0, 'runbook undo @last --yes');
  assert.deepEqual(project.lines('effects'), ['add', 'lock', 'unlock', 'remove']);
});

test('an undo with --except stops if a failure of the recipe hides a handler', async (t) => {
  const add = "step('add', { undo = function() effect 'remove' end }, function() effect 'add' end)";
  const project = await unfinishedRun(t, `${LOCK} ${add} ${TUNNEL} gate 'go'`);
  const undo = 'runbook undo @last --yes --except add --accept-changes';
  edit(project, `${LOCK} error 'mistake' ${add} ${TUNNEL} gate 'go'`);
  assert.match(await project.exits(12, undo), /RB1228/);
  edit(project, `${LOCK} ${add} ${TUNNEL} gate 'go'`);
  await project.exits(0, undo);
  assert.deepEqual(project.lines('effects'), ['lock', 'add', 'open', 'close', 'unlock']);
});
