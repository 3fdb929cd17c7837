// Inputs at the size limits of docs/limits.md, with at most 1 GB of memory.
import assert from 'node:assert/strict';
import test from 'node:test';

import { Project, runbook } from '../support/project.mjs';
import { sampleRows } from '../support/sample_rows.mjs';

const LIMIT = 64 * 2 ** 20;
const filled = (start, item, end) => start + item.repeat((LIMIT - start.length - end.length) / item.length) + end;

const READERS = {
  csv: { lua: `fs.csv 'input'`, memory: '512MB', dense: [() => filled('a,b\n', '1,\n', ''), () => filled('a', ',', '\n')] },
  json: { lua: `json.decode(fs.read 'input')`, dense: [() => filled('[', '{},', '1]')] },
  yaml: { lua: `yaml.decode(fs.read 'input')`, memory: '512MB', dense: [() => filled('[', '1,', '1]'), () => filled('', '- a\n', '')] },
  words: { lua: `fs.rows 'input'`, memory: '512MB', ordinaryBytes: 48e6, dense: [() => filled('', '1\n', '')] },
  toml: { lua: `toml.decode(fs.read 'input').rows`, memory: '850MB', dense: [() => filled('rows = [', '1,', '1]')] },
};

function capped(project, args, cpuSeconds = 'unlimited') {
  const script = `ulimit -d 976562; ulimit -t ${cpuSeconds}; exec "$@"`;
  return project.start('sh', '-c', script, '-', runbook, ...args, '--output', 'quiet').ended;
}

async function read(t, { lua, memory = '256MB' }, input, { cpuSeconds, args = [] } = {}) {
  const project = new Project(t);
  project.write('input', input);
  project.write('r.lua', `recipe { limits = { lua_time = '120s', memory = '${memory}' } }
local fs, json, toml, yaml = require 'fs', require 'json', require 'toml', require 'yaml'
step('read', function() fs.write('result', tostring(#${lua})) end)`);
  const ended = await capped(project, ['run', 'r.lua', ...args], cpuSeconds);
  return { ...ended, result: project.read('result') };
}

for (const [format, reader] of Object.entries(READERS)) {
  test(`ordinary ${format} of the documented size is read`, async (t) => {
    const { text, count } = sampleRows(format, reader.ordinaryBytes ?? LIMIT);
    const { output, result } = await read(t, reader, text);
    assert.equal(result, String(count), output);
  });

  test(`dense ${format} at the size limit gets RB0305`, async (t) => {
    for (const input of reader.dense) {
      const { code, output } = await read(t, reader, input());
      assert.equal(code, 1, output);
      assert.match(output, /RB0305.*the parsed data needs more than \d+ MB/s);
    }
  });
}

function parameterProject(t, list) {
  const project = new Project(t);
  project.write('p.json', `{"rows":${list}}`);
  project.write('r.lua', `local p = recipe { limits = { lua_time = '120s' }, params = { rows = param.json {} } }
local fs = require 'fs'
step('read', function() fs.write('result', fs.read 'online' .. #p.rows) end)`);
  return project;
}

// The parsed size of each list is just below the limit.
for (const [name, sample] of [
  ['ordinary rows', () => sampleRows('json', 14e6)],
  ['empty objects', () => ({ text: `[${'{},'.repeat(1_139_999)}{}]`, count: 1_140_000 })],
]) {
  test(`a run with a parameter file of ${name} starts and resumes`, async (t) => {
    const { text, count } = sample();
    const project = parameterProject(t, text);
    assert.match((await capped(project, ['run', 'r.lua', '-P', 'p.json'])).output, /RB0801.*online/s);
    project.write('online', '');
    const { output } = await capped(project, ['resume', '@last']);
    assert.equal(project.read('result'), String(count), output);
  });
}

test('a parameter file with too many values gets RB0103', async (t) => {
  for (const list of [sampleRows('json', LIMIT - 20).text, `[${'1,'.repeat(LIMIT / 2 - 20)}1]`]) {
    const { output } = await capped(parameterProject(t, list), ['run', 'r.lua', '-P', 'p.json']);
    assert.match(output, /RB0103.*has too many values/s);
  }
});

test('an input above the size limit is rejected within two CPU seconds', async (t) => {
  const input = Buffer.alloc(LIMIT + 1, '1\n');
  const tooLarge = `('1\\n'):rep(${LIMIT / 2}) .. '1'`;
  for (const [lua, error, args] of [
    [READERS.csv.lua, /RB0804/],
    [READERS.json.lua, /RB0804/],
    [`yaml.decode(${tooLarge})`, /RB0812.*larger than 64 MiB/s],
    [`toml.decode(${tooLarge})`, /RB0813.*larger than 64 MiB/s],
    ['{}', /RB0103.*is too large/s, ['-P', 'input']],
  ]) {
    assert.match((await read(t, { lua, memory: '512MB' }, input, { cpuSeconds: 2, args })).output, error);
  }
});
