// Runs that the released version started are restarted with the current build. The test names start with the kind of
// deployment, for --test-name-pattern.
import { strict as assert } from 'node:assert';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import { killCount } from '../../support/share.mjs';
import { Installation, killPoints } from '../upgrade.mjs';
import { Host } from './host.mjs';
import { Kubernetes } from './kubernetes.mjs';
import { Machine } from './machine.mjs';

const slowKills = killCount(1);
const OVERRIDES = 'settings: { logLevel: DEBUG }\nservices: { validator: { settings: { own: 1 } } }\n';

const optionsOf = (machine, more) => ({ cwd: machine.folder, env: machine.environment, ...more });
const read = (machine, path) => readFileSync(join(machine.folder, path), 'utf8');

/// A machine with the fake program and an overrides file, and the arguments that start a node on it.
function localNode(t, network) {
  const machine = new Machine(t, 'standin_blocks_per_second=5');
  writeFileSync(join(machine.folder, 'teranode.yaml'), OVERRIDES);
  return [machine, ['teranode/binary', '-p', 'from=program', '-p', `network=${network}`, '-p', `ports=${machine.ports}`]];
}

for (const network of ['regtest', 'testnet']) {
  test(`processes: a restarted run on ${network} keeps its services and settings`, async (t) => {
    const installation = new Installation(t);
    let points;
    await t.test('processes: a node of the released version keeps running, and can be stopped', async (t) => {
      const [machine, args] = localNode(t, network);
      const events = await installation.succeeds(['run', ...args], optionsOf(machine));
      points = killPoints(t, network, events);
      const pids = machine.processes('teranode.run -all=0');
      installation.installCurrent();
      await installation.succeeds(['run', 'teranode/status'], optionsOf(machine));
      await installation.succeeds(['run', ...args], optionsOf(machine));
      assert.deepEqual(machine.processes('teranode.run -all=0'), pids, 'the node was restarted');
      await installation.succeeds(['run', 'teranode/stop'], optionsOf(machine));
      assert.deepEqual(machine.processes('teranode.run -all=0'), []);
    });
    for (const killAt of points) {
      await t.test(`processes: killed at event ${killAt}`, async (t) => {
        const [machine, args] = localNode(t, network);
        await installation.restartsAfterUpgrade(args, optionsOf(machine, { killAt }));
        assert.equal(machine.processes('teranode.run -all=0').length, 1);
        assert.equal(machine.processes('-blockpersister=1').length, network === 'regtest' ? 1 : 0);
        assert.equal(machine.processes('-blockpersister=1 -utxopersister=1').length, 0);
        assert.equal(machine.processes('-validator=1').length, 1);
        assert.match(read(machine, `teranode/${network}/settings.env`), /logLevel/);
        // Each run that starts the node mines a block, to check it.
        if (network === 'regtest') assert.match(await machine.ends(machine.recipe('status')), /RUNNING, height [12]\n/);
      });
    }
  });
}

test('processes: stop and clean are restarted', async (t) => {
  const installation = new Installation(t);
  const [machine, start] = localNode(t, 'regtest');
  for (const args of [['teranode/stop'], ['teranode/clean', '--approve', 'remove the nodes']]) {
    installation.installReleased();
    await installation.succeeds(['run', ...start], optionsOf(machine));
    const events = await installation.succeeds(['run', ...args], optionsOf(machine));
    for (const killAt of killPoints(t, args[0], events, 2)) {
      installation.installReleased();
      await installation.succeeds(['run', ...start], optionsOf(machine));
      await installation.restartsAfterUpgrade(args, optionsOf(machine, { killAt, alreadyDone: /no node was started/ }));
      assert.deepEqual(machine.processes('teranode.run -all=0'), []);
      assert.equal(existsSync(join(machine.folder, 'teranode/regtest/node.json')), args[0] === 'teranode/stop');
    }
  }
});

test('containers: runs are restarted', async (t) => {
  const host = await Host.begin(t);
  const installation = new Installation(t);
  const options = optionsOf(host, { wrap: ['nsenter', '--net', '--target', host.pid, `--wd=${host.folder}`] });
  const args = ['teranode/single_node', '-p', 'services=blockchain,blockassembly,rpc'];
  writeFileSync(join(host.folder, 'teranode.yaml'), OVERRIDES);
  const answer = ['--answer', 'choose the coinbase text.text=/ada/', '--approve', 'approve insufficient resources'];
  for (const { words, place, node, port, blocks } of [
    { words: args, place: 'single-regtest', node: 'single-regtest', port: 9292, blocks: 1 },
    { words: ['teranode/onboard', ...answer], place: 'single-regtest', node: 'single-regtest', port: 9292, blocks: 3 },
    { words: ['teranode/three_nodes'], place: 'three', node: 'three/node1', port: 21292, blocks: 1 },
  ]) {
    installation.installReleased();
    const events = await installation.succeeds(['run', ...words], options);
    for (const killAt of killPoints(t, words[0], events, slowKills)) {
      const height = await host.lose('rpc', node, port);
      await installation.restartsAfterUpgrade(words, { ...options, killAt });
      const mined = (await host.ask(node, port, 'getmininginfo')).blocks - height;
      assert.ok(mined >= 0 && mined <= 2 * blocks, `two runs have mined ${mined} blocks`);
      const hasValidator = words !== args; // `args` lists its services
      assert.equal(read(host, `teranode/${place}/compose.yaml`).includes('-validator=1'), hasValidator);
      await host.hasEachOnce(place);
    }
  }
});

/// A cluster, and a project with an overrides file.
async function kubernetes(t, ...namespaces) {
  const cluster = await Kubernetes.begin(t, ...namespaces);
  writeFileSync(join(cluster.folder, 'teranode.yaml'), OVERRIDES);
  return cluster;
}

const deployments = (cluster, namespace) =>
  Object.fromEntries(cluster.list('deployments', namespace).map(({ metadata, spec }) => [metadata.name, spec]));

test('kubernetes: environment and the recipes that change it are restarted', async (t) => {
  const cluster = await kubernetes(t, 'miner1', 'miner2');
  const installation = new Installation(t);
  const options = optionsOf(cluster);
  /// Runs `whole` with the released version, then kills and restarts `killed`, which has the same kinds of steps.
  const restarts = async (recipe, whole, killed) => {
    const command = (words) => [`teranode/${recipe}`, ...words.split(' ').flatMap((word) => ['-p', word])];
    installation.installReleased();
    const events = await installation.succeeds(['run', ...command(whole)], options);
    const [killAt] = killPoints(t, recipe, events, 1);
    await installation.restartsAfterUpgrade(command(killed), { ...options, killAt });
  };
  const imageOf = (namespace) => deployments(cluster, namespace).rpc.template.spec.containers[0].image;

  const environment = 'operator=operator image=teranode:v0.14.4 services=blockchain,asset,blockassembly,blockvalidation,peer,rpc';
  await restarts('environment', `${environment} miners=1`, `${environment} miners=2`);
  assert.equal(Object.keys(deployments(cluster, 'miner2')).length, 6);
  assert.match(JSON.stringify(cluster.list('configmaps', 'miner2')), /logLevel/);
  assert.equal(JSON.parse(cluster.does('helm', ['history', 'teranode-operator', '-n', 'teranode-operator', '-o', 'json'])).length, 2);

  await restarts('upgrade', 'image=teranode:v0.15.0 miners=miner1', 'image=teranode:v0.15.0 miners=miner2');
  assert.equal(imageOf('miner2'), 'teranode:v0.15.0');
  await restarts('roll_back', 'miners=miner1', 'miners=miner2');
  assert.equal(imageOf('miner2'), 'teranode:v0.14.4');
  await restarts('scale', 'service=asset pods=2', 'service=asset pods=3');
  assert.equal(deployments(cluster, 'miner2').asset.replicas, 3);
  const pod = () => cluster.list('pods', 'miner2').find(({ metadata }) => metadata.labels.app === 'rpc').metadata.uid;
  const before = pod();
  await restarts('restart', 'miner=miner1 service=rpc', 'miner=miner2 service=rpc');
  assert.notEqual(pod(), before);

  await installation.succeeds(['run', 'teranode/remove_miner', '-p', 'operator=operator', '-p', 'miner=miner2', '--approve', 'remove miner2'], options);
  assert.match(deployments(cluster, 'teranode-operator')['teranode-operator'].template.spec.containers[0].image, /^registry\.k8s\.io/);
});

test('kubernetes: a restarted mainnet run keeps its services', async (t) => {
  const cluster = await kubernetes(t, 'first', 'second');
  Object.assign(cluster.environment, {
    BLOCKCHAIN_STORE: 'postgres://teranode:correct-horse@database.example.com:5432/teranode',
    UTXOSTORE: 'aerospike://aerospike.example.com:3000/utxo-store?set=utxo',
    MINER_WALLET_PRIVATE_KEYS: 'L56TgyTpDdvL3W24SMoALYotibToSCySQeo4pThLKxw6EFR6f93Q',
  });
  const installation = new Installation(t);
  const args = (name) => ['teranode/mainnet', '-p', 'operator=operator', '-p', 'queue=kafka.example.com:9092', '-p', `name=${name}`];
  const events = await installation.succeeds(['run', ...args('first')], optionsOf(cluster));
  const [killAt] = killPoints(t, 'mainnet', events, 1);
  await installation.restartsAfterUpgrade(args('second'), optionsOf(cluster, { killAt }));
  assert.deepEqual(Object.keys(deployments(cluster, 'second')), Object.keys(deployments(cluster, 'first')));
  assert.equal('block-persister' in deployments(cluster, 'second'), false);
});
