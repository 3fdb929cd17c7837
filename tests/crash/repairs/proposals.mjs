// The world of Safe proposals, with the real contracts and a mock of the Transaction Service.
import { TransactionService } from '../../fakes/safe/service.mjs';
import { DELEGATE, Safe } from '../../support/safe.mjs';
import { Ledger } from './ledger.mjs';

const PAYEE_PREFIX = `0x${'7'.repeat(39)}`;

const execution = ({ to, safeTxHash }) => ({ effect: Number(to.at(-1)), id: safeTxHash });

export class Proposals extends Ledger {
  // The owners execute each proposal at once, except that they pause at the focus, for `stallsFor` commands or until the ending.
  static starts = {
    proposed: {},
    'killed-after': { kills: true },
    'executed-between': { stallsFor: 1 },
  };

  static hasBystanders = false;

  #phase = 'before';
  #posts = Promise.resolve();

  async begin({ start, focus, kill }) {
    this.start = start;
    this.safe = await Safe.start(this.directory);
    this.service = await TransactionService.start(this.directory, this.safe);
    this.service.delegates.push(DELEGATE.address);
    Object.assign(this.env, { KEY: DELEGATE.key, SERVICE_KEY: this.service.key });
    await this.safe.rpc('anvil_setBalance', this.safe.address, '0xffffffff');
    this.service.afterPost = (proposal) => (this.#posts = this.#posts.then(async () => {
      if (this.#phase === 'before' && execution(proposal).effect === focus) {
        this.#phase = 'stalled';
        if (start.kills) kill();
      }
      if (this.#phase !== 'stalled') await this.#execute();
    }));
  }

  hasReachedFocus() {
    return this.#phase !== 'before';
  }

  get actLua() {
    return `local owners = require('safe').account {
  chain = require('eth').chain { url = '${this.safe.url}', key = secret('key', { env = 'KEY' }) },
  address = '${this.safe.address}',
  service = { url = '${this.service.url}', key = secret('service key', { env = 'SERVICE_KEY' }) },
}
local function act(id)
  local receipt = owners:propose('proposal' .. id, { to = '${PAYEE_PREFIX}' .. id, value = 1000 })
  return receipt and receipt.safe_tx_hash or 'unknown'
end`;
  }

  /** The owners execute the queue, up to its first unused nonce. */
  async #execute() {
    const next = () => this.service.all.find(({ nonce }) => Number(nonce) === this.safe.attempts.length);
    while (next()) await this.safe.execute(next());
  }

  observe() {
    const { attempts } = this.safe;
    const open = this.service.all.filter(({ nonce }) => Number(nonce) >= attempts.length);
    return { ...super.observe(), done: attempts.map(execution), open: open.map(execution), acts: this.service.all.map(execution) };
  }

  drain() {
    return this.#posts;
  }

  async advance(commands) {
    if (commands === this.start.stallsFor && this.hasReachedFocus()) await this.settle();
  }

  async settle() {
    this.#phase = 'executing';
    await this.#execute();
  }

  async snapshot() {
    const { safe, service } = this;
    const [phase, attempts, transactions] = [this.#phase, [...safe.attempts], new Map(service.transactions)];
    const restoreLedger = await super.snapshot();
    let id = await safe.rpc('evm_snapshot');
    return async () => {
      await restoreLedger();
      await safe.rpc('evm_revert', id);
      id = await safe.rpc('evm_snapshot');
      this.#phase = phase;
      safe.attempts = [...attempts];
      service.transactions = new Map(transactions);
    };
  }
}
