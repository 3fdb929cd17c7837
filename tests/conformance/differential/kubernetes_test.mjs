// kubectl and Helm beside their modules, on a real API server. Each recipe deploys only if its diff reports a change.
import { test } from 'node:test';

import { configMap, manifestOf, startApiServer } from '../../modules/kubectl/api_server.mjs';
import { seed } from '../../support/random.mjs';
import { compareEdits } from './driver.mjs';
import { ROLLBACK_TOOLS } from './kubernetes_rollbacks.mjs';
import { readSchemas, schemaEdits } from './openapi.mjs';
import { SHARED_CASES, checkCases, compareRollbacks } from './rollbacks.mjs';

const pod = () => ({
  metadata: { labels: { app: 'web' } },
  spec: { containers: [{ name: 'web', image: 'web:1', args: ['a', 'b'], env: [{ name: 'A', value: '1' }, { name: 'B', value: '$(A)' }] }] },
});
const OBJECTS = {
  settings: configMap('settings', { mode: 'good' }),
  secret: { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'login' }, data: { word: btoa('first') } },
  service: { apiVersion: 'v1', kind: 'Service', metadata: { name: 'web' }, spec: { ports: [{ name: 'a', port: 80 }, { name: 'b', port: 90 }] } },
  deployment: { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'web' }, spec: { selector: { matchLabels: { app: 'web' } }, template: pod() } },
};

const failure = {
  name: 'a new label and an invalid port',
  apply({ settings, service }) {
    settings.metadata.labels = { partly: 'applied' };
    service.spec.ports = [{ port: 80000 }];
  },
};

// A field that the server drops changes only the last-applied annotation, which `kubectl diff` does not count.
const GENERATED = /^(uid|resourceVersion|creationTimestamp|generation|status|clusterIPs?|nodePort|healthCheckNodePort|.*\/last-applied-configuration)$/;

async function state(project) {
  const list = await project.sh(`kubectl get configmaps,secrets,services,deployments -n ${project.id} --selector 'owner!=helm' -o json`);
  return JSON.parse(list, (key, value) => (GENERATED.test(key) ? undefined : value)).items;
}

const serverSide = seed % 2 === 0;
const SUBJECTS = {
  [`kubectl apply --server-side=${serverSide}`]: {
    tool: 'kubectl',
    input: OBJECTS,
    command: `kubectl apply -f chart/templates --server-side=${serverSide}`,
    diff: `diff { 'chart/templates', server_side = ${serverSide} }`,
    deploy: `apply { 'chart/templates', server_side = ${serverSide} }`,
  },
  'helm upgrade': {
    tool: 'helm',
    input: { ...OBJECTS, hook: configMap('hook', { mode: 'good' }, { annotations: { 'helm.sh/hook': 'pre-install,pre-upgrade' } }) },
    command: 'helm upgrade --install app ./chart',
    diff: `diff { 'app', './chart' }`,
    deploy: `upgrade { 'app', './chart', wait = 'no' }`,
  },
};

for (const [name, { tool, input, command, diff, deploy }] of Object.entries(SUBJECTS)) {
  test(name, async (t) => {
    const newProject = await startApiServer(t);
    const [plain, module] = [await newProject(t), await newProject(t)];
    const schemas = await readSchemas(plain, ['api/v1', 'apis/apps/v1']);
    await compareEdits(t, {
      plain, module, input, failure, state,
      edits: Object.keys(input).flatMap((key) => schemaEdits(schemas, input, key)),
      write(project, objects) {
        project.write('chart/Chart.yaml', 'apiVersion: v2\nname: app\nversion: 1.0.0\n');
        project.write('chart/templates/all.yaml', manifestOf(Object.values(objects)));
      },
      direct: `${command} --namespace ${plain.id}`,
      // A diff that the server rejects is followed by the deployment, which may apply the other objects.
      recipe: `local cluster = require('${tool}').cluster { namespace = '${module.id}' }
        output { changed = step('deploy', function()
          local is_valid, diff = pcall(function() return cluster:${diff} end)
          local changed = not is_valid or diff.changed
          if changed then cluster:${deploy} end
          return changed
        end) }`,
    });
  });
}

const { kinds, newSubject, cases, applyCases } = ROLLBACK_TOOLS.kubectl;

test('rollbacks on Kubernetes', async (t) => {
  const newProject = await startApiServer(t, 'all');
  const subject = (serverSide) => async (owner) => newSubject(await newProject(owner), serverSide);
  await t.test('rollback sequences of kubectl', (inner) => compareRollbacks(inner, kinds, subject()));
  await t.test('rollback cases of kubectl', (inner) => checkCases(inner, { ...SHARED_CASES, ...cases }, subject()));
  for (const isServerSide of [false, true]) {
    await t.test(`rollback cases of kubectl apply --server-side=${isServerSide}`, (inner) => checkCases(inner, applyCases, subject(isServerSide)));
  }
});
