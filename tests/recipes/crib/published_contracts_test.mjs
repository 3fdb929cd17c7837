// The recipes with Chainlink's published contracts, on anvil and fake nodes. `sh tests/real/setup.sh keystone_contracts`
// compiles them with the commands in recipes/crib/README.md.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { cpSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { test } from 'node:test';

import { cache, runbook as program, top } from '../../support/paths.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { parameters, Project } from './project.mjs';

const FILES = { ocr3_bytecode_file: 'OCR3Capability.bin', forwarder_bytecode_file: 'KeystoneForwarder.bin' };
const command = (recipe, values) => ['run', `recipes/crib/${recipe}`, ...parameters({ node_list: 'nodes.txt', ...values })];

function withContracts(version, options, work) {
  return Project.with(options, (project) => {
    cpSync(join(cache, 'keystone_contracts', version), project.cwd, { recursive: true });
    symlinkSync(join(top, 'recipes'), join(project.cwd, 'recipes'));
    return work(project);
  });
}

/// Runs a command, checks its exit code, and returns its stdout and stderr.
async function runbook(project, args, exit = 0) {
  const { stdout, stderr } = await project.run(exit, ...args);
  return stdout + stderr;
}

async function outputs(project, recipe, values) {
  await runbook(project, command(recipe, values));
  return JSON.parse(await runbook(project, ['status', '@last', '--output', 'json'])).outputs;
}

async function checkStatus(project) {
  const status = await outputs(project, 'status');
  assert.deepEqual(status.problems, []);
  assert.match(status.configuration, /is up to date$/);
}

for (const [version, era, otherEra] of [['1.2.0', '2024-06', '2024-10'], ['1.3.0', '2024-10', '2024-06']]) {
  test(`01, 02, 06 and status work with ${version}`, () => withContracts(version, {}, async (project) => {
    const rejected = await runbook(project, command('01_deploy_contracts', { ...FILES, era: otherEra }), 1);
    assert.match(rejected, new RegExp(`runbook resume -p era=${era}`));
    assert.equal(await project.transactionCount(), 0);
    await runbook(project, ['resume', '-p', `era=${era}`]);
    assert.equal(await project.transactionCount(), 8); // two contracts, two configurations and four payments

    assert.equal((await outputs(project, '02_deploy_jobspecs')).jobs_written, 5);
    assert.equal((await outputs(project, '06_deploy_workflows')).jobs_written, 4);
    await checkStatus(project);

    // With an explicit era, the recipes want the same jobs. A second run changes nothing, even without the state.
    const before = await project.sideEffects();
    rmSync(join(project.cwd, '.runbook'), { recursive: true });
    assert.doesNotMatch(await runbook(project, command('01_deploy_contracts', { ...FILES, era })), /warning/);
    await runbook(project, command('02_deploy_jobspecs', { era }));
    await runbook(project, command('06_deploy_workflows', { era }));
    assert.deepEqual(await project.sideEffects(), before);

    // Without the nodes, the transmitters are still known from the contract.
    project.write('nodes.txt', `${project.nodes[0]} admin@chain.link node-password\n`);
    assert.equal((await outputs(project, 'status')).balances[project.keys[4].EthAddress], '0.05 ether');
  }));
}

test('provision works with 1.3.0, and 06 keeps its workflow', () => withContracts('1.3.0', { nodes: 10 }, async (project) => {
  const files = {
    ...FILES, registry_bytecode_file: 'CapabilitiesRegistry.bin', verifier_bytecode_file: 'Verifier.bin',
    verifier_proxy_bytecode_file: 'VerifierProxy.bin',
  };
  assert.equal((await outputs(project, 'provision', files)).transactions, 20);
  const before = await project.sideEffects();
  await runbook(project, command('provision', files));
  for (const recipe of ['02_deploy_jobspecs', '06_deploy_workflows']) await runbook(project, command(recipe));
  assert.deepEqual(await project.sideEffects(), before);
  await checkStatus(project);
}));

test('02 has an empty plan, and requests restarts after 04', () => withContracts('1.2.0', {}, async (project) => {
  await runbook(project, command('01_deploy_contracts', FILES));
  await runbook(project, command('02_deploy_jobspecs'));
  await runbook(project, ['plan', '--exit-code', ...command('02_deploy_jobspecs').slice(1)]);
  await runbook(project, command('04_delete_ocr3_jobs'));
  assert.match(await runbook(project, command('02_deploy_jobspecs', { consensus_timeout: '1s' })), /needs a restart/);
}));

test('01 resumes after a kill between the two bundles of a node', () =>
  withContracts('1.3.0', { nodeSettings: { 1: { ocr2_keys: [] } } }, async (project) => {
    const fault = { kind: 'hang_after', method: 'POST', path: '/v2/keys/aptos', times: 1 };
    await fetch(`${project.nodes[1]}/stand_in/faults`, { method: 'POST', body: JSON.stringify(fault) });
    const run = project.start(program, ...command('01_deploy_contracts', { ...FILES, era: '2024-10' }));
    await waitUntil(async () => (await project.nodeState(1)).counts.aptos_keys_created === 1, { process: run, seconds: 600 });
    run.child.kill('SIGKILL');
    await run.ended;
    await runbook(project, ['resume']);
    assert.deepEqual((await project.sideEffects()).nodes[1].writes, { aptos_keys_created: 1, ocr2_keys_created: 2 });
  }));

/// Kills a run whenever it starts a step or a side effect for the first time, and resumes it. Returns the number of kills.
async function killAtEveryStep(project, args) {
  const seen = new Set();
  for (let kills = 0; ; kills++) {
    const { child, ended } = project.start(program, ...(kills === 0 ? args : ['resume']), '--output', 'json');
    for await (const line of createInterface({ input: child.stdout })) {
      if (!line.endsWith('}')) continue; // the kill cut the line short
      const { type, step } = JSON.parse(line);
      if (!['step.started', 'call.begun'].includes(type) || seen.has(type + step)) continue;
      if (!child.killed) seen.add(type + step);
      child.kill('SIGKILL');
    }
    const { code, signal, stderr } = await ended;
    if (signal !== 'SIGKILL') return assert.equal(code, 0, stderr), kills;
    if (JSON.parse(await runbook(project, ['status', '@last', '--output', 'json'])).state === 'ok') return kills;
  }
}

test('01 and 04 survive a kill at every step, without a question', (t) => withContracts('1.3.0', {}, async (project) => {
  const contracts = command('01_deploy_contracts', { ...FILES, era: '2024-10', receiver: true });
  t.diagnostic(`01: ${await killAtEveryStep(project, contracts)} kills`);
  await runbook(project, ['plan', '--exit-code', ...contracts.slice(1)]);
  await runbook(project, command('02_deploy_jobspecs', { consensus_timeout: '0s' }));
  t.diagnostic(`04: ${await killAtEveryStep(project, command('04_delete_ocr3_jobs'))} kills`);
  const { transactions, nodes } = await project.sideEffects();
  assert.equal(transactions, 9, '3 contracts, 2 configurations and 4 payments');
  const jobs = { jobs_created: 1, jobs_deleted: 1 };
  assert.deepEqual(nodes.map((node) => node.writes), [jobs, ...Array(4).fill({ aptos_keys_created: 1, ocr2_keys_created: 1, ...jobs })]);
}));

test('the commands in the hints are accepted', () => withContracts('1.2.0', {}, async (project) => {
  assert.match(await runbook(project, command('02_deploy_jobspecs'), 2), /run "runbook cancel @last", then deploy it with crib\/01/);
  await runbook(project, ['cancel', '@last']);

  const shipped = readFileSync(join(project.cwd, 'ocr_config.json'), 'utf8');
  rmSync(join(project.cwd, 'ocr_config.json'));
  await runbook(project, command('01_deploy_contracts', { ...FILES, chain_id: 1337 }), 12);
  const [copy] = (await runbook(project, ['resume', '-p', 'chain_id=11155111'], 2)).match(/cp '.*'/);
  assert.equal(spawnSync('sh', ['-c', copy], project.options).status, 0);
  assert.equal(readFileSync(join(project.cwd, 'ocr_config.json'), 'utf8'), shipped);

  // The run has recorded its chain by now.
  await runbook(project, ['resume', '-p', 'chain_id=1337'], 12);
  await runbook(project, ['resume', '-p', 'chain_id=11155111']);
  assert.equal(await project.transactionCount(), 8);
}));
