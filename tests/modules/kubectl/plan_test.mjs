// Dry runs of kubectl and helm with the real tools. They share one control plane, which is slow to start.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { test } from 'node:test';

import { Project, cache, top } from '../../support/project.mjs';

const OLD_SECRET = 'old-value-4711-unknown';
const NEW_SECRET = 'new-value-0815-known';

const DEPLOYMENT = `apiVersion: apps/v1
kind: Deployment
metadata: {name: shop}
spec:
  replicas: 1
  selector: {matchLabels: {app: shop}}
  template:
    metadata: {labels: {app: shop}}
    spec:
      containers: [{name: shop, image: "IMAGE"}]
      volumes: [{name: files, configMap: {name: files, defaultMode: 0400}}]
`;

const CHART_EXTRAS = `apiVersion: v1
kind: Secret
metadata: {name: shop}
stringData: {greeting: {{ .Values.greeting | default "${OLD_SECRET}" }}}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: shop}
{{- if not .Values.slim }}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: extra}
{{- end }}
{{- if .Values.migrate }}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: migrate, annotations: {helm.sh/hook: pre-upgrade}}
{{- end }}
`;

const JOB = `apiVersion: batch/v1
kind: Job
metadata: {name: migrate}
spec: {template: {spec: {restartPolicy: Never, containers: [{name: migrate, image: "migrate:1"}]}}}
`;

const OWN_PREREQUISITES = `apiVersion: v1
kind: Namespace
metadata: {name: fresh}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: settings, namespace: fresh}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: widgets.example.test}
spec:
  group: example.test
  scope: Cluster
  names: {plural: widgets, kind: Widget}
  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]
---
apiVersion: example.test/v1
kind: Widget
metadata: {name: first}
`;

/** Plans a recipe with one step for each call, and returns the text and the exit code. */
async function plan(project, calls, context = 'admin') {
  const steps = calls.map((call, index) => `step('call ${index}', function() ${call} end)`);
  project.write(
    'recipe.lua',
    `local k = require('kubectl').cluster { context = '${context}', namespace = 'default' }
     local h = require('helm').cluster { context = '${context}', namespace = 'shop' }
     local hidden = secret('hidden', { env = 'HIDDEN' })
     ${steps.join('\n')}`,
  );
  const result = await project.runbook('plan', 'recipe.lua', '--exit-code');
  let shown = result.output;
  if (shown.includes('--verbose shows the content')) shown += (await project.runbook('plan', 'recipe.lua', '--verbose')).output;
  for (const secret of [OLD_SECRET, NEW_SECRET]) {
    for (const form of [secret, btoa(secret)]) assert.ok(!shown.includes(form), shown);
  }
  return result;
}

function expectPlan({ code, output }, exitCode, ...patterns) {
  assert.equal(code, exitCode, output);
  for (const pattern of patterns) assert.match(output, pattern);
}

/** Returns the state of everything that the plans below would change. */
async function snapshot(project) {
  const listed = await project.sh('kubectl get namespaces,crds,deployments,secrets,configmaps --all-namespaces -o json');
  return JSON.parse(listed)
    .items.filter(({ metadata }) => !metadata.namespace?.startsWith('kube-') && metadata.name !== 'kube-root-ca.crt')
    .map(({ kind, metadata, spec, data }) => ({ kind, name: metadata.name, labels: metadata.labels, spec, data }));
}

async function checkKubectl(t, project) {
  project.write('web.yaml', DEPLOYMENT.replace('IMAGE', 'web:1'));
  project.write('next.yaml', DEPLOYMENT.replace('IMAGE', 'web:2'));
  project.write('own.yaml', OWN_PREREQUISITES);
  await project.sh(`kubectl apply -f web.yaml; kubectl create secret generic login --from-literal=word=${OLD_SECRET}
    kubectl create configmap notes --from-literal=word=${OLD_SECRET}; kubectl rollout status deployment/shop`);
  const before = await snapshot(project);

  await t.test('calls that change nothing are unchanged, and port_forward executes', async () => {
    const result = await plan(project, [
      `assert(k:apply('web.yaml')[1].outcome == 'unchanged')`,
      `k:scale('deployment/shop', 1)`,
      `assert(not k:patch('deployment/shop', { spec = { replicas = 1 } }).changed)`,
      `assert(#k:delete('configmap/absent') == 0)`,
      `k:create_namespace('default')`,
      `k:label('deployment/shop', { absent = false })`,
      `k:rollout_status('deployment/shop')`,
      `assert(k:logs { 'deployment/shop', follow = true, until_line = 'hello' }.ended == 'line')`,
      `assert(require('http').get('http://' .. k:port_forward { 'deployment/shop', port = 80 }.address .. '/healthz'))`,
    ]);
    expectPlan(result, 0, /6 unchanged/);
  });

  await t.test('changes are shown without secrets, and waits look once', async () => {
    const result = await plan(project, [
      `k:apply('next.yaml')`,
      `k:apply { 'own.yaml', all_namespaces = true }`,
      `k:scale('deployment/shop', 3)`,
      `k:patch { 'deployment/shop', { { op = 'add', path = '/spec/paused', value = true } }, type = 'json' }`,
      `k:patch('configmap/notes', { data = { word = hidden } })`,
      `k:label('deployment/shop', { tier = 'front' })`,
      `k:create_secret { 'login', { word = hidden }, force_conflicts = true }`,
      `k:create_namespace('other')`,
      `k:delete('deployment/shop')`,
      `k:rollout_restart('deployment/shop')`,
      `k:wait { 'deployment/shop', deleted = true }`,
    ]);
    const lines = [/\+.*image: .*web:2/, /namespace\/fresh created/, /replicas: 1 -> 3/, /\+ +paused: true/, /\+ +tier: front/];
    const more = [/secret\/login.*not shown/, /deletes deployment.apps\/shop/, /rollout restart/, /would wait for/];
    expectPlan(result, 4, /10 to change/, ...lines, ...more);
  });

  await t.test('a new object takes one line, and a step continues after its wait', async () => {
    project.write('job.yaml', JOB);
    const result = await plan(project, [
      `k:apply 'job.yaml' k:wait { 'job/migrate', condition = 'Complete' } k:delete 'configmap/notes'`,
      `local count = k:get('deployment/shop').spec.replicas
       k:scale('deployment/shop', 0)
       k:wait { kind = 'pods', selector = 'app=shop', deleted = true }
       k:scale('deployment/shop', count)`,
    ]);
    expectPlan(result, 4, /^Deletes:\n {2}call 0: configmap\/notes\n\n/, /\n +creates job.batch\/migrate in default\n +wait /,
      /replicas: 1 -> 0\n +wait .*to be deleted.*\n +run .*--replicas=1/);
    assert.doesNotMatch(result.output, /restartPolicy|abandoned|incomplete/);
    expectPlan(await project.runbook('plan', 'recipe.lua', '--verbose'), 0, /\+ +restartPolicy: Never/);
  });

  await t.test('a missing permission is unknown, and a missing object is a failure', async () => {
    expectPlan(await plan(project, [`k:scale('deployment/shop', 3)`], 'nobody'), 5, /denied the dry run/);
    expectPlan(await plan(project, [`k:patch('deployment/absent', { spec = { replicas = 1 } })`]), 1, /not found/);
  });
  assert.deepEqual(await snapshot(project), before);
}

async function checkHelm(t, project) {
  const shop = createServer((request, response) => response.end('ok'));
  await new Promise((resolve) => shop.listen(0, '127.0.0.1', resolve));
  project.defer(() => shop.close());
  project.write('21_helm.lua', readFileSync(join(top, 'examples/21_helm.lua')));
  project.write('charts/shop/Chart.yaml', 'apiVersion: v2\nname: shop\nversion: 1.0.0\n');
  project.write('charts/shop/templates/shop.yaml', DEPLOYMENT.replace('IMAGE', '{{ .Values.image }}'));
  project.write('charts/shop/templates/extras.yaml', CHART_EXTRAS);
  await project.sh('kubectl create namespace shop');
  const example = ['21_helm.lua', '-p', 'context=admin', '-p', 'image=shop:1', '-p', `url=http://127.0.0.1:${shop.address().port}`];
  const planExample = () => project.runbook('plan', ...example, '--exit-code');

  await t.test('example 21 has nothing to do after a run', async () => {
    expectPlan(await planExample(), 4, /installs shop-1.0.0/, /creates secret\/shop/);
    expectPlan(await project.runbook('run', ...example), 0);
    expectPlan(await planExample(), 0, /1 unchanged/);
  });

  await t.test('an object that an upgrade deletes is listed first', async () => {
    const result = await plan(project, [`h:upgrade { 'shop', 'charts/shop', values = { image = 'shop:2', slim = true } }`]);
    expectPlan(result, 4, /^Deletes:\n {2}call 0: configmap\/extra in shop\n\n/, /\+.*image: .*shop:2/, /Includes 1 deletion/);
    assert.doesNotMatch(result.output, /-kind: ConfigMap/);
  });

  await t.test('example 21 shows a manual change, and a run reverts it', async () => {
    await project.sh('kubectl -n shop scale deployment/shop --replicas=3');
    const before = await snapshot(project);
    expectPlan(await planExample(), 4, /- +replicas: 3\n.*\+ +replicas: 1/);
    const result = await plan(project, [
      `h:upgrade { 'shop', 'charts/shop', values = { image = 'shop:1', migrate = true, greeting = hidden } }`,
      `assert(h:uninstall('shop').was_there)`,
      `h:uninstall('absent')`,
      `h:rollback('shop')`,
    ]);
    const lines = [/runs the hook pre-upgrade ConfigMap\/migrate/, /helm will reject/, /secret\/shop.*not shown/];
    expectPlan(result, 4, /3 to change, 1 to run/, /without them, there is nothing to do/, /deletes Deployment\/shop/, ...lines);
    assert.deepEqual(await snapshot(project), before);
    await assert.rejects(project.sh('helm -n shop upgrade shop charts/shop --set image=shop:1'), /conflict/);
    expectPlan(await project.runbook('run', ...example), 0);
    assert.equal(await project.sh(`kubectl -n shop get deployment/shop -o 'jsonpath={.spec.replicas}'`), '1');
  });
}

test('dry runs on a real control plane', async (t) => {
  const project = new Project(t, { PATH: `${join(cache, 'bin')}:${process.env.PATH}`, HIDDEN: NEW_SECRET });
  project.env.KUBECONFIG = project.path('kubeconfig');
  await project.serveReal('control_plane.sh');
  await checkHelm(t, project);
  await checkKubectl(t, project);
});
