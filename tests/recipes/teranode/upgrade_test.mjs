// Runs that the released version started are resumed with the current build, and a project's copies of released files
// keep working. The test names start with the kind of deployment, for --test-name-pattern.
import { strict as assert } from 'node:assert';
import { cpSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'node:test';

import { isBeforeV03, isFormat2Release } from '../../support/released.mjs';
import { killCount } from '../../support/share.mjs';
import { setEdition } from '../edition.mjs';
import { Installation, killPoints, stepPaths } from '../upgrade.mjs';
import { Host } from './host.mjs';
import { Kubernetes } from './kubernetes.mjs';
import { Machine } from './machine.mjs';

const slowKills = killCount(1);
const OVERRIDES = 'settings: { logLevel: DEBUG }\nservices: { validator: { settings: { own: 1 } } }\n';
// The release with format 2 ignores the overrides file, and runs the archive services on every network.
const readsOverrides = !isFormat2Release;
const hasArchive = (network) => isFormat2Release || network === 'regtest';
// Releases before 0.3.0 cannot start a private node unless the fake accepts their peer settings.
const LENIENT = 'standin_lenient_p2p=true';

const optionsOf = (machine, more) => ({ cwd: machine.folder, env: machine.environment, ...more });
const read = (machine, path) => readFileSync(join(machine.folder, path), 'utf8');

/// The events from the end of a step on. A run that has not finished the step that chooses the services has written
/// nothing, and continues like a new run.
const after = (events, step) => events.slice(events.findIndex((event) => event.type === 'step.finished' && event.step === step));

/// A machine with the fake program and an overrides file, and the arguments that start a node on it.
function localNode(t, network) {
  const machine = new Machine(t, 'standin_blocks_per_second=5', LENIENT);
  setEdition(machine.folder, 1);
  writeFileSync(join(machine.folder, 'teranode.yaml'), OVERRIDES);
  return [machine, ['teranode/binary', '-p', 'from=program', '-p', `network=${network}`, '-p', `ports=${machine.ports}`]];
}

for (const network of ['regtest', 'testnet']) {
  test(`processes: a resumed run on ${network} keeps its services and settings`, async (t) => {
    const installation = new Installation(t);
    let points;
    await t.test('processes: a node of the released version keeps running, and can be stopped', async (t) => {
      const [machine, args] = localNode(t, network);
      const events = await installation.succeeds(['run', ...args], optionsOf(machine));
      points = killPoints(t, network, after(events, 'see that what it needs is there'));
      const pids = machine.processes('teranode.run -all=0');
      installation.installCurrent();
      if (!readsOverrides) rmSync(join(machine.folder, 'teranode.yaml'));
      await installation.succeeds(['run', 'teranode/status'], optionsOf(machine));
      await installation.succeeds(['run', ...args], optionsOf(machine));
      // Version 0.3.0 corrected the settings of nodes with the archive, which include all private nodes.
      const getsNewSettings = isBeforeV03() && hasArchive(network);
      if (!getsNewSettings) assert.deepEqual(machine.processes('teranode.run -all=0'), pids, 'the node was restarted');
      await installation.succeeds(['run', 'teranode/stop'], optionsOf(machine));
      assert.deepEqual(machine.processes('teranode.run -all=0'), []);
      const current = stepPaths(await installation.succeeds(['run', ...args], optionsOf(machine)));
      assert.deepEqual(stepPaths(events).filter((path) => !current.includes(path)), []);
    });
    for (const killAt of points) {
      await t.test(`processes: killed at event ${killAt}`, async (t) => {
        const [machine, args] = localNode(t, network);
        await installation.resumesAfterUpgrade(args, optionsOf(machine, { killAt }));
        assert.equal(machine.processes('teranode.run -all=0').length, 1);
        assert.equal(machine.processes('-blockpersister=1').length, hasArchive(network) ? 1 : 0);
        // Since 0.3.0, a new private node does not run utxopersister.
        assert.equal(machine.processes('-blockpersister=1 -utxopersister=1').length, isBeforeV03() && hasArchive(network) ? 1 : 0);
        assert.equal(machine.processes('-validator=1').length, readsOverrides ? 1 : 0);
        assert.equal(read(machine, `teranode/${network}/settings.env`).includes('logLevel'), readsOverrides);
        if (network === 'regtest') assert.match(await machine.ends(machine.recipe('status')), /RUNNING, height 1\n/);
      });
    }
  });
}

if (isBeforeV03()) {
  test('processes: a run that failed on the released peer settings succeeds after the upgrade', async (t) => {
    const [installation, machine] = [new Installation(t), new Machine(t)];
    setEdition(machine.folder, 1);
    const values = ['from=program', 'nodes=2', `ports=${machine.ports}`, 'patience=1s'];
    const failed = await installation.runbook(['run', 'teranode/binary', ...values.flatMap((value) => ['-p', value])], optionsOf(machine));
    assert.equal(failed.exit, 1);
    installation.installCurrent();
    await installation.succeeds(['resume', '-p', 'patience=5m'], optionsOf(machine));
    assert.match(await machine.ends(machine.recipe('status')), /regtest2 on regtest: RUNNING, height 1\n/);
  });
}

test('processes: stop and clean are resumed', async (t) => {
  const installation = new Installation(t);
  const [machine, start] = localNode(t, 'regtest');
  for (const args of [['teranode/stop'], ['teranode/clean', '--approve', 'remove the nodes']]) {
    installation.installReleased();
    await installation.succeeds(['run', ...start], optionsOf(machine));
    const events = await installation.succeeds(['run', ...args], optionsOf(machine));
    for (const killAt of killPoints(t, args[0], events, 2)) {
      installation.installReleased();
      await installation.succeeds(['run', ...start], optionsOf(machine));
      await installation.resumesAfterUpgrade(args, optionsOf(machine, { killAt, resumeArgs: args.slice(1) }));
      assert.deepEqual(machine.processes('teranode.run -all=0'), []);
      assert.equal(existsSync(join(machine.folder, 'teranode/regtest')), args[0] === 'teranode/stop');
    }
  }
});

/// Runs `check` with the current build and a project that has one file of the released version, changed by `edit`.
async function withCopy(machine, file, check, edit = (text) => text) {
  const copy = join(machine.folder, 'recipes/teranode', file);
  mkdirSync(dirname(copy), { recursive: true });
  writeFileSync(copy, edit(read(machine, `.released/${file}`)));
  await check();
  rmSync(join(machine.folder, 'recipes'), { recursive: true });
}

/// Returns an installation of the current build, and leaves the released recipes in the machine's `.released`.
function upgraded(t, machine) {
  const installation = new Installation(t);
  cpSync(join(installation.prefix, 'share/runbook/recipes/teranode'), join(machine.folder, '.released'), { recursive: true });
  installation.installCurrent();
  return installation;
}

test('processes: a copy of a released file works, or the run names it', async (t) => {
  const [machine, args] = localNode(t, 'regtest');
  const installation = upgraded(t, machine);
  const run = (...words) => installation.succeeds(['run', ...words], optionsOf(machine));
  await withCopy(machine, 'lib/folder.lua', async () => {
    const { exit, events } = await installation.runbook(['run', ...args], optionsOf(machine));
    const isNamed = JSON.stringify(events).includes('copy of recipes/teranode/lib/folder.lua does not support the overrides file');
    assert.deepEqual([exit, isNamed], readsOverrides ? [0, false] : [2, true]);
  });
  const withSetting = (text) => text.replace('ready_in_idle = true,', "settings = { mine = 'yes' },");
  const startsWithBoth = async () => {
    await run(...args);
    assert.match(read(machine, 'teranode/regtest/settings.env'), /logLevel='DEBUG'\n[^]*mine='yes'\n/);
    assert.equal(machine.processes('-validator=1').length, 1);
  };
  await withCopy(machine, 'lib/services.lua', startsWithBoth, withSetting);
  rmSync(join(machine.folder, 'teranode.yaml'));
  const libraries = ['folder', 'node', 'looking', 'ports', 'processes', 'settings', 'starting', 'dependencies'];
  for (const file of ['binary.lua', ...libraries.map((name) => `lib/${name}.lua`)]) {
    await withCopy(machine, file, async () => {
      await run(...args);
      await run('teranode/feedback');
      assert.match(read(machine, 'teranode-feedback.txt'), /RUNNING, height \d+.*\n( +\w+ +ready\n){10,11}\nSettings/, file);
    });
  }
});

test('containers: copies of released files, and resumed runs', async (t) => {
  const host = await Host.begin(t, LENIENT);
  setEdition(host.folder, 1);
  // The release with format 2 needs a version number, and the compose build of these tests prints "dev".
  const docker = (await host.does(['sh', '-c', 'command -v docker'])).trim();
  const wrapper = `#!/bin/sh\ncase "$*" in 'compose version'*) echo 'Docker Compose version v5.5.1' ;; *) exec ${docker} "$@" ;; esac\n`;
  if (isFormat2Release) writeFileSync(join(host.folder, 'docker'), wrapper, { mode: 0o755 });
  const installation = upgraded(t, host);
  const options = optionsOf(host, { wrap: ['nsenter', '--net', '--target', host.pid, `--wd=${host.folder}`] });
  const args = ['teranode/single_node', '-p', 'services=blockchain,blockassembly,rpc'];
  const written = 'write the compose file and the settings';

  /// Runs the recipe until it has written its files. Returns its exit code and events.
  const write = async () => {
    const result = await installation.runbook(['run', ...args, '--until', written], options);
    if (result.exit === 0) await installation.succeeds(['cancel', '@last'], options);
    return result;
  };
  for (const file of ['single_node.lua', 'lib/containers.lua', 'lib/compose_file.lua', 'templates/compose.yaml']) {
    await withCopy(host, file, async () => {
      rmSync(join(host.folder, 'teranode.yaml'), { force: true });
      assert.equal((await write()).exit, 0, file);
      writeFileSync(join(host.folder, 'teranode.yaml'), 'services: { rpc: { settings: { own: 1 } } }\n');
      if (readsOverrides) assert.equal((await write()).exit, 0, file);
      else if (file !== 'single_node.lua') assert.match(JSON.stringify(await write()), /does not support the overrides file/, file);
    });
  }
  rmSync(join(host.folder, 'teranode.yaml'));
  const hasSetting = async () => {
    await write();
    assert.match(read(host, 'teranode/single-regtest/settings.env'), /mine='yes'/);
  };
  const withSetting = (text) => text.replace('ready_in_idle = true,', "settings = { mine = 'yes' },");
  await withCopy(host, 'lib/services.lua', hasSetting, withSetting);

  writeFileSync(join(host.folder, 'teranode.yaml'), OVERRIDES);
  const answer = ['--answer', 'what shall your next block say.text=/ada/', '--approve', 'go on with too little'];
  for (const { words, resumeArgs = [], place, node, port, blocks } of [
    { words: args, place: 'single-regtest', node: 'single-regtest', port: 9292, blocks: 1 },
    { words: ['teranode/onboard', ...answer], resumeArgs: answer, place: 'single-regtest', node: 'single-regtest', port: 9292, blocks: 3 },
    { words: ['teranode/three_nodes'], place: 'three', node: 'three/node1', port: 21292, blocks: 1 },
  ]) {
    installation.installReleased();
    const events = await installation.succeeds(['run', ...words], options);
    for (const killAt of killPoints(t, words[0], after(events, written), slowKills)) {
      const height = await host.lose('rpc', node, port);
      await installation.resumesAfterUpgrade(words, { ...options, killAt, resumeArgs });
      assert.equal((await host.ask(node, port, 'getmininginfo')).blocks, height + blocks);
      const hasValidator = readsOverrides && words !== args; // `args` lists its services
      assert.equal(read(host, `teranode/${place}/compose.yaml`).includes('-validator=1'), hasValidator);
      await host.hasEachOnce(place);
    }
  }
});

/// A cluster on which the released version can install the operator, and a project with an overrides file.
async function kubernetes(t, ...namespaces) {
  const cluster = await Kubernetes.begin(t, ...namespaces);
  setEdition(cluster.folder, 1);
  for (const name of namespaces) writeFileSync(join(cluster.folder, 'cluster', name, 'settings_local.conf'), `${LENIENT}\nstandin_lenient_rpc=true\n`);
  writeFileSync(join(cluster.folder, 'cluster/slow'), ''); // otherwise, released versions cannot upgrade rpc
  const values = read(cluster, 'operator/values.yaml').replace('proxyIsCached: false', 'proxyIsCached: true');
  writeFileSync(join(cluster.folder, 'operator/values.yaml'), values);
  writeFileSync(join(cluster.folder, 'teranode.yaml'), OVERRIDES);
  return cluster;
}

const deployments = (cluster, namespace) =>
  Object.fromEntries(cluster.list('deployments', namespace).map(({ metadata, spec }) => [metadata.name, spec]));

test('kubernetes: environment and the recipes that change it are resumed', async (t) => {
  const cluster = await kubernetes(t, 'miner1', 'miner2');
  const installation = new Installation(t);
  const options = optionsOf(cluster);
  /// Runs `whole` with the released version, then kills and resumes `killed`, which has the same kinds of steps.
  const resumes = async (recipe, whole, killed, { from, resumeArgs } = {}) => {
    const command = (words) => [`teranode/${recipe}`, ...words.split(' ').flatMap((word) => ['-p', word]), ...(resumeArgs ?? [])];
    installation.installReleased();
    const events = await installation.succeeds(['run', ...command(whole)], options);
    const [killAt] = killPoints(t, recipe, from ? after(events, from) : events, 1);
    await installation.resumesAfterUpgrade(command(killed), { ...options, killAt, resumeArgs });
  };
  const imageOf = (namespace) => deployments(cluster, namespace).rpc.template.spec.containers[0].image;

  const environment = 'operator=operator image=teranode:v0.14.4 services=blockchain,asset,blockassembly,blockvalidation,peer,rpc';
  await resumes('environment', `${environment} miners=1`, `${environment} miners=2`, { from: 'see what is there' });
  assert.equal(Object.keys(deployments(cluster, 'miner2')).length, 6);
  assert.equal(JSON.stringify(cluster.list('configmaps', 'miner2')).includes('logLevel'), readsOverrides);
  assert.equal(JSON.parse(cluster.does('helm', ['history', 'teranode-operator', '-n', 'teranode-operator', '-o', 'json'])).length, 2);

  await resumes('upgrade', 'image=teranode:v0.15.0 miners=miner1', 'image=teranode:v0.15.0 miners=miner2');
  assert.equal(imageOf('miner2'), 'teranode:v0.15.0');
  await resumes('roll_back', 'miners=miner1', 'miners=miner2');
  assert.equal(imageOf('miner2'), 'teranode:v0.14.4');
  await resumes('scale', 'service=asset pods=2', 'service=asset pods=3');
  assert.equal(deployments(cluster, 'miner2').asset.replicas, 3);
  const pod = () => cluster.list('pods', 'miner2').find(({ metadata }) => metadata.labels.app === 'rpc').metadata.uid;
  const before = pod();
  await resumes('restart', 'miner=miner1 service=rpc', 'miner=miner2 service=rpc');
  assert.notEqual(pod(), before);

  // A new run repairs an operator that the released version installed, and helm can still upgrade it afterwards.
  rmSync(join(cluster.folder, 'teranode.yaml'));
  await installation.succeeds(['run', 'teranode/environment', '-p', 'operator=operator', '-p', 'miners=2', '-p', 'services=blockchain'], options);
  const proxy = () => deployments(cluster, 'teranode-operator')['teranode-operator'].template.spec.containers[0].image;
  assert.match(proxy(), /^registry\.k8s\.io/);
  await installation.succeeds(['run', 'teranode/remove_miner', '-p', 'operator=operator', '-p', 'miner=miner2', '--approve', 'remove miner2'], options);
  assert.match(proxy(), /^registry\.k8s\.io/);
});

test('kubernetes: a resumed mainnet run keeps its services', async (t) => {
  const cluster = await kubernetes(t, 'first', 'second');
  Object.assign(cluster.environment, {
    BLOCKCHAIN_STORE: 'postgres://teranode:correct-horse@database.example.com:5432/teranode',
    UTXOSTORE: 'aerospike://aerospike.example.com:3000/utxo-store?set=utxo',
    MINER_WALLET_PRIVATE_KEYS: 'L56TgyTpDdvL3W24SMoALYotibToSCySQeo4pThLKxw6EFR6f93Q',
  });
  const installation = new Installation(t);
  const args = (name) => ['teranode/mainnet', '-p', 'operator=operator', '-p', 'queue=kafka.example.com:9092', '-p', `name=${name}`];
  const events = await installation.succeeds(['run', ...args('first')], optionsOf(cluster));
  const [killAt] = killPoints(t, 'mainnet', after(events, 'see what is there'), 1);
  await installation.resumesAfterUpgrade(args('second'), optionsOf(cluster, { killAt }));
  assert.deepEqual(Object.keys(deployments(cluster, 'second')), Object.keys(deployments(cluster, 'first')));
  assert.equal('block-persister' in deployments(cluster, 'second'), hasArchive('mainnet'));
});
