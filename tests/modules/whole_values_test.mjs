// A decoded value is whole, or reading it fails.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { deflateSync, gzipSync } from 'node:zlib';

import { Project } from '../support/project.mjs';
import { DownloadProject } from './download_project.mjs';

/** Returns what each Lua expression gives. */
async function evaluate(t, ...expressions) {
  const project = new Project(t);
  project.write('r.lua', `local json, toml, yaml = require 'json', require 'toml', require 'yaml'
    local function edited(value, edit) edit(value) return value end
    step('save', function() require('fs').write('out', json.encode { ${expressions.join(',\n')} }) end)`);
  await project.exits(0, 'run', 'r.lua');
  return JSON.parse(project.read('out'));
}

const LARGE = '1000000000000000000000';

test('json.encode writes a decoded integer as a number, and a decoded string as a string', async (t) => {
  const text = `{"a":${LARGE},"b":"${LARGE}","c":[-9007199254740993,{"d":18446744073709551615},"9007199254740995"]}`;
  assert.deepEqual(await evaluate(t,
    `json.encode(json.decode '${text}')`,
    `json.encode({ within = json.decode '[${LARGE}]' }, { pretty = true })`,
    `json.decode('${text}').a`,
    `json.encode(toml.decode 'a = 9007199254740993')`,
    `json.encode(yaml.decode '{ a: ${LARGE}, b: 0444, c: no }')`,
    `yaml.encode(json.decode '{"a":${LARGE}}')`,
  ), [text, `{\n  "within": [\n    ${LARGE}\n  ]\n}`, LARGE, '{"a":9007199254740993}', `{"a":${LARGE},"b":"0444","c":"no"}`, `a: ${LARGE}\n`]);
});

test('yaml.encode keeps the quotes of a decoded scalar, or their absence', async (t) => {
  const text = `a: 0444\nb: "0444"\nc:\n  - no\n  - "yes"\n  - ${LARGE}\nd: 2027-01-08\ne: 0x${'a'.repeat(40)}\nf: "500m"\n`;
  assert.deepEqual(await evaluate(t,
    `yaml.encode(yaml.decode [[${text}]])`,
    `yaml.encode_all(yaml.decode_all [[${text}]])`,
    `yaml.decode([[${text}]]).a`,
    `yaml.encode(yaml.decode 'a: &x 010\\nb: *x\\n*x : !!str 010')`,
  ), [text, `---\n${text}`, '0444', '"010": "010"\na: 010\nb: 010\n']);
});

test('an edit does not inherit the spelling of another value', async (t) => {
  assert.deepEqual(await evaluate(t,
    `yaml.encode(edited(yaml.decode 'a: no\\nb: 0444', function(v) v.a, v.c = 'yes', '0444' end))`,
    `json.encode(edited(json.decode '[1,${LARGE}]', function(v) table.remove(v, 1) end))`,
    `yaml.encode(yaml.decode '["no", no]')`,
  ), ['a: "yes"\nb: 0444\nc: "0444"\n', `[${LARGE}]`, '- "no"\n- "no"\n']);
});

test('a secret beside such a scalar is encoded too', async (t) => {
  const project = new Project(t, { TOKEN: 'hunter"2hunter' });
  project.write('r.lua', `local p = recipe { params = { token = param.secret { env = 'TOKEN' } } }
    local fs, json, yaml = require 'fs', require 'json', require 'yaml'
    step('save', function()
      local value = yaml.decode 'id: ${LARGE}'
      value.token = p.token
      fs.write('out', json.encode(value) .. yaml.encode(value))
    end)`);
  await project.exits(0, 'run', 'r.lua');
  assert.equal(project.read('out'), `{"id":${LARGE},"token":"hunter\\"2hunter"}id: ${LARGE}\ntoken: "hunter\\"2hunter"\n`);
});

const JSON_TYPE = { 'Content-Type': 'application/json' };
const encoded = (name) => ({ ...JSON_TYPE, 'Content-Encoding': name });
const LATIN_1 = Buffer.from('{"a":"café"}', 'latin1');

async function serve(t, headers, body, code) {
  const project = new DownloadProject(t);
  const url = await project.listen((request, response) => response.writeHead(200, headers).end(body));
  project.recipe(`local url = '${url}'\n${code}`);
  return project;
}

for (const [name, headers, body, field, problem] of [
  ['malformed JSON', JSON_TYPE, '{"a": 1,', 'value', /body is not valid JSON/],
  ['Latin-1 JSON', JSON_TYPE, LATIN_1, 'value', /body is not valid UTF-8/],
  ['Latin-1 text', {}, LATIN_1, 'body', /body is not valid UTF-8/],
  ['an unsupported compression', encoded('br'), '\x0b\x01', 'value', /Content-Encoding: br/],
  ['incomplete gzip data', encoded('gzip'), gzipSync('{}').subarray(0, -4), 'value', /Content-Encoding: gzip/],
  ['gzip data that exceeds max_bytes', encoded('gzip'), gzipSync(`"${'a'.repeat(2000)}"`), 'value', /Content-Encoding: gzip/],
]) {
  test(`a request succeeds with ${name}, but reading its ${field} fails, also after a resume`, async (t) => {
    const project = await serve(t, headers, body, `local response = step('send', function() return http.post { url, max_bytes = 1000 } end)
      step('status', function() fs.write('status', tostring(response.status)) end)
      step('use', function() fs.write('out', tostring(response.${field})) end)`);
    await project.expect(1, new RegExp(`RB0617.*${problem.source}`));
    await project.expect(1, problem, 'resume');
    assert.deepEqual([project.read('status'), project.exists('out'), project.requests.length], ['200', false, 1]);
  });
}

for (const [name, headers, body, check] of [
  ['gzip JSON', encoded('gzip'), gzipSync('{"a":1}'), `r.value.a == 1 and r.body == '{"a":1}' and not r.base64`],
  ['deflate JSON', encoded('deflate'), deflateSync('{"a":1}'), 'r.value.a == 1'],
  ['an empty JSON body', JSON_TYPE, '', `r.value == nil and r.body == ''`],
  ['JSON null', JSON_TYPE, 'null', 'r.value == nil'],
  ['the text of malformed JSON', JSON_TYPE, 'OK', `r.body == 'OK' and r.unreadable_fields.value`],
  ['binary data', {}, Buffer.from([0xff, 0xfe]), `r.value == nil and r.base64 == '//4='`],
  ['a Latin-1 header', { 'X-File': `café${'x'.repeat(3000)}` }, Buffer.from('a'), `r.headers['x-file'] == 'café' .. ('x'):rep(3000)`],
]) {
  test(`${name} can be read`, async (t) => {
    const project = await serve(t, headers, body, `step('get', function() local r = http.get(url) assert(${check}) end)`);
    assert.doesNotMatch(await project.exits(0, 'run', 'r.lua'), /warning/);
  });
}

test('keep selects a secret in compressed JSON', async (t) => {
  const project = await serve(t, encoded('gzip'), gzipSync('{"token":"hunter2hunter2"}'),
    `step('log in', function() fs.write('out', http.post { url, keep = { token = '/token' } }.value.token) end)`);
  await project.exits(0, 'run', 'r.lua');
  assert.equal(project.read('out'), 'hunter2hunter2');
  assert.equal(await project.sh('grep -rl hunter2hunter2 .runbook --exclude secrets.json || :'), '');
});
