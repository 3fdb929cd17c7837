// Calls that must fail instead of returning a plausible, wrong result, each with its harmless cases.
import assert from 'node:assert/strict';
import { dirname } from 'node:path';
import test from 'node:test';

import { anvil, start } from '../../conformance/systems/eth.mjs';
import { Project } from '../../support/project.mjs';
import { ALICE, BOB, Chain, resultOf } from './deployments.mjs';
import { StuckProject, hex } from './stuck_project.mjs';

const KEY = `key = '${'1'.repeat(64)}'`;
const ETH = `local eth, crypto = require 'eth', require 'crypto'`;
const newChain = (t) => Chain.start(new Project(t, { PATH: `${dirname(anvil())}:${process.env.PATH}` }));

/** Returns the value of an expression, in a run that must not warn. */
async function silently(chain, expression, options) {
  const ended = await chain.begin(`{ value = ${expression} }`, { before: ETH, ...options }).ended;
  assert.doesNotMatch(ended.output, /warning/);
  return resultOf(ended).value;
}

const fails = (chain, expression, pattern) => chain.fails(expression, pattern, { before: ETH });

test('encoded data is hashed or signed only with an explicit hex option', async (t) => {
  const chain = await newChain(t);
  const encoded = `eth.encode_arguments({ 'uint256' }, { 1 })`;
  for (const call of [
    `eth.keccak256(${encoded})`, `crypto.keccak256(${encoded})`, `eth.sign_message { ${KEY}, message = ${encoded} }`,
    `eth.recover { message = '0xAB', signature = eth.sign_message { ${KEY}, message = '0xAB', hex = true } }`,
  ]) await fails(chain, call, /RB0306.*hex = true.*hex = false/s);
  assert.match(await silently(chain, `eth.keccak256 { ${encoded}, hex = true }`), /^0xb10e2d52.*0cf6$/);
  assert.match(await silently(chain, `crypto.keccak256 { ${encoded}, hex = false }`), /^0xcb371be2.*76f3$/);
  await silently(chain, `{ eth.keccak256 '0x1', eth.keccak256 'abcd', eth.keccak256 '0xford', eth.keccak256 '' }`);
});

test('a domain field that the signature would not cover is rejected', async (t) => {
  const chain = await newChain(t);
  const typed = (extra) => `{ primaryType = 'Mail', domain = { name = 'Post', ${extra} }, message = { name = 'hello' },
    types = { EIP712Domain = { { name = 'name', type = 'string' } }, Mail = { { name = 'name', type = 'string' } } } }`;
  for (const call of ['chain:sign_typed_data(DATA)', `eth.sign_typed_data { ${KEY}, typed_data = DATA }`]) {
    await fails(chain, call.replace('DATA', typed('chainId = 31337')), /domain.chainId is not a field of EIP712Domain/);
    await silently(chain, call.replace('DATA', typed(`salt = require('data').null`)));
  }
});

test('an amount with a comma names the decimal comma', async (t) => {
  await fails(await newChain(t), `eth.ether '1,5'`, /RB1312.*"1,5" contains a comma: use a decimal point/s);
});

/** Runs CREATE2 with its calldata, and ignores a failure. */
const CARELESS_FACTORY = '0x36600060003760003660006000f500';
const DEPLOY = `to = '${BOB}', data = '0x6127106000f3'`; // returns 10,000 bytes of code

test('a gas estimate that would starve an inner call fails before anything is signed', async (t) => {
  const chain = await newChain(t);
  await chain.rpc('anvil_setCode', BOB, CARELESS_FACTORY);
  const nonce = async () => Number(await chain.rpc('eth_getTransactionCount', ALICE, 'pending'));
  const [, gas] = /set gas = (\d+)/.exec(await fails(chain, `chain:send { ${DEPLOY} }`, /RB1011.*without a limit/s));
  assert.equal(await nonce(), 0);
  assert.ok(await silently(chain, `tostring(chain:send { ${DEPLOY}, gas = ${gas} }.gas_used)`) > 2_000_000);
  await fails(chain, `chain:send { ${DEPLOY} }`, /repeated CREATE2/);
  assert.equal(await nonce(), 1);
});

test('the cost of the access list neither counts as a starved call nor hides one', async (t) => {
  const project = await StuckProject.create(t, start);
  // EIP-7981 adds 2,048 gas for each storage key. Arbitrum charges for the list's bytes too.
  const charged = (gas, list = []) => hex(Number(gas) + 2048 * list.flatMap((entry) => entry.storageKeys).length);
  project.intercept = ({ method, params }, response) => {
    const { result } = response;
    if (result && method === 'eth_createAccessList') result.gasUsed = charged(result.gasUsed, result.accessList);
    return result && method === 'eth_estimateGas' ? { result: charged(result, params[0].accessList) } : response;
  };
  const [reader, careless] = ['aa', 'bb'].map((byte) => `0x${byte.repeat(20)}`);
  const readSlot = (_, slot) => `60${slot.toString(16).padStart(2, '0')}5450`;
  await project.rpc('anvil_setCode', reader, `0x${Array.from({ length: 100 }, readSlot).join('')}`);
  await project.rpc('anvil_setCode', careless, `0x5f5f5f5f5f73${reader.slice(2)}5af100`); // ignores the result of its call
  project.recipe(`step('send', function() chain:send { 'f()', to = '${careless}' } end)`);
  assert.match(await project.exits(1, 'run', 'r.lua'), /RB1011.*without a limit/s);
  project.recipe(`step('send', function() chain:send { 'f()', to = '${reader}' } end)`);
  assert.doesNotMatch(await project.exits(0, 'run', 'r.lua', '--fresh'), /warning/);
  assert.equal(await project.nonce(), 1);
});

test('the gas of a plain transfer is not checked, and a node without access lists is asked once', async (t) => {
  const chain = await newChain(t);
  let requests = 0;
  chain.errors.eth_createAccessList = () => {
    requests += 1;
    return { code: -32601, message: 'the method does not exist' };
  };
  await silently(chain, `chain:transfer { to = '${BOB}', value = 1 }.status`);
  assert.equal(requests, 0);
  await chain.rpc('anvil_setCode', BOB, '0x600160005401600055');
  await silently(chain, `{ chain:send { 'f()', to = '${BOB}' }.status, chain:send { 'g()', to = '${BOB}' }.status }`);
  assert.equal(requests, 1);
  chain.errors.eth_createAccessList = () => ({ code: -32000, message: 'method handler crashed' });
  await silently(chain, `chain:send { 'f()', to = '${BOB}' }.status`);
  chain.errors = {};
  await silently(chain, `chain:send { 'f()', to = '${BOB}' }.status`);
});
