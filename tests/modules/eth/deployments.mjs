// A chain and recipes for the tests of named deployments.
import assert from 'node:assert/strict';

import { runbook } from '../../support/project.mjs';
import { rpc, start } from '../../conformance/systems/eth.mjs';
import { listen } from '../../support/traps.mjs';

export const ALICE = '0xf39Fd6e51aad88F6F4ce6aB8827279cffFb92266';
export const BOB = '0x70997970C51812dc3A010C7d01b50e0d17dc79C8';
export const FACTORY = '0x4e59b44847b379578588920cA78FbF26c0B4956C';
const ALICE_KEY = '0xac0974bec39a17e36ba4a6b4d238ff944bacb478cbed5efcae784d7bf4f2ff80';

/** The constructor saves msg.sender in slot 0 and emits a log. `metadata` is one byte of a CBOR trailer. */
export const artifact = (metadata = '01') =>
  `{ abi = { 'constructor(string label)' }, bytecode = '0x3360005560006000a060016000f3a16161${metadata}0004' }`;
export const deploy = (options = '', label = `'one'`) =>
  `chain:deploy { name = 'Vault', artifact = ${artifact()}, args = { ${label} }, ${options} }`;
export const LOOKUP = `chain:deployed 'Vault' or { address = 'none' }`;

export class Chain {
  #recipes = 0;
  /** Functions that answer in place of the node, by method. */
  overrides = {};
  /** Functions that return an error in place of the node, by method. */
  errors = {};

  /** Starts anvil at `node`. `url` is a proxy that hides its instance ID, so that it counts as a live chain. */
  static async start(project) {
    const chain = Object.assign(new Chain(), { project, node: (await start(project)).url });
    const answer = async ({ id, method, params = [] }) => {
      if (chain.overrides[method]) return { jsonrpc: '2.0', id, result: await chain.overrides[method](...params) };
      if (chain.errors[method]) return { jsonrpc: '2.0', id, error: chain.errors[method]() };
      if (/^(hardhat|anvil)_/.test(method)) return { jsonrpc: '2.0', id, error: { code: -32601, message: 'unknown method' } };
      const body = JSON.stringify({ jsonrpc: '2.0', id, method, params });
      return (await fetch(chain.node, { method: 'POST', headers: { 'content-type': 'application/json' }, body })).json();
    };
    chain.url = await listen(project, (_, body, response) => {
      const request = JSON.parse(body);
      const reply = Array.isArray(request) ? Promise.all(request.map(answer)) : answer(request);
      reply.then((value) => response.end(JSON.stringify(value)), () => response.destroy());
    });
    return chain;
  }

  rpc(method, ...params) {
    return rpc(this.node, method, ...params);
  }

  /** Returns the addresses of all contracts that were created, in lower case. */
  async contracts() {
    return (await this.rpc('eth_getLogs', { fromBlock: '0x0' })).map((log) => log.address);
  }

  /** Writes a new recipe that outputs the value of a Lua expression. Alice has a key, and the node signs for Bob. */
  recipe(expression, { project = this.project, url = this.url, sender = ALICE, before = '' } = {}) {
    const file = `r${++this.#recipes}.lua`;
    project.env.KEY = ALICE_KEY;
    const signs = sender === ALICE ? `key = secret('key', { env = 'KEY' })` : `account = '${sender}'`;
    project.write(file, `local chain = require('eth').chain { url = '${url}', ${signs} }
      ${before}
      output { result = step('deploy', function() return ${expression} end) }`);
    return file;
  }

  begin(expression, options = {}) {
    return (options.project ?? this.project).start(runbook, 'run', this.recipe(expression, options), '--no-input');
  }

  /** Runs a recipe that must succeed, and returns the expression's value. */
  async run(expression, options = {}) {
    return resultOf(await this.begin(expression, options).ended);
  }

  async fails(expression, pattern, options) {
    const { code, output } = await this.begin(expression, options).ended;
    assert.notEqual(code, 0, output);
    assert.match(output, pattern);
    return output;
  }
}

export function resultOf({ code, stdout, output }) {
  assert.equal(code, 0, output);
  return JSON.parse(stdout.slice(stdout.indexOf('{')));
}
