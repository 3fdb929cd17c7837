// A partial whose tag is alone on its line.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Project } from '../support/project.mjs';

/** The template, the partial `p`, the result in edition 3, and the earlier result if it differs. */
const CASES = [
  ['run \\\n  {{>p}}\n  last\n', '-a \\\n-b \\\n', 'run \\\n  -a \\\n  -b \\\n  last\n', 'run \\\n  -a \\\n  -b \\\n\n  last\n'],
  ['a\r\n{{>p}} \r\nc', 'b', 'a\r\nbc', 'a\r\nb \r\nc'],
  ['a\n  {{>p}}\nc', '', 'a\nc', 'a\n  \nc'],
  ['{{#list}}\n {{>p}}\n{{/list}}\n', '{{.}}\n', ' 1\n 2\n', ' 1\n\n 2\n\n'],
  [' {{>p}}\n', '{{#list}}\n{{.}}\n{{/list}}\n', ' 1\n 2\n', ' \n 1\n 2\n\n'],
  [' {{>p}}\n', ' {{>inner}}\n', '  x\n  y\n', '  x\n  y\n\n\n'],
  ['a\n {{>p}}', 'b\nc\n', 'a\n b\n c\n'],
  ['a {{>p}}\n{{>p}} c\n', 'b', 'a b\nb c\n'],
  ['{{#list}}{{>p}}{{/list}}\n', '{{.}}', '12\n'],
];

async function render(t, edition, cases) {
  const project = new Project(t);
  project.write('cases.json', JSON.stringify(cases));
  project.write('r.lua', `recipe { edition = ${edition} }
    local fs, json, template = require 'fs', require 'json', require 'template'
    step('render', function()
      local results = {}
      for index, case in ipairs(json.decode(fs.read 'cases.json')) do
        results[index] = template.render(case[1], { list = { 1, 2 } }, { partials = { p = case[2], inner = 'x\\ny\\n' } })
      end
      fs.write('results.json', json.encode(results))
    end)`);
  return { output: await project.exits(0, 'run', 'r.lua'), results: JSON.parse(project.read('results.json')) };
}

test('from edition 3, the partial replaces the whole line', async (t) => {
  const { output, results } = await render(t, 3, CASES);
  assert.deepEqual(results, CASES.map((row) => row[2]));
  assert.doesNotMatch(output, /warning/);
});

test('earlier editions keep the newline', async (t) => {
  assert.deepEqual((await render(t, 2, CASES)).results, CASES.map((row) => row.at(-1)));
});

test('earlier editions warn only of an empty line', async (t) => {
  assert.match((await render(t, 2, [CASES[0]])).output, /warning: render: the partial "p" leaves an empty line/);
  assert.doesNotMatch((await render(t, 2, [CASES[1], ...CASES.filter((row) => row.length === 3)])).output, /warning/);
});
