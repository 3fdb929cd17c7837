// The module reference is current and complete, and `runbook explain` has the same information.
import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';

import { top } from '../support/project.mjs';
import { modulePage, modules, output } from './declared.mjs';
import { emptyProject, markdownFiles, parse, read, updating, write } from './pages.mjs';

const INTERNAL = ['eth.verify', 'safe.propose', 'safe.reserve', 'safe.status', 'service.wait', 'state.put_revision'];

const all = modules();
const sections = all.flatMap(({ text }) => text.split(/^## /m).slice(1)).map((text) => ({ name: text.split('\n')[0], text }));
const functions = sections.filter(({ name }) => name.includes('.'));
const names = functions.map(({ name }) => name);

test('docs/modules has the current page of each module, and no other', () => {
  const pages = new Map(all.map((module) => [`docs/modules/${module.name}.md`, modulePage(module)]));
  if (updating) pages.forEach((text, path) => write(path, text));
  assert.deepEqual(markdownFiles('docs/modules'), [...pages.keys()].sort());
  const stale = [...pages.keys()].filter((path) => read(path) !== pages.get(path));
  assert.deepEqual(stale, [], 'run UPDATE_DOCS=1 node tests/docs/modules_test.mjs');
});

test('the reference has each function that a recipe can call, once, and no internals', async (t) => {
  const project = emptyProject(t);
  const builtIn = fs.readdirSync(join(top, 'modules')).filter((name) => fs.existsSync(join(top, 'modules', name, 'README.md')));
  project.write('list.lua', `
    local found = {}
    for module, members in pairs { ${builtIn.map((name) => `${name} = require '${name}'`).join(', ')} } do
      for name, member in pairs(members) do
        if type(member) == 'function' then found[#found + 1] = module .. '.' .. name end
      end
    end
    step('list', function() require('fs').write('found', table.concat(found, ' ')) end)`);
  await project.exits(0, 'run', 'list.lua', '--state', '.runbook');
  const callable = project.read('found').split(' ').filter((name) => !INTERNAL.includes(name));
  assert.deepEqual(names.filter((name) => !/:|^test\./.test(name)).sort(), callable.sort());
});

test('each function has a description, a result and an example, and no raw annotations', () => {
  const complete = /^.+\n\n\S.+\n\n- call: [^]*\n- returns: \S[^]*\n```lua\n/;
  const incomplete = functions.filter(({ text }) => !complete.test(text) || /@(param|class|field|return)\b/.test(text));
  assert.deepEqual(incomplete.map(({ name }) => name), []);
});

test('each argument and option has a description', () => {
  const rows = sections.flatMap(({ name, text }) =>
    (text.split('\n| result field |')[0].match(/^\| `.*/gm) ?? []).map((row) => `${name} ${row}`));
  assert.ok(rows.length > 500);
  assert.deepEqual(rows.filter((row) => /\| +\|$/.test(row)), []);
});

test('each example passes runbook check', async (t) => {
  const project = emptyProject(t);
  const files = functions.map(({ name, text }) => {
    const file = `${name.replace(/\W/g, '-')}${name.startsWith('test.') ? '_test' : ''}.lua`;
    project.write(file, `${parse(text).blocks[0].lines.join('\n')}\n`);
    return file;
  });
  await project.exits(0, 'check', ...files);
});

test('editors and runbook check know every method of each handle', () => {
  const definitions = output('meta');
  const handles = functions.filter(({ text }) => text.includes('\nMethods: '));
  assert.ok(handles.length > 10);
  const missing = handles.flatMap(({ name, text }) => {
    const methods = /^Methods: .*/m.exec(text)[0].match(/(?<=\[`)\w+/g);
    const isDefined = (method) => names.includes(`${name}:${method}`) ||
      new RegExp(`@field ${method} fun\\(self: ${name},`, 'i').test(definitions);
    return methods.filter((method) => !isDefined(method)).map((method) => `${name}:${method}`);
  });
  assert.deepEqual(missing, [], 'the first @field of the options class must be the option given to handles.class');
});

test('explain shows the options and methods of a handle, including inherited options', () => {
  const host = output('explain', 'ssh.host');
  assert.match(host, /\nOptions\n.*\n {2}jump +a string: .*\nMethods\n.*\n {2}run +runbook explain ssh\.run\n.*\nExample\n/s);
  assert.doesNotMatch(host, /@param|@class|```/);
  assert.match(output('explain', 'vault.server'), /\n {2}token +a secret: /);
  assert.match(output('explain', 'terraform.workspace:approve'), /\ncall +workspace:approve\(planned, options\?\)\n.*\n {2}expires /s);
  assert.doesNotMatch(output('explain', 'aws'), /aws\.probe/);
});

test('explain shows how a function is called', () => {
  assert.match(output('explain', 'helm.upgrade'),
    /\ncall +helm\.upgrade \{ release, chart, OPTION = VALUE \}\n[^]*\nArguments\n {2}release .*\n {2}chart .*\n\nOptions\n/);
  assert.match(output('explain', 'json.encode'), /\ncall +json\.encode\(value\??, options\?\)\n/);
  assert.match(output('explain', 'bigint'), /\ncall .*bigint\('1\.5', 6\)\n/);
});

test('a description that spans several comment lines stays in one piece', () => {
  assert.match(output('explain', 'bigint'), /compared by identity\.\n[^]*\n {2}format .* The unit is a name/);
});
