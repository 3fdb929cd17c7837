// A project that pays through a recording proxy, for the tests of transactions that are not mined.
import { Project, runbook } from '../../support/project.mjs';
import { rpc } from '../../conformance/systems/eth.mjs';
import { listen } from '../../support/traps.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { PAYEE, SENDER, SENDER_KEY } from './signer_project.mjs';

export { PAYEE, SENDER };
export const GWEI = 10n ** 9n;
export const ETHER = 10n ** 18n;
/** An error that proves nothing. */
export const UNCLEAR = { code: -32603, message: 'internal error' };
export const PREVENTS = /the fees option prevents a higher fee/;
export const hex = (number) => `0x${number.toString(16)}`;

/** A step that pays one ether, with further options of the call. */
export const pay = (options = '') => `step('pay', function() chain:transfer { to = '${PAYEE}', value = eth.ether '1', ${options} } end)`;

/** A step whose data needs 61,000 gas since EIP-7623, and 37,000 before. */
export const sendData = (gas) =>
  `step('pay', function() chain:send { to = '${PAYEE}', value = 7, data = '0x' .. string.rep('ab', 1000), gas = ${gas} } end)`;

/** Reads the first fields of a signed legacy or EIP-1559 transaction. */
function decode(raw) {
  const bytes = Buffer.from(raw.slice(2), 'hex');
  const isLegacy = bytes[0] !== 2;
  let at = isLegacy ? 1 + bytes[0] - 0xf7 : 2 + bytes[1] - 0xf7; // after the type and the length of the list
  const next = () => {
    const length = bytes[at] < 0x80 ? 1 : bytes[at++] - 0x80;
    at += length;
    return BigInt(`0x0${bytes.toString('hex', at - length, at)}`);
  };
  const fields = Array.from({ length: isLegacy ? 4 : 6 }, next);
  const [nonce, maxFee, gas, to] = isLegacy ? fields : [fields[1], ...fields.slice(3)];
  return { raw, nonce, maxFee, gas, isEmpty: to === BigInt(SENDER) };
}

export class StuckProject extends Project {
  /** The distinct transactions that runbook has sent, whether or not the node accepted them. */
  sent = [];
  /** May return an error for a transaction, which then does not reach the node. */
  reject = () => undefined;
  /** May replace the node's response to a request. */
  intercept = (_, response) => response;

  /** `startNode(project)` resolves to { url }. */
  static async create(t, startNode) {
    const project = new StuckProject(t, { KEY: SENDER_KEY });
    project.url = (await startNode(project)).url;
    project.proxy = await listen(project, (_, body, response) => {
      const request = JSON.parse(body);
      const reply = Array.isArray(request) ? Promise.all(request.map((one) => project.#forward(one))) : project.#forward(request);
      reply.then((value) => response.end(JSON.stringify(value)), () => response.destroy());
    });
    return project;
  }

  async #forward(request) {
    const raw = request.method === 'eth_sendRawTransaction' && request.params[0];
    const options = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(request) };
    const error = raw && this.reject(decode(raw));
    const response = error ? { error } : await (await fetch(this.url, options)).json();
    if (raw && !this.sent.some((one) => one.raw === raw)) this.sent.push(decode(raw));
    return { jsonrpc: '2.0', id: request.id, ...this.intercept(request, response) };
  }

  rpc(...call) {
    return rpc(this.url, ...call);
  }

  async paid() {
    return BigInt(await this.rpc('eth_getBalance', PAYEE, 'latest'));
  }

  async nonce() {
    return Number(await this.rpc('eth_getTransactionCount', SENDER, 'latest'));
  }

  recipe(body, handleOptions = '', header = '') {
    this.write('r.lua', `${header}\nlocal eth = require 'eth'
local chain = eth.chain { url = '${this.proxy}', key = secret('key', { env = 'KEY' }), ${handleOptions} }\n${body}\n`);
  }

  /** Runs runbook until `condition(output)` holds, then kills it and returns its output. */
  async until(condition, ...args) {
    const session = this.start(runbook, ...args);
    await waitUntil(() => condition(session.output), { process: session });
    session.child.kill('SIGKILL');
    return (await session.ended).output;
  }

  /** Leaves a run whose first transaction has been sent. */
  interrupt(...args) {
    return this.until(() => this.sent.length > 0, 'run', 'r.lua', ...args);
  }
}
