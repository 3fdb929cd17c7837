// How the options of a call are combined with those of its handle, as the mocks of `runbook test` receive them.
import assert from 'node:assert/strict';
import test from 'node:test';

import { Project } from '../support/project.mjs';
import { modules } from '../docs/declared.mjs';

const MAPS = ['backend', 'env', 'fees', 'headers', 'logins', 'vars'];
const FILES = ['backend_files', 'files', 'var_files'];
const REPLACED = ['fork', 'profiles', 'signer'];

const ADDRESS = `'0x${'1'.repeat(40)}'`;

// For each constructor: its required options, and a call of a method without its closing brace.
const HANDLES = {
  'aws.account': ['', `call { 'sts', 'get-caller-identity',`],
  'compose.project': [`'shop',`, 'up {'],
  'devspace.project': ['', 'deploy {'],
  'docker.engine': ['', `up { 'box:1', name = 'web',`],
  'eth.chain': [`url = 'http://127.0.0.1:1', sender = ${ADDRESS},`, `transfer { to = ${ADDRESS}, value = 1,`],
  'terraform.workspace': ['', 'plan {'],
};
/** No method of these handles takes the option. */
const ONLY_OF_HANDLE = ['safe.account chain', 'safe.account service'];

/** Returns { handle, option, isList } for each option of a handle that is a table or a list. */
function tableOptions() {
  const sections = modules().flatMap(({ text }) => text.split(/^## /m)).filter((text) => text.includes('\nMethods: '));
  return sections.flatMap((text) => {
    const rows = text.split('\n| result field |')[0].matchAll(/^\| `(\w+)` \| a (table|list)/gm);
    return [...rows].map(([, option, type]) => ({ handle: text.split('\n')[0], option, isList: type === 'list' }));
  }).filter(({ handle, option }) => !ONLY_OF_HANDLE.includes(`${handle} ${option}`));
}

/** Checks that the last call of each `code` has the Lua value `expected` in its `option`. */
async function expectOptions(t, cases) {
  const project = new Project(t);
  project.write('all_test.lua', `local test = require 'test'\n${cases.map(({ code, option, expected }, index) => {
    project.write(`r${index}.lua`, `step('call', function() ${code} end)`);
    return `test([[${code.replaceAll('/', '').slice(0, 150)} ${index}]], function()
      local run = test.run('r${index}.lua', { calls = {
        aws = {}, compose = {}, devspace = {}, docker = {}, eth = {}, ssh = {}, terraform = {}, ['process.run'] = {},
      } })
      test.equal(run.error, nil)
      test.equal(run.calls[#run.calls].options.${option}, ${expected})
    end)`;
  }).join('\n')}`);
  assert.match(await project.exits(0, 'test', 'all_test.lua'), new RegExp(`\\b${cases.length} passed`));
}

function combined(handle, option, ofHandle, ofCall, expected) {
  assert.ok(HANDLES[handle], `add ${handle} to HANDLES`);
  const [required, call] = HANDLES[handle];
  const signer = handle === 'eth.chain' && option !== 'signer' ? `signer = { cast = { '--aws' } },` : '';
  const code = `${handle.replace(/^\w+/, `require('$&')`)}({ ${required} ${signer} ${option} = ${ofHandle} }):${call} ${option} = ${ofCall} }`;
  return { code, option, expected };
}

test('each table option of a handle is merged, appended to or replaced', async (t) => {
  const options = tableOptions();
  assert.deepEqual([...new Set(options.map(({ option }) => option))].sort(), [...MAPS, ...FILES, ...REPLACED].sort(),
    'decide how a call combines the new option, here, in stdlib/core/handles.lua and in docs/modules.md');
  await expectOptions(t, options.map(({ handle, option, isList }) => {
    if (option === 'signer') return combined(handle, option, `{ url = 'http://127.0.0.1:1' }`, `{ cast = { '--aws' } }`, `{ cast = { '--aws' } }`);
    if (isList) return combined(handle, option, `{ 'a' }`, `{ 'b' }`, FILES.includes(option) ? `{ 'a', 'b' }` : `{ 'b' }`);
    const kept = MAPS.includes(option) ? `a = 'handle',` : '';
    return combined(handle, option, `{ a = 'handle', b = { x = 1 } }`, `{ b = { y = 2 }, c = false }`, `{ ${kept} b = { y = 2 }, c = false }`);
  }));
});

test('headers, prices, repeated files, empty tables and nulls', (t) => expectOptions(t, [
  combined('eth.chain', 'headers', `{ Authorization = 'a', Accept = 'b' }`, `{ authorization = 'c' }`, `{ authorization = 'c', Accept = 'b' }`),
  combined('eth.chain', 'fees', '{ max_fee = 10 }', '{ max_priority_fee = 2 }', '{ max_fee = 10, max_priority_fee = 2 }'),
  combined('eth.chain', 'fees', '{ gas_price = 5 }', '{ max_priority_fee = 2 }', '{ gas_price = 5, max_priority_fee = 2 }'),
  combined('eth.chain', 'fees', '{ max_priority_fee = 2 }', '{ gas_price = 5 }', '{ gas_price = 5 }'),
  combined('eth.chain', 'fees', '{ gas_price = 5 }', '{ max_spend = 9 }', '{ gas_price = 5, max_spend = 9 }'),
  combined('compose.project', 'files', `{ 'a', 'b' }`, `{ 'a', 'b', 'c' }`, `{ 'a', 'b', 'c' }`),
  combined('compose.project', 'files', `{ 'a' }`, '{}', `{ 'a' }`),
  combined('terraform.workspace', 'vars', '{ a = 1 }', '{}', '{ a = 1 }'),
  {
    ...combined('terraform.workspace', 'vars', '{ a = 1, b = 2 }', `require('json').decode '{"a": null}'`, `'{"a":null,"b":2}'`),
    option: `vars and require('json').encode(run.calls[#run.calls].options.vars)`,
  },
]));

test('options after positional arguments are merged', (t) => expectOptions(t, [
  `require('aws').account({ env = { A = '1' } }):bucket('logs', { env = { B = '2' } })`,
  `require('ssh').host({ 'web', env = { A = '1' } }):run { 'true', env = { B = '2' } }`,
  `local infra = require('terraform').workspace { env = { A = '1' } }; infra:apply({ id = 'plan' }, { env = { B = '2' } })`,
].map((code) => ({ code, option: 'env', expected: `{ A = '1', B = '2' }` }))));

test('the options of a derived contract object, and of the methods that read, are merged', (t) => {
  const chain = `require('eth').chain { url = 'http://127.0.0.1:1', account = ${ADDRESS}, fees = { max_fee = 10 }, headers = { A = '1' } }`;
  return expectOptions(t, [
    {
      code: `${chain}:contract({ 'function pause()' }, ${ADDRESS}):with { fees = { max_spend = 9 } }:with { fees = { gas_price = 5 } }.send:pause()`,
      option: 'fees',
      expected: '{ max_fee = 10, max_spend = 9, gas_price = 5 }',
    },
    { code: `${chain}:block { headers = { B = '2' } }`, option: 'headers', expected: `{ A = '1', B = '2' }` },
  ]);
});

test('a call leaves the tables of its handle as they were', (t) => expectOptions(t, [{
  code: `local infra = require('terraform').workspace { vars = { a = 1 } }; infra:plan { vars = { b = 2 } }; infra:plan()`,
  option: 'vars',
  expected: '{ a = 1 }',
}]));

test('a value of the wrong type is rejected, not merged', async (t) => {
  const project = new Project(t);
  project.install('terraform', '');
  for (const option of [`vars = { 'a=1' }`, `var_files = { a = 'b' }`]) {
    project.write('r.lua', `local infra = require('terraform').workspace { vars = { a = 1 }, var_files = { 'a' } }
      step('plan', function() infra:plan { ${option} } end)`);
    assert.match(await project.exits(1, 'run', 'r.lua', '--fresh'), /RB0306/);
  }
});
