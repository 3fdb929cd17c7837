// Runs of the released version resume with this one.
import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import { top } from '../../support/paths.mjs';
import { killCount } from '../../support/share.mjs';
import { Installation, killPoints, stepPaths } from '../upgrade.mjs';
import { startKubernetes } from './kubernetes.mjs';
import { parameters, Project } from './project.mjs';

const mock = (name) => join(top, `tests/support/contracts/artifacts/${name}.bin`);
const JUNE = { ocr3_bytecode_file: mock('OCR3Capability'), forwarder_bytecode_file: mock('KeystoneForwarder') };
const OCTOBER = { ocr3_bytecode_file: mock('MultichainOCR3Capability'), forwarder_bytecode_file: mock('VersionedKeystoneForwarder') };
const REGISTRY = { registry_bytecode_file: mock('CapabilitiesRegistry') };
const VERIFIERS = { verifier_bytecode_file: mock('Verifier'), verifier_proxy_bytecode_file: mock('VerifierProxy') };
const recipe = (name, values) => [`crib/${name}`, ...parameters({ node_list: 'nodes.txt', ...values })];

/// Runs `commands` in new projects: whole with each version, and then killed at sampled events and resumed after the
/// upgrade. The released steps and the side effects must be the same each time. `around` wraps the work in each project.
async function checkUpgrade(t, commands, { options = {}, kills, around = (project, work) => work(), resumeArgs = [] } = {}) {
  const installation = new Installation(t);
  const runAll = (run) => Project.with(options, async (project) => {
    const results = [];
    await around(project, async () => {
      for (const [index, command] of commands.entries()) {
        const events = await run(project, command, index);
        const file = join(project.cwd, 'crib/crib-cluster-overrides.yaml');
        const overrides = existsSync(file) && readFileSync(file, 'utf8').replace(/^#.*/, '');
        const effects = { ...(await project.sideEffects()), overrides };
        results.push({ events, effects });
      }
    });
    return results;
  });
  const whole = (project, command) => installation.succeeds(['run', ...command], project.options);
  const effects = (results) => results.map((result) => result.effects);
  // The names of a node's steps contain its port.
  const steps = (results) => results.map(({ events }) => stepPaths(events).map((path) => path.replace(/\b\d{4,5}\b/g, 'PORT')).sort());

  const released = await runAll(whole);
  installation.installCurrent();
  const current = await runAll(whole);
  // The released version runs without a runbook.yaml, so its `up` ends with a check that only warns.
  const missing = steps(released).flatMap((paths, index) => paths.filter((path) => !steps(current)[index].includes(path)));
  assert.deepEqual(missing.filter((path) => !path.startsWith('final check/check consensus')), []);
  assert.deepEqual(effects(current), effects(released));

  const points = commands.map((command, index) => killPoints(t, command[0], released[index].events, kills));
  for (let round = 0; round < Math.max(...points.map((sample) => sample.length)); round++) {
    const resumed = await runAll((project, command, index) =>
      installation.resumesAfterUpgrade(command, { ...project.options, killAt: points[index][round], resumeArgs }));
    assert.deepEqual(effects(resumed), effects(released));
  }
  return released.at(-1).effects;
}

for (const [era, files] of [['2024-06', JUNE], ['2024-10', OCTOBER]]) {
  test(`01, 02, 03, 06, status and 04 of era ${era}`, async (t) => {
    const { transactions, nodes } = await checkUpgrade(t, [
      recipe('01_deploy_contracts', { ...files, era, receiver: true, set_forwarder_config: true }),
      recipe('02_deploy_jobspecs', era === '2024-06' ? {} : { era }),
      recipe('03_gen_crib', { outpath: 'crib' }),
      recipe('06_deploy_workflows'),
      recipe('status'),
      recipe('04_delete_ocr3_jobs'),
    ]);
    assert.deepEqual([transactions, nodes[4].writes.jobs_created, nodes[4].writes.jobs_deleted], [9, 2, 1]);
  });
}

test('01, 02 and 04 under a parent recipe', async (t) => {
  const parent = `recipe {}
    run_recipe('crib/01_deploy_contracts', {
      node_list = 'nodes.txt', ocr3_bytecode_file = '${JUNE.ocr3_bytecode_file}', forwarder_bytecode_file = '${JUNE.forwarder_bytecode_file}',
    })
    run_recipe('crib/04_delete_ocr3_jobs', { node_list = 'nodes.txt' })
    run_recipe('crib/02_deploy_jobspecs', { node_list = 'nodes.txt' })`;
  function around(project, work) {
    project.write('parent.lua', parent);
    return work();
  }
  assert.equal((await checkUpgrade(t, [['parent.lua']], { around, kills: killCount(2) })).transactions, 7);
});

// Version 0.7.0 chose its behaviour by the project's edition.
for (const edition of [1, 4]) {
  for (const ending of ['resume', 'cancel']) {
    test(`${ending} of an unfinished 01 of edition ${edition} repeats no transaction`, (t) => Project.with({}, async (project) => {
      const installation = new Installation(t);
      const command = ['run', ...recipe('01_deploy_contracts', JUNE)];
      project.write('runbook.yaml', `version: 1\nedition: ${edition}\n`);
      await installation.succeeds([...command, '--until', 'set the OCR3 configuration'], project.options);
      assert.equal(await project.transactionCount(), 3);
      installation.installCurrent();
      await installation.succeeds([ending, '@last'], project.options);
      if (ending === 'cancel') {
        await installation.succeeds(['undo', '@last', '--yes'], project.options);
        await installation.succeeds(command, project.options);
      }
      assert.equal(await project.transactionCount(), 7, '2 contracts, 1 configuration and 4 payments');
    }));
  }
}

test('05 and provision', async (t) => {
  const commands = [recipe('05_capabilities_registry', REGISTRY), recipe('provision', { ...OCTOBER, ...VERIFIERS })];
  assert.equal((await checkUpgrade(t, commands, { options: { nodes: 10 } })).transactions, 20);
});

const oneDon = (era, files) => [
  recipe('01_deploy_contracts', { ...files, era, receiver: true }),
  recipe('02_deploy_jobspecs', { era }),
  recipe('06_deploy_workflows'),
];

for (const [era, nodes, commands] of [
  ['2024-06', 5, oneDon('2024-06', JUNE)],
  ['2024-10', 5, oneDon('2024-10', OCTOBER)],
  ['late', 10, [recipe('provision', { ...OCTOBER, ...REGISTRY, ...VERIFIERS })]],
]) {
  test(`a rerun keeps the jobs of era ${era} that the released version created`, (t) => Project.with({ nodes }, async (project) => {
    const installation = new Installation(t);
    async function stepsThatWriteJobs() {
      const events = [];
      for (const command of commands) events.push(...await installation.succeeds(['run', ...command], project.options));
      return events.filter((event) => /^chainlink\.(create|replace|delete)_job$/.test(event.primitive)).map((event) => event.step);
    }
    assert.ok((await stepsThatWriteJobs()).length > nodes);
    installation.installCurrent();
    assert.deepEqual(await stepsThatWriteJobs(), []);
  }));
}

test('recipes that deploy pods', async (t) => {
  const { env, kubectl } = await startKubernetes(t);
  const cluster = { context: 'admin', devspace_folder: 'crib' };
  const deploy = ['crib/deploy', ...parameters({ ...cluster, image_tag: 'v7' })];
  let count = 0;
  const inNamespace = (project) => (project.env.DEVSPACE_NAMESPACE = `crib-${++count}`);

  await t.test('up, 03 with redeploy, and deploy', (t) => checkUpgrade(t, [
    recipe('up', { ...JUNE, ...cluster, image_tag: 'v7', report_timeout: '1m' }),
    recipe('03_gen_crib', { ...cluster, outpath: 'crib', redeploy: true }),
    deploy,
  ], {
    options: { env },
    kills: killCount(2),
    async around(project, work) {
      const namespace = inNamespace(project);
      await work();
      const get = (object, path) => kubectl('--namespace', namespace, 'get', object, `--output=jsonpath={${path}}`);
      assert.match(get('configmap/app-node2-cm', '.data.overrides'), /ForwarderAddress = '0x/);
      assert.equal(get('deployment/app-node1-bootstrap', '.spec.template.spec.containers[0].image'), 'example.test/chainlink:v7');
    },
  }));

  const approval = ['--approve', 'remove the cluster'];
  for (const name of ['purge', 'fresh']) {
    await t.test(name, (t) => checkUpgrade(t, [[...recipe(name, { ...cluster, new_namespace: `crib-after-${name}` }), ...approval]], {
      options: { env },
      kills: killCount(1),
      resumeArgs: approval,
      async around(project, work) {
        const namespace = inNamespace(project);
        kubectl('create', 'namespace', namespace);
        await work();
        assert.equal(kubectl('get', 'namespace', namespace, '--ignore-not-found'), '');
        kubectl('get', 'namespace', `crib-after-${name}`);
        kubectl('--namespace', `crib-after-${name}`, 'delete', 'deployments,pods', '--all');
      },
    }));
  }
});
