// Numbers keep their digits in requests and responses, and JSON-RPC errors keep their cause.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import test from 'node:test';

import { Project } from '../support/project.mjs';

/** A project whose step can call `url`. Every response has the JSON text `member`. */
async function projectFor(t, member, body) {
  const project = new Project(t);
  const server = createServer(async (request, response) => {
    project.write('request', await text(request));
    const answer = `{"id":1,${member}}`;
    response.setHeader('Content-Type', 'application/json').end(project.read('request').startsWith('[{') ? `[${answer}]` : answer, 'latin1');
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  project.defer(() => server.close());
  project.write('r.lua', `local jsonrpc, url = require 'jsonrpc', 'http://127.0.0.1:${server.address().port}'
output { value = step('call', function() ${body} end) }`);
  return project;
}

const NUMBERS = '{ 1e18, -1.5e23, 2^60, 0.5, 1e300 }';
for (const [name, call] of Object.entries({
  'jsonrpc.call': `jsonrpc.call { url, 'm', params = ${NUMBERS} }`,
  'jsonrpc.batch': `jsonrpc.batch { url, { { method = 'm', params = ${NUMBERS} } } }[1].result`,
  'http.post': `require('http').post { url, json = { a = ${NUMBERS} } }.value.result`,
  'nomad.run': `require('nomad').run { 'PUT', '/v1/a', json = ${NUMBERS}, address = url }.value.result`,
})) {
  test(`${name} does not round whole numbers`, async (t) => {
    const project = await projectFor(t, '"result":123456789012345678901234', `return ${call}`);
    assert.match(await project.exits(0, 'run', 'r.lua'), /value: 123456789012345678901234/);
    assert.match(project.read('request'), /\[1000000000000000000,-150000000000000000000000,1152921504606846976,0\.5,1e\+300\]/);
  });
}

for (const [kind, value, field, encoding] of [['binary', '\xff', 'base64', 'base64'], ['text', '\x1b[1m\r', 'body', 'latin1']]) {
  test(`nomad.run returns a ${kind} body exactly, and in no other form`, async (t) => {
    const project = await projectFor(t, `"a":"${value}"`, `local response = require('nomad').run { 'GET', '/v1/a', address = url }
      require('fs').write('saved', response.${field})
      assert(not pcall(function() require('fs').write('other', response.${field === 'body' ? 'base64' : 'body'}) end))`);
    assert.doesNotMatch(await project.exits(0, 'run', 'r.lua'), /warning/);
    assert.equal(project.read('saved'), Buffer.from(`{"id":1,"a":"${value}"}`, 'latin1').toString(encoding));
  });
}

test('a locked wallet is a failure, not an unknown outcome', async (t) => {
  const message = 'Error: Please enter the wallet passphrase with walletpassphrase first.';
  const project = await projectFor(t, `"error":{"code":-13,"message":"${message}"}`, `jsonrpc.call { url, 'send' }`);
  assert.match(await project.exits(1, 'run', 'r.lua'), /wallet passphrase/);
});

test('the question after an unrecognized error quotes its message and data', async (t) => {
  const project = await projectFor(t, '"error":{"code":1,"message":"Oops","data":"disk-full"}', `jsonrpc.call { url, 'send' }`);
  for (const args of [['run', 'r.lua'], ['resume']]) {
    assert.match(await project.exits(11, ...args), /RB1207[^]*Oops\s+\(data:\s+disk-full\)/);
  }
});

for (const [result, keep] of [['"t0ken-4711"', `'token'`], ['{"id":"t0ken-4711"}', `{ token = '/id' }`]]) {
  test(`keep = ${keep} keeps a login token out of the journal`, async (t) => {
    const project = await projectFor(t, `"result":${result}`, `local token = jsonrpc.call { url, 'login', keep = ${keep} }
      return jsonrpc.call { url, 'use', params = { token } }`);
    assert.doesNotMatch((await project.exits(0, 'run', 'r.lua')) + project.read('.runbook/state.db'), /t0ken/);
    assert.match(project.read('request'), /t0ken-4711/);
  });
}
