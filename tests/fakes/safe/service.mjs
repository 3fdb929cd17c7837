// A mock of the Safe Transaction Service. See README.md.
import { listen } from '../../conformance/traps.mjs';
import { viem } from '../../support/safe.mjs';

const PAGE_SIZE = 2;
const NUMBERS = ['value', 'safeTxGas', 'baseGas', 'gasPrice', 'nonce'];

const isChecksummed = (address) => viem.isAddress(address ?? '') && viem.getAddress(address) === address;
const invalid = (message) => [422, { nonFieldErrors: [message] }];

export class TransactionService {
  /** The stored transactions, by hash. */
  transactions = new Map();
  /** The method of each request. */
  requests = [];
  delegates = [];
  key = 'service-key-0123456789';
  /** Hooks, which run before a POST is validated and before its successful response. */
  beforePost = () => {};
  afterPost = () => {};

  /** Serves `safe` until `project` ends. */
  static async start(project, safe) {
    const service = Object.assign(new TransactionService(), { safe });
    service.origin = await listen(project, async (request, body, response) => {
      const [status, value] = await service.#respond(request, body);
      response.writeHead(status, value && { 'content-type': 'application/json' }).end(JSON.stringify(value));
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

  #respond({ method, url, headers }, body) {
    this.requests.push(method);
    if (headers.authorization !== `Bearer ${this.key}`) return [401, { detail: `Invalid token: ${headers.authorization}` }];
    const { pathname, searchParams } = new URL(url, this.origin);
    const stored = this.transactions.get(/^\/api\/v2\/multisig-transactions\/(\w+)\/$/.exec(pathname)?.[1]);
    if (method !== 'GET' && (stored || method !== 'POST')) return [405, { detail: `Method "${method}" not allowed.` }];
    if (stored) return [200, stored];
    const address = /^\/api\/v2\/safes\/(\w+)\/multisig-transactions\/$/.exec(pathname)?.[1];
    if (!address) return [404, { detail: 'Not found.' }];
    if (!isChecksummed(address)) return [422, { code: 1, message: 'Checksum address validation failed', arguments: [address] }];
    return method === 'POST' ? this.#create(JSON.parse(body)) : this.#list(searchParams);
  }

  #list(query) {
    const direction = query.get('ordering') === 'nonce' ? 1 : -1;
    const found = this.all
      .filter(({ trusted, nonce }) => trusted && Number(nonce) >= Number(query.get('nonce__gte')))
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
    if (fields.nonce < await this.safe.read('nonce')) return invalid(`Tx with nonce=${fields.nonce} already executed`);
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
