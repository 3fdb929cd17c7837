// A Kubernetes cluster with Teranode's operator, until it is told to end:
//   node tests/fakes/teranode/cluster.mjs FOLDER NAMESPACE …
// The API is real, pods only pretend to run (tests/real/control_plane.sh). Behind each of the namespaces stands one node of
// the stand-in, to which `kubectl exec` and `kubectl port-forward` lead (README.md). FOLDER/ready is there when it answers.
import { spawn } from 'node:child_process';
import { existsSync, mkdirSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';

import { ask, connect, pathOf } from './api.mjs';
import { install, freePort, portsOfNode } from './node.mjs';
import { containersOf, group, isBroken, reconcileIfDue } from './operator.mjs';

const folder = resolve(process.argv[2]);
const plane = join(folder, 'plane');
const operatorProgram = process.env.TERANODE_OPERATOR_PROGRAM;
const pause = (seconds) => new Promise((done) => setTimeout(done, seconds * 1000));

// --- the nodes behind the namespaces

/// The ports of a container, and the settings that move them on this machine.
const portKeys = {
  8090: 'ASSET_HTTP_PORT',
  8085: 'BLOCK_ASSEMBLY_GRPC_PORT',
  8088: 'BLOCK_VALIDATION_GRPC_PORT',
  8087: 'BLOCKCHAIN_GRPC_PORT',
  9292: 'TERANODE_RPC_PORT',
  9904: 'P2P_GRPC_PORT',
  9905: 'P2P_PORT',
};
const nodes = {};
for (const namespace of process.argv.slice(3)) {
  const ports = await portsOfNode();
  nodes[namespace] = { folder: join(folder, namespace), ports, health: await freePort(), profile: await freePort() };
  install(nodes[namespace].folder);
}

/// Names of Services become the ports where they are played.
function reachable(value) {
  const port = (namespace, number) => nodes[namespace]?.ports[portKeys[number]];
  return value
    .replace(/[\w-]+\.([\w-]+)\.svc(?:\.cluster\.local)?:(\d+)/g, (all, namespace, number) =>
      port(namespace, number) ? `127.0.0.1:${port(namespace, number)}` : all,
    )
    .replace(/\/dns4?\/[\w-]+\.([\w-]+)\.svc(?:\.cluster\.local)?\/tcp\/(\d+)/g, (all, namespace, number) =>
      port(namespace, number) ? `/ip4/127.0.0.1/tcp/${port(namespace, number)}` : all,
    );
}

/// Replaces the file atomically, because a command may be reading it.
function writeEnvironment(path, variables) {
  const lines = Object.entries(variables).map(([key, value]) => `${key}='${value}'\n`);
  writeFileSync(`${path}.new`, lines.join(''), { mode: 0o600 });
  renameSync(`${path}.new`, path);
}

/// Starts the node with the services, the version and the settings that its pods have; again if these have changed.
async function play(namespace, containers) {
  const node = nodes[namespace];
  const [one] = Object.values(containers);
  if (!node || (one && isBroken(one.image))) return;
  const environment = one ? await environmentOf(namespace, one) : {};
  const [, version] = /:(v\d[^/]*)$/.exec(one?.image) ?? [];
  if (version) environment.standin_version = version;
  const flags = Object.keys(containers)
    .sort()
    .map((flag) => `-${flag}=1`);
  const env = Object.fromEntries(Object.entries(environment).map(([key, value]) => [key, reachable(value)]));
  Object.assign(env, node.ports, {
    ...{ HEALTH_CHECK_PORT: node.health, PROFILE_PORT: node.profile, standin_here: 'localhost' },
    ...{ KAFKA_SCHEMA: 'memory', blockchain_store: 'sqlite:///blockchain', utxostore: 'sqlite:///utxostore' },
    ...{ dataFolder: './data', DATADIR: './data', p2p_allow_private_ips: 'true' },
    blockchain_grpcAddress: `localhost:${node.ports.BLOCKCHAIN_GRPC_PORT}`,
    blockassembly_grpcAddress: `localhost:${node.ports.BLOCK_ASSEMBLY_GRPC_PORT}`,
    blockvalidation_grpcAddress: `localhost:${node.ports.BLOCK_VALIDATION_GRPC_PORT}`,
    p2p_grpcAddress: `localhost:${node.ports.P2P_GRPC_PORT}`,
    legacy_grpcAddress: `localhost:${node.ports.LEGACY_GRPC_PORT}`,
    asset_httpAddress: `http://localhost:${node.ports.ASSET_HTTP_PORT}/api/v1`,
  });
  const { HEALTH_CHECK_PORT, TERANODE_RPC_PORT } = env;
  writeEnvironment(join(node.folder, 'pod'), { ...environment, HEALTH_CHECK_PORT, TERANODE_RPC_PORT });
  delete env.kafka_validatortxsConfig; // the fake has no transactions, so it need not restart for this
  const wanted = JSON.stringify([flags, env]);
  if (node.wanted === wanted && node.child?.exitCode === null) return;
  await stop(node);
  node.wanted = wanted;
  if (flags.length === 0) return;
  const words = ['--pdeathsig', 'KILL', join(node.folder, 'teranode.run'), '-all=0', ...flags];
  node.child = spawn('setpriv', words, { cwd: node.folder, env, stdio: ['ignore', 'inherit', 'inherit'] });
}

async function stop(node) {
  if (node.child?.exitCode !== null) return;
  const ended = new Promise((done) => node.child.on('close', done));
  node.child.kill('SIGKILL');
  await ended;
}

// --- the operator

let isOver = false;

/// What a container with this environment sees.
async function environmentOf(namespace, { env = [], envFrom }) {
  const all = {};
  for (const { configMapRef, secretRef } of envFrom) {
    const [plural, name] = configMapRef ? ['configmaps', configMapRef.name] : ['secrets', secretRef.name];
    const found = await ask('GET', pathOf('v1', plural, namespace, name));
    for (const [key, value] of Object.entries(found?.data ?? {}))
      all[key] = configMapRef ? value : Buffer.from(value, 'base64').toString();
  }
  for (const { name, value, valueFrom } of env) {
    const { name: secret, key } = valueFrom?.secretKeyRef ?? {};
    const data = secret && (await ask('GET', pathOf('v1', 'secrets', namespace, secret)))?.data;
    all[name] = data ? Buffer.from(data[key] ?? '', 'base64').toString() : (value ?? '');
  }
  return all;
}

/// The namespaces that the operator watches: those of its chart's value, once its pod is ready.
async function watched() {
  const path = '/apis/apps/v1/deployments?labelSelector=app.kubernetes.io/part-of=teranode-operator';
  const ready = (await ask('GET', path)).items.filter(({ status }) => status.readyReplicas > 0);
  return ready.flatMap(({ spec }) => spec.template.spec.containers.at(-1).env[0].value.split(','));
}

let realOperator;

/// Runs the real operator in place of its simulated pod, and restarts it when its namespaces change.
function runRealOperator(namespaces) {
  if (realOperator?.namespaces === namespaces) return;
  realOperator?.child?.kill('SIGKILL');
  realOperator = { namespaces };
  if (!namespaces) return;
  const args = ['--pdeathsig', 'KILL', operatorProgram, '--metrics-bind-address=0', '--health-probe-bind-address=0'];
  const env = { KUBECONFIG: join(plane, 'kubeconfig'), WATCH_NAMESPACE: namespaces };
  realOperator.child = spawn('setpriv', args, { env, stdio: ['ignore', 'inherit', 'inherit'] });
}

async function operate() {
  const namespaces = await watched();
  if (operatorProgram) runRealOperator(namespaces.join());
  const clusters = (await ask('GET', `/apis/${group}/clusters`))?.items ?? [];
  for (const cluster of clusters) {
    const { namespace, deletionTimestamp } = cluster.metadata;
    if (deletionTimestamp || !namespaces.includes(namespace)) continue;
    await play(namespace, containersOf(cluster));
    if (!operatorProgram) await reconcileIfDue(cluster);
  }
  // What is gone is gone with its data.
  for (const [namespace, node] of Object.entries(nodes)) {
    if (!node.child || clusters.some(({ metadata }) => metadata.namespace === namespace)) continue;
    await stop(node);
    node.child = undefined;
    rmSync(join(node.folder, 'data'), { recursive: true, force: true });
  }
}

// --- what else a cluster has

/// Saves the environment with which each propagation pod starts. Later changes of the ConfigMap do not reach it.
async function recordPods() {
  for (const { metadata, spec } of (await ask('GET', '/api/v1/pods?labelSelector=app=propagation')).items) {
    const path = join(folder, metadata.namespace, metadata.name);
    if (nodes[metadata.namespace] && !existsSync(path)) writeEnvironment(path, await environmentOf(metadata.namespace, spec.containers[0]));
  }
}

/// Gives a volume to each claim whose class there is.
async function provision() {
  const classes = (await ask('GET', '/apis/storage.k8s.io/v1/storageclasses')).items.map(({ metadata }) => metadata.name);
  for (const { metadata, spec, status } of (await ask('GET', '/api/v1/persistentvolumeclaims')).items) {
    const name = `pvc-${metadata.uid}`;
    if (status.phase !== 'Pending' || !classes.includes(spec.storageClassName)) continue;
    if (await ask('GET', `/api/v1/persistentvolumes/${name}`)) continue;
    await ask('POST', '/api/v1/persistentvolumes', {
      metadata: { name },
      spec: {
        capacity: spec.resources.requests,
        accessModes: spec.accessModes,
        storageClassName: spec.storageClassName,
        claimRef: { namespace: metadata.namespace, name: metadata.name, uid: metadata.uid },
        hostPath: { path: '/nowhere' },
      },
    });
  }
}

/// Pods of a broken image crash repeatedly, and images from gcr.io cannot be pulled. Such pods end when they are deleted.
async function crash() {
  for (const { metadata, spec, status } of (await ask('GET', '/api/v1/pods?fieldSelector=spec.nodeName=still')).items) {
    const path = pathOf('v1', 'pods', metadata.namespace, metadata.name);
    if (metadata.deletionTimestamp) await ask('DELETE', `${path}?gracePeriodSeconds=0`);
    if (metadata.deletionTimestamp || status.containerStatuses) continue;
    const containerStatuses = spec.containers.map(({ name, image }) => ({
      ...{ name, image, imageID: '', ready: false, restartCount: 3 },
      state: {
        waiting: image.startsWith('gcr.io/')
          ? { reason: 'ImagePullBackOff', message: `Back-off pulling image "${image}"` }
          : { reason: 'CrashLoopBackOff', message: `back-off 40s restarting failed container=${name} pod=${metadata.name}` },
      },
    }));
    const conditions = ['Ready', 'ContainersReady'].map((type) => ({
      ...{ type, status: 'False', reason: 'ContainersNotReady' },
      message: `containers with unready status: [${spec.containers.map(({ name }) => name)}]`,
    }));
    const body = { status: { phase: 'Running', containerStatuses, conditions } };
    await ask('PATCH', `${path}/status`, body, 'application/strategic-merge-patch+json');
  }
}

// --- all of it

/// Where `kubectl exec` and `kubectl port-forward` lead in the namespaces.
function writeWays() {
  const rules = Object.entries(nodes).flatMap(([namespace, node]) => {
    const rule = (kind, spec) => ({
      apiVersion: 'kwok.x-k8s.io/v1alpha1',
      ...{ kind, metadata: { name: namespace }, spec: { selector: { matchNamespaces: [namespace] }, ...spec } },
    });
    const envs = [{ name: 'blockchain_grpcAddress', value: `localhost:${node.ports.BLOCKCHAIN_GRPC_PORT}` }];
    const forwards = Object.entries(portKeys).map(([port, key]) => ({
      ports: [Number(port)],
      target: { address: '127.0.0.1', port: node.ports[key] },
    }));
    return [
      rule('ClusterExec', { execs: [{ local: { workDir: node.folder, envs } }] }),
      rule('ClusterPortForward', {
        forwards: [...forwards, { ports: [8000], target: { address: '127.0.0.1', port: node.health } }],
      }),
    ];
  });
  writeFileSync(join(plane, 'forwards.yaml'), rules.map((one) => `${JSON.stringify(one)}\n`).join('---\n'));
}

rmSync(join(folder, 'ready'), { force: true });
for (const path of [plane, join(folder, 'bin')]) mkdirSync(path, { recursive: true });
const [first] = Object.values(nodes);
const cli = join(folder, 'bin/teranode-cli');
if (first && !existsSync(cli)) symlinkSync(join(first.folder, 'teranode-cli'), cli);
// `kubectl exec` runs on this machine: these give a command the environment of its pod, and lead to the pod's localhost.
const withPod = '#!/bin/bash\nuntil [ -e "${POD:=pod}" ]; do sleep 0.1; done\nset -a\n. "./$POD"\nset +a\n';
writeFileSync(join(folder, 'bin/sh'), `${withPod}exec /bin/sh "$@"\n`, { mode: 0o755 });
writeFileSync(
  join(folder, 'bin/wget'),
  `${withPod}words=("\${@//localhost:8000/127.0.0.1:$HEALTH_CHECK_PORT}")
exec /usr/bin/wget "\${words[@]//localhost:9292/127.0.0.1:$TERANODE_RPC_PORT}"\n`,
  { mode: 0o755 },
);
writeWays();
const script = fileURLToPath(new URL('../../real/control_plane.sh', import.meta.url));
const server = spawn('setpriv', ['--pdeathsig', 'TERM', '/bin/sh', script, plane, await freePort(), await freePort()].map(String), {
  env: { ...process.env, PATH: `${folder}/bin:${process.env.PATH}` },
  stdio: ['ignore', 'ignore', 'inherit'],
});
const ended = new Promise((done) => server.on('close', done));
ended.then((code) => process.exit(code ?? 1));
for (const signal of ['SIGINT', 'SIGTERM']) {
  process.on(signal, async () => {
    isOver = true;
    server.kill();
    for (const node of Object.values(nodes)) await stop(node);
  });
}
while (!existsSync(join(plane, 'ready'))) await pause(0.1);
connect(plane);
writeFileSync(join(folder, 'ready'), `KUBECONFIG=${plane}/kubeconfig\n`);
async function keep(task) {
  for (; !isOver; await pause(0.5)) {
    await task().catch(({ message }) => isOver || console.error(`${task.name}: ${message}`));
  }
}
for (const task of [operate, recordPods, provision, crash]) keep(task);
