// A run that was killed while its payments were pending, for the tests of repair commands.
import assert from 'node:assert/strict';

import { rpc, start } from '../../conformance/systems/eth.mjs';
import { Project, runbook } from '../../support/project.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { SENDER, SENDER_KEY } from './signer_project.mjs';

export const ALICE = `0x${'a'.repeat(40)}`;
export const BOB = `0x${'b'.repeat(40)}`;
export const PAY = `step('pay', function() pay(alice, 7) end)`;
export const PAYOUT = `step('payout', function()
  step('alice', function() pay(alice, 7) end)
  step('bob', function() pay(bob, 5) end)
end)`;
/** The first fee on a new anvil, so that no transaction can replace a pending one. */
export const CAPPED = 'fees = { max_fee = eth.gwei(3) }';

export class OpenPayment extends Project {
  /** Runs `body` until `count` transactions are pending, and kills it. `handle` has options of the chain handle. */
  static async create(t, body, { handle = '', count = 1, signs = `key = secret('key', { env = 'KEY' })`, env = {}, prepare } = {}) {
    const project = Object.assign(new OpenPayment(t, { KEY: SENDER_KEY, ...env }), { handle: `${signs}, ${handle}` });
    project.url = (await start(project, '--no-mining')).url;
    project.recipe(body);
    await prepare?.(project);
    await project.killWhen(async () => (await project.pool()).length >= count, 'run', 'r.lua');
    return project;
  }

  recipe(body) {
    this.write('r.lua', `local eth, sh = require 'eth', require('process').sh
      local chain = eth.chain { url = '${this.url}', ${this.handle} }
      local alice, bob = '${ALICE}', '${BOB}'
      local function pay(to, value) return chain:transfer { to = to, value = value } end
      ${body}\n`);
  }

  rpc(...call) {
    return rpc(this.url, ...call);
  }

  mine() {
    return this.rpc('evm_mine');
  }

  drop() {
    return this.rpc('anvil_dropAllTransactions');
  }

  /** Returns the transactions that the node has and has not mined. */
  async pool() {
    return Object.values(await this.rpc('txpool_content')).flatMap(Object.values).flatMap(Object.values);
  }

  async paid(to = ALICE) {
    return Number(await this.rpc('eth_getBalance', to, 'latest'));
  }

  async nonce() {
    return Number(await this.rpc('eth_getTransactionCount', SENDER, 'latest'));
  }

  /** Runs `skip`, or `mark` with this verdict, and returns its output. */
  decide(step, verdict) {
    const words = verdict === 'skip' ? ['skip', '@last', step] : ['mark', '@last', step, verdict];
    return this.exits(0, ...words, '--reason', 'test');
  }

  async killWhen(condition, ...args) {
    const session = this.start(runbook, ...args);
    await waitUntil(condition, { process: session });
    session.child.kill('SIGKILL');
    await session.ended;
  }

  /** Runs runbook, and mines from the moment at which `isReady(output)` holds. Returns the output. */
  async minedWhen(isReady, expected, ...args) {
    const session = this.start(runbook, ...args);
    await waitUntil(() => session.hasEnded || isReady(session.output));
    await waitUntil(async () => {
      if ((await this.pool()).length > 0) await this.mine();
      return session.hasEnded;
    }, { every: 0.05 });
    const { code, output } = await session.ended;
    assert.equal(code, expected, output);
    await this.mine();
    return output;
  }

  mined(expected, ...args) {
    return this.minedWhen(() => true, expected, ...args);
  }

  /** Like `mined`, but starts when no transaction that is pending now is left. */
  async minedOnceReplaced(expected, ...args) {
    const old = (await this.pool()).map(({ hash }) => hash);
    return this.minedWhen(async () => (await this.pool()).every(({ hash }) => !old.includes(hash)), expected, ...args);
  }
}

/** Reruns four equal payments, of which two were mined and two dropped, and checks that each is made once. */
export async function rerunConcurrentItems(t, env) {
  const body = `each('pay', { 'a', 'b', 'c', 'd' }, { jobs = 4 }, function() pay(alice, 7) end)`;
  const project = await OpenPayment.create(t, body, { count: 4, env });
  const [last] = (await project.pool()).filter(({ nonce }) => nonce === '0x3');
  const [third] = (await project.pool()).filter(({ nonce }) => nonce === '0x2');
  for (const { hash } of [last, third]) await project.rpc('anvil_dropTransaction', hash);
  await project.mine();
  await project.mined(0, 'resume', '--rerun', 'pay');
  assert.equal(await project.paid(), 28);
}
