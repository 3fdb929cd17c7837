// The reference of the recipe language describes everything that the engine accepts.
// reference_test.mjs checks that the page is current.
import assert from 'node:assert/strict';
import test from 'node:test';

import { languageWords } from './language.mjs';
import { anchors, emptyProject, read } from './pages.mjs';

const words = new Map(languageWords().map((word) => [word.name, word]));
const documented = (name, title) => words.get(name).tables[title].map((entry) => entry.name).sort();

/** Runs or plans a recipe in an empty project, and returns what runbook printed. */
async function printedBy(t, source, command = 'run') {
  const project = emptyProject(t);
  project.write('recipe.lua', source);
  const { stdout, stderr } = await project.runbook(command, 'recipe.lua', '--state', '.runbook');
  return stdout + stderr;
}

/** The names that the engine lists when it rejects a misspelled one. */
async function listedAfter(t, label, source) {
  const printed = await printedBy(t, source);
  const list = new RegExp(`${label} (\\w+(?:, \\w+)*)`).exec(printed)?.[1];
  assert.ok(list, printed);
  return list.split(', ').sort();
}

const accepted = (t, source) => listedAfter(t, 'available:', source);

test('docs/language.md has a section for every global', () => {
  const globals = read('stdlib/core/globals.lua').match(/(?<=^(?:function )?G\.)\w+/gm);
  assert.ok(globals.length > 30);
  const sections = anchors(read('docs/language.md'));
  assert.deepEqual([...globals, 'param', 'bigint'].filter((name) => !sections.includes(name)), []);
});

for (const [name, title, source] of [
  ['recipe', 'Options', 'recipe { xyzzy = 1 }'],
  ['step', 'Options', "step('a', { xyzzy = 1 }, function() end)"],
  ['retry', 'Fields', "step('a', { retry = { xyzzy = 1 } }, function() end)"],
  ['each', 'Options', "each('a', { 1 }, { xyzzy = 1 }, function() end)"],
  ['wait_until', 'Options', "wait_until('a', { xyzzy = 1 }, function() return true end)"],
  ['run_recipe', 'Options', "run_recipe('recipe', {}, { xyzzy = 1 })"],
]) {
  test(`the reference has exactly the options of ${name}`, async (t) => {
    assert.deepEqual(documented(name, title), await accepted(t, source));
  });
}

test('the reference has exactly the options of gate', async (t) => {
  // The engine lists all step options, but a gate has no function for them to apply to.
  const forFunctions = documented('step', 'Options').filter((name) => name !== 'renamed_from');
  const options = (await accepted(t, "gate('a', { xyzzy = 1 })")).filter((name) => !forFunctions.includes(name));
  assert.deepEqual(documented('gate', 'Options'), options);
});

test('the reference has exactly the types and options of param', async (t) => {
  const types = await listedAfter(t, 'the types are', 'recipe { params = { a = param.xyzzy {} } }');
  assert.deepEqual(documented('param', 'Functions'), [...types, 'picker'].sort());
  const fields = await accepted(t, 'recipe { params = { a = param.string { xyzzy = 1 } } }');
  assert.deepEqual(documented('param', 'Options'), fields.filter((name) => name !== 'type')); // set by the function
});

test('the reference has exactly the fields of situation()', async (t) => {
  const helper = `
    local function fields()
      local names = ''
      for name in pairs(situation()) do names = names .. '<' .. name .. '>' end
      return names
    end
    local function report() log(fields()) end
  `;
  const printed = [
    await printedBy(t, `${helper} on_fail(report) each('a', { 1 }, function() fail 'no' end)`),
    await printedBy(t, `${helper} finally(report)`),
    await printedBy(t, `${helper} fail(fields())`, 'plan'),
  ].join('');
  assert.deepEqual(documented('situation', 'Result'), [...new Set(printed.match(/(?<=<)\w+(?=>)/g))].sort());
});

test('every option and field has a description', () => {
  const tables = [...words.values()].flatMap((word) => Object.entries(word.tables));
  const entries = tables.filter(([title]) => title !== 'Arguments').flatMap(([, rows]) => rows);
  assert.ok(entries.length > 100);
  assert.deepEqual(entries.filter(({ description }) => description === ''), []);
});
