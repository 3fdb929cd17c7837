// The worlds of transactions on anvil. A proxy sees each broadcast, and decides when blocks are mined.
import { SENDER, SENDER_KEY } from '../../modules/eth/signer_project.mjs';
import { listen } from '../../support/traps.mjs';
import { Ledger } from './ledger.mjs';
import { Node } from './node.mjs';

const PAYEE_PREFIX = `0x${'7'.repeat(39)}`;
/** Short, because many commands wait for it. It must outlast the pause between two probes of a cancelled payment. */
const STALLED_TIMEOUT = process.env.REPAIRS_TIMEOUT ?? '800ms';
/** For a chain that never stalls. runbook fills the nonce of a lost transaction only after it has waited for some seconds. */
const MINING_TIMEOUT = '20s';

export class Payments extends Ledger {
  // The chain stalls when the focus is broadcast, after `blocks` more blocks. Once the stall has ended, it mines every broadcast at
  // once. The stall ends after `stallsFor` commands, or else at the request `endsAt`, which is by default the next broadcast.
  static starts = {
    dropped: { kills: true, drops: true, stallsFor: 0 },
    'killed-after': { kills: true, blocks: 1, stallsFor: 0, shapes: ['flat'] },
    pending: {},
    unconfirmed: { confirmations: 2, blocks: 1 },
    'mined-between': { stallsFor: 1 },
    'mined-at-signing': { endsAt: ['eth_estimateGas', 'eth_sendRawTransaction'], shapes: ['flat', 'moved'] },
    'mined-at-replacement': { ignoresReplacement: true, shapes: ['flat', 'cleanup', 'moved'] },
  };

  static hasBystanders = false;

  #phase = 'before';
  #acts = [];
  #requests = Promise.resolve();

  async begin({ start, focus, kill }) {
    Object.assign(this, { start, focus, kill, confirmations: start.confirmations ?? 1 });
    this.env.KEY = SENDER_KEY;
    this.node = await Node.start(this.directory);
    // Requests are served one at a time, so that a block follows its broadcast before any other request.
    this.url = await listen(this.directory, (_, body, response) => {
      this.#requests = this.#requests.then(async () => response.end(await this.#respond(String(body))));
    });
  }

  hasReachedFocus() {
    return this.#phase !== 'before';
  }

  get senderLua() {
    return `key = secret('key', { env = 'KEY' })`;
  }

  get callLua() {
    return `chain:transfer { to = '${PAYEE_PREFIX}' .. id, value = 1000 }`;
  }

  get actLua() {
    return `local chain = require('eth').chain {
  url = '${this.url}', ${this.senderLua}, confirmations = ${this.confirmations},
  timeout = '${this.start.stallsFor === 0 ? MINING_TIMEOUT : STALLED_TIMEOUT}',
}
local function act(id)
  local receipt = ${this.callLua}
  return receipt and receipt.hash or 'unknown'
end`;
  }

  /** Returns the effect that a transaction makes, or nothing for an empty transfer. */
  effectOf({ to }) {
    return to?.toLowerCase().startsWith(PAYEE_PREFIX) ? Number(to.at(-1)) : undefined;
  }

  #executions(transactions) {
    return transactions.map((one) => ({ effect: this.effectOf(one), id: one.hash })).filter(({ effect }) => effect);
  }

  async #respond(body) {
    const calls = [JSON.parse(body)].flat();
    if (this.#phase === 'stalled' && calls.some(({ method }) => this.start.endsAt?.includes(method))) await this.settle();
    const text = await this.node.post(body);
    const { pool, mined } = this.node;
    const broadcast = [];
    for (const { id, params } of calls.filter(({ method }) => method === 'eth_sendRawTransaction')) {
      const { result } = [JSON.parse(text)].flat().find((response) => response.id === id);
      if (result && ![...pool, ...mined].some(({ hash }) => hash === result)) broadcast.push(await this.node.accepted(params[0], result));
    }
    if (broadcast.length > 0) await this.#react(broadcast, pool);
    return text;
  }

  /** Handles new transactions. `earlier` was the pool before them. */
  async #react(transactions, earlier) {
    const { node, start } = this;
    this.#acts = [...this.#acts, ...this.#executions(transactions)];
    if (this.#phase === 'before' && transactions.some((one) => this.effectOf(one) === this.focus)) {
      this.#phase = 'starting';
      if (start.kills) this.kill();
      await node.mine(start.blocks ?? 0);
    } else if (this.#phase === 'stalled' && start.stallsFor === undefined) {
      const additions = transactions.filter(({ nonce }) => !earlier.some((other) => other.nonce === nonce));
      if (start.ignoresReplacement) await node.setPool([...earlier, ...additions]);
      await this.settle();
    } else if (this.#phase === 'before' || this.#phase === 'mining') {
      await node.mine(this.confirmations);
    }
  }

  observe() {
    return { ...super.observe(), done: this.#executions(this.node.mined), open: this.#executions(this.node.pool), acts: this.#acts };
  }

  drain() {
    return this.#requests;
  }

  async advance(commands) {
    if (this.#phase === 'starting') {
      this.#phase = 'stalled';
      if (this.start.drops) await this.node.setPool([]);
    }
    if (this.#phase === 'stalled' && commands === this.start.stallsFor) await this.settle();
  }

  async settle() {
    if (this.#phase === 'mining') return;
    this.#phase = 'mining';
    await this.node.mine(this.confirmations);
  }

  async snapshot() {
    const [phase, acts, restoreLedger, restoreNode] = [this.#phase, this.#acts, await super.snapshot(), await this.node.snapshot()];
    return async () => {
      this.#phase = phase;
      this.#acts = acts;
      await restoreLedger();
      await restoreNode();
    };
  }
}

/** The same payments, signed by an external signer. anvil serves as the signer, as it would through Web3Signer's API. */
export class SignedPayments extends Payments {
  get senderLua() {
    return `sender = '${SENDER}', signer = { url = '${this.node.url}' }`;
  }
}

/** Each effect is a named deployment, whose bytecode ends with the effect's ID. */
export class Deployments extends Payments {
  get callLua() {
    return `chain:deploy { name = 'Contract' .. id, artifact = { abi = {}, bytecode = '0x60016000f30' .. id } }`;
  }

  effectOf({ to, input }) {
    return to ? undefined : Number(input.at(-1));
  }
}
