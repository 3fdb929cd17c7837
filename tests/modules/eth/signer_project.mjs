// A project with its own anvil and a mock signer, for the tests of external signers.

import { Project } from '../../support/project.mjs';
import { rpc, start } from '../../conformance/systems/eth.mjs';
import { listen } from '../../support/traps.mjs';

export const SENDER = '0xf39Fd6e51aad88F6F4ce6aB8827279cffFb92266';
export const SENDER_KEY = '0xac0974bec39a17e36ba4a6b4d238ff944bacb478cbed5efcae784d7bf4f2ff80';
export const STRANGER = '0x70997970C51812dc3A010C7d01b50e0d17dc79C8';
export const PAYEE = `0x${'7'.repeat(40)}`;
export const PAY = `step('pay', function() chain:transfer { to = '${PAYEE}', value = 1000 } end)`;

/** Signs data with values that other programs do not accept as written, and prints the signature. */
export const SIGN = `local typed = {
    types = {
      Order = { { name = 'price', type = 'uint256' }, { name = 'ids', type = 'uint8[]' }, { name = 'parts', type = 'Part[]' } },
      Part = { { name = 'change', type = 'int128' }, { name = 'data', type = 'bytes' } },
    },
    primaryType = 'Order',
    domain = { name = 'Shop', chainId = 31337 },
    message = { price = '1000 ether', ids = {}, parts = { { change = -eth.ether(50), data = '0x' } } },
  }
  local signature = step('sign', function() return chain:sign_typed_data(typed) end)
  assert(eth.recover { signature = signature, typed_data = typed } == chain.sender)
  output { signature = signature }`;

export class SignerProject extends Project {
  /** The first parameter of each request to the mock signer. */
  requests = [];
  /** Returns the mock signer's response. Tests replace it. */
  respond = (...request) => this.sign(...request);

  static async create(t, env) {
    const project = new SignerProject(t, env);
    project.url = (await start(project)).url;
    project.signerUrl = await listen(project, async (incoming, body, response) => {
      const { id, method, params } = JSON.parse(body);
      project.requests.push(params[0]);
      project.headers = incoming.headers;
      response.end(JSON.stringify({ jsonrpc: '2.0', id, ...(await project.respond(method, ...params)) }));
    });
    return project;
  }

  /** Responds like Web3Signer, with anvil's keys. */
  async sign(method, ...params) {
    const known = { eth_signTransaction: method, eth_signTypedData: 'eth_signTypedData_v4' }[method];
    return known ? { result: await this.rpc(known, ...params) } : { error: { code: -32000, message: 'the node is down' } };
  }

  rpc(...call) {
    return rpc(this.url, ...call);
  }

  async paid() {
    return Number(await this.rpc('eth_getBalance', PAYEE, 'latest'));
  }

  async nonce(address = SENDER) {
    return Number(await this.rpc('eth_getTransactionCount', address, 'pending'));
  }

  /** Returns the options of a handle that uses the mock signer. */
  signer(fields = '') {
    return `sender = '${SENDER}', signer = { url = '${this.signerUrl}', ${fields} }`;
  }

  recipe(body, options = this.signer(), header = '') {
    this.write('r.lua', `${header}\nlocal eth = require 'eth'\nlocal chain = eth.chain { url = '${this.url}', ${options} }\n${body}\n`);
  }

  run(expected) {
    return this.exits(expected, 'run', 'r.lua', '--fresh');
  }
}
