// The contract release example with real cast, anvil, Safe contracts, OpenZeppelin validator, helm and API server.
// KMS is moto, and the Transaction Service is a mock. Requires a network namespace with only loopback.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';

import { Project, top } from '../../support/project.mjs';
import { seed } from '../../support/random.mjs';
import { listen } from '../../support/traps.mjs';
import { startKms } from '../../support/kms.mjs';
import { load, packages, viem } from '../../support/safe.mjs';
import { SafeProject } from './project.mjs';

const BASE = 'address owner;';
const V1 = 'is Base { uint256 public total; function start() internal override { total = 7; } }';
const V2 = 'is VaultV1 { uint256 public fee; }';
const BUILDS = {
  live: { base: BASE, contracts: { VaultV1: V1 } },
  next: { base: BASE, contracts: { VaultV1: V1, VaultV2: V2 } },
  shiftedBase: { base: `${BASE} uint256 added;`, contracts: { VaultV1: V1, VaultV2: V2 } },
  namedLikeProxy: { base: BASE, contracts: { Vault: V1 } },
  edited: { base: BASE, contracts: { Vault: V1.replace('total;', 'total; uint256 public fee;') } },
};

/** Compiles a build into Foundry's directory layout. */
function compile(project, { base, contracts }) {
  const content = `pragma solidity ^0.8.0;
    import "@openzeppelin/contracts/proxy/utils/UUPSUpgradeable.sol";
    abstract contract Base is UUPSUpgradeable {
      ${base}
      function start() internal virtual;
      function initialize(address first) external { require(owner == address(0)); owner = first; start(); }
      function _authorizeUpgrade(address) internal view override { require(msg.sender == owner); }
    }
    ${Object.entries(contracts).map(([name, body]) => `contract ${name} ${body}`).join('\n')}`;
  const outputSelection = { '*': { '': ['ast'], '*': ['abi', 'evm.bytecode', 'evm.deployedBytecode', 'evm.methodIdentifiers', 'storageLayout'] } };
  const input = { language: 'Solidity', sources: { 'Vault.sol': { content } }, settings: { outputSelection } };
  const read = (path) => {
    input.sources[path] = { content: readFileSync(join(packages, path), 'utf8') };
    return { contents: input.sources[path].content };
  };
  const solc = load('solc');
  const output = JSON.parse(solc.compile(JSON.stringify(input), { import: read }));
  assert.deepEqual(output.errors.filter(({ severity }) => severity === 'error'), []);
  project.write('out/build-info/all.json', JSON.stringify({ solcVersion: solc.version().split('+')[0], input, output }));
  for (const [name, { abi, evm }] of Object.entries(output.contracts['Vault.sol'])) {
    project.write(`out/${name}.sol/${name}.json`, JSON.stringify({ abi, bytecode: `0x${evm.bytecode.object}` }));
  }
}

const keepAsLive = (project) => project.write('live/all.json', project.read('out/build-info/all.json'));

/** Deploys VaultV1 behind a proxy that the Safe owns, and writes a recipe that registers the proxy. */
async function deployVault(project) {
  const { safe } = project;
  compile(project, BUILDS.live);
  keepAsLive(project);
  const { abi, bytecode } = JSON.parse(project.read('out/VaultV1.sol/VaultV1.json'));
  const deploy = async (data) => viem.getAddress((await safe.send({ data })).contractAddress);
  const VaultV1 = await deploy(bytecode);
  const args = [VaultV1, viem.encodeFunctionData({ abi, functionName: 'initialize', args: [safe.address] })];
  const Vault = await deploy(viem.encodeDeployData({ ...load('@openzeppelin/contracts/build/contracts/ERC1967Proxy.json'), args }));
  project.write('register.lua', `step('register', function()
    require('state').put('eth/deployments/31337/Vault/1', { address = '${Vault}' })
  end)`);
  return () => safe.client.readContract({ address: Vault, abi, functionName: 'total' });
}

/** Returns the functions with which the tests reset, inspect and advance the systems. */
async function controls(project, params, env) {
  const { safe, service } = project;
  const revision = async (command) => JSON.parse(await project.sh(`helm -n vault -o json ${command}`)).version;
  let snapshot = await safe.rpc('evm_snapshot');
  let first;
  return {
    async reset() {
      await safe.rpc('evm_revert', snapshot);
      snapshot = await safe.rpc('evm_snapshot');
      service.transactions.clear();
      service.requests = [];
      first = await revision('upgrade --install --create-namespace vault charts/vault --set implementation=old');
      return { params, env };
    },
    effects: async () => ({
      deployments: Number(await safe.rpc('eth_getTransactionCount', params.deployer, 'pending')),
      posts: service.posts,
      revisions: await revision('status vault') - first,
    }),
    execute: () => project.execute(),
  };
}

test('the contract release example', async (t) => {
  const project = await SafeProject.start(t);
  const { safe, service } = project;
  const servers = new Project(t, { CONTROL_PLANE: 'api' });
  const [kms] = await Promise.all([startKms(servers), servers.serveReal('control_plane.sh')]);
  const env = {
    ...kms.env, HOME: servers.root, KUBECONFIG: servers.path('kubeconfig'), SAFE_API_KEY: service.key,
    PATH: [join(packages, '.bin'), join(top, 'examples/node_modules/.bin'), kms.env.PATH].join(':'),
  };
  Object.assign(project.env, env);
  service.delegates = [kms.address];
  await safe.rpc('anvil_setBalance', kms.address, '0xde0b6b3a7640000');
  const total = await deployVault(project);
  project.write('release.lua', readFileSync(join(top, 'examples/31_contract_release.lua')));
  project.write('charts/vault/Chart.yaml', 'apiVersion: v2\nname: vault\nversion: 1.0.0\n');
  project.write('charts/vault/templates/map.yaml',
    'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: vault}\ndata: {implementation: "{{ .Values.implementation }}"}\n');
  const params = { from: 'VaultV1', to: 'VaultV2', url: safe.url, deployer: kms.address, safe: safe.address, service: service.url, context: 'admin' };
  const release = (more) => ['release.lua', ...Object.entries({ ...params, ...more }).flatMap((pair) => ['-p', pair.join('=')])];
  const control = await controls(project, params, env);
  await control.reset();
  await project.expect(0, 'run', 'register.lua');

  await t.test('a variable that was added to a base contract stops the release', async () => {
    const live = project.read('live/all.json');
    compile(project, BUILDS.shiftedBase);
    assert.match(await project.expect(1, 'run', ...release()), /Inserted `added`/);
    keepAsLive(project);
    assert.match(await project.resume(1), /live\/ has no build of VaultV1 that matches the live implementation/);
    project.write('live/all.json', live);
    await project.expect(0, 'cancel', '@last');
    assert.deepEqual(await control.effects(), { deployments: 0, posts: 0, revisions: 0 });
  });

  compile(project, BUILDS.next);
  await t.test('plans change nothing', async () => {
    assert.match(await project.expect(0, 'plan', ...release()), /upgradeToAndCall.*safeTxHash/);
    assert.match(await project.expect(0, 'plan', ...release(), '--fork'), /eth\.send upgradeToAndCall.*implementation: "?0x/);
    assert.deepEqual(await control.effects(), { deployments: 0, posts: 0, revisions: 0 });
  });

  await t.test('a new run continues a cancelled release', async () => {
    await project.expect(10, 'run', ...release());
    const first = (await project.lastRun()).run;
    await project.expect(0, 'cancel', '@last');
    assert.match(await project.expect(10, 'run', ...release()), /Another run has proposed the same calls/);
    await project.resume(10, '--answer', `upgrade the proxy/duplicate 1.proposal=${first}`);
    assert.deepEqual(service.all[0].confirmations, []);
    await control.execute();
    const [, address] = /implementation: (0x\w+)/.exec(await project.resume(0));
    assert.equal(await project.sh(`kubectl -n vault get configmap vault -o 'jsonpath={.data.implementation}'`), address);
    assert.equal(await total(), 7n);
    assert.deepEqual(await control.effects(), { deployments: 1, posts: 1, revisions: 1 });
  });

  await t.test('killed at every journal event, it deploys once and proposes once', async (own) => {
    project.env.CONTROL_URL = await listen(project, async ({ url }, _, response) => {
      response.end(JSON.stringify(await control[url.slice(1)]()));
    });
    project.write('release_test.lua', readFileSync(new URL('release_crashes.lua', import.meta.url)));
    const share = Number(process.env.RUNBOOK_SHARE ?? 100);
    const cuts = share < 100 ? String(Math.ceil(share * 0.7)) : 'all'; // there are about 70
    const output = await project.expect(0, 'test', '--crash', '--jobs', '1', '--cuts', cuts,
      '--seed', String(seed), 'release_test.lua');
    own.diagnostic(output);
    assert.doesNotMatch(output, /conflict: step|a crash point was not compared/);
  });

  await t.test('releases need not rename the contract, even if it has the name of the proxy', async () => {
    await control.reset();
    for (const [from, build] of [['VaultV1', BUILDS.namedLikeProxy], ['Vault', BUILDS.edited]]) {
      compile(project, build);
      await project.expect(10, 'run', ...release({ from, to: 'Vault' }));
      await control.execute();
      await project.resume(0);
      keepAsLive(project);
    }
    assert.equal(await total(), 7n);
    assert.deepEqual(await control.effects(), { deployments: 2, posts: 2, revisions: 2 });
  });
});
