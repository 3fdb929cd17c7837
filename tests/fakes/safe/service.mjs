// A mock of the Safe Transaction Service. See README.md.
import { listen } from '../../support/traps.mjs';
import { viem } from '../../support/safe.mjs';

const PAGE_SIZE = 2;
const NUMBERS = ['value', 'safeTxGas', 'baseGas', 'gasPrice', 'nonce'];

const isChecksummed = (address) => viem.isAddress(address ?? '') && viem.getAddress(address) === address;
const invalid = (message) => [422, { nonFieldErrors: [message] }];

/** Returns a SafeTx as the service serializes it. */
function serialized(fields) {
  const numbers = Object.fromEntries(NUMBERS.map((name) => [name, String(fields[name])]));
  return { ...fields, ...numbers, data: fields.data === '0x' ? null : fields.data, origin: fields.origin ?? '{}' };
}

export class TransactionService {
  /** The proposed transactions, by hash. */
  transactions = new Map();
  /** The method of each request. */
  requests = [];
  delegates = [];
  key = 'service-key-0123456789';
  /** Hooks, which run before a POST is validated and before its successful response. */
  beforePost = () => {};
  afterPost = () => {};
  /** If false, the indexer has seen no execution yet. */
  isIndexing = true;
  /** The gateway in front of the service. It may answer a request itself, with `[status, body, headers]`. */
  gateway = () => undefined;

  /** Serves `safe` until `project` ends. */
  static async start(project, safe) {
    const service = Object.assign(new TransactionService(), { safe });
    service.origin = await listen(project, async (request, body, response) => {
      const [status, value, headers] = await service.gateway(request, body) ?? await service.#respond(request, body);
      response.writeHead(status, { ...value && { 'content-type': 'application/json' }, ...headers }).end(JSON.stringify(value));
    });
    service.url = `${service.origin}/api`;
    return service;
  }

  get posts() {
    return this.requests.filter((method) => method === 'POST').length;
  }

  get all() {
    return [...this.transactions.values()];
  }

  /** Returns the proposed transactions and all the executed ones that are on the chain, by hash. */
  async #indexed() {
    const all = new Map(this.all.map((one) => [one.safeTxHash, { ...serialized(one), isExecuted: false, transactionHash: null }]));
    for (const attempt of this.isIndexing ? this.safe.attempts : []) {
      const receipt = await this.safe.rpc('eth_getTransactionReceipt', attempt.transactionHash);
      if (receipt?.status === '0x1') {
        const known = all.get(attempt.safeTxHash) ?? { ...serialized(attempt), confirmations: [] };
        all.set(attempt.safeTxHash, { ...known, trusted: true, isExecuted: true, transactionHash: attempt.transactionHash });
      }
    }
    return all;
  }

  async #respond({ method, url, headers }, body) {
    this.requests.push(method);
    if (headers.authorization !== `Bearer ${this.key}`) return [401, { detail: `Invalid token: ${headers.authorization}` }];
    const { pathname, searchParams } = new URL(url, this.origin);
    const indexed = await this.#indexed();
    const stored = indexed.get(/^\/api\/v2\/multisig-transactions\/(\w+)\/$/.exec(pathname)?.[1]);
    if (method !== 'GET' && (stored || method !== 'POST')) return [405, { detail: `Method "${method}" not allowed.` }];
    if (stored) return [200, stored];
    const address = /^\/api\/v2\/safes\/(\w+)\/multisig-transactions\/$/.exec(pathname)?.[1];
    if (!address) return [404, { detail: 'Not found.' }];
    if (!isChecksummed(address)) return [422, { code: 1, message: 'Checksum address validation failed', arguments: [address] }];
    return method === 'POST' ? this.#create(JSON.parse(body)) : this.#list([...indexed.values()], searchParams);
  }

  #list(transactions, query) {
    const direction = query.get('ordering') === 'nonce' ? 1 : -1;
    const found = transactions
      .filter(({ trusted, nonce }) => trusted && Number(nonce) >= Number(query.get('nonce__gte')))
      .filter(({ nonce }) => Number(nonce) <= Number(query.get('nonce__lte') ?? Infinity))
      .filter(({ isExecuted }) => !query.has('executed') || query.get('executed') === String(isExecuted))
      .sort((a, b) => direction * (a.nonce - b.nonce));
    const offset = Number(query.get('offset'));
    return [200, { count: found.length, results: found.slice(offset, offset + PAGE_SIZE) }];
  }

  async #create({ contractTransactionHash, signature, ...fields }) {
    await this.beforePost();
    const { sender } = fields;
    const wrong = ['to', 'sender', 'gasToken', 'refundReceiver'].find((name) => !isChecksummed(fields[name])) ??
      [...NUMBERS, 'operation'].find((name) => !/^\d+$/.test(fields[name])) ?? (fields.origin?.length > 200 && 'origin');
    if (wrong) return [422, { [wrong]: ['This field is not valid.'] }];
    const hash = await this.safe.hash(fields);
    if (hash !== contractTransactionHash) return invalid(`Contract-transaction-hash=${hash} does not match`);
    const used = [...(await this.#indexed()).values()].find(({ isExecuted, nonce }) => isExecuted && nonce === String(fields.nonce));
    if (used) return invalid(`Tx with nonce=${fields.nonce} already executed in tx-hash=${used.transactionHash}`);
    const isOwner = (await this.safe.read('getOwners')).includes(sender);
    if (!isOwner && !this.delegates.includes(sender)) return invalid(`Sender=${sender} is not an owner or delegate`);
    if (signature && await viem.recoverAddress({ hash, signature }) !== sender) {
      return invalid(`Signature does not match sender=${sender}`);
    }
    const stored = this.transactions.get(hash) ?? await this.add(fields, false);
    stored.trusted ||= Boolean(signature);
    if (signature && isOwner && !stored.confirmations.some(({ owner }) => owner === sender)) {
      stored.confirmations.push({ owner: sender, signature });
    }
    await this.afterPost(stored);
    return [201];
  }

  /** Stores a SafeTx, as if another client had proposed it. */
  async add(fields, trusted = true) {
    const numbers = Object.fromEntries(NUMBERS.map((name) => [name, String(fields[name])]));
    const stored = { ...fields, ...numbers, safeTxHash: await this.safe.hash(fields), trusted, confirmations: [] };
    this.transactions.set(stored.safeTxHash, stored);
    return stored;
  }
}
