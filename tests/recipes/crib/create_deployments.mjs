// A fake of devspace's pipeline command create_deployments, and of CRIB's chart. It prints the Kubernetes objects.
// As in devspace, --from-file merges maps and replaces everything else, and --set applies after all files.
import { execFileSync } from 'node:child_process';
import { parseArgs } from 'node:util';

const { DEVSPACE_IMAGE, DEVSPACE_NAMESPACE, DEVSPACE_INGRESS_BASE_DOMAIN, KEYSTONE_ETH_HTTP_URL, KEYSTONE_ETH_WS_URL } = process.env;
const NAMES = ['node1', 'node2', 'node3', 'node4', 'node5'];
const VARIABLES = { DEVSPACE_NAMESPACE, DEVSPACE_INGRESS_BASE_DOMAIN, 'runtime.images.app': `${DEVSPACE_IMAGE}:built` };

function helmValues(files, assignments) {
  const nodes = Object.fromEntries(NAMES.map((name) => [name, { image: '${runtime.images.app}' }]));
  const hosts = NAMES.map((name) => ({
    host: `${DEVSPACE_NAMESPACE}-${name}.${DEVSPACE_INGRESS_BASE_DOMAIN}`,
    http: { paths: [{ path: '/', backend: { service: { name: `app-${name}`, port: { number: 6688 } } } }] },
  }));
  let text = JSON.stringify({ apiVersion: 'v1', kind: 'Values', helm: { values: { chainlink: { nodes }, ingress: { hosts } } } });
  for (const file of files) {
    const args = ['patch', '--local', '--filename=-', '--type=merge', `--patch-file=${file}`, '--output=json'];
    text = execFileSync('kubectl', args, { input: text, encoding: 'utf8' });
  }
  const config = JSON.parse(text.replace(/\$\{(.+?)\}/g, (_, name) => VARIABLES[name]));
  for (const assignment of assignments) {
    const [path, value] = assignment.split('=');
    const keys = path.split('.');
    keys.slice(0, -1).reduce((object, key) => (object[key] ??= {}), config)[keys.at(-1)] = value;
  }
  return config.helm.values;
}

function deployment(name, labels, image, configMap) {
  const template = { metadata: { labels }, spec: { containers: [{ name: 'main', image }], volumes: [{ name: 'config', configMap }] } };
  const spec = { strategy: { type: 'Recreate' }, selector: { matchLabels: labels }, template };
  return { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name }, spec };
}

/// The database has no volume for its data, and mounts its node's ConfigMap.
function nodeObjects([name, { image, overridesToml = '' }], db) {
  const metadata = { name: `app-${name}` };
  const configMap = { name: `app-${name}-cm` };
  const ports = [{ name: 'api', port: 6688 }, { name: 'p2p', port: 6690 }, { name: 'capabilities', port: 6691 }];
  const data = {
    apicredentials: 'admin@chain.link\nlong-password-of-a-node\n',
    rpc: `WSURL = '${KEYSTONE_ETH_WS_URL}'\nHTTPURL = '${KEYSTONE_ETH_HTTP_URL}'`,
    overrides: overridesToml,
  };
  return [
    { apiVersion: 'v1', kind: 'ConfigMap', metadata: configMap, data },
    deployment(name === 'node1' ? 'app-node1-bootstrap' : `app-${name}`, { app: 'app', instance: name }, image, configMap),
    deployment(`app-${name}-db`, { app: 'app-db', instance: `${name}-db` }, db?.image ?? 'postgres', configMap),
    { apiVersion: 'v1', kind: 'Service', metadata, spec: { selector: { instance: name }, ports } },
  ];
}

const repeated = { type: 'string', multiple: true };
const flags = parseArgs({ options: { 'from-file': repeated, set: repeated }, allowPositionals: true }).values;
const { chainlink, db, ingress } = helmValues(flags['from-file'] ?? [], flags.set ?? []);
for (const rule of ingress.hosts) rule.http.paths[0].pathType = 'Prefix';
const items = [
  ...Object.entries(chainlink.nodes).flatMap((node) => nodeObjects(node, db)),
  { apiVersion: 'networking.k8s.io/v1', kind: 'Ingress', metadata: { name: 'app' }, spec: { rules: ingress.hosts } },
];
for (const item of items) item.metadata = { ...item.metadata, labels: { release: 'app', ...item.spec?.template?.metadata.labels } };
console.log(JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
