// One round of the campaign: a chain behind a hosted endpoint, and an operator who resumes a run until it succeeds.
import assert from 'node:assert/strict';
import { isDeepStrictEqual } from 'node:util';

import { runbook } from '../../../../support/project.mjs';
import { Random } from '../../../../support/random.mjs';
import { rpc } from '../../../../conformance/systems/eth.mjs';
import { UNKNOWN_BLOCK, startHostedEndpoint } from '../../../../support/hosted_endpoint.mjs';
import { Kills } from './kills.mjs';

const WAITING = 10;
const MAX_SESSIONS = 30;
const MAX_FAILED_SESSIONS = 3;
/** More blocks than a pruned node keeps the state of. */
const LONG_PAUSE = 140;
/** A replica's lag can outlast a run, because other requests succeed meanwhile. */
const LAGS_MS = { early_receipts: [500, 2000], balancer: [2000, 30_000], pruned: [0] };

export class Round {
  #faults = [];
  #story = [];
  #hashes = new Set();
  #session;

  constructor(project, { kind, seed, kills, blockSeconds, confirmations }) {
    Object.assign(this, { project, kind, seed, blockSeconds, confirmations, random: new Random(seed, 'round') });
    this.kills = new Kills(kills, new Random(seed, 'kills'));
  }

  pick(...choices) {
    return this.random.pick(...choices);
  }

  /** Puts the endpoint in front of anvil. Returns the Lua fields that each chain handle needs. */
  async connect(node) {
    this.node = node;
    const settings = {
      lagMs: this.pick(...LAGS_MS[this.kind]), share: this.pick(0.3, 0.5),
      earlyHash: this.pick('zero', 'provisional'), client: this.pick('geth', ...Object.keys(UNKNOWN_BLOCK)),
    };
    const { blockSeconds, confirmations } = this;
    if (blockSeconds > 0) await this.rpc('evm_setIntervalMining', blockSeconds);
    const intercept = (call, answer) => this.#intercept(call, answer);
    this.endpoint = await startHostedEndpoint(node, { kind: this.kind, seed: this.seed, hidesAnvil: true, intercept, ...settings });
    this.project.defer(this.endpoint.close);
    this.#story.push(JSON.stringify({ ...settings, blockSeconds, confirmations }));
    return `url = '${this.endpoint.url}', confirmations = ${confirmations}`;
  }

  /** Asks the node itself. */
  rpc(method, ...params) {
    return rpc(this.node, method, ...params);
  }

  async #intercept({ method, params }, answer) {
    const isSend = method === 'eth_sendRawTransaction';
    if (this.#reach('request') || (isSend && this.#reach('send'))) return { error: { code: -32000, message: 'the client is gone' } };
    const response = await answer();
    this.#story.push(`  ${method} ${brief(params)} -> ${brief(response.error?.message ?? response.result)}`);
    if (isSend && response.result) this.#hashes.add(response.result);
    if (isSend) this.#reach('sent');
    if (method === 'eth_getTransactionReceipt' && response.result) this.#reach('receipt');
    return response;
  }

  /** Returns true if runbook was killed at this event. */
  #reach(event) {
    const { child } = this.#session;
    if (child.killed || !this.kills.isDue(event)) return false;
    this.#story.push(`  SIGKILL at: ${event}`);
    return child.kill('SIGKILL');
  }

  async #runbook(...args) {
    this.#story.push(`$ runbook ${args.join(' ')}`);
    this.endpoint.toReplica(this.pick(0, 5, 10, 20));
    this.#session = this.project.start(runbook, ...args, '--no-input');
    this.project.defer(() => this.#session.child.kill('SIGKILL'));
    const ended = await this.#session.ended;
    this.#story.push(`${ended.output}exit code ${ended.code}`);
    return { ...ended, wasKilled: this.#session.child.killed };
  }

  /**
   * Runs a recipe to its end, and returns its outputs. The endpoint's faults are shorter than runbook's patience, so a
   * failed session is a fault. It is still resumed, to show what that does to the chain.
   *
   * `betweenSessions()` is for a recipe that suspends. With `mayCancel`, some killed runs are cancelled and started again.
   */
  async finish(recipe, { betweenSessions, mayCancel = false } = {}) {
    this.project.write('recipe.lua', recipe);
    let command = ['run', 'recipe.lua'];
    for (let sessions = 0, failures = 0; sessions < MAX_SESSIONS && failures < MAX_FAILED_SESSIONS; sessions += 1) {
      const { code, output, wasKilled } = await this.#runbook(...command);
      if (code === 0) return this.#outputs();
      if (!wasKilled && !(code === WAITING && betweenSessions)) {
        failures += 1;
        this.#faults.push(`a session ended with exit code ${code}: ${/.*RB\d{4}.*/.exec(output)?.[0]}`);
      }
      // A wait may rightly see nothing on a replica, for as long as the lag lasts.
      if (code === WAITING && sessions % 4 === 3) await this.endpoint.catchUp();
      await betweenSessions?.();
      command = ['resume', '@last'];
      if (wasKilled && mayCancel && this.pick(true, false)) {
        await this.#cancel();
        command = ['run', 'recipe.lua'];
      }
      if (this.random.fraction() < (this.kind === 'pruned' ? 0.75 : 0.2)) await this.#pause();
    }
    this.#faults.push('the run did not finish');
    return undefined;
  }

  async #cancel() {
    const { code, wasKilled } = await this.#runbook('cancel', '@last');
    if (wasKilled) await this.#cancel();
    else this.expect('the exit code of cancel', code, 0);
  }

  /** Returns the outputs that the store has for the last run, with bigints as numbers. */
  async #outputs() {
    const { stdout } = await this.project.runbook('status', '--output', 'json');
    return JSON.parse(stdout, (_, value) => (value?.$bigint ? Number(value.$bigint) : value)).outputs;
  }

  async #pause() {
    this.#story.push(`${LONG_PAUSE} blocks pass`);
    await this.rpc('anvil_mine', LONG_PAUSE);
  }

  /** Records a fault unless the values are equal. */
  expect(subject, actual, expected) {
    if (!isDeepStrictEqual(actual, expected)) this.#faults.push(`${subject}: ${JSON.stringify(actual)}, but expected ${JSON.stringify(expected)}`);
  }

  /** Checks that a result of the run describes a transaction as the chain has it. */
  async expectReceipt(subject, { hash, block, block_hash: blockHash }) {
    const receipt = await this.rpc('eth_getTransactionReceipt', hash);
    this.expect(`the recorded block of ${subject}`, [block, blockHash], [Number(receipt?.blockNumber), receipt?.blockHash]);
  }

  /** Mines what is pending, so that a late duplicate counts too. Returns the receipts of runbook's transactions. */
  async settle() {
    await this.rpc('evm_mine');
    const { pending, queued } = await this.rpc('txpool_inspect');
    for (const [sender, byNonce] of [...Object.entries(pending), ...Object.entries(queued)]) {
      // anvil 1.7 keeps listing a queued transaction after its replacement has used the nonce.
      const firstUnused = Number(await this.rpc('eth_getTransactionCount', sender, 'latest'));
      this.expect(`unused nonces of ${sender} in the pool`, Object.keys(byNonce).filter((nonce) => Number(nonce) >= firstUnused), []);
    }
    const receipts = (await Promise.all([...this.#hashes].map((hash) => this.rpc('eth_getTransactionReceipt', hash)))).filter(Boolean);
    this.expect('reverted transactions', receipts.filter(({ status }) => status !== '0x1').map(({ transactionHash }) => transactionHash), []);
    return receipts;
  }

  /** Fails with the faults and the round's story, if there are faults. */
  judge() {
    if (this.kills.isUnused) this.#faults.push('the round did not reach its first kill');
    if (this.#faults.length > 0) assert.fail([...this.#faults, '', ...this.#story].join('\n'));
  }
}

/** Abbreviates a request's parameters or its result. */
function brief(value) {
  const { number, blockNumber, blockHash } = value ?? {};
  const shown = number ?? blockNumber ? { block: number ?? blockNumber, blockHash } : value;
  return JSON.stringify(shown).replace(/(0x\w{6})\w{20,}(\w{4})/g, '$1…$2').slice(0, 200);
}
