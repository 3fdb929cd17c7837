// Decoded values of which only some have names.
import assert from 'node:assert/strict';
import test from 'node:test';

import { Project } from '../../support/project.mjs';

const DECODE = `local eth, json = require 'eth', require 'json'
  local function decode(parameters)
    return eth.decode_event { 'Created(' .. parameters .. ')', topics = { eth.keccak256 'Created(uint8,uint8)' },
      data = eth.encode_arguments({ 'uint8', 'uint8' }, { 7, 8 }) }
  end`;

test('reading a name of partly named arguments fails, also after a resume', async (t) => {
  const project = new Project(t);
  for (const [result, read] of [['', '.arguments.pair'], ['.arguments', '.pair']]) {
    project.write('r.lua', `${DECODE}
      local saved = step('read', function() return decode('uint8 pair, uint8')${result} end)
      assert(not pcall(function() return saved${read} end))
      gate 'go'
      log(saved${read})`);
    await project.exits(10, 'run', 'r.lua', '--fresh', '--no-input');
    assert.match(await project.exits(1, 'resume', '--approve', 'go'), /"pair" cannot be read by name.*read it as \[1\]/s);
  }
});

test('partly named arguments are otherwise an ordinary list', async (t) => {
  const project = new Project(t);
  project.write('r.lua', `${DECODE}
    local list = step('read', function() return decode('uint8 pair, uint8').arguments end)
    assert(#list == 2 and list[1] == 7 and list[3] == nil and json.encode(list) == '[7,8]')
    assert(eth.encode_arguments({ 'uint8', 'uint8' }, list) == eth.encode_arguments({ 'uint8', 'uint8' }, { 7, 8 }))
    assert(decode('uint8 pair, uint8 count').arguments.pair == 7 and decode('uint8, uint8').arguments[2] == 8)
    output { list = list }`);
  const output = await project.exits(0, 'run', 'r.lua');
  assert.match(output, /list: \[7,8\]/);
  assert.doesNotMatch(output, /warning/);
});

for (const [kind, decoding] of [
  ['function result', `eth.decode_result { 'pairs() returns (uint8 pair, uint8)', data = data }`],
  ['struct', `eth.decode_result { 'pairs() returns ((uint8 pair, uint8))', data = data }`],
  ['error', `eth.decode_error { data = eth.keccak256('Paired(uint8,uint8)'):sub(1, 10) .. data:sub(3), abi = { 'Paired(uint8 pair, uint8)' } }.arguments`],
]) {
  test(`a partly named ${kind} is a list, and reading a name from it fails`, async (t) => {
    const project = new Project(t);
    project.write('r.lua', `local eth = require 'eth'
      local data = eth.encode_arguments({ 'uint8', 'uint8' }, { 7, 8 })
      local values = step('read', function() return ${decoding} end)
      assert(#values == 2 and values[1] == 7)
      log(tostring(values.pair))`);
    assert.match(await project.exits(1, 'run', 'r.lua'), /"pair" cannot be read by name.*read it as \[1\]/s);
  });
}
