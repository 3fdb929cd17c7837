// The Kubernetes recipes against the operator's defects. The operator is the fake, or the real one with the argument
// --real-operator; see README.md.
import { strict as assert } from 'node:assert';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import { runbook, top } from '../../support/paths.mjs';
import { Kubernetes } from './kubernetes.mjs';

const [OLD, NEW] = ['teranode:v0.14.4', 'teranode:v0.15.0'];
const ENVIRONMENT = ['environment', 'operator=operator', 'patience=3m', `image=${OLD}`];
const TOPIC = 'kafka_validatortxsConfig';

class Site {
  constructor(cluster) {
    this.cluster = cluster;
  }

  /// Runs a recipe, checks its exit code, and returns its output and step logs.
  async run([name, ...params], expected = 0) {
    const words = ['runbook', 'run', `${top}recipes/teranode/${name}.lua`, ...params.flatMap((param) => ['-p', param])];
    return (await this.cluster.ends(this.cluster.start(words), expected)) + this.cluster.does(runbook, ['logs', '@last']);
  }

  writeOverrides(text) {
    writeFileSync(join(this.cluster.folder, 'teranode.yaml'), text);
  }

  read(objects, path, namespace = 'miner1') {
    return this.cluster.kubectl(['get', ...objects.split(' '), `--namespace=${namespace}`, `--output=jsonpath={${path}}`]);
  }

  /// The values of the setting `own` in a deployment.
  setting(deployment) {
    return this.read(`deployment/${deployment}`, '..env[?(@.name=="own")].value');
  }

  images(namespace) {
    return [...new Set(this.read('deployments', '..containers[0].image', namespace).split(' '))];
  }

  keysAndVolumes(namespace) {
    return [this.read('secret/teranode', '.data', namespace), this.read('pvc,statefulsets', '.items[*].metadata.uid', namespace)];
  }

  topicInPod(namespace = 'miner1') {
    const pod = this.read('pods --selector=app=propagation', '.items[0].metadata.name', namespace);
    return this.cluster.kubectl(['exec', `--namespace=${namespace}`, `pod/${pod}`, '--', 'sh', '-c', `printf %s "\${${TOPIC}-default}"`]);
  }
}

test('a testing environment', async (t) => {
  const site = new Site(await Kubernetes.begin(t, 'miner1', 'miner2'));
  const oneMiner = [...ENVIRONMENT, 'miners=1'];
  site.writeOverrides('services: { asset: { settings: { own: 1 } } }');
  await site.run(oneMiner);
  assert.deepEqual([site.topicInPod(), site.setting('asset')], ['', '1']);
  const kept = site.keysAndVolumes();

  await t.test('settings of propagation are rejected', async () => {
    site.writeOverrides('services: { propagation: { settings: { own: 1 } } }');
    assert.match(await site.run(oneMiner, 2), /services.propagation.settings is not supported/);
  });

  await t.test('settings are changed and removed', async () => {
    site.writeOverrides('services: { asset: { settings: { own: 2 } }, rpc: { settings: { own: 3 } } }');
    await site.run(oneMiner);
    assert.deepEqual([site.setting('asset'), site.setting('rpc')], ['2', '3']);
    site.writeOverrides('');
    await site.run(oneMiner);
    assert.deepEqual([site.setting('asset'), site.setting('rpc')], ['', '']);
  });

  await t.test('a new miner joins, and no pod of the first restarts', async () => {
    const pods = () => site.read('pods', '.items[*].metadata.uid');
    const before = pods();
    const events = await site.run([...ENVIRONMENT, 'miners=2', 'utxo_store=postgres']);
    assert.doesNotMatch(events, /restarting/);
    assert.deepEqual([pods(), site.topicInPod('miner2')], [before, '']);
  });

  await t.test('an upgrade reaches rpc, and is rolled back only once', async () => {
    const images = () => ['miner1', 'miner2'].flatMap((name) => site.images(name));
    await site.run(['upgrade', `image=${NEW}`, 'patience=3m']);
    assert.deepEqual(images(), [NEW, NEW]);
    await site.run(['roll_back']);
    assert.doesNotMatch(await site.run(['roll_back']), /change the image/);
    assert.deepEqual(images(), [OLD, OLD]);
  });

  assert.deepEqual(site.keysAndVolumes(), kept);
});

test('a second mainnet run keeps its keys, volume and pods', async (t) => {
  const site = new Site(await Kubernetes.begin(t, 'mainnet'));
  Object.assign(site.cluster.environment, {
    BLOCKCHAIN_STORE: 'postgres://teranode:correct-horse@database.example.com:5432/teranode',
    UTXOSTORE: 'aerospike://aerospike.example.com:3000/utxo-store?set=utxo',
    MINER_WALLET_PRIVATE_KEYS: 'L56TgyTpDdvL3W24SMoALYotibToSCySQeo4pThLKxw6EFR6f93Q',
  });
  const mainnet = ['mainnet', 'operator=operator', 'queue=kafka.example.com:9092'];
  await site.run(mainnet);
  const kept = site.keysAndVolumes('mainnet');
  assert.equal(site.topicInPod('mainnet'), '');
  const pods = () => site.read('pods --selector=app', '.items[*].metadata.uid', 'mainnet');
  const before = pods();
  await site.run(mainnet);
  site.cluster.environment.UTXOSTORE += '&WarmUp=0';
  assert.match(await site.run(mainnet, 12), /only after a restart/);
  assert.deepEqual([site.keysAndVolumes('mainnet'), pods()], [kept, before]);
});
