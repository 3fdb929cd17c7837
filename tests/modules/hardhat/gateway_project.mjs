// A project of the real Hardhat 2 or 3, with its own anvil behind a gateway that injects faults.
// The contracts are given as bytecode, so that nothing is compiled.
import assert from 'node:assert/strict';
import { symlinkSync } from 'node:fs';
import { join } from 'node:path';

import { Project, cache, runbook } from '../../support/project.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { rpc, start as startAnvil } from '../../conformance/systems/eth.mjs';
import { listen } from '../../support/traps.mjs';
import { sampledTest } from '../../support/share.mjs';

export const SENDER = '0xf39Fd6e51aad88F6F4ce6aB8827279cffFb92266';
const KEY = '0xac0974bec39a17e36ba4a6b4d238ff944bacb478cbed5efcae784d7bf4f2ff80'; // anvil's first account
export const PAYEE = `0x${'7'.repeat(40)}`;
export const UNKNOWN = 11;
export const SEND = /sendRawTransaction/;
export const COMPLETE = { sent: 3, paid: 3 };

/** A JavaScript expression for the artifact of an OpenZeppelin contract. */
export const openZeppelin = (name) =>
  `({ ...require('${cache}/hardhat/node_modules/hardhat-deploy/extendedArtifacts/${name}.json'), linkReferences: {} })`;
export const BOX = `{ contractName: 'Box', sourceName: 'Box.sol', abi: [], bytecode: '0x60016000f3', deployedBytecode: '0x00', linkReferences: {} }`;

/** Each of these makes three transactions, which pay 3 wei in total. */
export const CALLS = {
  run: `hardhat.run { 'pay.js', network = 'n', compile = false }`,
  deploy: `hardhat.deploy { network = 'n' }`,
  ignition_deploy: `hardhat.ignition_deploy { 'ignition/modules/Sale.js', network = 'n', parameters = { Sale = { amount = bigint(3) } } }`,
};

const HEADERS = { 'content-type': 'application/json' };
const NETWORK = `url: process.env.RPC, accounts: process.env.NO_ACCOUNTS ? [] : ['${KEY}']`;
const SETTINGS = `ignition: { blockPollingInterval: 50, retryInterval: 200 }`;
const CONFIG = {
  2: `require(process.env.PLUGIN); module.exports = { networks: { n: { ${NETWORK} } }, ${SETTINGS} };`,
  3: `import ignition from '@nomicfoundation/hardhat-ignition';
    export default { plugins: [ignition], ${SETTINGS},
      networks: { n: { type: 'http', ${NETWORK} }, l2: { type: 'http', url: process.env.L2 ?? process.env.RPC, accounts: ['${KEY}'] } },
      solidity: { profiles: Object.fromEntries(['default', 'production'].map((name: string) =>
        [name, { version: '0.8.26', path: '${cache}/hardhat3/node_modules/solc/soljson.js' }])) } };`,
};

export class GatewayProject extends Project {
  /** Called with each request and a function that forwards it. May return a response, a status or 'drop'. */
  intercept = () => undefined;

  static async create(t, version, call) {
    const project = new GatewayProject(t, {
      PATH: `${cache}/conda/node22/bin:${process.env.PATH}`,
      NODE_COMPILE_CACHE: join(cache, 'hardhat3/compile-cache'),
      PLUGIN: call.includes('ignition') ? '@nomicfoundation/hardhat-ignition' : 'hardhat-deploy',
    });
    project.url = (await startAnvil(project)).url;
    project.env.RPC = await listen(project, (_, body, response) => project.#respond(body, response));
    project.#writeSources(version);
    project.recipe(call);
    return project;
  }

  /** Even with automatic mining, anvil responds before the transaction is in a block. */
  async #forward(body) {
    const reply = await (await fetch(this.url, { method: 'POST', headers: HEADERS, body })).json();
    if (body.includes('eth_sendRawTransaction') && reply.result && (await this.rpc('anvil_getAutomine'))) {
      await waitUntil(() => this.rpc('eth_getTransactionReceipt', reply.result));
    }
    return reply;
  }

  async #respond(body, response) {
    const forward = () => this.#forward(body).catch(() => 'drop');
    const reply = (await this.intercept(JSON.parse(body), forward)) ?? (await forward());
    if (reply === 'drop') response.destroy();
    else if (typeof reply === 'number') response.writeHead(reply).end('Gateway Time-out');
    else response.writeHead(200, HEADERS).end(JSON.stringify(reply));
  }

  #writeSources(version) {
    const is3 = version === 3;
    symlinkSync(join(cache, is3 ? 'hardhat3' : 'hardhat', 'node_modules'), this.path('node_modules'));
    this.write('package.json', JSON.stringify({ name: 'test', version: '1.0.0', type: is3 ? 'module' : 'commonjs' }));
    this.write(`hardhat.config.${is3 ? 'ts' : 'js'}`, CONFIG[version]);
    this.write('pay.js', `${is3 ? 'await' : ''} (async () => {
      const { provider } = ${is3 ? `await (await import('hardhat')).network.create()` : `require('hardhat').network`};
      for (let paid = 0; paid < 3; paid += 1) {
        if (process.env.THROW_AFTER === String(paid)) throw new Error('a typo');
        const payment = { from: '${SENDER}', to: '${PAYEE}', value: '0x1', data: '0x0' + paid };
        const hash = await provider.request({ method: 'eth_sendTransaction', params: [payment] });
        while (!(await provider.request({ method: 'eth_getTransactionReceipt', params: [hash] })));
      }
    })();`);
    this.deployScript(`const { address } = await deploy('Logic', { from, contract: box });
      const proxy = await deploy('Front', { from, contract: ${openZeppelin('ERC1967Proxy')}, args: [address, '0x'] });
      await save('Box', { ...box, address: proxy.address });
      await rawTx({ from, to: '${PAYEE}', value: '3' });`);
    const library = `'@nomicfoundation/hardhat-ignition/modules'`;
    const opening = is3
      ? `import { buildModule } from ${library}; import { createRequire } from 'module';
        const require = createRequire(import.meta.url); export default`
      : `const { buildModule } = require(${library}); module.exports =`;
    this.write('ignition/modules/Sale.js', `${opening} buildModule('Sale', (m) => {
      const proxy = m.contract('Proxy', ${openZeppelin('ERC1967Proxy')}, [m.contract('Box', ${BOX}), '0x']);
      m.send('pay', '${PAYEE}', m.getParameter('amount'), process.env.DATA ?? '0x01', { after: [proxy] });
      return { proxy };
    });`);
  }

  deployScript(body) {
    this.write('deploy/1.js', `module.exports = async ({ network, deployments: { deploy, save, rawTx, catchUnknownSigner } }) => {
      const from = '${SENDER}', box = ${BOX};\n${body}\n};\nmodule.exports.tags = ['sale'];`);
  }

  recipe(call) {
    this.write('r.lua', `local hardhat = require 'hardhat'\noutput { result = step('act', function() return ${call} end) }`);
  }

  rpc(method, ...params) {
    return rpc(this.url, method, ...params);
  }

  /** Injects a fault at the nth request that matches: 'kill', 'drop' or a status. `act` replaces the forwarding. */
  fail(pattern, nth, fault, act = (forward) => forward()) {
    let seen = 0;
    this.intercept = async ({ method }, forward) => {
      if (!pattern.test(method) || ++seen !== nth) return undefined;
      this.hasFailed = true;
      await act(forward);
      if (fault !== 'kill') return fault;
      this.session.child.kill('SIGKILL');
      return new Promise(() => {}); // Hardhat is stopped while it waits
    };
  }

  /** Starts the run, or resumes it. */
  continue() {
    this.session = this.start(runbook, 'run', 'r.lua', '--continue', '--no-input');
    return this.session.ended;
  }

  /** Continues, and checks the exit code (null after a kill) and the output. */
  async expect(exit, pattern = /^/) {
    const { code, output } = await this.continue();
    assert.equal(code, exit, output);
    assert.match(output.replace(/\s+/g, ' '), pattern);
    return output;
  }

  async totals() {
    const sent = Number(await this.rpc('eth_getTransactionCount', SENDER, 'latest'));
    return { sent, paid: Number(await this.rpc('eth_getBalance', PAYEE, 'latest')) };
  }
}

/** Declares a test for each of these major versions of Hardhat. `body` receives a project whose recipe makes the call. */
export function scenario(name, versions, call, body) {
  for (const version of versions) {
    sampledTest(`Hardhat ${version}: ${name}`, async (t) => body(await GatewayProject.create(t, version, call), version));
  }
}
