// The recipes for Kubernetes on a real control plane (the second tier), with helm, the stand-in for the operator, and one
// node of the stand-in for Teranode behind each miner.
import { strict as assert } from 'node:assert';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import { top } from '../../support/paths.mjs';
import { killCount } from '../../support/share.mjs';
import { Kubernetes } from './kubernetes.mjs';

const miners = ['miner1', 'miner2', 'miner3'];
const kills = killCount(12);

/// What tells whether a miner was touched: its deployments and the pods that it has.
const touched = (cluster, namespace) => [
  cluster.list('deployments', namespace).map(({ metadata }) => `${metadata.name} ${metadata.generation}`),
  cluster.list('pods', namespace).map(({ metadata }) => metadata.uid),
];

const imagesOf = (cluster, namespace) => [
  ...new Set(cluster.list('deployments', namespace).map(({ spec }) => spec.template.spec.containers[0].image)),
];

test('an environment, and what a person does with it', async (t) => {
  const cluster = await Kubernetes.begin(t, ...miners);
  const does = async (name, words, exit = 0, killed = 0, more = []) => {
    const { code, out } = await cluster.run(t, name, [...words.split(' '), ...more], killed);
    assert.equal(code, exit, out);
    return out;
  };

  await t.test(`three miners come up through ${kills} kills`, async () => {
    await does('environment', '-p operator=operator -p image=teranode:v0.11.1', 0, kills);
    for (const name of miners) assert.equal(cluster.list('deployments', name).length, 10);
  });

  await t.test('the chart of the dependencies works by itself, with all that it can have', async () => {
    const words = ['upgrade', '--install', 'dependencies', `${top}recipes/teranode/chart`, '--set=aerospike.enabled=true'];
    const said = cluster.does('helm', [...words, '--namespace=apart', '--create-namespace', '--wait']);
    assert.match(said, /Not for production/);
    const sets = cluster.list('statefulsets', 'apart').map(({ metadata, status }) => [metadata.name, status.readyReplicas]);
    assert.deepEqual(Object.fromEntries(sets), { aerospike: 1, postgres: 1, queue: 1 });
  });

  await t.test('typed again it leaves all as it is', async () => {
    const before = miners.map((name) => touched(cluster, name));
    await does('environment', '-p operator=operator');
    assert.deepEqual(
      miners.map((name) => touched(cluster, name)),
      before,
    );
  });

  await t.test('an upgrade that never becomes ready ends at the first miner, and is taken back', async () => {
    const before = miners.slice(1).map((name) => touched(cluster, name));
    const out = await does('upgrade', '-p image=teranode:v0.15.0-broken -p patience=1m', 1);
    assert.match(out, /miner1 rolled back to teranode:v0.11.1; miner2, miner3 left unchanged: .* crashed/);
    assert.deepEqual(imagesOf(cluster, 'miner1'), ['teranode:v0.11.1']);
    assert.deepEqual(
      miners.slice(1).map((name) => touched(cluster, name)),
      before,
    );
  });

  await t.test('one that does brings all to the new version', async () => {
    await does('upgrade', '-p image=teranode:v0.14.4', 0, kills);
    for (const name of miners) assert.deepEqual(imagesOf(cluster, name), ['teranode:v0.14.4']);
  });

  await t.test('one miner goes back', async () => {
    await does('roll_back', '-p miners=miner2', 0, kills);
    assert.deepEqual(
      miners.map((name) => imagesOf(cluster, name)[0]),
      ['teranode:v0.14.4', 'teranode:v0.11.1', 'teranode:v0.14.4'],
    );
  });

  await t.test('a service is restarted with what depends on it, and nothing else', async () => {
    const pods = () => Object.fromEntries(cluster.list('pods', 'miner1').map(({ metadata }) => [metadata.labels.app, metadata.uid]));
    const before = pods();
    await does('restart', '-p miner=miner1 -p service=blockvalidation', 0, kills);
    const after = pods();
    const changed = Object.keys(before).filter((name) => before[name] !== after[name]);
    assert.ok(changed.includes('block-validator') && changed.includes('propagation'), changed.join());
    for (const name of ['blockchain', 'asset', 'postgres']) assert.equal(after[name], before[name], name);
  });

  await t.test('a service gets more pods, where that loses no blocks', async () => {
    await does('scale', '-p service=propagation -p pods=3 -p miners=miner1', 0, kills);
    const pods = cluster.list('pods', 'miner1').filter(({ metadata }) => metadata.labels.app === 'propagation');
    assert.equal(pods.length, 3);
    assert.match(await does('scale', '-p service=blockassembly -p pods=2', 2), /would cause blocks to be lost/);
  });

  await t.test('a miner is removed only when somebody says so', async () => {
    const out = await does('remove_miner', '-p operator=operator -p miner=miner3', 10);
    assert.match(out, /cluster-storage \(10Gi\)/);
    assert.equal(cluster.list('deployments', 'miner3').length, 10);
    await does('remove_miner', '-p operator=operator -p miner=miner3', 0, kills, ['--approve', 'remove miner3']);
    assert.throws(() => cluster.kubectl(['get', 'namespace', 'miner3']), /not found/);
    assert.equal(cluster.list('roles', 'miner2').length, 1, 'the operator still watches the others');
  });
});

test('the operator starts without its deleted proxy image, and an overrides file adds a service', async (t) => {
  const cluster = await Kubernetes.begin(t, 'miner1');
  const does = async (name, words, exit = 0) => {
    const { code, out } = await cluster.run(t, name, words.split(' '));
    assert.equal(code, exit, out);
    return out;
  };
  const file = 'settings: { logLevel: DEBUG }\nservices: { validator: { settings: { validator_kafkaWorkers: 4 } } }\n';
  writeFileSync(join(cluster.folder, 'teranode.yaml'), file);
  cluster.does('helm', ['package', 'operator']);
  const words = '-p miners=1 -p services=blockchain,blockassembly,rpc,validator -p operator=teranode-operator-0.2.1.tgz';
  await does('environment', words);
  const container = (namespace, name) =>
    cluster.list('deployments', namespace).find(({ metadata }) => metadata.name === name).spec.template.spec.containers[0];
  assert.equal(container('teranode-operator', 'teranode-operator').image, 'registry.k8s.io/kubebuilder/kube-rbac-proxy:v0.15.0');
  assert.deepEqual(container('miner1', 'validator').env, [{ name: 'validator_kafkaWorkers', value: '4' }]);

  writeFileSync(join(cluster.folder, 'teranode.yaml'), 'settings: { logLevel: INFO }\n');
  const withoutValidator = (exit) => does('environment', words.replace(',validator', ''), exit);
  const follow = (pattern, out) => cluster.does('sh', ['-c', pattern.exec(out)[1].replace('recipes/', `${top}recipes/`)]);
  await does('scale', '-p service=validator -p pods=2');
  follow(/stop it with: (.*); then/, await withoutValidator(2));
  cluster.kubectl(['wait', '--namespace=miner1', '--for=delete', 'deployment/validator', '--timeout=2m']);
  follow(/to apply them, run: (.*)/, await withoutValidator(12));
  await withoutValidator(0);
});

test('a resume notices a corrected file and a deleted release, and a removal names the remaining volumes', async (t) => {
  const cluster = await Kubernetes.begin(t, 'miner1');
  const runbook = (exit, ...words) => cluster.ends(cluster.start(['runbook', ...words]), exit);
  const run = (name, ...words) => runbook(0, 'run', `${top}recipes/teranode/${name}.lua`, '-p', 'operator=operator', ...words);
  const setLevel = (level) => writeFileSync(join(cluster.folder, 'teranode.yaml'), `settings: { logLevel: ${level} }\n`);
  cluster.kubectl(['create', 'namespace', 'miner1']);
  setLevel('INFO');
  await run('environment', '-p', 'miners=1', '-p', 'services=blockchain', '--until', 'install dependencies');

  setLevel('DEBUG');
  assert.match(await runbook(11, 'resume'), /teranode\.yaml has changed/);
  setLevel('INFO');
  cluster.does('helm', ['uninstall', 'dependencies', '--namespace=miner1', '--wait']);
  assert.match(await runbook(11, 'resume'), /dependencies.* was removed/);
  await runbook(0, 'resume', '--rerun', 'install dependencies/miner1');
  assert.equal(cluster.list('statefulsets', 'miner1').length, 2);

  const removed = await run('remove_miner', '-p', 'miner=miner1', '--approve', 'remove miner1');
  assert.match(removed, /still has volumes.* delete pvc data-postgres-0 data-queue-0/);
});
