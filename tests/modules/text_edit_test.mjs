// yaml.set and json.set change one value, and keep the other bytes.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Project } from '../support/project.mjs';
import { Random, seed } from '../support/random.mjs';
import { Document } from './text_edit_documents.mjs';

const VALUES = ['v2', 'no', '', `it's: "a" # b\n`, 7, 1.5, false, [], ['a', { b: [1] }], { a: { 'b c': 'é' }, d: true }];

/** Applies each edit. Returns its `text` and the values `before` and `after` it, or its `error`. */
async function applyEdits(t, format, edits) {
  const project = new Project(t);
  project.write('edits.json', JSON.stringify(edits));
  project.write('r.lua', `local fs, json, format = require 'fs', require 'json', require '${format}'
    local function apply(edit)
      local text = format.set(edit.text, edit.path, edit.value, { document = edit.document }) -- runbook: ignore
      if edit.is_text_only then return { text = text } end
      return { text = text, before = format.decode(edit.text), after = format.decode(text) }
    end
    step('edit', function()
      local results = {}
      for index, edit in ipairs(json.decode(fs.read 'edits.json')) do
        local ok, result = pcall(apply, edit)
        results[index] = ok and result or { error = tostring(result) }
      end
      fs.write('results.json', json.encode(results))
    end)`);
  await project.exits(0, 'run', 'r.lua');
  return JSON.parse(project.read('results.json'));
}

function randomEdit(random, format) {
  const { text, values, comments } = new Document(random, format);
  const { path, begin, end, next } = random.pick(...values);
  const adds = next !== undefined && random.pick(true, false);
  return { text, path: adds ? [...path, next] : path, value: random.pick(...VALUES), begin, end, adds, comments };
}

function setValue(holder, [part, ...rest], value) {
  const key = typeof part === 'number' ? part - 1 : part;
  holder[key] = rest.length === 0 ? value : setValue(holder[key], rest, value);
  return holder;
}

function isInsertion(before, after) {
  let same = 0;
  while (same < before.length && before[same] === after[same]) same += 1;
  return after.endsWith(before.slice(same));
}

/** A comment disappears only with its entry, and that of the edited entry stays on its line. */
function assertComments({ text, path, comments }, edited, context) {
  for (const comment of comments) {
    const lineIn = (whole) => whole.split('\n').findIndex((line) => line.includes(comment.text));
    if (path.some((part, index) => part !== comment.path[index])) assert.notEqual(lineIn(edited), -1, context);
    else assert.equal(lineIn(edited), comment.path.length === path.length ? lineIn(text) : -1, context);
  }
}

for (const format of ['yaml', 'json']) {
  test(`${format}.set changes only the value at its path (seed ${seed})`, async (t) => {
    const random = new Random(seed, format);
    const edits = Array.from({ length: 500 }, () => randomEdit(random, format));
    for (const [index, result] of (await applyEdits(t, format, edits)).entries()) {
      const { text, path, value, begin, end, adds } = edits[index];
      const context = JSON.stringify({ text, path, value, result: result.text ?? result.error });
      assert.equal(result.error, undefined, context);
      assert.deepEqual(result.after, setValue(result.before, path, value), context);
      assert.ok(result.text.startsWith(text.slice(0, begin)) && result.text.endsWith(text.slice(end)), context);
      assert.ok(!adds || isInsertion(text, result.text), context);
      assertComments(edits[index], result.text, context);
    }
  });
}

const LINES = ['a: 1', '  indented', '\ttab', '# hash', '---', '"\\n"', 'é ', ''];

test(`yaml.set keeps a block scalar (seed ${seed})`, async (t) => {
  const random = new Random(seed, 'blocks');
  const edits = [];
  while (edits.length < 300) {
    const edit = randomEdit(random, 'yaml');
    const value = random.sample(LINES, 2 + random.below(3)).join('\n') + random.pick('', '\n', '\n\n');
    if (/^( &\w+)? [|>]/.test(edit.text.slice(edit.begin))) edits.push({ ...edit, value });
  }
  for (const [index, result] of (await applyEdits(t, 'yaml', edits)).entries()) {
    const { text, path, value, begin, end } = edits[index];
    const context = JSON.stringify({ text, path, value, result: result.text ?? result.error });
    assert.deepEqual(result.after, setValue(result.before, path, value), context);
    assert.match(result.text.slice(begin), /^( &\w+)? [|>]/, context);
    assert.ok(result.text.startsWith(text.slice(0, begin)) && result.text.endsWith(text.slice(end)), context);
    assertComments(edits[index], result.text, context);
  }
});

test(`other values' tags and a final --- do not affect yaml.set (seed ${seed})`, async (t) => {
  const random = new Random(seed, 'tags');
  const decorate = (text) => `${text.replaceAll('!!str', '!vault')}---\n`;
  const edits = Array.from({ length: 200 }, () => randomEdit(random, 'yaml')).filter(({ text, begin, end }) => !text.slice(begin, end).includes('!!'));
  const plain = await applyEdits(t, 'yaml', edits);
  const decorated = await applyEdits(t, 'yaml', edits.map((edit) => ({ ...edit, text: decorate(edit.text), is_text_only: true })));
  for (const [index, result] of decorated.entries()) assert.equal(result.text ?? result.error, decorate(plain[index].text));
});

const TAGGED = 'a: !reset []\nb: !reset null\nc: !reset\nd: !vault |\n  6162\ne: !override\n  - 1\n';
const SHARED = 'a: &a\n  b: { c: 1 }\nd: *a\ne:\n  <<: *a\n';

/** The text, the path, the value, the result or error, and the document. */
const EXAMPLES = {
  yaml: [
    ['a: "x" # note\n', 'a', 'v2', 'a: "v2" # note\n'],
    ['a: 1 # note', 'b.1.c', 'no', 'a: 1 # note\nb:\n  - c: "no"'],
    ['a: # note\nb: 1\n', 'a', 2, 'a: 2 # note\nb: 1\n'],
    ['# empty\n', 'a.b', 1, '# empty\na:\n  b: 1\n'],
    ['---\n', 'a', 1, '---\na: 1\n'],
    ['a: &v 1\nb: *v\n', 'a', 2, 'a: &v 2\nb: *v\n'],
    ['a: &v 1\nb: *v\n', 'b', 2, 'a: &v 1\nb: 2\n'],
    ['a: 1\n---\na: 1\n', 'a', 2, 'a: 1\n---\na: 2\n', 2],
    ['a: 1\n---\na: 1\n', 'a', 2, /"document" must select/],
    ['a: # why\n  b: 1 # old\n', 'a', { c: 2 }, 'a: # why\n  c: 2\n'],
    ['a: [\n  1 # one\n ]\n', 'a.2', 2, 'a: [\n  1, # one\n  2\n ]\n'],
    ['a: [\n  1, # one\n ]\n', 'a.2', 2, 'a: [\n  1, # one\n  2,\n ]\n'],
    ['a: |\n    x\n\nb: 1\n', 'a', 'x\n\ny\n', 'a: |\n    x\n\n    y\n\nb: 1\n'],
    ['a: |\n  x\n\nb: 1\n', 'a', 'x\n\n', 'a: "x\\n\\n"\n\nb: 1\n'],
    ['a: | # why\n  x\n', 'a', 'x\r\n', 'a: "x\\x0d\\n" # why\n'],
    ['a: |\n  x', 'a', 'y\n', 'a: |\n  y\n'],
    ['a: [1]\n', 'a', {}, 'a: {}\n'],
    [TAGGED, 'e.2', 2, `${TAGGED}  - 2\n`],
    [TAGGED, 'd', 'plain', /the old value has the tag !vault/],
    [SHARED, 'e.b', 2, `${SHARED}  b: 2\n`],
    [SHARED, 'e.b.c', 2, /comes from a merge key/],
    [SHARED, 'd.b', 2, /is an alias/],
    ['a: [&v 1]\nb: *v\n', 'a', 2, /cannot set "a".*anchor/],
    ['a: |\n  x', 'b', 2, /would change other values/],
    ['a: [1]\n', 'a.0', 2, /not a list position from 1 to 2/],
    ['a: [1]\n', 'a[1]', 2, /has brackets/],
    ['a: 1\n', 'a.b', 2, /neither a map nor a list/],
    ['a.b: 1\n', 'a.b', 2, /contains a dot/],
  ],
  json: [
    ['{\n\t"z": 1\n}\n', 'a.b', true, '{\n\t"z": 1,\n\t"a": {\n\t\t"b": true\n\t}\n}\n'],
    ['{"a":1,"\\u0061":2}', 'a', 3, '{"a":1,"\\u0061":3}'],
    ['{}', 'a.1', 3, '{"a": [3]}'],
    ['{}', ['a', '1'], 3, '{"a": {"1":3}}'],
    ['{}', 'a.137', 3, /a new list starts at position 1/],
    ['{"a":', 'a', 3, /text/],
  ],
};

for (const [format, examples] of Object.entries(EXAMPLES)) {
  test(`the layout and the errors of ${format}.set`, async (t) => {
    const edits = examples.map(([text, path, value, , document]) => ({ text, path, value, document, is_text_only: true }));
    const results = await applyEdits(t, format, edits);
    for (const [index, [, , , expected]] of examples.entries()) {
      const found = results[index].text ?? results[index].error;
      if (expected instanceof RegExp) assert.match(found, expected);
      else assert.equal(found, expected);
    }
  });
}

test('a secret is escaped, and survives another edit', async (t) => {
  const WORD = `it's "a": #secret`;
  const project = new Project(t, { WORD });
  project.write('r.lua', `local fs, yaml, word = require 'fs', require 'yaml', secret('word', { env = 'WORD' })
    step('write', function() fs.write('out', yaml.set(yaml.set("a: 'x'\\nb: 1\\n", 'a', word), 'b', 2)) end)`);
  await project.exits(0, 'run', 'r.lua');
  assert.equal(project.read('out'), `a: ${JSON.stringify(WORD)}\nb: 2\n`);
});

test('a secret keeps its whitespace in place of a block scalar', async (t) => {
  for (const [WORD, written] of [['one: "line"', '|-\n  one: "line"'], [' first\nsecond\n', '" first\\nsecond\\n"']]) {
    const project = new Project(t, { WORD });
    project.write('r.lua', `local fs, yaml, word = require 'fs', require 'yaml', secret('word', { env = 'WORD' })
      step('write', function() fs.write('out', yaml.set('a: |\\n  x\\n', 'a', word)) end)`);
    await project.exits(0, 'run', 'r.lua');
    assert.equal(project.read('out'), `a: ${written}\n`);
  }
});

test('check suggests set only if a file is rewritten', async (t) => {
  const project = new Project(t);
  for (const format of ['yaml', 'json']) {
    for (const destination of ['values', 'copy']) {
      project.write('r.lua', `local fs, format = require 'fs', require '${format}'
        step('edit', function()
          local values = format.decode(fs.read 'values')
          values.tag = 'v2'
          fs.write('${destination}', format.encode(values) .. '\\n')
        end)`);
      const output = await project.exits(0, 'check', 'r.lua');
      assert.equal(output.includes(`${format}.set(`), destination === 'values', output);
    }
  }
});

test('runbook.yaml can use merge keys', async (t) => {
  const project = new Project(t);
  project.write('r.lua', `local p = recipe { params = { a = param.string {}, b = param.string {} } }\nassert(p.a .. p.b == 'xz')`);
  project.write('runbook.yaml', `version: 1
profiles:
  one: { params: &shared { a: x, b: w } }
  two: &two { params: { b: z, <<: [*shared] } }
  three: { <<: *two }\n`);
  await project.exits(0, 'run', 'r.lua', '--profile', 'three');
});
