// json.decode, and fs.csv of a large file, build Lua values without a tree. The values and errors are those of the tree.
import assert from 'node:assert/strict';
import test from 'node:test';

import { Project } from '../support/project.mjs';

const TOKEN = 'not-a-real-token';
const PRELUDE = `local data, fs, json, process = require 'data', require 'fs', require 'json', require 'process'\n`;

async function resultOf(project, body) {
  project.write('r.lua', `${PRELUDE}step('a', function() fs.write('result', json.encode((function() ${body} end)())) end)`);
  await project.exits(0, 'run', 'r.lua');
  return JSON.parse(project.read('result'));
}

const DOCUMENTS = [
  '{"a":null,"a":1}', '{"a":1,"a":null}', '{"a":null,"b":null,"a":2}', '{"stdout":"a","stdout":"b"}', '{"$bigint":"1","$$a":{"$secret":"b"}}',
  '{"a":12345678901234567890123,"a":"12345678901234567890123"}', '{"a":9007199254740993,"b":"9007199254740993"}',
  '[9007199254740992,9007199254740993,-9007199254740993,18446744073709551615,18446744073709551616,-9223372036854775809]',
  '[0,-0,-0.0,1e2,1E+2,1.5e-3,1e-400,4.9e-324,1.7976931348623157e308]', '1e309', `1${'0'.repeat(309)}`,
  ' [ [ ] , { } , null , [ null ] , true , false ]\r\n\t', 'null', '"\\"\\\\\\/\\b\\f\\n\\r\\t\\u0000\\u00e4\\ud83d\\uDE00ä\x7f"',
  '"\\ud83d"', '"\\ude00"', '"\\ud83d\\u0041"', '"\\u+123"', '{"\\n":{"a\\tb":"c\\td"}}',
  ...[255, 256].map((depth) => `${'['.repeat(depth)}${']'.repeat(depth)}`),
];

/** The text with each character in turn deleted, or replaced by one that matters to the grammar. */
function* variants(text) {
  yield text;
  for (let at = 0; text.length < 80 && at < text.length; at++) {
    for (const other of ['', ...'",:]}\\0.e-\n']) yield text.slice(0, at) + other + text.slice(at + 1);
  }
}

test('json.decode reads valid and damaged texts as it does with a tree', async (t) => {
  const project = new Project(t, { TOKEN });
  const texts = DOCUMENTS.flatMap((text) => [...variants(text)]);
  project.write('texts.json', JSON.stringify(texts));
  // A text with a secret goes through a tree.
  const differing = await resultOf(project, `
    local token = secret('token', { env = 'TOKEN' })
    local function shown(text, first)
      local ok, value = pcall(json.decode, '{"first":"' .. first .. '","second":' .. text .. '}')
      if not ok then return value.code end
      value = value.second
      local is_shallow, encoded = pcall(json.encode, { value })
      if type(value) ~= 'table' or not is_shallow then return type(value) .. tostring(is_shallow and encoded) end
      local is_negative = type(value[2]) == 'number' and 1 / value[2] < 0
      value.a = nil
      return encoded .. tostring(is_negative) .. json.encode(value)
    end
    local differing = data.array()
    for _, text in ipairs(json.decode(fs.read 'texts.json')) do
      if shown(text, 'plain') ~= shown(text, token) then table.insert(differing, text) end
    end
    return differing`);
  assert.deepEqual(differing, []);
});

const ROWS = 40_000;
const largeCsv = (last, header = 'name,$note,') => `${header}\n${'a,b,\n'.repeat(ROWS)}${last}\n`;

test('a large CSV file has the cells and the errors of a small one', async (t) => {
  const project = new Project(t);
  project.write('good.csv', largeCsv(' ä , "x,""y""\r\nz" ,\n,,\n,last,'));
  for (const [name, last] of Object.entries({ short: 'a', header: 'name,$note,', unnamed: 'a,b,c', quote: '"a,b,' })) project.write(name, largeCsv(last));
  const [count, last, ...errors] = await resultOf(project, `
    local rows = fs.csv 'good.csv'
    local result = { #rows, { rows[#rows - 1], rows[#rows] } }
    for _, name in ipairs { 'short', 'header', 'unnamed', 'quote' } do table.insert(result, select(2, pcall(fs.csv, name)).message) end
    return result`);
  assert.deepEqual([count, last], [ROWS + 2, [{ name: 'ä', $note: 'x,"y"\nz' }, { name: '', $note: 'last' }]]);
  assert.deepEqual(errors.map((message) => message.split(`:${ROWS + 2}: `)[1]), [
    'the row has 1 cell, but the header has 3', 'the header is repeated', 'column 3 has a value, but no name', 'a quote is not closed']);
});

test('secrets in a large CSV file reach Lua as placeholders', async (t) => {
  const project = new Project(t, { TOKEN });
  const encoded = Buffer.from(TOKEN).toString('base64');
  project.write('t.csv', largeCsv(`${TOKEN},x ${TOKEN},\n${encoded},other-password,`));
  assert.deepEqual(await resultOf(project, `
    local token = secret('token', { env = 'TOKEN' })
    local rows = fs.csv 't.csv'
    local kept = fs.csv { 't.csv', keep = { other = '/${ROWS + 1}/$note' } }
    local plain, encoded = rows[#rows - 1], rows[#rows]
    return { #rows, plain.name == token, plain['$note'] == 'x ' .. token, encoded.name:sub(1, 9) == 'rbsecret-', encoded['$note'] == 'other-password',
      kept[#kept]['$note']:sub(1, 9) == 'rbsecret-' }`), [ROWS + 2, true, true, true, true, true]);
});

test('a resume notices other cells in a large CSV file, but not another layout, and shows none', async (t) => {
  const project = new Project(t);
  project.write('r.lua', `${PRELUDE}step('a', function()
    assert(#fs.csv 't.csv' > 0)
    process.sh 'echo >>calls; cp next.csv t.csv'
    process.run { 'test', '-e', 'online', reads = true }
  end)`);
  project.write('next.csv', largeCsv('c,second-word,', 'name,password,'));
  for (const first of ['name,password\na,b\n', largeCsv('c,first-word,', 'name,password,')]) {
    project.write('t.csv', first);
    await project.exits(1, 'run', 'r.lua', '--fresh');
    const output = await project.exits(11, 'resume', '@last');
    assert.match(output, /different result/);
    assert.doesNotMatch(output, /-word/);
  }
  project.write('online', '');
  project.write('t.csv', `password;name\n${'b; "a"\n'.repeat(ROWS)}first-word;c\n`);
  await project.exits(0, 'resume', '@last');
  assert.equal(project.read('calls'), '\n\n');
});

test('a recipe can catch RB0305 of either parser, and continue', async (t) => {
  const project = new Project(t);
  project.write('t.csv', largeCsv('a,b,') + 'a,b,\n'.repeat(4 * ROWS));
  project.write('r.lua', `recipe { limits = { memory = '8MB' } }\n${PRELUDE}step('a', function()
    for _ = 1, 3 do
      assert(select(2, pcall(fs.csv, 't.csv')).code == 'RB0305')
      assert(select(2, pcall(json.decode, '[' .. ('{},'):rep(200000) .. '1]')).code == 'RB0305')
      assert(#json.decode('[' .. ('{},'):rep(30000) .. '1]') == 30001)
    end
  end)`);
  await project.exits(0, 'run', 'r.lua');
});
