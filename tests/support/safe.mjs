// Safe's published contracts on anvil, and the owners of a 2-of-3 Safe. Install them with `sh tests/real/setup.sh safe`.
import { createRequire } from 'node:module';
import { join } from 'node:path';

import { cache } from './project.mjs';
import { waitUntil } from './wait.mjs';
import { start as startAnvil } from '../conformance/systems/eth.mjs';

export const packages = join(cache, 'safe/node_modules');
export const load = createRequire(packages);
export const viem = load('viem');

const PACKAGES = {
  '1.3.0': ['@gnosis.pm/safe-contracts', 'GnosisSafe'],
  '1.4.1': ['@safe-global/safe-contracts', 'Safe'],
  '1.5.0': ['@safe-global/safe-smart-account', 'Safe'],
};
export const VERSIONS = Object.keys(PACKAGES);

function account(digit) {
  const key = `0x${digit.repeat(64)}`;
  return { key, ...load('viem/accounts').privateKeyToAccount(key) };
}
export const OWNERS = ['1', '2', '3'].map(account).sort((a, b) => Number(BigInt(a.address) - BigInt(b.address)));
export const DELEGATE = account('4');
/** An account that anvil funds and unlocks. */
export const RELAYER = '0xf39Fd6e51aad88F6F4ce6aB8827279cffFb92266';

const ZERO = viem.zeroAddress;
const DEFAULTS = { to: RELAYER, value: 0, data: '0x', operation: 0, safeTxGas: 0, baseGas: 0, gasPrice: 0, gasToken: ZERO, refundReceiver: ZERO };

/** Completes a SafeTx. */
export const safeTx = (fields) => ({ ...DEFAULTS, ...fields });
const argumentsOf = (transaction) => Object.keys(DEFAULTS).map((name) => transaction[name]);

function artifact(version, directory, name) {
  return load(join(packages, PACKAGES[version][0], 'build/artifacts/contracts', directory, `${name}.sol/${name}.json`));
}

export class Safe {
  /** Each call of `execute`: the SafeTx with its `safeTxHash` and `transactionHash`. */
  attempts = [];

  /** Starts a chain that ends with `project`, and deploys a Safe without ether. */
  static async start(project, version = '1.4.1') {
    const { url } = await startAnvil(project);
    const name = PACKAGES[version][1];
    const [singleton, factory] = [artifact(version, '', name), artifact(version, 'proxies', `${name}ProxyFactory`)];
    const client = viem.createPublicClient({ transport: viem.http(url, { timeout: 120_000 }) });
    const safe = Object.assign(new Safe(), { url, client, abi: singleton.abi });
    const deploy = async ({ bytecode }) => (await safe.send({ data: bytecode })).contractAddress;
    const setup = safe.encode('setup', OWNERS.map(({ address }) => address), 2, ZERO, '0x', ZERO, ZERO, 0, ZERO);
    const args = [await deploy(singleton), setup, 0];
    const data = viem.encodeFunctionData({ abi: factory.abi, functionName: 'createProxyWithNonce', args });
    safe.address = viem.getAddress((await safe.send({ to: await deploy(factory), data })).logs[0].address);
    safe.multiSend = await safe.installMultiSend(version);
    return safe;
  }

  /** Puts MultiSendCallOnly at the address that Safe publishes for the version, and returns it. */
  async installMultiSend(version) {
    const { address } = load(`@safe-global/safe-deployments/dist/assets/v${version}/multi_send_call_only.json`).deployments.canonical;
    await this.rpc('anvil_setCode', address, artifact(version, 'libraries', 'MultiSendCallOnly').deployedBytecode);
    return address;
  }

  rpc(method, ...params) {
    return this.client.request({ method, params });
  }

  /** Returns the receipt, also after a revert. */
  async send(transaction) {
    const hash = await this.rpc('eth_sendTransaction', { from: RELAYER, gas: '0x800000', ...transaction });
    return waitUntil(() => this.rpc('eth_getTransactionReceipt', hash));
  }

  encode(functionName, ...args) {
    return viem.encodeFunctionData({ abi: this.abi, functionName, args });
  }

  read(functionName, ...args) {
    return this.client.readContract({ address: this.address, abi: this.abi, functionName, args });
  }

  hash(transaction) {
    return this.read('getTransactionHash', ...argumentsOf(transaction), transaction.nonce);
  }

  /** Executes a SafeTx with the signatures of two owners. Existing confirmations are used. Returns the receipt. */
  async execute(fields) {
    const transaction = safeTx({ nonce: await this.read('nonce'), ...fields });
    const hash = await this.hash(transaction);
    const sign = (signer) => fields.confirmations?.find(({ owner }) => owner === signer.address)?.signature ?? signer.sign({ hash });
    const signatures = viem.concat(await Promise.all(OWNERS.slice(0, 2).map(sign)));
    const receipt = await this.send({ to: this.address, data: this.encode('execTransaction', ...argumentsOf(transaction), signatures) });
    this.attempts.push({ ...transaction, safeTxHash: hash, transactionHash: receipt.transactionHash });
    return receipt;
  }

  /** Returns Safe's own SDK, connected to this Safe. */
  kit(multiSend = this.multiSend) {
    const contractNetworks = { 31337: { multiSendAddress: multiSend, multiSendCallOnlyAddress: multiSend } };
    return load('@safe-global/protocol-kit').default.init({ provider: this.url, safeAddress: this.address, contractNetworks });
  }
}
