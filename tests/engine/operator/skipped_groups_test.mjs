// The skip of a group or loop that has not started.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { RepairProject } from './repair_project.mjs';

const GROUPS = `group('notify', function() step('mail', does 'mail') step('chat', does 'chat') end)
  each('deploy', { 'a', 'b' }, function(host) does(host)() end)`;

/** Returns a run that has stopped before `groups`, and has skipped these names. */
async function skipped(t, names, { groups = GROUPS } = {}) {
  const project = new RepairProject(t, `step('first', function() end) ${groups}
    step('check', function() sh { 'test -e ok', reads = true } end) step('last', does 'last')`);
  await project.exits(0, 'runbook run r.lua --until first');
  for (const name of names) await project.exits(0, `runbook skip @last ${name} --reason x`);
  return project;
}

for (const restriction of ['self_approval = false', `by = { 'nobody' }`]) {
  test(`a gate with ${restriction} asks although its group is skipped`, async (t) => {
    const groups = `group('review', function() gate 'anyone' gate('second', { ${restriction} }) end)`;
    const project = await skipped(t, ['review'], { groups });
    await project.exits(10, 'touch ok; runbook resume');
    assert.match(await project.exits(10, 'runbook resume'), /review\/second/);
    assert.equal(project.ledger(), '');
  });
}

test('withdrawing the skip runs the steps that a session has skipped for it, except those skipped by name', async (t) => {
  const project = await skipped(t, ['notify', 'deploy', 'notify/chat']);
  await project.exits(1, 'runbook resume');
  for (const name of ['notify', 'deploy']) await project.exits(0, `runbook mark @last ${name} not-done --reason x`);
  await project.exits(0, 'touch ok; runbook resume --until notify');
  assert.equal(project.ledger(), 'mail');
  await project.exits(0, 'runbook resume');
  assert.equal(project.ledger(), 'mail a b last');
  assert.doesNotMatch(await project.exits(0, 'runbook status @last'), /interrupted|1970/);
});

test('withdrawing the skip of one step names the skip of its group', async (t) => {
  const project = await skipped(t, ['notify']);
  await project.exits(1, 'runbook resume');
  const output = await project.exits(0, 'runbook mark @last notify/mail not-done --reason x');
  assert.match(output, /would not reach notify\/mail, .* notify is skipped.* runbook mark \S+ notify not-done/);
  assert.doesNotMatch(await project.exits(0, 'runbook status @last || true'), /1970/);
  await project.exits(0, 'touch ok; runbook resume');
  assert.equal(project.ledger(), 'a b last');
});

for (const [verdict, exit, ledger] of [['done', 0, 'last'], ['failed', 1, '']]) {
  test(`no step acts in a skipped group or loop that is then marked ${verdict}`, async (t) => {
    for (const [name, other] of [['notify', 'deploy'], ['deploy', 'notify']]) {
      const project = await skipped(t, [name, other]);
      await project.exits(0, `runbook mark @last ${name} ${verdict} --reason x`);
      await project.exits(exit, 'touch ok; runbook resume');
      assert.equal(project.ledger(), ledger);
    }
  });
}

test('a group fails if it is marked failed after a session has skipped its steps', async (t) => {
  const project = await skipped(t, ['notify', 'deploy']);
  await project.exits(1, 'runbook resume');
  await project.exits(0, 'runbook mark @last notify failed --reason x');
  assert.match(await project.exits(1, 'touch ok; runbook resume'), /RB1211/);
  assert.equal(project.ledger(), '');
});

test('a call that is directly in a skipped group stops the run', async (t) => {
  const groups = `step('outer', function() does 'before'() pcall(group, 'inner', does 'inner') end)`;
  const project = await skipped(t, ['outer/inner'], { groups });
  assert.match(await project.exits(2, 'touch ok; runbook resume'), /RB0126.* runbook mark \S+ outer\/inner not-done/);
  assert.equal(project.ledger(), 'before');
  await project.exits(0, 'runbook mark @last outer/inner not-done --reason x; runbook resume');
  assert.equal(project.ledger(), 'before inner last');
});

for (const [name, ledger] of [['check', 'mail chat a b'], ['deploy', 'mail chat'], ['notify/chat', 'mail']]) {
  test(`--until ${name}, which is skipped in advance, runs the steps before it`, async (t) => {
    const project = await skipped(t, [name]);
    for (let session = 0; session < 2; session++) {
      await project.exits(0, `runbook resume --until ${name}`);
      assert.equal(project.ledger(), ledger);
    }
  });
}

const ABC = `step('a', does 'a') step('b', does 'b') step('c', does 'c')`;
const SHAPES = {
  'a group': `group('g', function() ${ABC} end)`,
  'a step': `step('g', function() ${ABC} end)`,
  'a loop': `each('g', { 'a', 'b', 'c' }, function(item) does(item)() end)`,
};

for (const [shape, body] of Object.entries(SHAPES)) {
  const groups = `step('pre', does 'pre') ${body}`;

  test(`--until stops at its place in ${shape}, whatever was skipped in advance`, async (t) => {
    for (const [name, until, ledger] of [['g/b', 'g', 'pre a c'], ['g/b', 'g/b', 'pre a'], ['g/c', 'g/c', 'pre a b']]) {
      const project = await skipped(t, [name], { groups });
      await project.exits(0, `touch ok; runbook resume --until ${until}`);
      assert.equal(project.ledger(), ledger);
    }
  });

  test(`--until stops after ${shape} if a skip in it was withdrawn, or if it lacks the step`, async (t) => {
    const project = await skipped(t, ['g/typo'], { groups });
    await project.exits(0, 'runbook mark @last g/typo not-done --reason x; touch ok; runbook resume --until g');
    assert.doesNotMatch(await project.exits(2, 'runbook resume --until g/typo'), /did you mean g\/typo/);
    await project.exits(2, 'runbook resume --until g/other');
    assert.equal(project.ledger(), 'pre a b c');
  });

  test(`--rerun of ${shape} stops at a step of --until that has failed and was skipped`, async (t) => {
    const project = new RepairProject(t, `local works = does
      local function does(name) return name == 'b' and function() fail 'no' end or works(name) end ${body} step('last', does 'last')`);
    await project.run(1);
    await project.exits(0, 'runbook skip @last g/b --reason x; runbook resume --rerun g --until g/b');
    assert.equal(project.ledger(), 'a a');
  });
}

test('--until of an empty loop stops after it', async (t) => {
  const project = await skipped(t, [], { groups: `each('none', {}, function() end)` });
  await project.exits(0, 'touch ok; runbook resume --until none');
  assert.equal(project.ledger(), '');
});

test('--until of a step inside a skipped step stops after that step', async (t) => {
  const project = await skipped(t, ['g'], { groups: SHAPES['a step'] });
  assert.match(await project.exits(2, 'touch ok; runbook resume --until g/b'), /stopped after g/);
  assert.equal(project.ledger(), '');
});

test('--rerun runs a step that was skipped in advance, before a finished step of --until', async (t) => {
  const project = await skipped(t, ['a'], { groups: ABC });
  await project.exits(1, 'runbook resume');
  await project.exits(0, 'touch ok; runbook resume --rerun a --until b');
  assert.equal(project.ledger(), 'b c a');
});

for (const [name, group] of [['a session has passed', SHAPES['a group']], ['the recipe has caught', `pcall(function() ${SHAPES['a group']} end)`]]) {
  test(`undo reaches the steps after a failed group that ${name}`, async (t) => {
    const project = await skipped(t, ['g'], { groups: `${group} step('z', { undo = does 'undone' }, does 'z')` });
    const commands = ['runbook resume', 'runbook mark @last g failed --reason x'];
    await project.exits(0, `${(group.startsWith('pcall') ? [...commands].reverse() : commands).join('; ')}; runbook undo @last --yes`);
    assert.equal(project.ledger(), 'z undone');
  });
}

test('a group that has started cannot be skipped or marked, even if an earlier skip was withdrawn', async (t) => {
  const project = await skipped(t, ['notify']);
  await project.exits(1, 'runbook mark @last notify not-done --reason x; runbook resume');
  for (const command of ['skip @last notify', 'mark @last notify failed']) {
    assert.match(await project.exits(2, `runbook ${command} --reason x`), /is a group of steps/);
  }
});

test('a call that a skipped group has already made does not stop the run', async (t) => {
  const project = new RepairProject(t, `step('outer', function() group('inner', does 'inner') sh { 'test -e ok', reads = true } end)`);
  await project.run(1);
  await project.exits(0, 'runbook skip @last outer/inner --reason x; touch ok; runbook resume');
  assert.equal(project.ledger(), 'inner');
});
