// A parameter file is read as it is written, or rejected with its line.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Project } from '../../support/project.mjs';

const ADDRESS = '0x5aAeb6053F3E94C9b9A09f33669435E7Ef1BeAed';

// The declaration; the text after NAME=; the value in JSON, YAML and TOML; what the recipe gets.
const VALUES = [
  ['string {}', 'Zürich', '"Zürich"', 'Zürich'],
  ['string {}', '1234567', '1234567', '1234567'],
  ['string {}', '1.10', '1.10', '1.10'],
  ['string {}', '1e3', '1e3', '1e3'],
  ['string {}', 'true', 'true', 'true'],
  ['string {}', 'no', '"no"', 'no'],
  ['string {}', '007', '"007"', '007'],
  ['string {}', '', '""', ''],
  ['string {}', 'https://a.test/b?c=d#e', '"https://a.test/b?c=d#e"', 'https://a.test/b?c=d#e'],
  ['enum { values = { "3.1", "3.10" } }', '3.10', '3.10', '3.10'],
  ['integer {}', '-3', '-3', -3],
  ['integer {}', '3', '"3"', 3],
  ['number {}', '0.50', '0.50', 0.5],
  ['boolean {}', 'false', 'false', false],
  ['boolean {}', 'true', '"true"', true],
  ['bigint {}', '0.5 ether', '"0.5 ether"', '500000000000000000'],
  ['bigint {}', '9007199254740993', '9007199254740993', '9007199254740993'],
  ['duration {}', '1h30m', '"1h30m"', '1h30m'],
  ['url {}', 'https://a.test/b', '"https://a.test/b"', 'https://a.test/b'],
  ['address {}', ADDRESS.toLowerCase(), `"${ADDRESS.toLowerCase()}"`, ADDRESS],
  ['path {}', '2026', '2026', 'ROOT/2026'],
  ['list {}', 'web1', '"web1"', ['web1']],
  ['list {}', 'web1,web2', '"web1,web2"', ['web1', 'web2']],
  ['list {}', '8080', '8080', ['8080']],
  ['list {}', '8080,8081', '[8080, 8081]', ['8080', '8081']],
  ['list {}', '["é", 1.10, true]', '["é", 1.10, true]', ['é', '1.10', 'true']],
  ['list {}', '1.9,1.10', '[\n        1.9,\n        1.10\n        ]', ['1.9', '1.10']],
  ['list { of = "integer" }', '80,443', '[80, "443"]', [80, 443]],
  ['json {}', '[1.10, "a"]', '[1.10, "a"]', [1.1, 'a']],
];

/** Writes a recipe that saves its parameters, and returns a function that reads them. */
function recipe(project, params) {
  project.write('r.lua', `local p = recipe { params = { ${params} } }
    step('save', function() require('fs').write('saved.json', require('json').encode(p)) end)`);
  return () => JSON.parse(project.read('saved.json').replaceAll(project.root, 'ROOT'));
}

/** Returns the output on one line, with relative paths. */
async function runWith(project, code, file) {
  return (await project.exits(code, 'run', 'r.lua', '-P', file)).replace(/\s+/g, ' ').replaceAll(`${project.root}/`, '');
}

test('ordinary values are the same from every source', async (t) => {
  const each = (line) => VALUES.map(([declared, text, data], index) => line({ name: `v${index}`, declared, text, data }));
  const lines = (line) => `${each(line).join('\n')}\n`;
  const profile = lines(({ name, data }) => `      ${name}: ${data}`);
  const sources = {
    '-p': [each(({ name, text }) => ['-p', `${name}=${text}`]).flat()],
    'a profile': [['--profile', 'a'], 'runbook.yaml', `version: 1\nprofiles:\n  a:\n    params:\n${profile}`],
    JSON: [['-P', 'p.json'], 'p.json', `{${each(({ name, data }) => `"${name}": ${data}`).join(',\n')}}`],
    YAML: [['-P', 'p.yaml'], 'p.yaml', lines(({ name, data }) => `${name}: ${data}`)],
    TOML: [['-P', 'p.toml'], 'p.toml', lines(({ name, data }) => `${name} = ${data} # é`)],
    'an env file': [['-P', '.env'], '.env', lines(({ name, text }) => `${name}=${text}`)],
  };
  for (const [source, [flags, file, content]] of Object.entries(sources)) {
    await t.test(source, async (t) => {
      const project = new Project(t);
      const saved = recipe(project, each(({ name, declared }) => `${name} = param.${declared}`).join(',\n'));
      if (file) project.write(file, content);
      assert.doesNotMatch(await project.exits(0, 'run', 'r.lua', ...flags), /note:|warning:/);
      assert.deepEqual(saved(), Object.fromEntries(VALUES.map((row, index) => [`v${index}`, row[3]])));
    });
  }
});

test('a YAML alias keeps its spelling, and a secret may consist of digits', async (t) => {
  const project = new Project(t);
  project.write('r.lua', `local p = recipe { params = { a = param.string {}, b = param.string {}, pin = param.secret {} } }
    step('check', function() require('process').sh { 'test $B-$PIN = 1.10-1234.50', env = { B = p.b, PIN = p.pin } } end)`);
  project.write('p.yaml', 'a: &tag 1.10\nb: *tag\npin: 1234.50\n');
  await project.exits(0, 'run', 'r.lua', '-P', 'p.yaml');
});

test('an invalid value is rejected with its line', async (t) => {
  const project = new Project(t);
  recipe(project, 'tag = param.string {}, flag = param.boolean {}');
  for (const [file, content, problem] of [
    ['p.yaml', 'tag: a\nflag: no\n', 'flag must be true or false, not "no" (file p.yaml, line 2)'],
    ['p.json', '{"tag": "flag",\n\n"flag": 1}', 'flag must be true or false, not "1" (file p.json, line 3)'],
    ['p.toml', 'tag = "a"\nflag = 1\n', 'flag must be true or false, not "1" (file p.toml, line 2)'],
    ['.env', '# a\ntag="a\nb"\n\nflag=no\n', 'flag must be true or false, not "no" (file .env, line 5)'],
    ['p.yaml', 'tag: a\n---\nflag: true\n', 'p.yaml is not valid YAML at line 3: a second document starts here'],
  ]) {
    project.write(file, content);
    const output = await runWith(project, 2, file);
    assert.ok(output.includes(problem), output);
  }
});

for (const [name, file, content, problem] of [
  ['TOML with a syntax error', 'p.toml', 'host = "web1",\n', /p.toml is not valid TOML at line 1/],
  ['an unclosed quote', '.env', '\nhost="web1\n', /host starts with a quote that does not close.*line 2/],
  ['text after a quote', '.env', 'host="web1";\n', /host starts with a quote that does not close.*line 1/],
  ['ciphertext in an env file', '.env', 'host=ENC[AES256_GCM,data:web1]\n', /host is still encrypted.*line 1/],
  ['ciphertext in YAML', 'p.yaml', 'host: ENC[AES256_GCM,data:web1]\n', /sops --decrypt p.yaml/],
]) {
  test(`${name} is an error`, async (t) => {
    const project = new Project(t);
    project.write(file, content);
    recipe(project, 'host = param.string {}');
    const error = await runWith(project, 2, file);
    assert.match(error, new RegExp(`RB0103.*${problem.source}`));
    assert.doesNotMatch(error, /web1/);
  });
}

test('values that are not used are neither rejected nor reported', async (t) => {
  const project = new Project(t);
  const saved = recipe(project, 'a = param.string {}, b = param.string {}');
  project.write('.env', 'PROMPT="$ "x\na="web1\nb=$OTHER\n');
  assert.doesNotMatch(await project.exits(0, 'run', 'r.lua', '-P', '.env', '-p', 'a=1', '-p', 'b=2'), /quote|expand/);
  assert.deepEqual(saved(), { a: '1', b: '2' });
});

test('shell syntax in an env file is an error, unless it is in single quotes', async (t) => {
  const rows = [
    ['${OTHER}', /contains \$\{…\}, which is not expanded/],
    ['$OTHER', /contains a \$ reference/],
    ['https://host/v2/$KEY', /contains a \$ reference/],
    ['pa$$word', /contains a \$ reference/],
    ['"$(pass show x)"', /contains a command substitution/],
    ['`pass show x`', /contains a command substitution/],
    ['"line1\\nline2"', /contains a backslash/],
    ['two\\ words', /contains a backslash/],
    [`'it'\\''s-secret'`, /contains the kind of quote that encloses it/],
    ['"say \\"hi\\""', /contains the kind of quote that encloses it/],
    ['"a","b"', /contains the kind of quote that encloses it/],
    [`"it's $5"`, /meant literally, use a JSON or YAML file/],
  ];
  const project = new Project(t);
  const write = (values) => {
    project.write('.env', values.map((value, index) => `v${index}=${value}\n`).join(''));
    return recipe(project, values.map((_, index) => `v${index} = param.string {}`).join(', '));
  };
  write(rows.map(([value]) => value));
  const output = await runWith(project, 2, '.env');
  for (const [index, [value, problem]] of rows.entries()) {
    assert.match(output.match(new RegExp(` v${index} .*?\\(file .env, line ${index + 1}\\)`))?.[0] ?? output, problem, value);
  }
  assert.match(output, /put it in single quotes/);
  assert.doesNotMatch(output, /OTHER|pass show|secret/);

  const literal = [`'$2b$10$\\n\${a}'`, `"it's"`, '"C:\\keys"', 'costs-5$', '{"a":1}', 'a=b&c=d'];
  const saved = write(literal);
  assert.doesNotMatch(await runWith(project, 0, '.env'), /note:|warning:/);
  assert.deepEqual(Object.values(saved()), literal.map((value) => value.replace(/^(['"])(.*)\1$/, '$2')));
});

test('an empty file is an error, but a file of comments is not', async (t) => {
  const project = new Project(t);
  const saved = recipe(project, 'tag = param.string { default = "v1" }');
  for (const [file, content] of [['p.env', ''], ['p.env', '\ufeff\r\n'], ['p.yaml', '\n'], ['p.toml', ''], ['p.json', '']]) {
    project.write(file, content);
    assert.match(await runWith(project, 2, file), new RegExp(`RB0103.*${file} is empty`));
  }
  assert.ok(!project.exists('saved.json'));
  for (const [file, content] of [['p.env', '# tag=v2\n'], ['p.yaml', '# tag: v2\n'], ['p.toml', '# none'], ['p.json', '{}']]) {
    project.write(file, content);
    await runWith(project, 0, file);
    assert.deepEqual(saved(), { tag: 'v1' });
  }
});

test('a file that contains only null is an error', async (t) => {
  const project = new Project(t);
  project.write('r.lua', "recipe { params = { stage = param.string { default = 'production' } } } step('deploy', function() end)");
  for (const file of ['p.json', 'p.yaml']) {
    project.write(file, 'null\n');
    assert.match(await project.exits(2, 'run', 'r.lua', '-P', file), /RB0103.*must contain a single object/);
  }
});

test('a byte-order mark, CRLF, UTF-16 and empty lines do not change the values', async (t) => {
  const project = new Project(t);
  const saved = recipe(project, 'city = param.string {}, price = param.string {}');
  const files = { 'p.env': 'city=Zürich\nprice=1,5\n', 'p.yaml': 'city: Zürich\nprice: 1,5\n', 'p.toml': 'city = "Zürich"\nprice = "1,5"\n' };
  for (const [file, clean] of Object.entries(files)) {
    for (const encoding of ['utf8', 'utf16le']) {
      project.write(file, Buffer.from(`\ufeff\r\n${clean.replaceAll('\n', '\r\n\r\n')}`, encoding));
      await runWith(project, 0, file);
      assert.deepEqual(saved(), { city: 'Zürich', price: '1,5' });
    }
  }
});

test('a repeated key in JSON is reported', async (t) => {
  const project = new Project(t);
  const saved = recipe(project, 'tag = param.string {}, more = param.json {}');
  project.write('p.json', '{"tag": "more", "more": [{"tag": 1}, {"tag": "{"}]}');
  assert.doesNotMatch(await project.exits(0, 'run', 'r.lua', '-P', 'p.json'), /repeats/);
  project.write('p.json', '{"tag": 1.1,\n"more": {"a": 1,\n"a": 2},\n"t\\u0061g": 1.20}');
  const output = await runWith(project, 0, 'p.json');
  assert.match(output, /more: file p.json repeats a key at line 3; the last value is used/);
  assert.match(output, /tag: file p.json repeats a key at line 4/);
  assert.deepEqual(saved(), { tag: '1.20', more: { a: 2 } });
});

test('the lines of YAML may end in CR alone', async (t) => {
  const project = new Project(t);
  project.write('r.lua', `local yaml, json = require 'yaml', require 'json'
    local text = '# list\\ra: "1"\\rb:\\r  - x\\r  - y\\rc: |\\r  z\\r'
    assert(json.encode(yaml.decode(text)) == json.encode(yaml.decode((text:gsub('\\r', '\\n')))))
    assert(yaml.decode('a: "x\\ry"\\n').a:find '^x[\\r ]y$') -- yaml-cpp 0.8 folds it, as a line break
    assert(yaml.set('a: 1\\rb: 2\\r', 'b', 3) == 'a: 1\\rb: 3\\r')`);
  await project.exits(0, 'run', 'r.lua');
});

test('the end of a wrapped base64 value is not printed as an ignored name', async (t) => {
  const project = new Project(t);
  recipe(project, 'key = param.secret {}');
  project.write('p.env', 'key=firstline\nhunter2SECRETbase64xyz==\nOTHER=\n');
  const output = await runWith(project, 0, 'p.env');
  assert.match(output, /ignoring names .*: the name in line 2, OTHER/);
  assert.doesNotMatch(output, /hunter2/);
});

test('ciphertext inside a list or a JSON value is rejected', async (t) => {
  const project = new Project(t);
  project.write('p.yaml', 'hosts: [a, "ENC[AES256_GCM,data:x]"]\nlogin: { password: "ENC[AES256_GCM,data:x]" }\n');
  recipe(project, 'hosts = param.list {}, login = param.json {}');
  assert.match(await runWith(project, 2, 'p.yaml'), /hosts is still encrypted.*login is still encrypted/);
});
