// The stand-in for Teranode's operator against what is known of the real one; each test quotes that. Needs a control plane.
import { strict as assert } from 'node:assert';
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { fileURLToPath } from 'node:url';

import { cache } from '../../support/paths.mjs';
import { environment, start } from '../../support/processes.mjs';
import { waitForServer, waitUntil } from '../../support/wait.mjs';
import { freePort } from './node.mjs';

const here = fileURLToPath(new URL('.', import.meta.url));
const folder = mkdtempSync(join(tmpdir(), 'teranode-'));
const env = environment({
  HOME: folder,
  PATH: `${here}bin:${cache}/bin:${process.env.PATH}`,
  KUBECONFIG: join(folder, 'plane/kubeconfig'),
});
let server;

/// Returns what it says. Throws its error.
function run(words, input) {
  const [program, ...rest] = typeof words === 'string' ? words.split(' ') : words;
  const { status, stdout, stderr } = spawnSync(program, rest, { env, input, encoding: 'utf8' });
  if (status !== 0) throw new Error(stderr);
  return stdout;
}
const apply = (...items) =>
  run('kubectl apply --server-side -f -', JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
const get = (what, namespace = 'miner1') => JSON.parse(run(`kubectl get -n ${namespace} -o json ${what}`));
const patch = (spec) =>
  run(['kubectl', 'patch', '-n', 'miner1', 'cluster/one', '--type=merge', '--patch', JSON.stringify({ spec })]);
const available = (deployment) => run(`kubectl rollout status -n miner1 deployment/${deployment} --timeout=60s`);

const on = { enabled: true, spec: {} };
const off = { enabled: false, spec: {} };
const cluster = {
  apiVersion: 'teranode.bsvblockchain.org/v1alpha1',
  kind: 'Cluster',
  metadata: { name: 'one', namespace: 'miner1' },
  spec: {
    image: 'ghcr.io/bsv-blockchain/teranode:v0.14.4',
    configMapName: 'teranode-config',
    envFrom: [{ secretRef: { name: 'teranode-secrets' } }],
    sharedStorage: { storageClass: 'shared', storageResources: { requests: { storage: '10Gi' } } },
    ...{ alertSystem: off, asset: off, blockAssembly: off, blockPersister: off, blockValidator: off, blockchain: on },
    ...{ bootstrap: off, coinbase: off, legacy: off, peer: off, propagation: off, pruner: off, rpc: off },
    ...{ subtreeValidator: off, utxoPersister: off, validator: off },
  },
};

before(async () => {
  const words = ['--pdeathsig', 'TERM', process.execPath, join(here, 'cluster.mjs'), folder, 'miner1', 'miner2'];
  server = start(['setpriv', ...words], { env, stdio: ['ignore', 'inherit', 'inherit'] });
  await waitForServer(server, () => existsSync(join(folder, 'ready')), { seconds: 600 });
  run(`kubectl apply --server-side -f ${here}operator/crds`);
  apply(
    { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'miner1' } },
    { apiVersion: 'storage.k8s.io/v1', kind: 'StorageClass', metadata: { name: 'shared' }, provisioner: 'example.com/nfs' },
  );
  apply(
    {
      ...{ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'teranode-config', namespace: 'miner1' } },
      data: { SETTINGS_CONTEXT: 'operator', network: 'regtest', clientName: 'miner1' },
    },
    {
      ...{ apiVersion: 'v1', kind: 'Secret', metadata: { name: 'teranode-secrets', namespace: 'miner1' } },
      stringData: { rpc_user: 'me', rpc_pass: 'secret' },
    },
  );
  run(`helm install teranode-operator ${here}operator --set deployment.env.watch_namespace=miner1,proxyIsCached=true --wait`);
});

after(async () => {
  server.child.kill();
  await server.ended;
  rmSync(folder, { recursive: true });
});

test('"Required in Cluster.spec: each with both enabled and spec"', () => {
  const refused = (spec) => () => apply({ ...cluster, spec: { ...cluster.spec, ...spec } });
  assert.throws(refused({ pruner: { enabled: true } }), /pruner.*spec/);
  assert.throws(refused({ sharedStorage: undefined }), /sharedStorage/);
  assert.throws(refused({ rpc: { enabled: true, spec: { deploymentOverrides: { replica: 1 } } } }), /replica/);
});

test('"What it makes: resources CLUSTER-blockchain …, deployments (label app), services, claim cluster-storage"', async () => {
  apply(cluster);
  run('kubectl wait -n miner1 cluster/one --for=condition=Reconciled --timeout=60s');
  available('blockchain');
  assert.equal(get('blockchain/one-blockchain').kind, 'Blockchain');
  assert.equal(get('pods -l app=blockchain').items.length, 1);
  assert.equal(get('pvc/cluster-storage').spec.accessModes[0], 'ReadWriteMany');
  patch({ asset: on, rpc: on, blockAssembly: on, blockValidator: on });
  for (const name of ['asset', 'rpc', 'block-assembly', 'block-validator']) {
    await waitUntil(() => available(name), { seconds: 600, every: 0.05, retryOn: Error });
  }
  assert.equal(get('deployment/asset').spec.replicas, 2);
  assert.equal(get('service/block-validation').spec.ports[0].port, 8088);
});

test('"kubectl exec … teranode-cli"; the login of the JSON-RPC is that of the secret', async (t) => {
  const [{ metadata }] = get('pods -l app=blockchain').items;
  const cli = (words) => run(`kubectl exec -n miner1 ${metadata.name} -- teranode-cli ${words}`);
  assert.equal(cli('getfsmstate'), 'Current state: IDLE\n');
  assert.match(cli('setfsmstate --fsmstate running'), /FSM state set to: RUNNING/);
  assert.throws(() => cli('setfsmstate --fsmstate running'), /exit code 1/);
  const port = await freePort();
  const forward = start(['kubectl', 'port-forward', '-n', 'miner1', 'deployment/rpc', `${port}:9292`], { env, stdio: 'ignore' });
  t.after(() => forward.child.kill());
  const headers = { authorization: `Basic ${Buffer.from('me:secret').toString('base64')}` };
  const ask = (method, ...params) =>
    fetch(`http://127.0.0.1:${port}`, { method: 'POST', headers, body: JSON.stringify({ method, params }) });
  await waitUntil(() => ask('version'), { seconds: 600, every: 0.05, retryOn: Error });
  await ask('generate', 2);
  assert.equal((await (await ask('getmininginfo')).json()).result.blocks, 2);
});

test('kubectl exec reports the exit code and the output of a failed command', () => {
  const args = ['exec', '-n', 'miner1', 'deployment/rpc', '--', 'sh', '-c', 'echo out\necho err >&2\nexit 8'];
  const { status, stdout, stderr } = spawnSync('kubectl', args, { env, encoding: 'utf8' });
  assert.deepEqual([status, stdout, stderr], [8, 'out\n', 'err\ncommand terminated with exit code 8\n']);
});

test('Pods of a broken image never become ready, and the old ones stay', async () => {
  const ready = () => get('deployment/blockchain').status.readyReplicas;
  patch({ image: 'ghcr.io/bsv-blockchain/teranode:v0.15.0-broken' });
  const waits = ({ status }) => status.containerStatuses?.[0].state.waiting?.reason === 'CrashLoopBackOff';
  await waitUntil(() => get('pods -l app=blockchain').items.some(waits), { seconds: 600, every: 0.05, retryOn: Error });
  assert.throws(() => run('kubectl rollout status -n miner1 deployment/blockchain --timeout=2s'), /timed out/);
  assert.equal(ready(), 1);
  patch({ image: 'ghcr.io/bsv-blockchain/teranode:v0.14.4' });
  await waitUntil(() => get('pods').items.every((pod) => !waits(pod)), { seconds: 600, every: 0.05, retryOn: Error });
  available('blockchain');
});

test('"Disabled service: its CR is deleted"; only the namespaces of the chart are watched', async () => {
  patch({ asset: off });
  const has = (what) => run(`kubectl get -n miner1 --ignore-not-found ${what}`) !== '';
  await waitUntil(() => !has('asset/one-asset') && !has('deployment/asset'), { seconds: 600, every: 0.05, retryOn: Error });
  apply({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'miner2' } });
  apply({ ...cluster, metadata: { name: 'two', namespace: 'miner2' } });
  run('kubectl delete -n miner1 cluster/one');
  await waitUntil(() => !has('deployments') && !has('pods') && !has('pvc'), { seconds: 600, every: 0.05, retryOn: Error });
  assert.equal(get('cluster/two', 'miner2').status, undefined);
});
