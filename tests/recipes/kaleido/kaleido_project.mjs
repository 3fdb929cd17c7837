// What a user of kaleido-project has: its manifests, and the keys and files that quorum-tools made for five nodes of a
// network of docker. Written from the description of both.
import { createECDH, randomBytes } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

import { numbers } from './project.mjs';

const object = (kind, name, spec, apiVersion = 'v1') => ({ apiVersion, kind, metadata: { name }, spec });
const service = (name, clusterIP, app, ports) => object('Service', name, { clusterIP, selector: { app }, ports });

function set(name, app, serviceName, number, claim, containers) {
  const volume = `qdata-${number}`;
  const mounted = containers.map((one) => ({ ...one, volumeMounts: [{ name: volume, mountPath: '/qdata' }] }));
  const volumes = [{ name: volume, persistentVolumeClaim: { claimName: claim } }];
  const template = { metadata: { labels: { app } }, spec: { containers: mounted, volumes } };
  const spec = { selector: { matchLabels: { app } }, serviceName, replicas: 1, template };
  return object('StatefulSet', name, spec, 'apps/v1');
}

const kept = { accessModes: ['ReadWriteOnce'] };
const volume = (number, storageClassName) =>
  object('PersistentVolume', `qdata-${number}`, {
    ...kept,
    storageClassName,
    capacity: { storage: '5Gi' },
    hostPath: { path: `/data/qdata_${number}/` },
  });
const claim = (storageClassName) =>
  object('PersistentVolumeClaim', `${storageClassName}-pv-claim`, {
    ...kept,
    storageClassName,
    resources: { requests: { storage: '5Gi' } },
  });

const start = `start.sh --bootnode="enode://${'28'.repeat(64)}@10.96.0.100:30301" --raftInit  --networkid 2018`;
const node = (number) =>
  set(`node-set-${number}`, 'node', 'node-service', number, `node-${number}-pv-claim`, [
    { name: 'quorum', image: 'jpmorganchase/quorum:latest', command: ['/bin/sh'], args: ['-c', start] },
    { name: 'constellation', image: 'jpmorganchase/constellation:latest' },
  ]);

const manifests = {
  'bootnode_pv.yaml': [volume(0, 'bootnode')],
  'bootnode_pvc.yaml': [claim('bootnode')],
  'bootnode_statefulset.yaml': [
    service('bootnode-service', '10.96.0.100', 'bootnode', [{ name: 'discovery', port: 30301 }]),
    set('bootnode-set', 'bootnode', 'bootnode-service', 0, 'bootnode-pv-claim', [
      { name: 'bootnode', image: 'jpmorganchase/quorum:latest', command: ['/bin/sh'] },
    ]),
  ],
  'nodes_pv.yaml': numbers.map((number) => volume(number, `node-${number}`)),
  'nodes_pvc.yaml': numbers.map((number) => claim(`node-${number}`)),
  'node_statefulsets.yaml': [
    service('node-service', '10.96.0.99', 'node', [{ name: 'rpc', port: 8545 }]),
    ...numbers.map(node),
  ],
};

const page = `apiVersion: v1
kind: Service
metadata: {name: racecourse-service}
spec: {selector: {app: racecourse}, ports: [{port: 3000}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: racecourse-deployment}
spec:
  selector: {matchLabels: {app: racecourse}}
  template:
    metadata: {labels: {app: racecourse}}
    spec:
      containers:
      - name: racecourse
        image: test/racecourse:latest
        ports:
        - containerPort: 3000
          containerPort: 443
`;

const ingress = `apiVersion: extensions/v1beta1
kind: Ingress
metadata:
  name: racecourse-ingress
  annotations: {nginx.ingress.kubernetes.io/rewrite-target: /}
spec:
  backend: {serviceName: racecourse-service, servicePort: 3000}
  rules:
  - http: {paths: [{path: /, backend: {serviceName: racecourse-service, servicePort: 3000}}]}
`;

function write(path, content) {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, typeof content === 'string' ? content : JSON.stringify(content));
}

/// Writes the folders `project` and `tmp`.
export function writeKaleidoProject(folder) {
  for (const [name, objects] of Object.entries(manifests)) {
    write(join(folder, 'project', name), objects.map((one) => JSON.stringify(one)).join('\n---\n'));
  }
  write(join(folder, 'project/racecourse_deployment.yaml'), page);
  write(join(folder, 'project/racecourse_ingress.yaml'), ingress);

  const keys = [0, ...numbers].map(() => createECDH('secp256k1'));
  const ids = keys.map((key) => key.generateKeys('hex').slice(2));
  const accounts = keys.map(() => randomBytes(20).toString('hex'));
  const enodes = numbers.map((n) => `enode://${ids[n]}@172.13.0.${2 * n + 1}:30303?discport=0&raftport=50400`);
  const nodekey = (n) => keys[n].getPrivateKey('hex').padStart(64, '0');
  const forks = Object.fromEntries(['homestead', 'byzantium', 'eip150', 'eip155', 'eip158'].map((n) => [`${n}Block`, 0]));
  const genesis = {
    alloc: Object.fromEntries(numbers.map((n) => [`0x${accounts[n]}`, { balance: `1${'0'.repeat(27)}` }])),
    config: { ...forks, chainId: 3543006677, isQuorum: true },
    gasLimit: '0x2FEFD800',
  };
  write(join(folder, 'tmp/qdata_0/nodekey'), nodekey(0));
  for (const n of numbers) {
    const own = join(folder, `tmp/qdata_${n}`);
    write(join(own, 'ethereum/nodekey'), nodekey(n));
    write(join(own, 'ethereum/passwords.txt'), '');
    write(join(own, 'ethereum/genesis.json'), genesis);
    write(join(own, 'ethereum/static-nodes.json'), enodes);
    write(join(own, 'ethereum/permissioned-nodes.json'), enodes);
    write(join(own, `ethereum/keystore/UTC--2018-01-01T00-00-00.0Z--${accounts[n]}`), '{}');
    write(join(own, 'constellation/tm.conf'), `url = "http://172.13.0.${2 * n}:9000/"\n`);
  }
  return ids[0];
}
