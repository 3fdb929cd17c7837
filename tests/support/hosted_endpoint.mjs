// A JSON-RPC proxy that makes anvil behave like a hosted endpoint. It runs in the test's process, so start programs
// asynchronously: spawnSync would block it.
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';

import { Random } from './random.mjs';

export const KINDS = ['early_receipts', 'balancer', 'pruned'];

const RETAINED_BLOCKS = 128;
/** A block stays hidden from at least this many HTTP requests, however slowly they arrive. */
const LAG_REQUESTS = 5;
const ZERO_HASH = `0x${'00'.repeat(32)}`;
/** Base gives an early receipt a zero block hash. op-reth gives it the hash of the unfinished block, which never exists. */
const EARLY_HASHES = { zero: ZERO_HASH, provisional: `0x${'fb'.repeat(32)}` };

/** The position of the block parameter in methods that read state. */
const STATE_READS = {
  eth_call: 1, eth_createAccessList: 1, eth_estimateGas: 1, eth_getBalance: 1, eth_getCode: 1, eth_getProof: 2,
  eth_getStorageAt: 2, eth_getTransactionCount: 1,
};
/** The state reads for which Base's `pending` includes the transactions that have early receipts. */
const EARLY_READS = ['eth_call', 'eth_estimateGas', 'eth_getBalance', 'eth_getTransactionCount'];
/** Methods whose first parameter is a block, and that return null for an unknown one. */
const BLOCK_READS = /^eth_(getBlock(By|Receipts|TransactionCountBy)|getTransactionByBlock)/;

const hex = (number) => `0x${number.toString(16)}`;
const failure = (message, code = -32000) => ({ error: { code, message } });

/** How each client responds to a read of the state at a block that it does not have yet. */
export const UNKNOWN_BLOCK = {
  geth: () => failure('header not found'),
  reth: (number) => failure(`block not found: ${hex(number)}`, -32001),
  nethermind: (number) => failure(`${number} could not be found`),
  besu: (_, method) => (method === 'eth_estimateGas' ? failure('Block not found') : { result: null }),
  zksync: () => failure("Block with such an ID doesn't exist yet", -32602),
};

class Node {
  constructor(url) {
    this.url = url;
  }

  /** Resolves to { result } or { error }. */
  async answer(method, params) {
    const body = JSON.stringify({ jsonrpc: '2.0', id: 1, method, params });
    const response = await fetch(this.url, { method: 'POST', headers: { 'content-type': 'application/json' }, body });
    const { result, error } = await response.json();
    return error ? { error } : { result };
  }

  async head() {
    return Number((await this.answer('eth_blockNumber', [])).result);
  }

  /** Returns the number of a block parameter, or Infinity for an unknown hash. `latest` and `pending` mean `head`. */
  async numberOf(block, head) {
    const name = block?.blockHash ?? block?.blockNumber ?? block ?? 'latest';
    if (name === 'latest' || name === 'pending') return head;
    if (name.length === ZERO_HASH.length) return Number((await this.answer('eth_getBlockByHash', [name, false])).result?.number ?? Infinity);
    if (name.startsWith('0x')) return Number(name);
    return Math.min(head, Number((await this.answer('eth_getBlockByNumber', [name, false])).result.number));
  }
}

/** Decides which blocks are old enough to be visible. The lag of a block starts with the first request after it was mined. */
class Lag {
  #clock = 0;
  #lastRequest = performance.now();
  #hidden = [];
  #queue = Promise.resolve();

  constructor(node, lagMs, visible) {
    Object.assign(this, { node, lagMs, visible });
  }

  /** Resolves to { head, visible }. Calls take turns, so that a late response cannot look like a reset of the chain. */
  advance({ catchUp = false } = {}) {
    const turn = this.#queue.then(async () => this.#record(await this.node.head(), catchUp));
    this.#queue = Promise.allSettled([turn]);
    return turn;
  }

  #record(head, catchUp) {
    const now = performance.now();
    this.#clock += Math.min(now - this.#lastRequest, this.lagMs / LAG_REQUESTS);
    this.#lastRequest = now;
    this.visible = catchUp ? head : Math.min(this.visible, head);
    this.#hidden = this.#hidden.filter(({ number }) => number > this.visible && number <= head);
    if (head > (this.#hidden.at(-1)?.number ?? this.visible)) this.#hidden.push({ number: head, due: this.#clock + this.lagMs });
    while (this.#hidden[0]?.due <= this.#clock) this.visible = this.#hidden.shift().number;
    return { head, visible: this.visible };
  }
}

/** Like most versions of geth, omits the part of the range that is beyond the head, without an error. */
async function oldLogs(node, visible, filter) {
  if (filter.blockHash) {
    if (await node.numberOf(filter.blockHash, visible) > visible) return failure('unknown block');
    return node.answer('eth_getLogs', [filter]);
  }
  const from = await node.numberOf(filter.fromBlock, visible);
  const to = await node.numberOf(filter.toBlock, visible);
  if (from > to) return failure('invalid block range params');
  if (from > visible) return { result: [] };
  return node.answer('eth_getLogs', [{ ...filter, fromBlock: hex(from), toBlock: hex(Math.min(to, visible)) }]);
}

/** Answers as a node whose newest block is `visible`. Transactions that it receives still reach the chain. */
async function answerLate(node, { head, visible, client }, method, params) {
  if (method === 'eth_blockNumber') return { result: hex(visible) };
  if (method === 'eth_getLogs') return oldLogs(node, visible, params[0]);
  if (method === 'eth_getTransactionReceipt' || method === 'eth_getTransactionByHash') {
    const answer = await node.answer(method, params);
    return Number(answer.result?.blockNumber) > visible ? { result: null } : answer;
  }
  const isBlockRead = BLOCK_READS.test(method);
  const position = isBlockRead ? 0 : { ...STATE_READS, eth_feeHistory: 1 }[method];
  if (position === undefined || (params[position] === 'pending' && visible === head)) return node.answer(method, params);
  const number = await node.numberOf(params[position], visible);
  if (number > visible) return isBlockRead ? { result: null } : UNKNOWN_BLOCK[client](number, method);
  if (method.includes('Hash')) return node.answer(method, params);
  return node.answer(method, Object.assign([...params], { [position]: hex(number) }));
}

async function answerEarly(node, view, method, params) {
  if (EARLY_READS.includes(method) && params[1] === 'pending') return node.answer(method, params);
  if (method !== 'eth_getTransactionReceipt' && method !== 'eth_getTransactionByHash') return answerLate(node, view, method, params);
  const answer = await node.answer(method, params);
  if (Number(answer.result?.blockNumber) > view.visible) {
    for (const part of [answer.result, ...answer.result.logs ?? []]) part.blockHash = EARLY_HASHES[view.earlyHash];
  }
  return answer;
}

async function answerPruned(node, { head }, method, params) {
  if (method in STATE_READS && head - await node.numberOf(params[STATE_READS[method]], head) > RETAINED_BLOCKS) {
    return failure(`missing trie node ${'5e'.repeat(32)} (path ) state is not available`);
  }
  return node.answer(method, params);
}

const answerCurrent = (node, _, method, params) => node.answer(method, params);

/**
 * Starts a proxy for the anvil at `nodeUrl`. The blocks that exist already are visible at once.
 *
 * - `early_receipts`: a receipt appears `lagMs` before its block, as with Flashblocks. `earlyHash` is `zero` or `provisional`.
 * - `balancer`: a `share` (0 to 1) of the HTTP requests, chosen by `seed`, reaches a replica that sees each block `lagMs` late.
 * - `pruned`: state that is more than 128 blocks old is missing.
 *
 * `client` is a key of UNKNOWN_BLOCK. `hidesAnvil` rejects the methods of development nodes.
 * `intercept(call, answer)` can replace or delay a response: `answer()` handles the call and resolves to { result } or { error }.
 *
 * Resolves to { url, requests, catchUp, toReplica, close }. `requests` lists the calls received, as { method, params }.
 * `catchUp()` makes all current blocks visible. `toReplica(count)` makes a balancer send the next HTTP requests to its replica.
 */
export async function startHostedEndpoint(nodeUrl, options) {
  const { kind, lagMs = 2000, share = 0.3, seed = 1, hidesAnvil = false, intercept = (_, answer) => answer() } = options;
  const { earlyHash = 'zero', client = 'geth' } = options;
  if (!KINDS.includes(kind)) throw new Error(`unknown kind of endpoint: ${kind}`);
  if (!(share >= 0 && share <= 1)) throw new Error(`share must be between 0 and 1, not ${share}`);
  const node = new Node(nodeUrl);
  const lag = new Lag(node, lagMs, await node.head());
  const random = new Random(seed);
  const requests = [];
  let forcedToReplica = 0;

  function chooseBackend() {
    if (kind === 'early_receipts') return answerEarly;
    if (kind === 'pruned') return answerPruned;
    if (forcedToReplica === 0) return random.fraction() < share ? answerLate : answerCurrent;
    forcedToReplica -= 1;
    return answerLate;
  }

  async function respond(request) {
    const backend = chooseBackend();
    const view = { ...await lag.advance(), earlyHash, client };
    const responses = [];
    for (const { id, method, params = [] } of [request].flat()) {
      requests.push({ method, params });
      const answer = async () => {
        if (hidesAnvil && /^(anvil|hardhat|evm)_/.test(method)) return failure(`the method ${method} does not exist/is not available`, -32601);
        return backend(node, view, method, params);
      };
      responses.push({ jsonrpc: '2.0', id, ...await intercept({ method, params }, answer) });
    }
    return Array.isArray(request) ? responses : responses[0];
  }

  const server = createServer(async (incoming, response) => {
    try {
      const body = JSON.stringify(await respond(JSON.parse(await text(incoming))));
      response.writeHead(200, { 'content-type': 'application/json' }).end(body);
    } catch (error) {
      response.writeHead(502).end(`the test's proxy failed: ${error.stack}`);
    }
  });
  await new Promise((resolve) => server.listen(0, '127.0.0.1', resolve));
  return {
    url: `http://127.0.0.1:${server.address().port}`,
    requests,
    catchUp: () => lag.advance({ catchUp: true }),
    toReplica: (count) => (forcedToReplica = count),
    close: () => new Promise((resolve) => {
      server.close(resolve);
      server.closeAllConnections();
    }),
  };
}
