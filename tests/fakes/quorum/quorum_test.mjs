// The stand-in for Quorum's nodes against what is known of the real ones; each test quotes that.
import { strict as assert } from 'node:assert';
import { createECDH, randomBytes } from 'node:crypto';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';

import { environment, start } from '../../support/processes.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { freePort } from '../coophive/programs.mjs';

const config = { homesteadBlock: 0, byzantiumBlock: 0, eip150Block: 0, eip155Block: 0, eip158Block: 0, isQuorum: true };

/// Five nodes, their folders and the program that plays them.
class Cluster {
  async begin(t, { changes = {}, written = [1, 2, 3, 4, 5], ...told } = {}) {
    this.folder = mkdtempSync(join(tmpdir(), 'quorum-'));
    this.ports = [];
    for (let i = 0; i < 5; i++) this.ports.push(await freePort());
    this.tell(told);
    this.keys = this.ports.map(() => createECDH('secp256k1'));
    this.ids = this.keys.map((key) => key.generateKeys('hex').slice(2));
    this.accounts = this.ports.map(() => randomBytes(20).toString('hex'));
    this.genesis = {
      alloc: Object.fromEntries(this.accounts.map((account) => [`0x${account}`, { balance: `1${'0'.repeat(27)}` }])),
      config: { ...config, chainId: 3543006677, ...changes },
      gasLimit: '0x2FEFD800',
    };
    for (const i of written) this.write(i);
    const program = join(dirname(fileURLToPath(import.meta.url)), 'quorum.mjs');
    this.process = start(['node', program, this.folder], { env: environment() });
    t.after(async () => {
      this.process.child.kill();
      await this.process.ended;
      rmSync(this.folder, { recursive: true });
    });
    return this;
  }

  tell(told) {
    writeFileSync(join(this.folder, 'quorum.json'), JSON.stringify({ ports: this.ports, ...told }));
  }

  write(i, host = (node) => `10.96.0.${100 + node}`) {
    const folder = join(this.folder, `qdata_${i}/ethereum`);
    mkdirSync(join(folder, 'keystore'), { recursive: true });
    const enode = (id, index) => `enode://${id}@${host(index + 1)}:30303?discport=0&raftport=50400`;
    writeFileSync(join(folder, 'genesis.json'), JSON.stringify(this.genesis));
    writeFileSync(join(folder, 'static-nodes.json'), JSON.stringify(this.ids.map(enode)));
    writeFileSync(join(folder, 'passwords.txt'), '');
    writeFileSync(join(folder, `keystore/UTC--2018-01-01T00-00-00.0Z--${this.accounts[i - 1]}`), '{}');
    writeFileSync(join(folder, 'nodekey'), this.keys[i - 1].getPrivateKey('hex').padStart(64, '0'));
  }

  async ask(i, method, ...params) {
    const body = JSON.stringify({ jsonrpc: '2.0', id: 1, method, params });
    const { result, error } = await (
      await fetch(`http://127.0.0.1:${this.ports[i - 1]}`, { method: 'POST', body })
    ).json();
    if (error) throw new Error(error.message);
    return result;
  }

  peers(i, count) {
    return waitUntil(async () => (await this.ask(i, 'net_peerCount')) === `0x${count}`, { process: this.process, retryOn: Error });
  }

  pay(i) {
    const account = `0x${this.accounts[i - 1]}`;
    return this.ask(i, 'eth_sendTransaction', { from: account, to: account, value: '0x0', gasPrice: '0x0' });
  }
}

test(
  '"net_peerCount (expect 0x4), raft_role, raft_leader, eth_accounts has 1. Send a zero-value transaction with gasPrice ' +
    '0 and wait for its receipt"; "no blocks without transactions"',
  async (t) => {
    const cluster = await new Cluster().begin(t);
    for (const i of [1, 2, 3, 4, 5]) await cluster.peers(i, 4);
    assert.equal(await cluster.ask(3, 'eth_chainId'), `0x${(3543006677).toString(16)}`);
    assert.equal(await cluster.ask(3, 'net_version'), '2018');
    assert.equal(await cluster.ask(3, 'eth_blockNumber'), '0x0');
    assert.equal((await cluster.ask(3, 'eth_getBlockByNumber', 'latest', false)).baseFeePerGas, undefined);
    assert.deepEqual(await cluster.ask(2, 'eth_accounts'), [`0x${cluster.accounts[1]}`]);
    const roles = (await cluster.ask(2, 'raft_cluster')).map(({ role, nodeActive }) => `${role} ${nodeActive}`).sort();
    assert.deepEqual(roles, ['minter true', ...Array(4).fill('verifier true')]);
    assert.ok(cluster.ids.includes(await cluster.ask(5, 'raft_leader')));
    const hash = await cluster.pay(2);
    for (const i of [1, 2, 3, 4, 5]) {
      const { blockNumber, status } = await waitUntil(() => cluster.ask(i, 'eth_getTransactionReceipt', hash), { retryOn: Error });
      assert.deepEqual([blockNumber, status], ['0x1', '0x1']);
      assert.equal(await cluster.ask(i, 'eth_blockNumber'), '0x1');
    }
    await assert.rejects(
      cluster.ask(1, 'eth_sendTransaction', { from: `0x${cluster.accounts[1]}` }),
      /unknown account/,
    );
    const from = `0x${cluster.accounts[0]}`;
    await assert.rejects(cluster.ask(1, 'eth_sendTransaction', { from }), /contract creation without any data/);
    await assert.rejects(cluster.ask(1, 'eth_sendTransaction', { from, to: from, gasPrice: '0x1' }), /Gas price not 0/);
  },
);

test(
  '"if missing: logs Bootstrap failed, exit 1 → restart" until the files are there; "Raft never gets a majority (3 of 5) ' +
    'and no blocks are minted"',
  async (t) => {
    const cluster = await new Cluster().begin(t, { written: [1, 2] });
    await cluster.peers(1, 1);
    assert.match(cluster.process.stdout, /qdata_3: Bootstrap failed/);
    assert.equal(await cluster.ask(1, 'raft_role'), '');
    await assert.rejects(cluster.ask(1, 'raft_leader'), /no leader/);
    const hash = await cluster.pay(1);
    assert.equal(await cluster.ask(1, 'eth_getTransactionReceipt', hash), null);
    cluster.write(3);
    await waitUntil(() => cluster.ask(1, 'eth_getTransactionReceipt', hash), { retryOn: Error });
    cluster.tell({ down: [1] });
    await waitUntil(async () => (await cluster.ask(2, 'raft_role')) === '', { retryOn: Error });
  },
);

test('"static-nodes.json contains 172.13.0.x docker-network addresses that do not exist in minikube"', async (t) => {
  const reached_at = [1, 2, 3, 4, 5].map((i) => `10.96.0.${100 + i}`);
  const cluster = await new Cluster().begin(t, { reached_at, written: [] });
  for (const i of [1, 2, 3, 4, 5]) cluster.write(i, (node) => `172.13.0.${2 * node + 1}`);
  await waitUntil(() => /(started[^]*){5}/.test(cluster.process.stdout), { process: cluster.process });
  await cluster.peers(5, 0);
  assert.equal(await cluster.ask(5, 'raft_role'), '');
});

test('"That version refuses the genesis (eip158Block not enabled)"', async (t) => {
  const cluster = await new Cluster().begin(t, { changes: { eip158Block: undefined } });
  await waitUntil(() => /qdata_5: Fatal: eip158Block not enabled/.test(cluster.process.stdout), { process: cluster.process });
  assert.doesNotMatch(cluster.process.stdout, /started/);
});

test('"racecourse: GET / on 3000 = 200"', async (t) => {
  const web = await freePort();
  await new Cluster().begin(t, { web, written: [] });
  await waitUntil(async () => (await fetch(`http://127.0.0.1:${web}/`)).status === 200, { retryOn: Error });
});
