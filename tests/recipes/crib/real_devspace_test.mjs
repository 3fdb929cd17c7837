// The recipes with the real devspace and helm, the README's pipeline and real API servers. The pods are simulated, and the
// Chainlink nodes are mocks. A node's keys last as long as its database pod. Part devspace_real.
import assert from 'node:assert/strict';
import { cpSync, existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import { installDevspace } from '../../modules/devspace/real_devspace.mjs';
import { top } from '../../support/paths.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { Installation } from '../upgrade.mjs';
import { readmePipelines, startKubernetes } from './kubernetes.mjs';
import { parameters, Project } from './project.mjs';

const mock = (name) => join(top, `tests/support/contracts/artifacts/${name}.bin`);
const UP = {
  image_tag: 'v7', node_list: 'nodes.txt', ocr3_bytecode_file: mock('OCR3Capability'), forwarder_bytecode_file: mock('KeystoneForwarder'),
};
const NAMES = ['node1', 'node2', 'node3', 'node4', 'node5'];
const run = (name, values) => ['run', `crib/${name}`, ...parameters({ context: 'admin', devspace_folder: 'crib', ...values })];
const deploy = (values) => run('deploy', { image_tag: 'v7', ...values });

function writeDevspaceProject(project) {
  const hosts = NAMES.map((name) => ({
    host: `\${DEVSPACE_NAMESPACE}-${name}.\${DEVSPACE_INGRESS_BASE_DOMAIN}`,
    http: { paths: [{ path: '/', backend: { service: { name: `app-${name}`, port: { number: 6688 } } } }] },
  }));
  const nodes = Object.fromEntries(NAMES.map((name) => [name, { image: '${runtime.images.app}' }]));
  const values = { chainlink: { nodes }, ingress: { hosts }, db: { image: 'postgres' }, rpc: '${KEYSTONE_ETH_WS_URL}' };
  project.write('crib/devspace.yaml', `version: v2beta1
name: chainlink
profiles: [{ name: keystone }]
images: { app: { image: '\${DEVSPACE_IMAGE}' } }
hooks: [{ events: ['after:deploy:app'], command: 'while [ -e hold ]; do touch held; sleep 1; done' }]
deployments: { app: { updateImageTags: false, helm: { chart: { name: ./chart }, values: ${JSON.stringify(values)} } } }
${readmePipelines()}  purge: kubectl delete namespace "$DEVSPACE_NAMESPACE" --wait=false
`);
  cpSync(join(top, 'tests/recipes/crib/chart'), join(project.cwd, 'crib/chart'), { recursive: true });
  project.write('crib/chart/values.yaml', 'ports: [6688, 6690]');
  project.write('db.yaml', 'helm: { values: { db: { image: postgres-15 } } }');
  project.write('mine.yaml', 'helm: { values: { prometheusMonitor: false } }');
}

/** Stops a command after helm has finished, while the pipeline's hook waits. */
async function interruptInHook(project, installation, args) {
  project.write('crib/hold', '');
  const started = project.start(installation.program, ...args, '--grace', '0s');
  await waitUntil(() => existsSync(join(project.cwd, 'crib/held')), { process: started, seconds: 300 });
  started.child.kill();
  await started.ended;
  for (const name of ['hold', 'held']) rmSync(join(project.cwd, 'crib', name));
}

/** Declares a test with a cluster, a project and an installation of the current version. */
function clusterTest(name, nodes, work) {
  test(name, async (t) => {
    const { env, kubectl } = await startKubernetes(t);
    const installation = new Installation(t);
    installation.installCurrent();
    installDevspace(installation.bin);
    await Project.with({ nodes, env: { ...env, PATH: `${installation.bin}:${env.PATH}` } }, (project) => {
      writeDevspaceProject(project);
      const get = (...words) => kubectl('--namespace=crib-test', 'get', ...words);
      const pods = (app) => get('pods', `--selector=app=${app}`, '--output=name').trim().split('\n');
      async function exits(expected, args) {
        const { code, output } = await project.start(installation.program, ...args).ended;
        assert.equal(code, expected, output);
        return output;
      }
      return work({ t, project, installation, get, pods, exits });
    });
  });
}

clusterTest('deploy and purge leave the current context and its cluster alone', 0, async ({ t, project, get, exits }) => {
  const other = await startKubernetes(t, { CONTROL_PLANE: 'api' });
  other.kubectl('create', 'namespace', 'crib-test');
  const kubeconfig = readFileSync(other.env.KUBECONFIG, 'utf8').replace(/: (admin|test)\b/g, ': other');
  project.write('other', kubeconfig);
  project.env.KUBECONFIG = `${join(project.cwd, 'other')}:${project.env.KUBECONFIG}`;
  await exits(0, deploy());
  await exits(0, [...run('purge', { new_namespace: 'crib-next', node_list: 'nodes.txt' }), '--approve', 'remove the cluster']);
  assert.equal(get('namespace/crib-test', '--ignore-not-found'), '');
  assert.equal(other.kubectl('get', 'namespace/crib-test', '--output=jsonpath={.status.phase}{.metadata.labels.network}'), 'Active');
  assert.equal(readFileSync(join(project.cwd, 'other'), 'utf8'), kubeconfig);
});

clusterTest('up deploys a corrected chart, and the nodes keep their funded keys', 5, async ({ project, get, pods, exits }) => {
  project.write('crib/chart/values.yaml', 'ports: [6688]');
  const [, advice] = (await exits(1, run('up', { ...UP, overrides: 'db.yaml' }))).match(/then run:\s+runbook (.*)/);
  const databases = pods('app-db');
  project.write('crib/chart/values.yaml', 'ports: [6688, 6690]');
  await exits(0, advice.split(' '));
  assert.notEqual((await project.sideEffects()).nodes[1].balance, '0x0');
  assert.match(get('configmap/app-node2-cm', '--output=json'), /ForwarderAddress/);

  const nodes = pods('app');
  for (const name of Object.keys(project.env)) {
    if (/^(KEYSTONE|CHAINLINK|DEVSPACE_I)/.test(name)) delete project.env[name];
  }
  await exits(0, deploy());
  assert.deepEqual([pods('app-db'), pods('app')], [databases, nodes]);
});

clusterTest('the nodes of the released version survive new values and a restart', 0, async ({ project, installation, pods, exits }) => {
  installation.installReleased();
  await exits(0, ['run', 'crib/preprovision']);
  await exits(0, deploy({ overrides: 'artefacts/crib-preprovision.yaml' }));
  const [databases, nodes] = [pods('app-db'), pods('app')];
  assert.equal(databases.length, 10);
  project.env.KEYSTONE_ETH_WS_URL = 'ws://127.0.0.1:1/another-api-key-0123456789';
  await interruptInHook(project, installation, deploy());
  await exits(0, ['cancel', '@last']);
  await interruptInHook(project, installation, deploy());

  installation.installCurrent();
  await exits(0, ['cancel', '@last']);
  await exits(0, deploy());
  const restarted = pods('app');
  assert.deepEqual(restarted.filter((pod) => nodes.includes(pod)), [], 'these pods have the old URL');
  await exits(0, deploy({ overrides: 'mine.yaml' }));
  assert.deepEqual([pods('app-db'), pods('app')], [databases, restarted]);
});
