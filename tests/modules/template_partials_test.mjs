// A partial whose tag is alone on its line.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Project } from '../support/project.mjs';

/** Each case has the template, the partial `p` and the result. */
async function assertRendered(t, cases) {
  const project = new Project(t);
  project.write('cases.json', JSON.stringify(cases));
  project.write('r.lua', `local fs, json, template = require 'fs', require 'json', require 'template'
    step('render', function()
      local results = {}
      for index, case in ipairs(json.decode(fs.read 'cases.json')) do
        results[index] = template.render(case[1], { list = { 1, 2 } }, { partials = { p = case[2], inner = 'x\\ny\\n' } })
      end
      fs.write('results.json', json.encode(results))
    end)`);
  assert.doesNotMatch(await project.exits(0, 'run', 'r.lua'), /warning/);
  assert.deepEqual(JSON.parse(project.read('results.json')), cases.map((row) => row[2]));
}

test('the partial replaces the whole line', (t) => assertRendered(t, [
  ['run \\\n  {{>p}}\n  last\n', '-a \\\n-b \\\n', 'run \\\n  -a \\\n  -b \\\n  last\n'],
  ['a\n  {{>p}}\nc', '', 'a\nc'],
  ['{{>p}}\nc', '', 'c'],
  ['{{#list}}\n {{>p}}\n{{/list}}\n', '{{.}}\n', ' 1\n 2\n'],
  [' {{>p}}\n', '{{#list}}\n{{.}}\n{{/list}}\n', ' 1\n 2\n'],
  [' {{>p}}\n', ' {{>inner}}\n', '  x\n  y\n'],
  ['a\n {{>p}}', 'b\nc\n', 'a\n b\n c\n'],
]));

test('a partial without a final newline keeps the line break', (t) => assertRendered(t, [
  ['{{>p}}\nport 443\n', 'ssl on', 'ssl on\nport 443\n'],
  ['a\r\n{{>p}} \r\nc', 'b', 'a\r\nb\r\nc'],
  ['{{#list}}\n {{>p}}\n{{/list}}\n', '{{.}}', ' 1\n 2\n'],
  ['a\n {{>p}}', 'b', 'a\n b'],
]));

test('a partial that shares its line gets no line break', (t) => assertRendered(t, [
  ['a {{>p}}\n{{>p}} c\n', 'b', 'a b\nb c\n'],
  ['{{#list}}{{>p}}{{/list}}\n', '{{.}}', '12\n'],
]));
