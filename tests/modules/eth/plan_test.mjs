// Dry runs of the eth module on anvil, with and without --fork.
import assert from 'node:assert/strict';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { test } from 'node:test';

import { Project, top, waitUntil } from '../../conformance/project.mjs';
import { fundAccount, rpc, start } from '../../conformance/systems/eth.mjs';

const packages = join(top, 'examples/node_modules/@foundry-rs');
const anvil = join(packages, readdirSync(packages).find((name) => name.startsWith('anvil-')), 'bin/anvil');
const TO = `0x${'11'.repeat(20)}`;
const REVERTS = `0x${'22'.repeat(20)}`;
const DEPLOY = `chain:deploy { artifact = { abi = {}, bytecode = '0x60016000f3' } }`;

/** Starts a chain behind a gateway that requires a token, and records the methods that reach it. */
async function setUp(t) {
  const project = new Project(t);
  const { url } = await start(project);
  const nonce = await fundAccount(project, url);
  const methods = new Set();
  const gateway = createServer(async (request, response) => {
    const body = Buffer.concat(await request.toArray()).toString();
    if (request.url !== '/path-key' || request.headers['x-token'] !== 'header-key') return response.writeHead(401).end();
    for (const call of [JSON.parse(body)].flat()) methods.add(call.method);
    response.end(await (await fetch(url, { method: 'POST', headers: { 'content-type': 'application/json' }, body })).text());
  });
  await new Promise((resolve) => gateway.listen(0, '127.0.0.1', resolve));
  project.defer(() => gateway.close());
  const write = (body) => project.write('r.lua', `local eth, jsonrpc = require 'eth', require 'jsonrpc'
    local url, headers = 'http://127.0.0.1:${gateway.address().port}/path-key', { ['x-token'] = 'header-key' }
    local chain = eth.chain { url = url, headers = headers, key = secret('key', { env = 'KEY' }), confirmations = 1 }
    ${body}`);
  async function plan(body, ...options) {
    write(body);
    methods.clear();
    const { stdout, output } = await project.runbook('plan', 'r.lua', '--output', 'json', ...options);
    assert.deepEqual([...methods].filter((method) => /send|sign|_set|mine/i.test(method)), []);
    assert.ok(stdout.startsWith('{'), output);
    const result = JSON.parse(stdout);
    return { ...result, calls: result.items.filter((item) => item.type === 'call'), text: stdout };
  }
  return { project, url, nonce, plan };
}

test('without --fork, transactions are estimated', async (t) => {
  const { project, url, nonce, plan } = await setUp(t);
  await rpc(url, 'anvil_setCode', REVERTS, '0x60006000fd');
  const reverted = await plan(`step('a', function() chain:send { 'pause(uint256)', { 7 }, to = '${REVERTS}', gas = 50000 } end)`);
  assert.equal(reverted.calls[0].text, `eth.send pause(7) to ${REVERTS}`);
  assert.match(reverted.error.message, /pause\(uint256\) on 0x2+ reverted/);

  const waiting = await plan(`step('a', function() chain:wait('0x${'33'.repeat(32)}') end)`);
  assert.match(waiting.text, /does not have 1 confirmation\(s\) yet/);

  const planned = await plan(`
    step('pay', function() chain:transfer { to = '${TO}', value = '0.1 ether' } end)
    step('funded', function() assert(not chain:top_up { to = '${TO}', target = '0.1 ether' }.sent) end)
    step('deploy', function() output { address = ${DEPLOY}.address } end)`);
  assert.deepEqual(planned.calls.map((call) => call.verdict), ['change', 'unchanged', 'change'], planned.text);
  assert.equal(planned.calls[0].text, `eth.transfer 0.1 ether to ${TO}`);
  assert.match(planned.notes.join(), /--fork/);
  assert.equal(await nonce(), 0);

  const [, address] = /expected address (\w+)/.exec(planned.calls[2].note);
  assert.equal((await project.runbook('run', 'r.lua')).code, 0);
  assert.equal(await rpc(url, 'eth_getCode', address, 'latest'), '0x00');
});

test('with --fork, later reads see the transactions', async (t) => {
  const { project, nonce, plan } = await setUp(t);
  const recipe = `
    each('fund', { 'a', 'b' }, { jobs = 2 }, function() chain:top_up { to = '${TO}', target = '0.25 ether' } end)
    step('deploy', function()
      local created = ${DEPLOY}
      assert(chain:wait(created.hash).address == created.address)
      assert(chain:code(created.address) == '0x00')
      assert(jsonrpc.call { url, 'eth_getCode', params = { created.address, 'latest' }, headers = headers } == '0x00')
      chain:send { 'pause()', to = created.address }
    end)`;
  project.env.PATH = project.path('bin');
  assert.match((await plan(recipe, '--fork')).error.message, /--fork needs anvil/);

  project.install('anvil', `echo $$ > ${project.path('pid')}; echo "$@" > ${project.path('argv')}; exec ${anvil} "$@"`);
  const planned = await plan(recipe, '--fork');
  assert.deepEqual(planned.summary, { change: 3, unchanged: 1, unknown: 0 }, planned.text);
  assert.equal(planned.assumption, null);
  assert.match(planned.notes.join(), /would spend 0\.250\d+ ether on chain 31337 \(3 transactions, .*its balance is 1 ether/);
  assert.equal(await nonce(), 0);
  assert.doesNotMatch(project.read('argv'), /path-key|header-key/);
  assert.equal(project.exists('.foundry'), false);
  const status = `/proc/${project.read('pid').trim()}/status`;
  assert.ok(await waitUntil(() => !existsSync(status) || /zombie/.test(readFileSync(status, 'utf8'))));

  const tooMuch = await plan(`step('pay', function() chain:transfer { to = '${TO}', value = '2 ether' } end)`, '--fork');
  assert.match(tooMuch.error.message, /insufficient funds/i);
  const twice = await plan(`for _, name in ipairs { 'a', 'b' } do
    step(name, function() chain:transfer { to = '${TO}', value = '0.6 ether' } end)
  end`, '--fork');
  assert.match(twice.calls[1].note, /^fails on the fork.*insufficient funds/i);
});
