// Plays the nodes of a Quorum chain with raft (21.4), and the web application before them:
//   node tests/fakes/quorum/quorum.mjs FOLDER
// FOLDER has qdata_1, qdata_2, … as the nodes get them, and quorum.json (README.md). The chain behind them is anvil's.
import { spawn } from 'node:child_process';
import { createECDH } from 'node:crypto';
import { existsSync, readFileSync, readdirSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';

import { anvil, freePort } from '../coophive/programs.mjs';

const folder = process.argv[2];
let settings;

/// As it was the last time, while a test writes the file.
function told() {
  try {
    settings = JSON.parse(readFileSync(join(folder, 'quorum.json'), 'utf8'));
  } catch (error) {
    if (!settings) throw error;
  }
  return settings;
}

const { ports, web } = told();
const pause = () => new Promise((resolve) => setTimeout(resolve, 50));

const nodes = ports.map((port, index) => ({ port, name: `qdata_${index + 1}`, peers: [], height: 0 }));
let chain; // the address of anvil
let leader;

async function ask(method, ...params) {
  const body = JSON.stringify({ jsonrpc: '2.0', id: 1, method, params });
  const answer = await fetch(chain, { method: 'POST', body, headers: { 'content-type': 'application/json' } });
  const { result, error } = await answer.json();
  if (error) throw error;
  return result;
}

async function startChain({ alloc, config, gasLimit }) {
  const port = await freePort();
  const options = [
    '--host',
    '127.0.0.1',
    '--port',
    port,
    '--chain-id',
    config.chainId,
    '--gas-limit',
    Number(gasLimit),
  ];
  // Blocks come with transactions alone, and gas costs nothing.
  const words = [...options, '--accounts', 0, '--hardfork', 'istanbul', '--gas-price', 0, '--silent'];
  spawn('setpriv', ['--pdeathsig', 'KILL', anvil(), ...words.map(String)], { stdio: 'inherit' });
  chain = `http://127.0.0.1:${port}`;
  while (!(await ask('eth_chainId').catch(() => undefined))) await pause();
  for (const [address, { balance }] of Object.entries(alloc)) {
    await ask('anvil_setBalance', address.replace(/^(0x)?/, '0x'), `0x${BigInt(balance).toString(16)}`);
  }
}

/// What a node reads when it starts. Throws why it does not.
function readNode(name) {
  const read = (file) => {
    const path = join(folder, name, 'ethereum', file);
    if (!existsSync(path)) throw new Error(`Bootstrap failed: no ${path}`);
    return readFileSync(path, 'utf8');
  };
  const key = read('nodekey');
  read('passwords.txt');
  const genesis = read('genesis.json');
  const { config } = JSON.parse(genesis);
  if (config.eip158Block === undefined) throw new Error('Fatal: eip158Block not enabled');
  if (!config.isQuorum) throw new Error('Fatal: isQuorum is not set');
  const pair = createECDH('secp256k1');
  pair.setPrivateKey(key, 'hex');
  const id = pair.getPublicKey('hex').slice(2);
  const members = JSON.parse(read('static-nodes.json')).map((enode) => {
    const parts = /^enode:\/\/([0-9a-f]{128})@(\d+(?:\.\d+){3}):(\d+)\?(?:.*&)?raftport=(\d+)/.exec(enode);
    if (!parts) throw new Error(`Fatal: invalid enode ${enode}`);
    return { nodeId: parts[1], hostname: parts[2], p2pPort: Number(parts[3]), raftPort: Number(parts[4]) };
  });
  if (!members.some(({ nodeId }) => nodeId === id)) throw new Error(`Fatal: failed to find local enode ID (${id})`);
  const keys = join(folder, name, 'ethereum/keystore');
  const accounts = existsSync(keys)
    ? readdirSync(keys).map((file) => `0x${file.split('--').at(-1).toLowerCase()}`)
    : [];
  return { id, genesis, members, accounts };
}

/// A node hears another under the address that its own list has, if the other can be reached there.
function hears(node, other) {
  const reachedAt = told().reached_at?.[nodes.indexOf(other)];
  const known = node.members.find(({ nodeId }) => nodeId === other.id);
  return other.server && node.genesis === other.genesis && known && (!reachedAt || known.hostname === reachedAt);
}

const isIn = (node) => leader !== undefined && (node === leader || node.peers.includes(leader));
const height = async () => Number(await ask('eth_blockNumber'));

/// Who hears whom, and who leads: a node that hears the majority of its list.
async function elect() {
  const alive = nodes.filter(({ server }) => server);
  for (const node of nodes)
    node.peers = node.server ? alive.filter((other) => other !== node && hears(node, other)) : [];
  const hasMajority = (node) => node.peers.length + 1 > node.members.length / 2;
  const next = leader?.server && hasMajority(leader) ? leader : alive.find(hasMajority);
  if (chain && (next === undefined) !== (leader === undefined)) {
    await ask('evm_setAutomine', next !== undefined);
    if (next && (await ask('txpool_status')).pending !== '0x0') await ask('evm_mine');
  }
  leader = next;
  for (const node of alive.filter(isIn)) node.height = await height();
}

const failure = (message) => Object.assign(new Error(message), { code: -32000 });

const methods = {
  net_version: () => '2018',
  net_peerCount: (node) => `0x${node.peers.length.toString(16)}`,
  raft_role: (node) => (node === leader ? 'minter' : isIn(node) ? 'verifier' : ''),
  raft_leader: (node) => {
    if (!isIn(node)) throw failure('no leader is currently elected');
    return leader.id;
  },
  raft_cluster: (node) =>
    node.members.map((member, index) => {
      const its = nodes.find(({ id }) => id === member.nodeId);
      const role = its ? methods.raft_role(its) : '';
      return { ...member, raftId: index + 1, nodeActive: role !== '', role };
    }),
  eth_accounts: (node) => node.accounts,
  eth_blockNumber: async (node) => `0x${(isIn(node) ? await height() : node.height).toString(16)}`,
  eth_sendTransaction: async (node, transaction) => {
    if (!node.accounts.includes(transaction.from.toLowerCase())) throw failure('unknown account');
    if (Number(transaction.gasPrice ?? 0) !== 0) throw failure('Gas price not 0');
    if (!transaction.to && !transaction.data) throw failure('contract creation without any data provided');
    await ask('anvil_impersonateAccount', transaction.from);
    return ask('eth_sendTransaction', transaction);
  },
};

/// What a node that is cut off has not seen is not there.
async function forward(node, method, params) {
  const result = await ask(method, ...params);
  const block = Number(result?.blockNumber ?? (method.startsWith('eth_getBlockBy') ? result?.number : undefined) ?? 0);
  return isIn(node) || block <= node.height ? result : null;
}

async function answer(node, { id, method, params = [] }) {
  // It is older than fees by the block.
  const isKnown = /^(eth|net|web3|raft)_(?!feeHistory|maxPriorityFeePerGas)/.test(method);
  const missing = { code: -32601, message: `the method ${method} does not exist/is not available` };
  return Promise.resolve()
    .then(() => {
      if (!isKnown) throw missing;
      return methods[method] ? methods[method](node, ...params) : forward(node, method, params);
    })
    .then(
      (result) => ({ jsonrpc: '2.0', id, result }),
      ({ code, message }) => ({ jsonrpc: '2.0', id, error: { code, message } }),
    );
}

function serve(node) {
  return createServer(async (request, response) => {
    let body = '';
    for await (const chunk of request) body += chunk;
    const asked = JSON.parse(body);
    const answers = Array.isArray(asked) ? asked.map((one) => answer(node, one)) : [answer(node, asked)];
    const all = await Promise.all(answers);
    response.setHeader('content-type', 'application/json');
    response.end(JSON.stringify(Array.isArray(asked) ? all : all[0]));
  }).listen(node.port, '127.0.0.1');
}

/// Starts the nodes whose files are there, again and again, and stops those that are told to be down.
async function keep(node) {
  const isDown = (told().down ?? []).includes(nodes.indexOf(node) + 1);
  if (node.server && isDown) {
    node.server.close();
    node.server.closeAllConnections();
    node.server = undefined;
  }
  if (node.server || isDown) return;
  try {
    Object.assign(node, readNode(node.name));
    if (!chain) await startChain(JSON.parse(node.genesis));
    node.server = serve(node);
    console.log(`${node.name}: started`);
  } catch ({ message }) {
    if (node.said !== message) console.log(`${node.name}: ${message}`);
    node.said = message;
  }
}

for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(0));
if (web) {
  createServer(({ method, url }, response) => {
    if (method === 'GET' && url === '/') response.end('<!doctype html><title>Race</title>\n');
    else response.writeHead(404).end();
  }).listen(web, '127.0.0.1');
}
for (; ; await pause()) {
  for (const node of nodes) await keep(node);
  await elect();
}
