// A run with commands and one payment on its own chain, which a released version starts.
import assert from 'node:assert/strict';

import { rpc, start } from '../../../conformance/systems/eth.mjs';
import { runbook } from '../../../support/project.mjs';
import { releasedProgram } from '../../../support/released.mjs';
import { listen } from '../../../support/traps.mjs';
import { waitUntil } from '../../../support/wait.mjs';

/** The path of the paying step. */
export const PAYMENT = 'payout/alice';

const RECIPIENT = '0x00000000000000000000000000000000000a11ce';
// The first of anvil's funded accounts.
const KEY = '0xac0974bec39a17e36ba4a6b4d238ff944bacb478cbed5efcae784d7bf4f2ff80';
const AMOUNT = 1000;

// A block is mined only after this many reads of the nonce. A program that does not wait therefore meets a pending transaction.
const READS_PER_BLOCK = 5;

const recipe = (url, edition) => `recipe { edition = ${edition} }
local sh = require('process').sh
local chain = require('eth').chain { url = '${url}', key = secret('key', { env = 'KEY' }) }
local function command(name, path)
  step(name, { undo = function() sh('echo ' .. path .. ' >>undone') end }, function() sh('echo ' .. path .. ' >>done') end)
end

command('reserve', 'reserve')
step('payout', function()
  command('invoice', 'payout/invoice')
  step('alice', function() chain:transfer { to = '${RECIPIENT}', value = ${AMOUNT} } end)
end)
command('archive', 'archive')
gate 'go'`;

export class PayoutRun {
  /** All commands so far, with their output. */
  transcript = '';
  #project;
  #node;
  #isMining = false;
  #reads = 0;

  /** Leaves the run at its gate if `state` is finished. Otherwise the payment is interrupted, and then dropped, mined or still pending. */
  static async leftByRelease(project, state, edition) {
    const run = new PayoutRun();
    run.#project = project;
    run.#node = (await start(project, '--no-mining')).url;
    project.env.KEY = KEY;
    project.write('payout.lua', recipe(await run.#startProxy(), edition));
    if (state === 'finished') {
      run.#isMining = true;
      await run.released(10, 'run', 'payout.lua');
    } else {
      await run.#interruptPayment();
      if (state === 'dropped') await rpc(run.#node, 'anvil_dropAllTransactions');
      if (state === 'mined') await run.mine();
    }
    return run;
  }

  #startProxy() {
    const forward = async (body) => {
      if (this.#isMining && body.includes('eth_getTransactionCount') && ++this.#reads % READS_PER_BLOCK === 0) await this.mine();
      return (await fetch(this.#node, { method: 'POST', headers: { 'content-type': 'application/json' }, body })).text();
    };
    return listen(this.#project, (_, body, response) => forward(body).then((text) => response.end(text), () => response.destroy()));
  }

  async #interruptPayment() {
    const session = this.#project.start(releasedProgram, 'run', 'payout.lua');
    await waitUntil(async () => Number((await rpc(this.#node, 'txpool_status')).pending) > 0, { process: session });
    session.child.kill('SIGTERM');
    const { code, output } = await session.ended;
    assert.equal(code, 143, output);
  }

  async #exits(expected, program, args) {
    const ended = await this.#project.start(program, ...args).ended;
    this.transcript += `$ ${program} ${args.join(' ')}\n${ended.output}`;
    assert.ok([expected].flat().includes(ended.code), `exit code ${ended.code}:\n${this.transcript}`);
    return ended;
  }

  /** Runs the released program, which must end with this exit code. */
  released(expected, ...args) {
    return this.#exits(expected, releasedProgram, args);
  }

  /** Runs the program under test, and mines blocks while it waits. `expected` is an exit code, or a list of them. */
  current(expected, ...args) {
    this.#isMining = true;
    this.#reads = 0;
    return this.#exits(expected, runbook, args);
  }

  mine() {
    return rpc(this.#node, 'evm_mine');
  }

  /** Mines the pending transactions, and returns the number of payments that the recipient has received. */
  async payments() {
    await this.mine();
    return this.minedPayments();
  }

  async minedPayments() {
    return Number(await rpc(this.#node, 'eth_getBalance', RECIPIENT, 'latest')) / AMOUNT;
  }

  /** Returns the paths of the steps whose command has run. */
  commandSteps() {
    return [...new Set(this.#project.lines('done'))];
  }

  undoneSteps() {
    return this.#project.lines('undone');
  }
}
