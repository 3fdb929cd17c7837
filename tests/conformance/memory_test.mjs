// Each reader gets 4 MB of one-character values, the most expensive input, and at most 512 MB of memory.
import assert from 'node:assert/strict';
import test from 'node:test';

import { Project, runbook } from '../support/project.mjs';

const COUNT = 2_000_000;
const header = (columns) => `${Array.from({ length: columns }, (_, i) => `c${i}`).join(',')}\n`;
const list = () => `[${'1,'.repeat(COUNT - 1)}1]`;
const lines = (options) => `#process.run { 'cat', 'input.json', decode = 'lines', quiet = true, ${options} }.value`;

/** The input, Lua that reads it, and the result. */
const READERS = {
  'fs.csv of 10 columns': { input: () => header(10) + `${'1,'.repeat(9)}1\n`.repeat(COUNT / 10), lua: `#fs.csv 'input.json'`, result: COUNT / 10 },
  'fs.rows': { input: () => `${'1 '.repeat(9)}1\n`.repeat(COUNT / 10), lua: `#fs.rows 'input.json'`, result: COUNT / 10 },
  'yaml.decode': { input: list, lua: `#yaml.decode(fs.read 'input.json')` },
  "decode = 'lines' of a read": { input: () => '1\n'.repeat(COUNT), lua: lines('reads = true') },
  "decode = 'lines' of a once call": { input: () => '1\n'.repeat(COUNT), lua: lines('') },
  'json.set': { input: list, lua: `json.set(fs.read 'input.json', '1000', 2):find '2'`, result: 2000 },
  '-P with param.json': { input: () => `{"data":${list()}}`, lua: '#p.data', args: ['-P', 'input.json'] },
  'toml.decode': { input: () => `a = ${list()}`, lua: `#toml.decode(fs.read 'input.json').a` },
  'json.decode': { input: list, lua: `#json.decode(fs.read 'input.json')` },
};

function writeRecipe(project, lua, memory = '256MB') {
  project.write('r.lua', `local p = recipe { limits = { lua_time = '60s', memory = '${memory}' },
  params = { data = param.json { required = false } } }
local fs, json, process, toml, yaml = require 'fs', require 'json', require 'process', require 'toml', require 'yaml'
step('read', function() local result = ${lua} fs.write('result', tostring(result)) end)`);
}

function capped(project, ...args) {
  return project.start('sh', '-c', 'ulimit -d 500000; exec "$@"', '-', runbook, ...args, '--output', 'quiet').ended;
}

function readerProject(t, input, lua, memory) {
  const project = new Project(t);
  project.write('input.json', input);
  writeRecipe(project, lua, memory);
  return project;
}

async function assertRejected(project, ...args) {
  const { code, output } = await capped(project, ...args);
  assert.equal(code, 1, output);
  assert.match(output, /RB0305.*the parsed data needs more than \d+ MB/s);
}

for (const [name, { input, lua, result = COUNT, args = [] }] of Object.entries(READERS)) {
  test(`${name} succeeds within 512 MB`, async (t) => {
    const project = readerProject(t, input(), lua);
    const { code, output } = await capped(project, 'run', 'r.lua', ...args);
    assert.equal(code, 0, output);
    assert.equal(project.read('result'), String(result));
  });
}

test('data that exceeds the default limit is rejected before it uses 512 MB', async (t) => {
  const { input, lua } = READERS['fs.csv of 10 columns'];
  await assertRejected(readerProject(t, input() + input().replace(/^.*\n/, '').repeat(3), lua), 'run', 'r.lua');
  await assertRejected(readerProject(t, `- ${list()}`, READERS['yaml.decode'].lua), 'run', 'r.lua');
  const { code, output } = await capped(readerProject(t, `{"data":[${list()},${list()},${list()}]}`, '0'), 'run', 'r.lua', '-P', 'input.json');
  assert.equal(code, 2, output);
  assert.match(output, /RB0103.*has too many values.*param.path/s);
});

test('each parser observes the memory limit', async (t) => {
  const items = `[${'"a",'.repeat(150_000)}"a"]`;
  for (const [input, lua] of [
    [header(8) + 'a,b,c,d,e,f,g,h\n'.repeat(8000), `#fs.csv 'input.json'`],
    [header(8) + 'a,b,c,d,e,f,g,h\n'.repeat(80_000), `#fs.csv 'input.json'`],
    ['a b c d e f g h\n'.repeat(16_000), `#fs.rows 'input.json'`],
    [`[${'{},'.repeat(150_000)}1]`, `#json.decode(fs.read 'input.json')`],
    [items, `#yaml.decode(fs.read 'input.json')`],
    [`a = ${items}`, `#toml.decode(fs.read 'input.json').a`],
    ['a\n'.repeat(150_000), lines('reads = true')],
  ]) {
    await assertRejected(readerProject(t, input, lua, '8MB'), 'run', 'r.lua');
    await readerProject(t, input, lua).exits(0, 'run', 'r.lua');
  }
});

test('a resume with a higher limit decodes the output without repeating the command', async (t) => {
  const lua = `#process.sh { 'echo >>calls; cat input.json', decode = 'lines', quiet = true }.value`;
  const project = readerProject(t, 'a\n'.repeat(150_000), lua, '8MB');
  await assertRejected(project, 'run', 'r.lua');
  writeRecipe(project, lua);
  await project.exits(0, 'resume', '@last');
  assert.deepEqual([project.read('result'), project.read('calls')], ['150000', '\n']);
});

test('an error in a large YAML text in brackets has its true column', async (t) => {
  const project = readerProject(t, `{a: 1, a: [${'1,'.repeat(40_000)}1]}`, READERS['yaml.decode'].lua);
  assert.match(await project.exits(1, 'run', 'r.lua'), /text:1:8: the key "a" appears twice/);
});

for (const [name, declaration] of [['a large read', ''], ['a large read with a secret that is declared later', `secret('token', { env = 'TOKEN' })`]]) {
  test(`a resume compares ${name} by its digest`, async (t) => {
    const project = new Project(t, { TOKEN: 'not-a-real-token' });
    const content = `not-a-real-token\n${'h\n'.repeat(150_000)}`;
    project.write('r.lua', `local fs, process = require 'fs', require 'process'
step('a', function()
  assert(#process.run { 'cat', 'input', decode = 'lines', reads = true, quiet = true }.value == 150001) ${declaration}
  process.sh 'echo >>calls'
  process.run { 'test', '-e', 'online', reads = true }
end)`);
    project.write('input', content);
    await project.exits(1, 'run', 'r.lua');
    project.write('online', '');
    project.write('input', content.replace('h', 'i'));
    assert.match(await project.exits(11, 'resume', '@last'), /different result/);
    project.write('input', content);
    await project.exits(0, 'resume', '@last');
    assert.equal(project.read('calls'), '\n');
  });
}
