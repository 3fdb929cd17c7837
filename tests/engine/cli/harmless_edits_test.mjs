// Edits and skips that leave no work missing, so that a resume asks nothing about it.
import assert from 'node:assert/strict';
import { describe } from 'node:test';

import { keeping } from '../../support/advice.mjs';
import { runbook } from '../../support/paths.mjs';
import { EVERYWHERE, SAME_DIRECTORY, testIn } from '../../support/resume_place.mjs';
import { CHECK, EditedProject, inside, loop, step } from './edited_project.mjs';

const [A, B, C, LAST] = [step('a'), step('b'), step('c'), step('last')];
const FIXED = `step('check', function() sh { 'true', idempotent = true } end)`;
const fixed = (steps) => steps.map((text) => text.replace(CHECK, FIXED));
const nested = (items, options) => `each('l', { ${items} }, ${options}, function(item)
  step('first', function() act(item) end)
  if item == 'b' then ${CHECK} end
end)`;
const READY = `setup(function() return require('fs').exists 'ready' end)`;

/** By default, the edit fixes the failed step. With `keeps`, the operator keeps the outdated steps if runbook asks about them. */
const CASES = {
  'an appended step': { before: [A, CHECK], after: [A, CHECK, LAST], ledger: 'a last' },
  'a fixed failed step': { before: [A, CHECK, LAST], ledger: 'a last' },
  'a renamed failed step': { before: [A, `step('b', function() sh 'test -e ready' end)`], after: [A, `step('c', function() sh 'test -e ready' end)`], ledger: 'a' },
  'a deleted failed step': { before: [A, CHECK, LAST], after: [A, LAST], ledger: 'a last' },
  'a deleted step that only checks': { before: [`step('probe', function() sh { 'true', reads = true } end)`, CHECK], after: [CHECK, LAST], ledger: 'last' },
  'a deleted gate': { before: [`gate 'go'`, CHECK], after: [CHECK, LAST], start: '--approve go', ledger: 'last' },
  'an inserted step': { before: [B, CHECK], after: [A, B, CHECK], keeps: true, ledger: 'b a' },
  'an inserted step with an equal command': { before: [B, CHECK], after: [step('a', 'b'), B, CHECK], keeps: true, ledger: 'b b' },
  '--rerun after an edit': { before: [A, inside('step', 'p', B), loop('l', ['c']), CHECK], flags: '--rerun a', ledger: 'a b c a' },
  '--rerun before steps that depend on a read': {
    before: [A, inside('step', 'p', `for _, name in ipairs(sh { 'echo b', reads = true, decode = 'lines' }.value) do`, `step(name, function() act(name) end)`, 'end'), CHECK],
    flags: '--rerun a',
    ledger: 'a b a',
  },
  '--from after an edit': { before: [A, B, CHECK], after: [A, step('c', 'b'), CHECK], flags: '--from b --yes', ledger: 'a b b' },
  'an edited finished parent': { before: [inside('step', 'p', A), CHECK], after: [inside('step', 'p', `log 'x'`, A), CHECK, LAST], keeps: true, ledger: 'a last' },
  'a skip of a later step': { before: [CHECK, A, B], skip: 'a', ledger: 'b' },
  'a skip of a later sleep': { before: [CHECK, `sleep('pause', '1h')`, B], skip: 'pause', ledger: 'b' },
  'a skip of a later nested step': { before: [CHECK, inside('step', 'p', A, B)], skip: 'p/b', ledger: 'a' },
  'a skip of a later group': { before: [CHECK, inside('group', 'g', A), B], skip: 'g', ledger: 'b' },
  'a skip of a later item': { before: [CHECK, loop('l', ['a', 'b'])], skip: 'l/b', ledger: 'a' },
  'a skip of an item of a list that a step will read': {
    before: [CHECK, `local list = step('read', function() return sh { 'echo a; echo b', reads = true, decode = 'lines' }.value end)`, `each('l', list, function(item) act(item) end)`],
    skip: 'l/b',
    ledger: 'a',
  },
  'a skip of a step of a called recipe': { before: [CHECK, `run_recipe 'child.lua'`], files: { 'child.lua': [A, B, C] }, skip: 'child/b', ledger: 'a c' },
  'a skip before a step that polls': { before: [CHECK, `step('poll', function() repeat until sh { 'echo up', reads = true }.text == 'up' end)`, A, B], skip: 'a', ledger: 'b' },
  'added items': { before: [loop('l', ['b']), CHECK], after: [loop('l', ['a', 'b', 'c']), CHECK], ledger: 'b a c' },
  'concurrent items': { before: [nested(`'a', 'b', 'c'`, '{ jobs = 3, keep_going = true }')], keeps: true, ledger: 'a b c', isSorted: true },
  'batched items': {
    before: [`each('l', { 'a', 'b', 'c' }, { batches = 1, check = function() return true end },`, `function(item) if item == 'c' then check() end act(item) end)`, CHECK],
    ledger: 'a b c',
  },
  'items with renamed_from, of a list that is read in a step': {
    before: [inside('step', 'p', `each('l', sh { 'echo a; echo b', reads = true, decode = 'lines' }.value, function(item) act(item) end)`, CHECK)],
    after: [inside('step', 'p', `each('l', sh { 'echo c; echo a; echo b', reads = true, decode = 'lines' }.value, { key = function(item) return item .. '2' end,`,
      `renamed_from = function(item) return item end },`, `function(item) act(item) end)`, CHECK)],
    ledger: 'a b c',
  },
  'computed names': { before: [`for _, name in ipairs { 'a', 'b' } do step('to ' .. name, function() act(name) end) end`, CHECK, LAST], ledger: 'a b last' },
  'a caught failure': { before: [`pcall(function()\n${inside('group', 'g', A, `step('fails', function() act 'f' fail 'no' end)`, B)}\nend)`, C, CHECK, LAST], ledger: 'a f c last' },
  'a changed list without an edit': { before: [`each('l', ${READY} and { 'b' } or { 'a' }, function(item) act(item) end)`, CHECK], isEdited: false, ledger: 'a b' },
  'a changed branch without an edit': { before: [`if ${READY} then\n${B}\nelse\n${A}\nend`, CHECK], isEdited: false, ledger: 'a b' },
  'a finally handler with an equal command': { before: [A, CHECK], after: [`finally(function() act 'a' end)`, A, CHECK], ledger: 'a a' },
  'equal commands in unchanged steps': { before: [A, CHECK, step('again', 'a')], ledger: 'a a' },
  'equal commands in items': { before: [`each('l', { 'a', 'b' }, function(item) if item == 'b' then check() end act 'x' end)`, CHECK], ledger: 'x x' },
  'two steps that swap their names': {
    before: [A, B, CHECK],
    after: [step('b', 'a', `{ renamed_from = 'a' }`), step('a', 'b', `{ renamed_from = 'b' }`), CHECK, LAST],
    keeps: true,
    ledger: 'a b last',
  },
  'a step that has moved behind its parent with renamed_from': {
    before: [inside('step', 'p', A, CHECK)],
    after: [inside('step', 'p', CHECK), B, step('a', 'a', `{ renamed_from = 'p/a' }`)],
    keeps: true,
    ledger: 'a b',
  },
};

describe('a resume asks nothing about missing work after', { concurrency: 2 }, () => {
  for (const [name, { before, after = fixed(before), files = {}, start, skip, flags, keeps, ledger, isEdited = true, isSorted }] of Object.entries(CASES)) {
    testIn(EVERYWHERE, name, async (t) => {
      const project = new EditedProject(t);
      for (const [file, steps] of Object.entries({ ...files, 'r.lua': before })) project.recipe(steps, file);
      await project.run(1, start);
      if (skip) await project.skip(skip);
      if (isEdited) project.recipe(after);
      const output = await project.exits(0, `touch ready; runbook resume ${flags ?? ''} || test $? = 11`);
      if (keeps && /RB1227/.test(output)) await project.exits(0, keeping(project.output));
      assert.match(await project.exits(0, 'runbook status -o json'), /"state": ?"ok"/, output);
      assert.equal(isSorted ? project.lines('ledger').sort().join(' ') : project.ledger(), ledger);
    });
  }

  testIn(EVERYWHERE, 'a fix in a called recipe', async (t) => {
    const project = await EditedProject.failed(t, [`run_recipe 'child.lua'`, LAST], { files: { 'child.lua': [A, CHECK, B] } });
    project.recipe([A, FIXED, B], 'child.lua');
    await project.resume(0);
    assert.equal(project.ledger(), 'a b last');
  });

  testIn(SAME_DIRECTORY, 'an upgrade of an installed recipe that keeps its steps', async (t) => {
    const project = new EditedProject(t);
    const recipe = 'usr/share/runbook/recipes/shop/up.lua';
    project.recipe([A, CHECK, LAST], recipe);
    await project.exits(1, `mkdir usr/bin work; cp '${runbook}' usr/bin; cd work; ../usr/bin/runbook run recipes/shop/up.lua`);
    project.recipe([step('a', 'changed'), FIXED, LAST], recipe);
    await project.exits(0, 'cd work; ../usr/bin/runbook resume');
    assert.equal(await project.sh('cat $(find . -name ledger)'), 'a\nlast');
  });

  testIn(EVERYWHERE, 'a changed branch, once an earlier edit is accounted for', async (t) => {
    const branch = `if not setup(function() return require('fs').exists 'off' end) then ${A} end`;
    const project = await EditedProject.failed(t, [branch, CHECK]);
    project.recipe([branch, FIXED, `gate 'go'`, LAST]);
    await project.resume(10);
    await project.exits(0, 'touch off; runbook resume --approve go');
  });

  for (const [command, ledger] of [['cancel @last', 'a tidy'], ['undo @last --yes', 'a undone tidy']]) {
    testIn(EVERYWHERE, `${command}, although the work is missing`, async (t) => {
      const tidy = `finally(function() act 'tidy' end)`;
      const project = await EditedProject.failed(t, [tidy, step('a', 'a', `{ undo = function() act 'undone' end }`), CHECK]);
      project.recipe([tidy, CHECK]);
      await project.exits(0, `runbook ${command}`);
      assert.equal(project.ledger(), ledger);
    });
  }
});
