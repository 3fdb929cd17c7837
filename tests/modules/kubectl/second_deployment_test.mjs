// kubectl and helm on objects that already exist, and in runs that the last release started, against a real API server.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';

import { cache, runbook } from '../../support/project.mjs';
import { releasedProgram } from '../../support/released.mjs';
import { sampled } from '../../support/share.mjs';
import { configMap, manifestOf, startApiServer } from './api_server.mjs';

function writeRecipe(project, ...bodies) {
  const steps = bodies.map((body, i) => `step('call ${i}', function() ${body} end)`).join('\n');
  const handle = (name, module) => (steps.includes(`${name}:`) ? `local ${name} = require('${module}').cluster { namespace = '${project.id}' }` : '');
  project.write('r.lua', [handle('k', 'kubectl'), handle('h', 'helm'), steps].join('\n'));
}

async function run(project, code, ...bodies) {
  writeRecipe(project, ...bodies);
  return (await project.exits(code, 'run', '--fresh', 'r.lua')).replace(/\s+/g, ' ');
}

const everywhere = (call) => `k:${call} { file = 'm.yaml', all_namespaces = true }`;
const [APPLY, DELETE] = [everywhere('apply'), everywhere('delete')];
const UPGRADE = `h:upgrade { 'app', './chart', wait = 'no' }`;

/** Writes two ConfigMaps with the project's ID as their name. Only the second has a namespace. */
const writeManifest = (project, namespace = 'kube-public') =>
  project.write('m.yaml', manifestOf([configMap(project.id, { v: 'new' }), configMap(project.id, { v: 'new' }, { namespace })]));
const createIn = (project, namespace) => project.sh(`kubectl create configmap ${project.id} -n ${namespace} --from-literal v=old`);

async function expectValues(project, expected) {
  const { items } = JSON.parse(await project.sh(`kubectl get configmaps -A --field-selector metadata.name=${project.id} -o json`));
  assert.equal(items.map(({ metadata, data }) => `${metadata.namespace.replace(project.id, 'own')}=${data.v}`).join(' '), expected);
}

function writeChart(project, template, version = '1.0.0') {
  project.write('chart/Chart.yaml', `apiVersion: v2\nname: app\nversion: ${version}\n`);
  project.write('chart/templates/all.yaml', template);
}
const SETTINGS = 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: settings}\n';
const hook = (event, v) => manifestOf([configMap('hook', { v }, { annotations: { 'helm.sh/hook': event } })]);
const revisionHook = (v) => SETTINGS + hook('pre-delete', `${v}{{ .Release.Revision }}`);

/** After an install of `before`, helm.diff of `after` must have this text, and the plan must agree. */
const helmDiff = (before, after, text, version) => async (project) => {
  writeChart(project, before);
  await project.sh(`helm install app ./chart -n ${project.id}`);
  writeChart(project, after, version);
  await run(project, 0, `local diff = h:diff { 'app', './chart' }; assert(diff.changed == ${text !== ''} and diff.text == [[${text}]], diff.text)`);
  writeRecipe(project, UPGRADE);
  await project.exits(text ? 4 : 0, 'plan', '--exit-code', 'r.lua');
};

const [REVISION, IMAGE] = ['{{ $.Release.Revision }}', '{{ include "image" $ }}'];
const SUBCHART = 'charts/db/templates/hooks.yaml';
const namedHook = (name, data) =>
  `---\napiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: ${name}\n  annotations: {helm.sh/hook: pre-upgrade}\ndata:\n  ${data}\n`;

/** helm.diff must report these hooks only after the library chart's IMAGE has changed. */
const libraryChange = (hooks, file = 'templates/hooks.yaml') => async (project) => {
  const writeLibrary = (image) => project.write('chart/charts/lib/templates/_image.tpl', `{{ define "image" }}${image}{{ end }}{{ define "job" }}migrate-{{ .Release.Revision }}{{ end }}`);
  const expectChanged = (changed) => run(project, 0, `assert(h:diff { 'app', './chart' }.changed == ${changed})`);
  writeChart(project, SETTINGS);
  project.write('chart/charts/db/Chart.yaml', 'apiVersion: v2\nname: db\nversion: 1.0.0\n');
  project.write(`chart/${file}`, hooks);
  project.write('chart/charts/lib/Chart.yaml', 'apiVersion: v2\nname: lib\ntype: library\nversion: 1.0.0\n');
  writeLibrary('migrate:1');
  await project.sh(`helm install app ./chart -n ${project.id}`);
  await expectChanged(false);
  writeLibrary('migrate:2');
  await expectChanged(true);
};

/** Runs the recipe with the last release, which is killed when the tool has finished a command with this argument. */
async function killReleaseAfter(project, tool, argument, ...flags) {
  project.install(tool, `'${join(cache, 'bin', tool)}' "$@" || exit
    case " $* " in *' ${argument}'*) [ -e killed ] || { touch killed; kill -9 $PPID; } ;; esac`);
  const { code, output } = await project.start(releasedProgram, 'run', 'r.lua', ...flags).ended;
  assert.ok(code !== 0 && project.exists('killed'), output);
}

/** Creates a Deployment of web:1, whose status says that a ReplicaSet of `image` has timed out. */
async function createLateDeployment(project, image) {
  const workload = (kind, tag) => ({
    apiVersion: 'apps/v1', kind, metadata: { name: 'web', namespace: project.id },
    spec: { selector: { matchLabels: { app: 'web' } }, template: { metadata: { labels: { app: 'web' } }, spec: { containers: [{ name: 'web', image: tag }] } } },
  });
  const late = { type: 'Progressing', status: 'False', reason: 'ProgressDeadlineExceeded', message: 'ReplicaSet "web" has timed out progressing.' };
  project.write('m.yaml', manifestOf([workload('Deployment', 'web:1'), workload('ReplicaSet', image)]));
  project.write('status.json', JSON.stringify({ status: { observedGeneration: 1, conditions: [late] } }));
  await project.sh(`kubectl create -f m.yaml; kubectl patch deployment/web -n ${project.id} --subresource status --patch-file status.json`);
}

const CASES = {
  async 'all_namespaces keeps the namespace of the handle as the default'(project) {
    writeManifest(project);
    await run(project, 0, APPLY);
    await createIn(project, 'default');
    await expectValues(project, 'default=old kube-public=new own=new');
    await project.exits(0, 'plan', '--exit-code', 'r.lua');
    await run(project, 1, `assert(not ${everywhere('diff')}.changed)`, `${DELETE}; assert(require('fs').exists 'fixed')`);
    project.write('fixed', '');
    await project.exits(0, 'resume');
    await expectValues(project, 'default=old');
  },
  async 'an object that exists only in the namespace of the context fails the call'(project) {
    writeManifest(project);
    await createIn(project, 'default');
    for (const call of [DELETE, APPLY]) assert.match(await run(project, 1, call), new RegExp(`RB3106.*"default".*"${project.id}"`));
    await expectValues(project, 'default=old');
    project.write('m.yaml', manifestOf([configMap(project.id, { v: 'new' }, { namespace: project.id })]));
    await project.exits(0, 'resume', '@last');
    await expectValues(project, 'default=old own=new');
  },
  async 'an unknown kind does not hide an object in the namespace of the context'(project) {
    project.write('m.yaml', manifestOf([{ apiVersion: 'absent.test/v1', kind: 'Absent', metadata: { name: 'a' } }, configMap(project.id, { v: 'new' })]));
    await createIn(project, 'default');
    const objects = `{ apiVersion = 'absent.test/v1', kind = 'Absent', metadata = { name = 'a' } },
      { apiVersion = 'v1', kind = 'ConfigMap', metadata = { name = '${project.id}' } }`;
    project.write('dir/m.yaml', project.read('m.yaml'));
    const others = [`k:apply { objects = { ${objects} }, all_namespaces = true }`, "k:apply { file = 'dir', all_namespaces = true }"];
    for (const call of [APPLY, ...others]) assert.match(await run(project, 1, call), /RB3106/);
    await expectValues(project, 'default=old');
  },
  async 'all_namespaces works in a project whose path has a colon'(project) {
    writeManifest(project);
    writeRecipe(project, APPLY);
    await project.sh(`mkdir -p 10:30/.runbook; mv r.lua m.yaml 10:30; cd 10:30; '${runbook}' run r.lua`);
    await expectValues(project, 'kube-public=new own=new');
  },
  async 'a manifest may name the namespace of the context'(project) {
    writeManifest(project, 'default');
    await createIn(project, 'default');
    assert.doesNotMatch(await run(project, 0, APPLY), /warning/);
    await expectValues(project, 'default=new own=new');
  },
  async 'all_namespaces needs no access to the namespace of the context'(project) {
    project.write('m.yaml', manifestOf([configMap(project.id, { v: 'new' })]));
    await project.sh(`kubectl create rolebinding all -n ${project.id} --clusterrole cluster-admin --user nobody; kubectl config use-context nobody`);
    assert.doesNotMatch(await run(project, 0, APPLY, `assert(k:get 'configmap/${project.id}')`), /warning/);
  },
  async 'a wait in all namespaces reads each object in its own'(project) {
    await project.sh(`kubectl create serviceaccount web -n kube-public; kubectl label serviceaccount/web -n kube-public id=${project.id}`);
    await run(project, 0, `k:wait { kind = 'sa', selector = 'id=${project.id}', all_namespaces = true, jsonpath = '.metadata.name', timeout = '1ms' }`);
  },
  async 'rollout_status waits despite the deadline of an earlier rollout'(project) {
    await createLateDeployment(project, 'web:2');
    assert.match(await run(project, 1, `k:rollout_status { 'deployment/web', timeout = '1ms' }`), /RB3109.*has not made progress yet/);
  },
  async 'rollout_status fails at the deadline of the current rollout'(project) {
    await createLateDeployment(project, 'web:1');
    assert.match(await run(project, 1, `k:rollout_status 'deployment/web'`), /RB3110.*exceeded its progress deadline/);
  },
  'helm: the last value of a repeated key wins':
    helmDiff(`${SETTINGS}data: {v: a, v: b}`, `${SETTINGS}data: {v: a, v: c}`, '~ ConfigMap/settings data.v: "b" → "c"'),
  'helm: comments and formatting are no change': helmDiff(`${SETTINGS}data: {v: a}`, `# note\n${SETTINGS}data:\n  v: "a"`, ''),
  'helm: install and test hooks are no change': helmDiff(SETTINGS + hook('pre-install,test', 'a'), SETTINGS + hook('pre-install,test', 'b'), ''),
  'helm: a delete hook is a change': helmDiff(SETTINGS + hook('pre-delete', 'a'), SETTINGS + hook('pre-delete', 'b'), '~ the hook ConfigMap/hook changes'),
  'helm: the revision in an unchanged hook is no change': helmDiff(revisionHook('a'), revisionHook('a'), ''),
  "helm: the revision in a hook's name does not hide a changed library chart": libraryChange(namedHook(`migrate-${REVISION}`, `image: ${IMAGE}`)),
  'helm: a varying line does not hide a change of a line with the same key': libraryChange(namedHook(`{{ .Release.Name }}-${REVISION}`, `name: ${IMAGE}`)),
  'helm: a varying value does not hide a change on its own line': libraryChange(namedHook('migrate', `args: ${IMAGE} {{ randAlphaNum 8 }}`)),
  'helm: varying hooks in a loop are no change': libraryChange(`{{ range list "a" "b" }}\n${namedHook(`{{ . }}-${REVISION}`, `id: id-{{ uuidv4 }}\n  image: ${IMAGE}`)}{{ end }}`),
  "helm: the revision in a subchart's hook is no change": libraryChange(SETTINGS.replace('settings', 'db') + namedHook(`migrate-${REVISION}`, `image: ${IMAGE}`), SUBCHART),
  'helm: the revision in an included name is no change': libraryChange(namedHook('{{ include "job" . }}', `image: ${IMAGE}`)),
  "helm: random values and times in a subchart's hook are no change": libraryChange(namedHook('migrate-{{ now | unixEpoch }}',
    `id: {{ uuidv4 }} ${IMAGE} {{ now | date "2006-01-02T15:04:05" }}\n  key: {{ randBytes 300 }}`), SUBCHART),
  async "helm: a subchart's hook that is named by revision runs once, also after a rollback"(project) {
    const deploy = () => run(project, 0, `if h:diff { 'app', './chart' }.changed then ${UPGRADE} end`);
    const revisions = async () => JSON.parse(await project.sh(`helm history app -n ${project.id} -o json`)).length;
    writeChart(project, SETTINGS);
    project.write('chart/charts/db/Chart.yaml', 'apiVersion: v2\nname: db\nversion: 1.0.0\n');
    project.write(`chart/${SUBCHART}`, namedHook(`migrate-${REVISION}`, 'v: a'));
    await deploy();
    await deploy();
    assert.equal(await revisions(), 1);
    project.write(`chart/${SUBCHART}`, namedHook(`upgrade-${REVISION}`, 'v: a'));
    await deploy();
    await deploy();
    assert.equal(await revisions(), 2);
    await project.sh(`helm rollback app 2 -n ${project.id}`);
    await deploy();
    assert.equal(await revisions(), 3);
  },
  'helm: the revision in a hook does not hide its edit': helmDiff(revisionHook('a'), revisionHook('b'), '~ the hook ConfigMap/hook changes'),
  'helm: a chart version is a change': helmDiff(SETTINGS, SETTINGS, '~ chart: app-1.0.0 -> app-1.1.0', '1.1.0'),
  async 'helm: a label of a CRD is a change only with the crds option'(project) {
    const group = `${project.id}.test`;
    const versions = [{ name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: { type: 'object' } } }];
    const writeCrd = (labels) => project.write('chart/crds/all.yaml', manifestOf([{
      apiVersion: 'apiextensions.k8s.io/v1', kind: 'CustomResourceDefinition', metadata: { name: `widgets.${group}`, labels },
      spec: { group, scope: 'Cluster', names: { kind: 'Widget', plural: 'widgets' }, versions },
    }]));
    const changed = (crds) => `h:diff { 'app', './chart', crds = ${crds} }.changed`;
    writeChart(project, SETTINGS);
    writeCrd({});
    await run(project, 0, UPGRADE, `assert(not ${changed(true)})`);
    writeCrd({ team: 'web' });
    await run(project, 0, `assert(${changed(true)})`, `assert(not ${changed(false)})`);
  },
  async 'an interrupted apply of the last release keeps its namespace in all later sessions'(project) {
    writeManifest(project);
    writeRecipe(project, APPLY, `assert(require('fs').exists 'fixed'); ${DELETE}`);
    await killReleaseAfter(project, 'kubectl', 'apply');
    await project.exits(1, 'resume');
    await expectValues(project, 'kube-public=new own=new');
    project.write('fixed', '');
    await project.exits(0, 'resume');
    await expectValues(project, '');
  },
  async 'an interrupted upgrade of the last release keeps its approval, and is not repeated'(project) {
    writeChart(project, SETTINGS + hook('pre-install,pre-upgrade', 'a'));
    writeRecipe(project, UPGRADE);
    project.write('r.lua', project.read('r.lua').replace('step(', `gate('review', { text = step('diff', function() return h:diff { 'app', './chart' }.text end) })\nstep(`));
    await killReleaseAfter(project, 'helm', '--labels', '--approve', 'review');
    await project.exits(0, 'resume');
    assert.deepEqual(JSON.parse(await project.sh(`helm history app -n ${project.id} -o json`)).map(({ status }) => status), ['deployed']);
  },
};

test('second deployments', async (t) => {
  const newProject = await startApiServer(t);
  const selected = Object.entries(CASES).filter(([name]) => name.match(process.env.CONFORMANCE_CASES ?? ''));
  for (const [name, check] of sampled(selected)) await t.test(name, async (t) => check(await newProject(t)));
});
