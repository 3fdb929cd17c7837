// A fake of Teranode's operator v0.2.4, including the defects that README.md lists.
import { apply, ask, pathOf, pluralOf } from './api.mjs';

export const group = 'teranode.bsvblockchain.org/v1alpha1';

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

const ownedBy = ({ apiVersion, kind, metadata }) => [
  { apiVersion, kind, name: metadata.name, uid: metadata.uid, controller: true, blockOwnerDeletion: true },
];

export const isBroken = (image) => /:[^/]*broken/.test(image);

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
            env: [...(overrides.env ?? []), ...(spec.env ?? [])],
            envFrom: [...(overrides.envFrom ?? []), { configMapRef: { name: spec.configMapName } }, ...(spec.envFrom ?? [])],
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

const isEnabled = ({ spec }, field) => spec[field].enabled && spec.enabled !== false;
const resourceName = (cluster, field) => `${cluster.metadata.name}-${field.toLowerCase()}`;
const resourcePath = (cluster, field) => pathOf(group, pluralOf(field), cluster.metadata.namespace, resourceName(cluster, field));

/// The containers that a Cluster asks for, by the flags of their services.
export function containersOf(cluster) {
  const containers = {};
  for (const [field, service] of Object.entries(services)) {
    if (!isEnabled(cluster, field)) continue;
    const { template } = deploymentOf(cluster, service, cluster.spec[field].spec.deploymentOverrides ?? {});
    containers[service.flag] = template.spec.containers[0];
  }
  return containers;
}

/// For these services, an empty `env` leaves the resource's list unchanged.
const MERGED = ['asset', 'propagation', 'rpc', 'subtreeValidator'];

async function writeResource(cluster, field) {
  const spec = { ...cluster.spec[field].spec };
  if (MERGED.includes(field) && !spec.deploymentOverrides?.env?.length) {
    const existing = await ask('GET', resourcePath(cluster, field));
    spec.deploymentOverrides = { ...spec.deploymentOverrides, env: existing?.spec.deploymentOverrides?.env };
  }
  const metadata = { name: resourceName(cluster, field), namespace: cluster.metadata.namespace, ownerReferences: ownedBy(cluster) };
  return apply({ apiVersion: group, kind: kindOf(field), metadata, spec });
}

/// The propagation Deployment keeps its variables, even if a new resource adopts it, and gets those of its resource once more.
async function writeDeployment(metadata, spec) {
  const path = pathOf('apps/v1', 'deployments', metadata.namespace, metadata.name);
  const existing = metadata.name === 'propagation' && (await ask('GET', path));
  if (!existing) return apply({ apiVersion: 'apps/v1', kind: 'Deployment', metadata, spec });
  spec.template.spec.containers[0].env.unshift(...(existing.spec.template.spec.containers[0].env ?? []));
  const patch = [
    { op: 'replace', path: '/metadata/ownerReferences', value: metadata.ownerReferences },
    { op: 'replace', path: '/spec', value: spec },
  ];
  return ask('PATCH', path, patch, 'application/json-patch+json');
}

/// The resource version from which each Deployment was last written, by the UID of its resource.
const deployed = new Map();

async function reconcileService(cluster, field) {
  if (!isEnabled(cluster, field)) {
    await ask('DELETE', resourcePath(cluster, field));
    return;
  }
  const service = services[field];
  const resource = await writeResource(cluster, field);
  const { uid, resourceVersion, namespace } = resource.metadata;
  if (field === 'rpc' && deployed.get(uid) === resourceVersion) return;
  const metadata = { name: service.name, namespace, labels: { app: service.name }, ownerReferences: ownedBy(resource) };
  await writeDeployment(metadata, deploymentOf(cluster, service, resource.spec.deploymentOverrides ?? {}));
  if (service.ports.length > 0) {
    await apply({
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { ...metadata, name: service.service ?? service.name },
      spec: { selector: { app: service.name }, ports: service.ports.map((port) => ({ name: `port-${port}`, port })) },
    });
  }
  deployed.set(uid, resourceVersion);
}

async function reconcile(cluster) {
  const { spec } = cluster;
  const { namespace } = cluster.metadata;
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
  await Promise.all(Object.keys(services).map((field) => reconcileService(cluster, field)));
  await apply({
    apiVersion: 'networking.k8s.io/v1',
    kind: 'NetworkPolicy',
    metadata: { name: 'teranode', namespace, ownerReferences: ownedBy(cluster) },
    spec: { podSelector: {}, ingress: [{}] },
  });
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
  const last = cluster.status?.conditions?.[0] ?? {};
  if (Object.keys(condition).every((key) => last[key] === condition[key])) return;
  const status = { conditions: [{ ...condition, lastTransitionTime: new Date().toISOString() }] };
  await ask('PATCH', `${pathOf(group, 'clusters', namespace, name)}/status`, { status }, 'application/merge-patch+json');
}

/// When each Cluster was last reconciled, and at which version.
const written = new Map();

/// Reconciles a Cluster if it, its rpc resource or its propagation resource has changed, and otherwise every ten seconds.
export async function reconcileIfDue(cluster) {
  const { uid, generation } = cluster.metadata;
  const [rpc, propagation] = await Promise.all(['rpc', 'propagation'].map((field) => ask('GET', resourcePath(cluster, field))));
  const version = JSON.stringify([generation, rpc?.metadata.annotations, propagation?.metadata.uid]);
  const last = written.get(uid);
  if (last?.version === version && Date.now() - last.at < 10000) return;
  try {
    await reconcile(cluster);
    written.set(uid, { version, at: Date.now() });
    await report(cluster);
  } catch (error) {
    await report(cluster, error);
  }
}
