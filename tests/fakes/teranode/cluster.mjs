// A Kubernetes cluster with Teranode's operator, until it is told to end:
//   node tests/fakes/teranode/cluster.mjs FOLDER NAMESPACE …
// The API is real, pods only pretend to run (tests/real/control_plane.sh). Behind each of the namespaces stands one node of
// the stand-in, to which `kubectl exec` and `kubectl port-forward` lead (README.md). FOLDER/ready is there when it answers.
import { spawn } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { request } from 'node:https';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';

import { install, freePort, portsOfNode } from './node.mjs';

const folder = resolve(process.argv[2]);
const plane = join(folder, 'plane');
const group = 'teranode.bsvblockchain.org/v1alpha1';
const pause = (seconds) => new Promise((done) => setTimeout(done, seconds * 1000));

/// What the operator makes for each service of a Cluster: the name of its Deployment and, if that differs, of its Service;
/// the flag of the program; its ports; how many pods by default.
const services = {
  alertSystem: { name: 'alert', flag: 'alert', ports: [9908] },
  asset: { name: 'asset', flag: 'asset', ports: [8090, 8892], replicas: 2 },
  blockAssembly: { name: 'block-assembly', flag: 'blockassembly', ports: [8085], replicas: 2 },
  blockPersister: { name: 'block-persister', flag: 'blockpersister', ports: [8083] },
  blockValidator: { name: 'block-validator', service: 'block-validation', flag: 'blockvalidation', ports: [8088] },
  blockchain: { name: 'blockchain', flag: 'blockchain', ports: [8087, 8082] },
  coinbase: { name: 'coinbase', flag: 'coinbase', ports: [8093] },
  bootstrap: { name: 'bootstrap', flag: 'bootstrap', ports: [9905] },
  legacy: { name: 'legacy', flag: 'legacy', ports: [8099, 8098, 8333] },
  peer: { name: 'peer', flag: 'p2p', ports: [9905, 9904, 9906] },
  propagation: { name: 'propagation', flag: 'propagation', ports: [8084, 8833], replicas: 2 },
  rpc: { name: 'rpc', flag: 'rpc', ports: [9292] },
  subtreeValidator: { name: 'subtree-validator', flag: 'subtreevalidation', ports: [8086], replicas: 2 },
  utxoPersister: { name: 'utxo-persister', flag: 'utxopersister', ports: [] },
  validator: { name: 'validator', flag: 'validator', ports: [8081, 8834] },
  pruner: { name: 'pruner', flag: 'pruner', ports: [8096] },
};
const kindOf = (field) => (field === 'rpc' ? 'RPC' : field[0].toUpperCase() + field.slice(1));
const pluralOf = (kind) => {
  const word = kind.toLowerCase();
  return /[^aeiou]y$/.test(word) ? `${word.slice(0, -1)}ies` : `${word}s`;
};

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
  const lines = Object.entries({ ...environment, HEALTH_CHECK_PORT, TERANODE_RPC_PORT });
  const pod = join(node.folder, 'pod');
  writeFileSync(`${pod}.new`, lines.map(([key, value]) => `${key}='${value}'\n`).join(''), { mode: 0o600 });
  renameSync(`${pod}.new`, pod); // a command may read it just now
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

// --- the API

let api;
let isOver = false;

/// Returns the answer, or undefined if there is no such object.
function ask(method, path, body, type = 'application/json') {
  return new Promise((done, fail) => {
    const { server, token, ca } = api;
    const headers = { authorization: `Bearer ${token}`, 'content-type': type };
    const asked = request(server + path, { method, headers, ca }, async (answer) => {
      let text = '';
      for await (const part of answer) text += part;
      if (answer.statusCode === 404) done(undefined);
      else if (answer.statusCode >= 300) fail(new Error(`${method} ${path}: ${text}`));
      else done(JSON.parse(text));
    });
    asked.on('error', fail).end(body && JSON.stringify(body));
  });
}

const pathOf = (apiVersion, plural, namespace, name) =>
  `${apiVersion === 'v1' ? '/api/v1' : `/apis/${apiVersion}`}/namespaces/${namespace}/${plural}/${name}`;

const apply = (object) => {
  const { apiVersion, kind, metadata } = object;
  const plural = kind === 'NetworkPolicy' ? 'networkpolicies' : pluralOf(kind);
  const path = pathOf(apiVersion, plural, metadata.namespace, metadata.name);
  return ask('PATCH', `${path}?fieldManager=teranode-operator&force=true`, object, 'application/apply-patch+yaml');
};

const ownedBy = ({ apiVersion, kind, metadata }) => [
  { apiVersion, kind, name: metadata.name, uid: metadata.uid, controller: true, blockOwnerDeletion: true },
];

// --- the operator

const isBroken = (image) => /:[^/]*broken/.test(image);

function deploymentOf(cluster, { name, flag, ports, replicas = 1 }, overrides) {
  const { spec } = cluster;
  const image = spec.image ?? overrides.image ?? '434394763103.dkr.ecr.eu-north-1.amazonaws.com/teranode-public';
  const probe = { httpGet: { path: '/health/readiness', port: 8000 }, initialDelaySeconds: 1, periodSeconds: 5 };
  const { nodeSelector, tolerations, affinity, serviceAccount: serviceAccountName } = overrides;
  return {
    replicas: overrides.replicas ?? replicas,
    selector: { matchLabels: { app: name } },
    strategy: overrides.strategy,
    template: {
      metadata: { labels: { app: name } },
      spec: {
        ...{ nodeSelector, tolerations, affinity, serviceAccountName },
        // Nothing pretends there (control_plane.sh).
        nodeName: isBroken(image) ? 'still' : undefined,
        imagePullSecrets: spec.imagePullSecrets,
        containers: [
          {
            ...{ name, image, imagePullPolicy: overrides.imagePullPolicy, resources: overrides.resources },
            command: overrides.command,
            args: overrides.args ?? [`-${flag}=1`],
            env: merged(overrides.env, spec.env),
            envFrom: [
              ...(overrides.envFrom ?? []),
              ...(spec.envFrom ?? []),
              { configMapRef: { name: spec.configMapName } },
            ],
            ports: [...ports, 8000, 9091].map((containerPort) => ({ containerPort })),
            readinessProbe: { ...probe, failureThreshold: 2, timeoutSeconds: 3 },
            livenessProbe: { ...probe, failureThreshold: 2, timeoutSeconds: 3 },
            volumeMounts: [{ name: 'shared', mountPath: '/data/' }, ...(overrides.volumeMounts ?? [])],
          },
        ],
        volumes: [
          { name: 'shared', persistentVolumeClaim: { claimName: 'cluster-storage' } },
          ...(overrides.volumes ?? []),
        ],
      },
    },
  };
}

/// Later variables win.
const merged = (...lists) => [
  ...new Map(lists.flatMap((list) => list ?? []).map((variable) => [variable.name, variable])).values(),
];

/// What a container with this environment sees.
async function environmentOf(namespace, { env, envFrom }) {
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

async function reconcile(cluster) {
  const { spec } = cluster;
  const { namespace, name: its } = cluster.metadata;
  const { storageClass = '', storageVolume, storageResources } = spec.sharedStorage;
  const claim = pathOf('v1', 'persistentvolumeclaims', namespace, 'cluster-storage');
  // Later changes of it would be refused, and the operator keeps silent about that.
  if (!(await ask('GET', claim))) {
    await apply({
      apiVersion: 'v1',
      kind: 'PersistentVolumeClaim',
      metadata: { name: 'cluster-storage', namespace, ownerReferences: ownedBy(cluster) },
      spec: {
        ...{ accessModes: ['ReadWriteMany'], storageClassName: storageClass, volumeName: storageVolume },
        resources: storageResources ?? { requests: { storage: '2400Gi' } },
      },
    });
  }
  const containers = {};
  const write = async ([field, service]) => {
    const kind = kindOf(field);
    const name = `${its}-${kind.toLowerCase()}`;
    if (!spec[field].enabled || spec.enabled === false) {
      await ask('DELETE', pathOf(group, pluralOf(kind), namespace, name));
      return;
    }
    const metadata = { name, namespace, ownerReferences: ownedBy(cluster) };
    const owner = await apply({ apiVersion: group, kind, metadata, spec: spec[field].spec });
    const own = { namespace, labels: { app: service.name }, ownerReferences: ownedBy(owner) };
    const deployment = deploymentOf(cluster, service, spec[field].spec.deploymentOverrides ?? {});
    await apply({ apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: service.name, ...own }, spec: deployment });
    if (service.ports.length > 0) {
      const ports = service.ports.map((port) => ({ name: `port-${port}`, port }));
      await apply({
        apiVersion: 'v1',
        kind: 'Service',
        metadata: { name: service.service ?? service.name, ...own },
        spec: { selector: { app: service.name }, ports },
      });
    }
    containers[service.flag] = deployment.template.spec.containers[0];
  };
  await Promise.all(Object.entries(services).map(write));
  await apply({
    apiVersion: 'networking.k8s.io/v1',
    kind: 'NetworkPolicy',
    metadata: { name: 'teranode', namespace, ownerReferences: ownedBy(cluster) },
    spec: { podSelector: {}, ingress: [{}] },
  });
  await play(namespace, containers);
}

/// It says that resources were written, not that a pod is ready.
async function report(cluster, error) {
  const { namespace, name, generation } = cluster.metadata;
  const condition = {
    type: 'Reconciled',
    status: error ? 'False' : 'True',
    reason: error ? 'ReconcileError' : 'ReconcileComplete',
    message: error?.message ?? 'Reconcile complete',
    observedGeneration: generation,
  };
  const { lastTransitionTime, ...last } = cluster.status?.conditions?.[0] ?? {};
  if (JSON.stringify(last) === JSON.stringify(condition)) return;
  const status = { conditions: [{ ...condition, lastTransitionTime: new Date().toISOString() }] };
  await ask('PATCH', `${pathOf(group, 'clusters', namespace, name)}/status`, { status }, 'application/merge-patch+json');
}

/// The namespaces that the operator watches: those of its chart's value, once its pod is ready.
async function watched() {
  const path = '/apis/apps/v1/deployments?labelSelector=app.kubernetes.io/name=teranode-operator';
  const ready = (await ask('GET', path)).items.filter(({ status }) => status.readyReplicas > 0);
  return ready.flatMap(({ spec }) => spec.template.spec.containers.at(-1).env[0].value.split(','));
}

/// When each Cluster was written last, and in which version.
const written = new Map();

async function operate() {
  const namespaces = await watched();
  const clusters = (await ask('GET', `/apis/${group}/clusters`))?.items ?? [];
  for (const cluster of clusters.filter(({ metadata }) => namespaces.includes(metadata.namespace))) {
    const { uid, generation, deletionTimestamp } = cluster.metadata;
    const last = written.get(uid);
    if (deletionTimestamp || (last?.generation === generation && Date.now() - last.at < 10000)) continue;
    try {
      await reconcile(cluster);
      written.set(uid, { generation, at: Date.now() });
      await report(cluster);
    } catch (error) {
      await report(cluster, error);
    }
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
const withPod = '#!/bin/bash\nset -a\n. ./pod\nset +a\n';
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
const kubeconfig = readFileSync(join(plane, 'kubeconfig'), 'utf8');
api = {
  server: /server: "([^"]+)"/.exec(kubeconfig)[1],
  token: /name: admin, user: {token: (\w+)/.exec(kubeconfig)[1],
  ca: readFileSync(join(plane, 'certificate.pem')),
};
writeFileSync(join(folder, 'ready'), `KUBECONFIG=${plane}/kubeconfig\n`);
async function keep(task) {
  for (; !isOver; await pause(0.5)) {
    await task().catch(({ message }) => isOver || console.error(`${task.name}: ${message}`));
  }
}
for (const task of [operate, provision, crash]) keep(task);
