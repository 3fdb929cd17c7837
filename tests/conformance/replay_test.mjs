// A finished once call is recognised and replayed when the secrets among its arguments get other names, and a retry or
// a chain reset is not mistaken for something else.
import assert from 'node:assert/strict';
import test from 'node:test';

import { Project } from '../support/project.mjs';
import { fundAccount, rpc, start } from './systems/eth.mjs';

/** Runs a step that fails after its once call, edits the recipe, and checks that the resume replays the call. */
async function checkReplay(t, before, after) {
  const project = new Project(t, { A: 'one-value', B: 'one-value' });
  const recipe = (body) => `local process = require 'process'
local a, b = secret('a', { env = 'A' }), secret('b', { env = 'B' })
step('act', function() ${body} process.run { 'test', '-e', 'fixed', reads = true } end)`;
  project.write('recipe.lua', recipe(before));
  assert.equal((await project.runbook('run', 'recipe.lua')).code, 1);
  project.write('fixed', '');
  project.write('recipe.lua', recipe(after));
  const { code, output } = await project.runbook('resume', '--no-input');
  assert.equal(code, 0, output);
  assert.deepEqual(project.lines('ledger'), ['done']);
}

test('adding remote does not make another call, even if two secrets have one value', (t) => {
  const call = (more) => `process.run { 'sh', '-c', 'echo done >>ledger', env = { A = a, B = b }, ${more} }`;
  return checkReplay(t, call(''), call('remote = true'));
});

test('a call is replayed after a value among its arguments has become a secret', (t) => {
  const body = (more) => `local token = process.run { 'sh', '-c', 'printf %s-%s new token', reads = true, ${more} }.text
    process.sh { 'echo done >>ledger', env = { TOKEN = token } }`;
  return checkReplay(t, body(''), body(`keep = 'token'`));
});

test('a field that a rule finds keeps the name that the recipe gave it', async (t) => {
  const project = new Project(t);
  project.install('aws', `echo '{"SecretString":"new-token"}'`);
  project.write(
    'recipe.lua',
    `step('read', function()
  local read = require('aws').call { 'secretsmanager', 'get-secret-value', reads = true, keep = { pw = '/SecretString' } }
  assert(read.value.SecretString == secret 'pw')
end)`,
  );
  const { code, output } = await project.runbook('run', 'recipe.lua');
  assert.equal(code, 0, output);
});

test('a new attempt may declare a secret from a new temporary file', async (t) => {
  const project = new Project(t);
  project.write(
    'recipe.lua',
    `local fs, process = require 'fs', require 'process'
step('act', function()
  local file = fs.temp() .. '/token'
  process.sh { 'printf %s-%s new token >"$FILE"', env = { FILE = file }, idempotent = true }
  process.sh { 'echo done >>ledger', env = { TOKEN = secret('token', { file = file }) } }
  process.sh { 'test -e online', reads = true }
end)`,
  );
  await project.exits(1, 'run', 'recipe.lua');
  project.write('online', '');
  assert.match(await project.exits(11, 'resume'), /RB1227.*fs\.temp/s);
  await project.exits(0, 'resume', '--repeat', 'act');
  assert.deepEqual(project.lines('ledger'), ['done']);
});

test('a payment that the run reverts through http is not sent again', async (t) => {
  const project = new Project(t);
  const { url } = await start(project);
  const nonce = await fundAccount(project, url);
  project.write(
    'recipe.lua',
    `local chain = require('eth').chain { url = '${url}', key = secret('key', { env = 'KEY' }) }
step('pay', function() chain:transfer { to = '0x${'1'.repeat(40)}', value = 1 } end)
step('revert', function()
  require('http').post { '${url}', json = { jsonrpc = '2.0', id = 1, method = 'evm_revert', params = { '${await rpc(url, 'evm_snapshot')}' } } }
end)`,
  );
  const { code, output } = await project.runbook('run', 'recipe.lua', '--no-input');
  assert.equal(code, 0, output);
  assert.equal(await nonce(), 0, output);
});
