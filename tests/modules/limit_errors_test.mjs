// An input at a limit of docs/limits.md is accepted, and the error beyond it names that limit.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Project } from '../support/project.mjs';

function run(t, exit, code) {
  const project = new Project(t);
  project.write('r.lua', `local process, template, toml = require 'process', require 'template', require 'toml'
step('a', function() ${code} end)`);
  return project.exits(exit, 'run', 'r.lua');
}

test('the error for a large environment variable or argument names it', async (t) => {
  const variable = (size) => `process.run { 'true', env = { BIG = ('x'):rep(${size}) } }`;
  await run(t, 0, variable(131_067));
  assert.match(await run(t, 1, variable(190_000)), /RB0615.*variable BIG has 190004 bytes.*128 KiB.*stdin/s);
  assert.match(await run(t, 1, `process.run { 'true', 'a', ('x'):rep(131072) }`), /RB0615.*argument 2 has 131072 bytes/s);
  const many = `local env = {} for i = 1, 70 do env['V' .. i] = ('x'):rep(1e5) end process.run { 'true', env = env }`;
  assert.match(await run(t, 1, many), /RB0615.*together exceed/s);
});

test('TOML has at most 500 levels', async (t) => {
  const keys = (count) => `('a.'):rep(${count - 1}) .. 'a'`;
  await run(t, 0, `toml.decode(${keys(500)} .. ' = 1.5')`);
  for (const text of [`${keys(501)} .. ' = 1'`, `${keys(512)} .. ' = 1'`, `'[' .. ${keys(300)} .. ']\\n' .. ${keys(300)} .. ' = 1'`]) {
    assert.match(await run(t, 1, `toml.decode(${text})`), /RB0813.*nested deeper than 500 levels/s);
  }
});

test('partials have at most 32 levels', async (t) => {
  const render = (count, last) => `local partials = { p${count} = '${last}' }
for i = 1, ${count - 1} do partials['p' .. i] = '{{>p' .. (i + 1) .. '}}' end
template.render { text = '{{>p1}}', values = {}, partials = partials }`;
  await run(t, 0, render(32, 'x'));
  assert.match(await run(t, 1, render(33, 'x')), /RB0814.*partials are nested deeper than 32 levels/s);
  assert.match(await run(t, 1, render(3, '{{>p1}}')), /RB0814.*includes itself/s);
});
