// Dry runs of the eth module on anvil, with and without --fork.
import assert from 'node:assert/strict';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { test } from 'node:test';

import { Project, top } from '../../support/project.mjs';
import { waitUntil } from '../../support/wait.mjs';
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
    const { code, stdout, output } = await project.runbook('plan', 'r.lua', '--output', 'json', ...options);
    assert.deepEqual([...methods].filter((method) => /send|sign|_set|mine/i.test(method)), []);
    assert.ok(stdout.startsWith('{'), output);
    const result = JSON.parse(stdout);
    return { ...result, code, calls: result.items.filter((item) => item.type === 'call'), text: stdout };
  }
  return { project, url, nonce, plan };
}

test('a step continues after a wait for a transaction that is not confirmed', async (t) => {
  const { plan } = await setUp(t);
  const planned = await plan(`step('pay', function() chain:wait '0x${'33'.repeat(32)}' chain:transfer { to = '${TO}', value = 1 } end)`);
  assert.match(planned.items[0].text, /does not have 1 confirmation/);
  assert.deepEqual(planned.calls.map((call) => [call.primitive, call.certain]), [['eth.transfer', false]]);
});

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
  await waitUntil(() => !existsSync(status) || /zombie/.test(readFileSync(status, 'utf8')));

  const tooMuch = await plan(`step('pay', function() chain:transfer { to = '${TO}', value = '2 ether' } end)`, '--fork');
  assert.match(tooMuch.error.message, /insufficient funds/i);
  const twice = await plan(`for _, name in ipairs { 'a', 'b' } do
    step(name, function() chain:transfer { to = '${TO}', value = '0.6 ether' } end)
  end`, '--fork');
  assert.match(twice.error.message, /insufficient funds/i);
});

test('a revert on the fork fails the plan, unless something that was skipped could prevent it', async (t) => {
  const { project, url, plan } = await setUp(t);
  project.install('anvil', `exec ${anvil} "$@"`);
  await rpc(url, 'anvil_setCode', REVERTS, '0x60006000fd');
  const revert = `chain:send { 'f()', to = '${REVERTS}' }`;
  const rehearse = (between, last) => plan(`step('a', function() ${DEPLOY} end) ${between} step('b', function() ${last} end)`, '--fork');
  for (const [last, code] of [[revert, 1], [`assert(chain:code('${TO}') ~= '0x')`, 1], ["fail 'wrong owner'", 1], [`pcall(function() ${revert} end)`, 0]]) {
    assert.equal((await rehearse('', last)).code, code, last);
  }
  for (const between of ["gate 'go'", "wait_until('w', function() return false end)", "step('c', function() require('process').run { 'true' } end)"]) {
    const planned = await rehearse(between, revert);
    assert.deepEqual([planned.code, planned.calls.at(-1).rejected], [0, true], planned.text);
  }
  assert.match((await project.runbook('plan', 'r.lua', '--fork')).stdout, /Plan: .*1 may fail/);
});

test('the fork follows the sleeps and the rules of the recipe', async (t) => {
  const { project, url, plan } = await setUp(t);
  project.install('anvil', `exec ${anvil} "$@"`);
  const unlocked = (Number((await rpc(url, 'eth_getBlockByNumber', 'latest', false)).timestamp) + 86400).toString(16);
  await rpc(url, 'anvil_setCode', TO, `0x63${unlocked}4211600f5760006000fd5b00`); // reverts until then
  for (const [duration, code] of [['1h', 1], ['25h', 0]]) {
    const planned = await plan(`sleep('lock', '${duration}') step('a', function() chain:send { 'f()', to = '${TO}' } end)`, '--fork');
    assert.deepEqual([planned.code, planned.complete], [code, code === 0], planned.text);
  }
  const deploy = (rules, bytecode) => plan(`local own = eth.chain { url = '${url}', key = chain.options.key, fork = { ${rules} } }
    step('a', function() own:deploy { artifact = { abi = {}, bytecode = '${bytecode}' } } end)`, '--fork');
  assert.match((await deploy("hardfork = 'paris'", '0x60015ff3')).error.message, /the real node accepts it/);
  assert.match((await deploy('code_size_limit = 100', '0x6101006000f3')).error.message, /the real node accepts it/);
  assert.match((await deploy('code_size_limit = 40000', '0x6175306000f3')).error.hint, /exceeds the size limit/);
  assert.match((await deploy('hard_fork = 1', '0x00')).error.message, /invalid field "hard_fork"/);
});

test('a plan warns of a shortfall, and rejects a gas limit that is too low', async (t) => {
  const { plan } = await setUp(t);
  const pay = (value) => plan(`each('pay', { 'a', 'b', 'c' }, function() chain:transfer { to = '${TO}', value = '${value}' } end)`);
  const short = await pay('0.4 ether');
  assert.equal(short.code, 0);
  assert.match(short.notes.join(), /about 1\.2\d* ether.*its balance is 1 ether\.\nWarning: it is short of 0\.2/);
  assert.doesNotMatch((await pay('0.3 ether')).text, /Warning/);
  const starved = await plan("step('a', function() chain:deploy { artifact = { abi = {}, bytecode = '0x6110006000f3' }, gas = 60000 } end)");
  assert.match(starved.error.hint, /raise the option gas/);
});
