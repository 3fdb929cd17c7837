// The chain that payments.lua pays on, for the tests of every platform.
//
//   const chain = await startChain(t, '10.88.0.1');
//   project.write('payments.lua', PAYMENTS);        the job needs PAYER_KEY in its environment
//   await chain.hold();
//   await project.runbook('run', 'payments.lua', ...chain.batch({ gate: true }), '--on', 'test', '--detach');
//   await chain.waitForPayment();                   the run is now inside a payment: inject a fault
//   await chain.release();
//   await chain.assertPaidOnce();                   when all runs have finished
import assert from 'node:assert/strict';
import { randomInt } from 'node:crypto';
import * as fs from 'node:fs';
import { join } from 'node:path';

import { Project, top } from '../../support/project.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { rpc } from '../../conformance/systems/eth.mjs';
import { PAYER, PAYER_KEY } from '../store/postgres/campaign_ledger.mjs';

export { PAYER_KEY };
export const PAYMENTS = fs.readFileSync(new URL('payments.lua', import.meta.url), 'utf8');

const digits = (number) => String(number).padStart(19, '0');

class Chain {
  #counts = [];

  constructor(url) {
    this.url = url;
  }

  /** Returns the `-p` arguments of a run with new recipients. `parameters` may set `count`, `gate` and `file`. */
  batch({ count = 4, ...parameters } = {}) {
    this.#counts.push(count);
    const all = { chain_url: this.url, batch: this.#counts.length, count, ...parameters };
    return Object.entries(all).flatMap(([name, value]) => ['-p', `${name}=${value}`]);
  }

  /** Returns the number of payments that were mined; with 'pending', also of those that were only sent. */
  async payments(block = 'latest') {
    return Number(await rpc(this.url, 'eth_getTransactionCount', PAYER, block));
  }

  /** Stops mining, so that a run stays inside its next payment. */
  hold() {
    return rpc(this.url, 'evm_setAutomine', false);
  }

  /** Waits until a payment has been sent, but not mined. */
  async waitForPayment(seconds = 180) {
    const isPending = async () => (await this.payments('pending')) > (await this.payments());
    await waitUntil(isPending, { seconds, every: 0.1, describe: () => 'no payment was sent' });
  }

  /** Mines the pending payments. A held run then advances to its next payment. */
  mine() {
    return rpc(this.url, 'evm_mine');
  }

  async release() {
    await rpc(this.url, 'evm_setAutomine', true);
    await this.mine();
  }

  /** Checks that each recipient of each batch was paid once, and that the payer sent nothing else. */
  async assertPaidOnce() {
    const wrong = [];
    for (const [index, count] of this.#counts.entries()) {
      for (let number = 1; number <= count; number++) {
        const times = Number(await rpc(this.url, 'eth_getBalance', `0x38${digits(index + 1)}${digits(number)}`, 'latest'));
        if (times !== 1) wrong.push(`payment ${number} of batch ${index + 1} was made ${times} times`);
      }
    }
    assert.deepEqual(wrong, []);
    assert.equal(await this.payments('pending'), this.#counts.reduce((sum, count) => sum + count, 0));
  }
}

/**
 * Waits for `follower`, and returns the run's last result. Concurrent runs take turns with the payer's nonce, and on an
 * overloaded machine a turn can take longer than a run waits. `resume` then starts the command that the error suggests.
 */
export async function finishPayments(t, follower, resume) {
  let result = await follower.ended;
  for (let left = 3; left > 0 && result.code === 20 && result.output.includes('cannot reserve a nonce'); left--) {
    t.diagnostic('resuming a run that timed out waiting for a nonce (RB1014)');
    result = await resume().ended;
  }
  return result;
}

/** Starts anvil on an address of this machine. It has a chain ID of its own, and ends with test `t`. */
export async function startChain(t, host = '127.0.0.1') {
  const packages = join(top, 'examples/node_modules/@foundry-rs');
  const anvil = join(packages, fs.readdirSync(packages).find((name) => name.startsWith('anvil-')), 'bin/anvil');
  const command = [anvil, '--host', host, '--port', '0', '--chain-id', String(randomInt(1e8, 1e9))];
  const address = await new Project(t).serve(command, ({ output }) => /Listening on (\S+)\n/.exec(output)?.[1]);
  return new Chain(`http://${address}`);
}
