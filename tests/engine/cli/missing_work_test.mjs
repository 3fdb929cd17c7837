// Recorded work is accounted for before anything acts.
import assert from 'node:assert/strict';
import { describe } from 'node:test';

import { keeping } from '../../support/advice.mjs';
import { EVERYWHERE, test, testIn } from '../../support/resume_place.mjs';
import { CHECK, EditedProject, inside, loop, step } from './edited_project.mjs';

const [A, B, LAST] = [step('a'), step('b'), step('last')];
const PEOPLE = `each('pay', { { id = 17, name = 'first' }, { id = 23, name = 'second' } }, { key = 'id' }, function(p) act(p.name) end)`;
const PARTLY_DONE = `function(item) sh { 'echo ' .. item .. ' >>ledger', idempotent = true } check() end`;

async function edited(t, before, after, options) {
  const project = await EditedProject.failed(t, before, options);
  project.recipe(after);
  return project;
}

/** Checks that a resume stops twice without acting, and returns its output. */
async function assertStops(project) {
  const ledger = project.ledger();
  await project.resume(12);
  const output = await project.resume(12);
  assert.match(output, /RB1208/);
  assert.equal(project.ledger(), ledger);
  return output;
}

describe('the first printed command keeps moved work', { concurrency: 2 }, () => {
  for (const [name, before, after, ledger = 'a'] of [
    ['out of a group that still exists', [inside('group', 'g', A, CHECK)], [A, inside('group', 'g', CHECK)]],
    ['behind its parent', [inside('step', 'p', A, CHECK)], [inside('step', 'p', CHECK), A]],
    ['into a group of its own name', [A, CHECK], [inside('group', 'a', A), CHECK]],
    ['to an earlier loop', [loop('one', []), loop('two', ['a']), CHECK], [loop('one', ['a']), loop('two', []), CHECK]],
    ['before a finished step', [A, B, CHECK], [step('c', 'a'), B, CHECK], 'a b'],
    ['with its neighbor', [A, B, CHECK], [inside('group', 'g', A, B), CHECK], 'a b'],
    ['with only an idempotent call', [`step('a', function() sh { 'echo a >>ledger', idempotent = true } end)`, CHECK],
      [`step('b', function() sh { 'echo a >>ledger', idempotent = true } end)`, CHECK]],
    ['with only a value', [`local n = step('read', function() return sh { 'ls ready || echo old', reads = true }.text end)`, CHECK],
      [`local n = step('get', function() return sh { 'ls ready || echo old', reads = true }.text end)`, CHECK, `step('use', function() act(n) end)`], 'old'],
  ]) {
    testIn(EVERYWHERE, name, async (t) => {
      const project = await edited(t, before, after);
      await assertStops(project);
      assert.match(project.suggestions()[0], /--same/);
      await project.follow(0);
      assert.equal(project.ledger(), ledger);
    });
  }

  test('although a gate separates it from the end of its parent', async (t) => {
    const project = await edited(t, [inside('step', 'p', A, CHECK)], [inside('step', 'p', CHECK), `gate 'go'`, A]);
    await project.resume(10);
    await project.resume(12, '--approve go');
    await project.follow(0, '--same');
    assert.equal(project.ledger(), 'a');
  });

  test('although a gate ends the session of a bare --same', async (t) => {
    const project = await edited(t, [A, CHECK], [CHECK, `gate 'go'`, step('b', 'a')]);
    await project.resume(10, '--same b');
    await project.resume(0, '--approve go');
    assert.equal(project.ledger(), 'a');
  });

  test('into a called recipe, which has other names for its secrets', async (t) => {
    const pay = `local token = secret('token', { env = 'TOKEN' })
      step('pay', function()
        sh { 'echo paid >>ledger', env = { TOKEN = token } }
        check()
      end)`;
    const project = await edited(t, [pay], [`run_recipe 'child.lua'`], { env: { TOKEN: 'a-long-secret-value' } });
    project.recipe([pay], 'child.lua');
    await assertStops(project);
    await project.follow(0, '--same');
    assert.equal(project.ledger(), 'paid');
  });

  test('out of a recipe that a finished step has called', async (t) => {
    const call = inside('step', 'p', `run_recipe 'child.lua'`);
    const project = await edited(t, [call, CHECK], [call, CHECK, A], { files: { 'child.lua': [A, B] } });
    project.recipe([B], 'child.lua');
    await assertStops(project);
    await project.follow(0, '--same');
    assert.equal(project.ledger(), 'a b');
  });
});

describe('answers', { concurrency: 2 }, () => {
  test('a renamed and changed step gets no suggestion, and --same NEW=OLD then asks about its code', async (t) => {
    const project = await edited(t, [A, CHECK], [step('b', 'changed'), CHECK]);
    assert.match(await assertStops(project), /--same NEW=OLD/);
    assert.deepEqual(project.suggestions().map((line) => line.replace(/^runbook (\S+) \S+/, '$1').trim()),
      ['status', 'resume --same NEW=OLD', 'resume --removed a']);
    assert.match(await project.follow(2, '--same'), /no record of "OLD"/);
    assert.match(await project.exits(0, 'runbook status'), /--same NEW=OLD[^]*would do the work again[^]*--removed a/);
    await project.resume(11, '--same b=a');
    await project.exits(0, keeping(project.output));
    assert.equal(project.ledger(), 'a');
  });

  test('--new lets one step act, and dismisses nothing', async (t) => {
    const project = await edited(t, [A, CHECK], [step('inserted'), step('b', 'changed'), CHECK]);
    await project.resume(12, '--new inserted');
    assert.equal(project.ledger(), 'a inserted');
  });

  test('--removed does not allow an equal call', async (t) => {
    const project = await edited(t, [A, CHECK], [step('b', 'a'), CHECK]);
    await project.resume(12, '--removed a');
    await project.follow(0, '--new');
    assert.equal(project.ledger(), 'a a');
  });

  test('--accept-new dismisses everything', async (t) => {
    const project = await edited(t, [A, B, CHECK], [step('c', 'a'), CHECK]);
    assert.doesNotMatch(await project.resume(12), /--accept-new/);
    await project.resume(0, '--accept-new');
    assert.equal(project.ledger(), 'a b a');
  });

  test('an answer that cannot be applied is rejected before anything is recorded', async (t) => {
    const project = await edited(t, [A, B, CHECK], [step('c', 'a'), B, CHECK]);
    const journal = await project.exits(0, 'runbook show @last -o json');
    for (const flags of ['--same c=typo', '--same c=', '--same =a', '--same a=a', '--same b=a', '--removed typo']) await project.resume(2, flags);
    assert.equal(await project.exits(0, 'runbook show @last -o json'), journal);
  });

  test('a repeated --same NEW=OLD does not take the work of a new step that has the old name', async (t) => {
    const project = await edited(t, [A, CHECK], [step('b', 'a'), step('a', 'new'), CHECK, `gate 'go'`]);
    await project.resume(10, '--same b=a');
    await project.resume(0, '--same b=a --approve go');
    assert.equal(project.ledger(), 'a new');
  });

  test('--removed needs a skip or mark for an open call', async (t) => {
    const project = new EditedProject(t);
    project.recipe([`step('a', function() sh 'kill -9 $$' end)`]);
    await project.run(11);
    project.recipe([LAST]);
    await project.resume(2, '--removed a');
    await assertStops(project);
    await project.follow(0, 'skip');
    await project.resume(0, '--removed a');
    assert.equal(project.ledger(), 'last');
  });

  test('a renamed manual step is not shown again', async (t) => {
    const project = new EditedProject(t);
    project.recipe([`manual 'wire the money'`, CHECK]);
    await project.run(1, `--approve 'wire the money'`);
    project.recipe([`manual 'pay'`, CHECK]);
    await assertStops(project);
    await project.exits(0, `touch ready; runbook resume --same 'pay=wire the money'`);
  });

  for (const same of ['b=a', 'b']) {
    test(`--until follows --same ${same}`, async (t) => {
      const project = new EditedProject(t);
      const body = `function() act 'a' check() end`;
      project.recipe([`step('a', ${body})`, LAST]);
      await project.run(1, '--until a');
      project.recipe([`step('b', ${body})`, LAST]);
      assert.match(await project.exits(0, `touch ready; runbook resume --same ${same}`), /stopped after b/);
      assert.equal(project.ledger(), 'a');
    });
  }
});

describe('an unused skip', { concurrency: 2 }, () => {
  test('stops its loop before any item acts, and --same gives it to the right item', async (t) => {
    const project = await EditedProject.failed(t, [CHECK, PEOPLE]);
    await project.skip('pay/second');
    assert.match(await assertStops(project), /"pay\/second" \(skipped in advance\)/);
    await project.resume(0, '--same pay/23=pay/second');
    assert.equal(project.ledger(), 'first');
  });

  test('stops a first session, to which it was sent', async (t) => {
    const project = new EditedProject(t);
    project.recipe([`step('send', function() sh { 'runbook skip @last pay/second --reason test', reads = true } end)`, PEOPLE]);
    assert.match(await project.run(12), /RB1208/);
    assert.equal(project.ledger(), '');
  });

  for (const [name, after, answer] of [
    ['renames its step', [CHECK, step('b', 'a'), LAST], '--same b=a'],
    ['wraps its step in a group', [CHECK, inside('group', 'g', A), LAST], '--same g/a=a'],
  ]) {
    test(`stops the run if an edit ${name}`, async (t) => {
      const project = await edited(t, [CHECK, A, LAST], after);
      await project.skip('a');
      await assertStops(project);
      await project.resume(0, answer);
      assert.equal(project.ledger(), 'last');
    });
  }

  test('follows the renamed_from of an enclosing step that has not started', async (t) => {
    const project = await EditedProject.failed(t, [CHECK, inside('step', 'p', A, B)]);
    await project.skip('p/a');
    project.recipe([CHECK, inside('step', 'q', A, B).replace('function', `{ renamed_from = 'p' }, function`)]);
    await project.resume(0);
    assert.equal(project.ledger(), 'b');
  });
});

describe('one printed command gets past', { concurrency: 2 }, () => {
  const TURNED_OFF = `if not setup(function() return require('fs').exists 'ready' end) then ${A} end`;
  const READ_OFF = inside('step', 'p', `if not require('fs').exists 'ready' then ${A} end`, CHECK);
  for (const [name, before, after, skipped, answer = '--removed', ledger = 'a last'] of [
    ['deleted work', [A, CHECK], [CHECK, LAST]],
    ['deleted work at the end of the recipe', [A, CHECK], [CHECK], undefined, undefined, 'a'],
    ['a deleted loop', [loop('l', ['a']), CHECK], [CHECK, LAST]],
    ['a skip that matches nothing', [A, CHECK, LAST], [A, CHECK, LAST], 'nothing'],
    ['an edit while setup has turned work off', [TURNED_OFF, CHECK], [TURNED_OFF, CHECK, LAST]],
    ['an edit while a read has turned work off', [READ_OFF], [READ_OFF, LAST]],
    ['an equal call after its first step was edited', [`step('a', function() act 'a' check() end)`],
      [`step('a', function() end)`, step('b', 'a')], undefined, '--new', 'a a'],
  ]) {
    testIn(EVERYWHERE, name, async (t) => {
      const project = await edited(t, before, [...after, `gate 'go'`]);
      if (skipped) await project.skip(skipped);
      await project.resume(12, '--approve go');
      const command = project.suggestions().find((line) => line.includes(answer));
      await project.exits(0, `${command} --approve go`);
      assert.equal(project.ledger(), ledger);
    });
  }

  testIn(EVERYWHERE, 'an edit while a parameter has turned work off', async (t) => {
    const optional = `local p = recipe { params = { on = param.boolean { default = true, may_change = true } } } if p.on then ${A} end`;
    const project = await edited(t, [optional, CHECK], [optional, CHECK, LAST]);
    assert.match(await project.resume(12, '-p on=false'), /RB1208/);
    await project.follow(0, '--removed');
    assert.equal(project.ledger(), 'a last');
  });

  testIn(EVERYWHERE, 'a failed item that has left its list', async (t) => {
    const project = await EditedProject.failed(t, [`local todo = setup(function() return require('fs').exists 'ready' and { 'b' } or { 'a', 'b' } end)
      each('l', todo, function(item) act(item) check() end)`]);
    assert.match(await project.resume(12), /RB1208.*"l\/a" \(did not finish\)/);
    await project.follow(0, '--removed');
    assert.equal(project.ledger(), 'a b');
  });

  test('a failed item that has left the list of a read, after an edit', async (t) => {
    const steps = [`step('p', { on_replay = 'repeat' }, function()
      each('l', sh({ 'test -e ready || echo a; echo b', reads = true, decode = 'lines' }).value, ${PARTLY_DONE}) end)`];
    const project = await edited(t, steps, [...steps, LAST]);
    assert.match(await project.resume(12), /RB1208.*"p\/l\/a" \(did not finish\)/);
    await project.follow(0, '--removed');
    assert.equal(project.ledger(), 'a b last');
  });

  test('a failed item that has left the list of setup after an edit, unless the edit has deleted it', async (t) => {
    const steps = (list) => [`local ready = setup(function() return require('fs').exists 'ready' end)
      each('l', ${list}, ${PARTLY_DONE})`];
    const changing = steps("ready and { 'b' } or { 'a', 'b' }");
    const project = await edited(t, changing, [...changing, LAST]);
    await project.resume(12);
    assert.match(await project.resume(12), /RB1208.*"l\/a" \(did not finish\)/);
    await project.follow(0, '--removed');
    assert.equal(project.ledger(), 'a b last');
    await (await edited(t, steps("{ 'a', 'b' }"), steps("{ 'b' }"))).resume(0);
  });

  test('the --once-for value of a recipe that has moved', async (t) => {
    const project = new EditedProject(t);
    project.recipe([A], 'other.lua');
    project.recipe([B]);
    await project.exits(0, 'runbook run other.lua --once-for monday; runbook run r.lua --once-for tuesday');
    assert.match(await project.exits(12, 'mv r.lua moved.lua && runbook run moved.lua --once-for tuesday'), /RB1229/);
    const [fresh] = /runbook run .*--fresh.*/.exec(project.output);
    await project.exits(0, 'runbook run other.lua --once-for tuesday');
    await project.exits(0, fresh);
    assert.equal(project.ledger(), 'a b a b');
  });
});

for (const command of ['mv', 'cp -a']) {
  test(`a step that is named after an absolute path does not run again after ${command}`, async (t) => {
    const project = new EditedProject(t);
    project.recipe([`local p = recipe { params = { file = param.path { default = 'r.lua' } } }`,
      `step((p.file:gsub('/', '-')), function() sh 'echo a >>../ledger' end)`, CHECK], 'old/r.lua');
    await project.exits(1, 'cd old; runbook run r.lua');
    assert.match(await project.exits(12, `${command} old new; cd new; touch ready; runbook resume`), /RB1208/);
    assert.equal(project.ledger(), 'a');
  });
}

test('a copy of the project asks nothing about other work that setup has turned off', async (t) => {
  const project = new EditedProject(t);
  project.recipe([`if not setup(function() return require('fs').exists 'ready' end) then ${A} end`, CHECK, LAST], 'old/r.lua');
  await project.exits(1, 'cd old; runbook run r.lua');
  await project.exits(0, 'cp -a old new; cd new; touch ready; runbook resume');
});

test('a failed item that an edit deletes from its list needs no answer', async (t) => {
  const hosts = (items) => `each('l', { ${items} }, ${PARTLY_DONE})`;
  const project = await edited(t, [hosts("'a', 'b'")], [hosts("'b'")]);
  await project.resume(0);
  assert.equal(project.ledger(), 'a b');
});

for (const [answer, ledger] of [['--same moved=b', 'a'], ['--new moved', 'a b']]) {
  test(`a bare --same asks if it may mean a step that was skipped in advance, and ${answer} gets past`, async (t) => {
    const project = await edited(t, [A, CHECK, B], [A, CHECK, `step('b', function() end)`, step('moved', 'b')]);
    await project.skip('b');
    assert.match(await project.resume(12, '--same moved'), /RB1208[^]*"b" \(skipped in advance\)[^]*--same NEW=OLD[^]*--new moved/);
    await project.resume(0, answer);
    assert.equal(project.ledger(), ledger);
  });
}
