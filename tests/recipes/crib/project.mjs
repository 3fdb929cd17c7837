// A project directory for the crib recipes, with its own anvil and fake Chainlink nodes.
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { copyFileSync, cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';

import { freePort } from '../../fakes/coophive/programs.mjs';
import { runbook, top } from '../../support/paths.mjs';
import { environment, start } from '../../support/processes.mjs';
import { waitForServer } from '../../support/wait.mjs';

export const DEPLOYER = '0xf39Fd6e51aad88F6F4ce6aB8827279cffFb92266';
const DEPLOYER_KEY = '0xac0974bec39a17e36ba4a6b4d238ff944bacb478cbed5efcae784d7bf4f2ff80';
const SEPOLIA = '11155111';

/// Converts { name: value } to -p arguments.
export const parameters = (values) => Object.entries(values).flatMap(([name, value]) => ['-p', `${name}=${value}`]);

/// The public keys of ten nodes. They have no Aptos keys, so the recipes create those.
function nodeKeys() {
  const sets = JSON.parse(readFileSync(join(top, 'tests/recipes/crib/data/node_sets.json')));
  return [...sets.Workflow.NodeKeys, ...sets.StreamsTrigger.NodeKeys].map(({ EthAddress, P2PPeerID }) => {
    const hex = (label) => createHash('sha256').update(label + P2PPeerID).digest('hex');
    return {
      EthAddress, P2PPeerID, OCR2BundleID: hex('bundle'), OCR2OnchainPublicKey: hex('onchain').slice(0, 40),
      OCR2OffchainPublicKey: hex('offchain'), OCR2ConfigPublicKey: hex('config'), CSAPublicKey: `csa_${hex('csa')}`,
    };
  });
}

export class Project {
  /// Calls `work` with a new project, and removes it afterwards. `nodeSettings` has extra settings by node index.
  static async with({ nodes = 5, nodeSettings = {}, env = {} }, work) {
    const project = new Project();
    try {
      await project.#start(nodes, nodeSettings, env);
      return await work(project);
    } finally {
      for (const { child } of project.#children) child.kill('SIGKILL');
      rmSync(project.cwd, { recursive: true, force: true });
    }
  }

  #children = [];
  #nodeProcesses = [];
  cwd = mkdtempSync(join(tmpdir(), 'crib-'));

  /// Starts a program that ends with the project.
  start(...argv) {
    const started = start(argv, this.options);
    this.#children.push(started);
    return started;
  }

  /// Runs runbook, which must end with this exit code. Returns { stdout, stderr, output }.
  async run(expected, ...args) {
    const result = await this.start(runbook, ...args).ended;
    assert.equal(result.code, expected, `runbook ${args.join(' ')}\n${result.output}`);
    return result;
  }

  async #start(count, nodeSettings, env) {
    const packages = join(top, 'examples/node_modules/@foundry-rs');
    const anvil = join(packages, readdirSync(packages).find((name) => name.startsWith('anvil-')), 'bin/anvil');
    const port = await freePort();
    this.url = `http://127.0.0.1:${port}`;
    this.env = environment({
      HOME: this.cwd, DEVSPACE_NAMESPACE: 'crib-test', KEYSTONE_ETH_HTTP_URL: this.url, KEYSTONE_ACCOUNT_KEY: DEPLOYER_KEY, ...env,
    });
    const chain = this.start(anvil, '--silent', '--port', String(port), '--chain-id', SEPOLIA);
    await waitForServer(chain, () => this.rpc('eth_chainId'), { retryOn: Error });
    this.keys = nodeKeys().slice(0, count);
    this.nodes = await Promise.all(this.keys.map(async (keys, index) => {
      this.write(`node${index}.json`, JSON.stringify({ keys, password: 'node-password', ...nodeSettings[index] }));
      return `http://127.0.0.1:${await this.#startNode(index, '0')}`;
    }));
    this.write('nodes.txt', this.nodes.map((url) => `${url} admin@chain.link node-password\n`).join(''));
    copyFileSync(join(top, 'recipes/crib/templates/ocr_config.json'), join(this.cwd, 'ocr_config.json'));
    mkdirSync(join(this.cwd, 'crib'));
  }

  async #startNode(index, port) {
    const node = this.start(join(dirname(runbook), 'mock-chainlink-node'), `node${index}.json`, port);
    this.#nodeProcesses[index] = node;
    return waitForServer(node, () => /^(\d+)\n/.exec(node.stdout)?.[1]);
  }

  /// Calls `work` while a node is stopped. The node keeps its jobs if it has the setting `state`.
  async withoutNode(index, work) {
    this.#nodeProcesses[index].child.kill();
    await this.#nodeProcesses[index].ended;
    await work();
    await this.#startNode(index, new URL(this.nodes[index]).port);
  }

  /// The options for the methods of Installation.
  get options() {
    return { cwd: this.cwd, env: this.env };
  }

  write(name, text) {
    writeFileSync(join(this.cwd, name), text);
  }

  async rpc(method, ...params) {
    const body = JSON.stringify({ jsonrpc: '2.0', id: 1, method, params });
    const response = await (await fetch(this.url, { method: 'POST', headers: { 'content-type': 'application/json' }, body })).json();
    assert.equal(response.error, undefined);
    return response.result;
  }

  async transactionCount() {
    return Number(await this.rpc('eth_getTransactionCount', DEPLOYER, 'pending'));
  }

  /// The number of mined transactions that create a contract.
  async contractCount() {
    const numbers = [...Array(Number(await this.rpc('eth_blockNumber')) + 1).keys()];
    const blocks = await Promise.all(numbers.map((number) => this.rpc('eth_getBlockByNumber', `0x${number.toString(16)}`, true)));
    return blocks.flatMap((block) => block.transactions).filter((transaction) => !transaction.to).length;
  }

  /// Calls `work`, and then restores the chain and the project directory. The nodes keep their changes.
  async andRestore(work) {
    const [snapshot, copy] = [await this.rpc('evm_snapshot'), mkdtempSync(join(tmpdir(), 'crib-copy-'))];
    cpSync(this.cwd, copy, { recursive: true });
    try {
      await work();
    } finally {
      await this.rpc('evm_revert', snapshot);
      rmSync(this.cwd, { recursive: true });
      renameSync(copy, this.cwd);
    }
  }

  async nodeState(index) {
    return (await fetch(`${this.nodes[index]}/stand_in/state`)).json();
  }

  /// The side effects on the chain and the nodes. Replays are idempotent, so they are not counted.
  async sideEffects() {
    const nodes = await Promise.all(this.keys.map(async ({ EthAddress }, index) => {
      const { counts, jobs } = await this.nodeState(index);
      const writes = Object.entries(counts).filter(([name, count]) => count > 0 && /_(created|replaced|deleted)$/.test(name));
      const balance = await this.rpc('eth_getBalance', EthAddress, 'latest');
      return { writes: Object.fromEntries(writes), jobs: jobs.length, replayed: counts.replays > 0, balance };
    }));
    return { transactions: await this.transactionCount(), nodes };
  }
}
