// fs.csv returns the rows that the file states, or fails. fs.list and fs.glob return every name, or fail.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Project } from '../../support/project.mjs';

const [A, B] = ['a', 'B'].map((digit) => `0x${digit.repeat(40)}`);

/** Reads each [content, separator] in one run. Returns its rows, or its error as text. */
async function read(t, files) {
  const project = new Project(t);
  for (const [index, [content]] of files.entries()) project.write(`${index}.csv`, content);
  const calls = files.map(([, separator], index) => `{ '${index}.csv', separator = ${separator ? `'${separator}'` : 'nil'} }`);
  project.write('r.lua', `local fs, results = require 'fs', {}
    step('read', function()
      for index, call in ipairs { ${calls.join(',\n')} } do
        local ok, result = pcall(fs.csv, call)
        results[index] = ok and result or ('%s %s; %s'):format(result.code, result.message, result.hint)
      end
      fs.write('results', require('json').encode(results))
    end)`);
  await project.exits(0, 'run', 'r.lua');
  return JSON.parse(project.read('results'));
}

const NO_HEADER = /:1: expected a header, but cell \d is a number or an address; .*separator/;
const REJECTED = [
  ['to,amount,note\nshop,1,500,\n', /:2: the row has 4 cells, but the header has 3/],
  ['to;amount, EUR\nshop;12,50\n', /the separator could be "," or ";"; set the option separator/],
  ['shop;1,50\nbar;2,50\n', NO_HEADER],
  ['shop,$15.00\nbar,$20\n', NO_HEADER],
  ['shop;15 €\nbar;20 €\n', NO_HEADER],
  ['host,port\nweb1;22\n', /:2: the row has 1 cell, but the header has 2/],
  ['host,port\nweb1,22\nhost,port\nweb2,22\n', /:3: the header is repeated/],
  ['host,port\nweb1,22\n\ufeffhost,port\n', /:3: the header is repeated/],
  ['# fleet\nhost\nweb1\n', /:1: expected a header, but found a comment/],
  ['Fleet\nhost,port\nweb1,22\n', /:2: the row has 2 cells, but the header has 1/],
  ['Fleet,\nhost,port\nweb1,22\n', /:2: column 2 has a value, but no name/],
  ['amount\n1,5\n', /:2: the row has 2 cells.*separator/],
  ['"host,port"\n"web1,22"\n', /:1: the header is a single cell that contains a separator/],
  ['<!DOCTYPE html>\n<title>Sign in</title>\n', /found a comment or markup/],
  ['host\n<<<<<<< HEAD\nweb1\n=======\nweb2\n>>>>>>> main\n', /:2: found a merge conflict marker/],
  ...['', '\ufeff\r\n', ';;\n'].map((content) => [content, /csv is empty/]),
  ...[
    'web1,22\n', 'web1,22\nweb2,22\n', `${A},x\n${B},y\n`, `${A}\n`, 'Ann;ann@example.com\nBob;bob@example.com\n', 'shop;12,50;x\nbar;1;y\n',
    '192.0.2.1,web\n', '10.0.0.0/8\n', 'fe80::a/64\n', 'web1:22\n', 'version https://git-lfs.github.com/spec/v1\noid sha256:4d7a\nsize 12\n',
  ].map((content) => [content, NO_HEADER]),
];

test('a file whose rows do not fit a header is rejected with the cause', async (t) => {
  const results = await read(t, REJECTED.map(([content]) => [content]));
  for (const [index, [content, problem]] of REJECTED.entries()) {
    await t.test(JSON.stringify(content).replace(/[[\];]/g, ' '), () => {
      assert.match(JSON.stringify(results[index]), /^"RB0815/);
      assert.match(results[index], problem);
    });
  }
});

test('unusual but unambiguous files are read', async (t) => {
  const files = [
    ['host,port\n', '', []],
    ['host\nweb1\n\n,,\nweb2', '', [{ host: 'web1' }, { host: 'web2' }]],
    ['name\n"Doe, Jo"\n', '', [{ name: 'Doe, Jo' }]],
    ['#,2fa,ip4,user.name,time: start\n1,a,b,c,d\n', '', [{ '#': '1', '2fa': 'a', ip4: 'b', 'user.name': 'c', 'time: start': 'd' }]],
    ['to;amount, EUR\nshop;12,50\n', ';', [{ to: 'shop', 'amount, EUR': '12,50' }]],
    ['to;amount, EUR\nshop;12\n', '', [{ to: 'shop', 'amount, EUR': '12' }]],
    ['amount\n1,5\n', ';', [{ amount: '1,5' }]],
    [`wallet,${B},2027\n${A},1,2\n`, ',', [{ wallet: A, [B]: '1', 2027: '2' }]],
  ];
  assert.deepEqual(await read(t, files), files.map((file) => file[2]));
});

test('every way to save a table gives the same rows', async (t) => {
  const table = [['to', 'amount', 'note'], ['Zürich', '12,50', ''], ['a;b', '3', 'say "hi" | bye']];
  const files = [];
  for (const separator of ',;\t|') {
    const quoted = (cell) => (cell.includes(separator) || cell.includes('"') ? `"${cell.replaceAll('"', '""')}"` : cell);
    for (const [end, encoding, mark] of [['\n', 'utf8', ''], ['\r\n', 'utf8', '\ufeff'], ['\r\n', 'utf16le', '\ufeff']]) {
      for (const padding of ['', separator]) {
        const lines = table.map((row) => padding + row.map(quoted).join(separator) + padding + end);
        files.push([Buffer.from(mark + lines.join(padding && padding.repeat(4) + end + end), encoding)]);
      }
    }
  }
  const rows = table.slice(1).map(([to, amount, note]) => ({ to, amount, note }));
  assert.deepEqual(await read(t, files), files.map(() => rows));
});

for (const call of [`fs.list 'in'`, `fs.glob 'in/*'`]) {
  test(`${call} names a file whose name is not UTF-8`, async (t) => {
    const project = new Project(t);
    await project.sh(String.raw`mkdir in; touch in/a.txt "in/$(printf 'caf\351')"`);
    project.write('r.lua', `local fs = require 'fs'
      step('others', function() assert(#fs.glob 'in/*.txt' == 1) end)
      step('list', function() return ${call} end)`);
    assert.match(await project.exits(1, 'run', 'r.lua'), /RB0815[^]*caf\\xe9/);
  });
}
