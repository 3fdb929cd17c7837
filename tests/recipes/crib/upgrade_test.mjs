// The current recipes adopt what the released version has set up, and finish what it has left unfinished. They use
// Chainlink's published contracts.
import assert from 'node:assert/strict';
import { cpSync, existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import { cache } from '../../support/paths.mjs';
import { killCount } from '../../support/share.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { Installation, killPoints } from '../upgrade.mjs';
import { startKubernetes } from './kubernetes.mjs';
import { parameters, Project } from './project.mjs';

const FILES = { ocr3_bytecode_file: 'OCR3Capability.bin', forwarder_bytecode_file: 'KeystoneForwarder.bin' };
const MORE_FILES = {
  registry_bytecode_file: 'CapabilitiesRegistry.bin', verifier_bytecode_file: 'Verifier.bin', verifier_proxy_bytecode_file: 'VerifierProxy.bin',
};
const SEED = { KEYSTONE_OCR_SEED: 'the-seed-of-this-cluster' };
const recipe = (name, values) => ['run', `crib/${name}`, ...parameters({ node_list: 'nodes.txt', ...values })];
const CONTRACTS = recipe('01_deploy_contracts', FILES);
/// The released version configures the forwarder only on request.
const asReleased = (command) => (command[1].includes('/01_') ? [...command, '-p', 'set_forwarder_config=true'] : command);
const removeStore = (project) => rmSync(join(project.cwd, '.runbook'), { recursive: true });

function withContracts(version, options, work) {
  return Project.with({ ...options, env: { ...SEED, ...options.env } }, (project) => {
    cpSync(join(cache, 'keystone_contracts', version), project.cwd, { recursive: true });
    return work(project);
  });
}

/// Counts contracts and events instead of transactions, because cancelling a run may send an empty one.
async function effects(project) {
  const file = join(project.cwd, 'crib/crib-cluster-overrides.yaml');
  return {
    contracts: await project.contractCount(),
    events: (await project.rpc('eth_getLogs', { fromBlock: '0x0' })).length,
    nodes: (await project.sideEffects()).nodes,
    hasOverrides: existsSync(file) && readFileSync(file, 'utf8').includes('ForwarderAddress'),
  };
}

/// Upgrades the installation, and replaces the unfinished run. --restart rejects a run that has an open call.
async function restart(installation, project, command) {
  installation.installCurrent();
  const [{ state, open }] = await installation.succeeds(['status', '@last'], project.options);
  if (state === 'ok') return;
  if (open.length > 0) await installation.succeeds(['cancel', '@last'], project.options);
  await installation.succeeds([...command, '--restart', '--yes'], project.options);
}

/// Runs `commands` with the released version in new projects: once whole, and then killed at sampled events and
/// restarted after the upgrade. The side effects must be the same each time. `around` wraps the work in each project.
async function checkRestarts(t, version, commands, { options = {}, kills = killCount(3), around = (project, work) => work() } = {}) {
  const installation = new Installation(t);
  const runAll = (run) => withContracts(version, options, async (project) => {
    const results = [];
    await around(project, async () => {
      for (const [index, command] of commands.entries()) {
        results.push({ events: await run(project, command, index), effects: await effects(project) });
      }
    });
    return results;
  });
  const whole = await runAll((project, command) => installation.succeeds(asReleased(command), project.options));
  const points = commands.map((command, index) => killPoints(t, command[1], whole[index].events, kills));
  for (let round = 0; round < kills; round++) {
    const restarted = await runAll(async (project, command, index) => {
      // The released version cannot read named deployments, so it runs only the command that is killed, and those before.
      if (index > round % commands.length) return installation.succeeds(command, project.options);
      installation.installReleased();
      if (index < round % commands.length) return installation.succeeds(asReleased(command), project.options);
      await installation.runbook(asReleased(command), { ...project.options, killAt: points[index][round] });
      return restart(installation, project, command);
    });
    assert.deepEqual(restarted.map((result) => result.effects), whole.map((result) => result.effects), `round ${round}`);
  }
}

const oneDon = (era) => [
  recipe('01_deploy_contracts', { ...FILES, era, receiver: true }),
  recipe('02_deploy_jobspecs', { era }),
  recipe('03_gen_crib', { outpath: 'crib' }),
  recipe('06_deploy_workflows'),
];
const PROVISION = recipe('provision', { ...FILES, ...MORE_FILES });

for (const [name, version, nodes, commands] of [
  ['era 2024-06', '1.2.0', 5, oneDon('2024-06')], ['era 2024-10', '1.3.0', 5, oneDon('2024-10')], ['several DONs', '1.3.0', 10, [PROVISION]],
]) {
  test(`a cluster of ${name} is adopted unchanged, also without the store`, (t) => withContracts(version, { nodes }, async (project) => {
    const installation = new Installation(t);
    for (const command of commands) await installation.succeeds(asReleased(command), project.options);
    const before = await project.sideEffects();
    installation.installCurrent();
    const file = join(project.cwd, 'artefacts/deployed_contracts.json');
    const addresses = readFileSync(file, 'utf8');
    rmSync(file); // so that only the state has the addresses
    for (const prepare of [() => {}, removeStore]) {
      prepare(project);
      for (const command of commands) await installation.succeeds(command, project.options);
      assert.deepEqual([await project.sideEffects(), readFileSync(file, 'utf8')], [before, addresses]);
    }
  }));
}

test('the public secret is replaced once, and the forwarder is configured', (t) =>
  withContracts('1.2.0', { env: { KEYSTONE_OCR_SEED: undefined } }, async (project) => {
    const installation = new Installation(t);
    await installation.succeeds(CONTRACTS, project.options);
    installation.installCurrent();
    for (const _ of [1, 2]) {
      await installation.succeeds(CONTRACTS, project.options);
      assert.deepEqual([await project.contractCount(), await project.transactionCount()], [2, 7 + 2]);
    }
  }));

for (const isStoreKept of [true, false]) {
  test(`an unfinished 01 deploys nothing again ${isStoreKept ? 'after a restart' : 'from a fresh clone'}`, (t) =>
    withContracts('1.2.0', {}, async (project) => {
      const installation = new Installation(t);
      await installation.succeeds([...CONTRACTS, '--until', 'set the OCR3 configuration'], project.options);
      installation.installCurrent();
      assert.match(JSON.stringify(await installation.runbook(['resume'], project.options)), /RB1208/);
      if (!isStoreKept) removeStore(project);
      await installation.succeeds([...CONTRACTS, '--restart', '--yes'], project.options);
      assert.equal(await project.transactionCount(), 8, '2 contracts, 2 configurations and 4 payments');
    }));
}

for (const isMinedFirst of [true, false]) {
  test(`a pending deployment that is mined ${isMinedFirst ? 'before' : 'during'} the next run is kept`, (t) =>
    withContracts('1.2.0', {}, async (project) => {
      const installation = new Installation(t);
      await project.rpc('evm_setAutomine', false);
      const killed = project.start(installation.program, ...CONTRACTS);
      await waitUntil(async () => (await project.transactionCount()) === 1, { process: killed, seconds: 600 });
      killed.child.kill('SIGKILL');
      await killed.ended;
      const mine = async () => (await project.rpc('evm_mine'), project.rpc('evm_setAutomine', true));
      if (isMinedFirst) {
        await mine();
        await restart(installation, project, CONTRACTS);
      } else {
        installation.installCurrent();
        await installation.succeeds(['cancel', '@last', '--force'], project.options); // leaves the transaction pending
        const next = project.start(installation.program, ...CONTRACTS);
        await waitUntil(() => next.output.includes('wait for the pending OCR3 contract'), { process: next, seconds: 600 });
        await mine();
        assert.equal((await next.ended).code, 0, next.output);
      }
      assert.deepEqual([await project.contractCount(), await project.transactionCount()], [2, 8]);
    }));
}

test('a killed 01 is restarted', (t) => checkRestarts(t, '1.2.0', oneDon('2024-06').slice(0, 1), { kills: killCount(6) }));

test('killed runs of the numbered recipes are restarted', (t) =>
  checkRestarts(t, '1.3.0', [...oneDon('2024-10'), recipe('04_delete_ocr3_jobs')], { kills: killCount(5) }));

test('a killed provision is restarted', (t) => checkRestarts(t, '1.3.0', [PROVISION], { options: { nodes: 10 } }));

test('a killed up or purge is restarted', async (t) => {
  const { env, kubectl } = await startKubernetes(t);
  const cluster = { context: 'admin', devspace_folder: 'crib' };
  let count = 0;
  await checkRestarts(t, '1.2.0', [
    recipe('up', { ...FILES, ...cluster, image_tag: 'v7', report_timeout: '1m' }),
    [...recipe('purge', { ...cluster, new_namespace: 'crib-next' }), '--approve', 'remove the cluster'],
  ], {
    options: { env },
    kills: killCount(2),
    async around(project, work) {
      project.env.DEVSPACE_NAMESPACE = `crib-${++count}`;
      await work();
      assert.equal(kubectl('get', 'namespace', project.env.DEVSPACE_NAMESPACE, '--ignore-not-found'), '');
    },
  });
});
