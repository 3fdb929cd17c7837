// Calls whose change would not hold, or would remove more than they name, on a real API server.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { waitUntil } from '../../support/wait.mjs';
import { configMap, manifestOf, startApiServer } from './api_server.mjs';
import { deployment } from './observed_cluster.mjs';

/** Runs or plans a recipe with one step. A success must print no warning. */
async function execute(project, code, body, { command = 'run', context = 'admin' } = {}) {
  project.write('r.lua', `local k = require('kubectl').cluster { context = '${context}', namespace = '${project.id}' }
    step('change', function() ${body} end)`);
  const output = (await project.exits(code, command, 'r.lua', ...(command === 'run' ? ['--fresh'] : []))).replace(/\s+/g, ' ');
  if (code === 0) assert.doesNotMatch(output, /warning:|note:/);
  return output;
}

async function failsInPlanAndRun(project, body, pattern) {
  for (const command of ['plan', 'run']) assert.match(await execute(project, 1, body, { command }), pattern);
}

const kubectl = (project, args) => project.sh(`kubectl -n ${project.id} ${args}`);
function apply(project, ...objects) {
  project.write('m.yaml', manifestOf(objects));
  return kubectl(project, 'apply -f m.yaml');
}

function definition(group, kind) {
  const versions = [{ name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: { type: 'object' } } }];
  const plural = `${kind.toLowerCase()}s`;
  const spec = { group, scope: 'Namespaced', names: { kind, plural }, versions };
  return { apiVersion: 'apiextensions.k8s.io/v1', kind: 'CustomResourceDefinition', metadata: { name: `${plural}.${group}` }, spec };
}
const custom = (group, kind, version = 'v1') => ({ apiVersion: `${group}/${version}`, kind, metadata: { name: 'one' } });
const HELD = { finalizers: ['example.test/hold'] };

const CASES = {
  async 'a patch with an unknown field changes nothing'(project) {
    await apply(project, deployment());
    const patch = (field) => `{ spec = { replicas = 2, template = { spec = { containers = { { name = 'web', ${field} = 'web:2' } } } } } }`;
    await failsInPlanAndRun(project, `k:patch('deployment/web', ${patch('imge')})`, /RB3106.*has no field "spec.template.spec.containers\[0\].imge"/);
    const operations = `{ { op = 'add', path = '/spec/replicas', value = 2 }, { op = 'add', path = '/spec/replica', value = 2 } }`;
    assert.match(await execute(project, 1, `k:patch { 'deployment/web', ${operations}, type = 'json' }`), /"spec.replica"; nothing was changed/);
    assert.equal(await kubectl(project, 'get deployment/web -o jsonpath={.metadata.generation}'), '1');
    await execute(project, 0, `assert(k:patch('deployment/web', ${patch('image')}).changed)`);
  },
  async 'a patch with a deprecation warning succeeds'(project) {
    await apply(project, deployment());
    await execute(project, 0, `k:patch('deployment/web', { spec = { template = { spec = { nodeSelector = { ['beta.kubernetes.io/os'] = 'linux' } } } } })`);
    assert.match(await project.exits(0, 'logs', '@last', 'change'), /deprecated/);
  },
  async 'applying an object that is being deleted fails until it is gone'(project) {
    const web = { ...deployment(), metadata: { name: 'web', ...HELD } };
    await apply(project, web, configMap('held', {}, HELD), { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'held', ...HELD } });
    await kubectl(project, 'delete -f m.yaml --wait=false');
    project.write('m.yaml', manifestOf([configMap('other', {}), web]));
    assert.match(await execute(project, 1, `k:apply 'm.yaml'`), /RB3111.*deployment.apps\/web is being deleted/);
    assert.equal(await kubectl(project, 'get configmap/other --ignore-not-found'), '');
    assert.match(await execute(project, 1, `k:create_secret('held', { a = 'b' })`), /RB3111/);
    project.write('m.yaml', manifestOf([configMap('held', {}, HELD)]));
    assert.match(await execute(project, 1, `k:apply { 'm.yaml', server_side = true }`), /RB3111/);
    await failsInPlanAndRun(project, `k:apply 'm.yaml'`, /RB3111.*"held" is being deleted/);
    await execute(project, 0, `k:patch { 'configmap/held', { { op = 'remove', path = '/metadata/finalizers' } }, type = 'json' }
      assert(k:apply('m.yaml')[1].outcome == 'created')`);
  },
  async 'a delete fails for an unknown kind only if its group exists and the manifests do not define it'(project) {
    const group = `${project.id}.test`;
    await apply(project, definition(group, 'Widget'), configMap('app', {}));
    await kubectl(project, `wait crd/widgets.${group} --for=condition=Established`);
    const write = (...objects) => project.write('m.yaml', manifestOf([configMap('app', {}), ...objects]));
    for (const object of [custom(group, 'Wigdet'), custom(group, 'Widget', 'v2'), custom('apps', 'Deploymnet')]) {
      write(object);
      await failsInPlanAndRun(project, `k:delete { file = 'm.yaml' }`, new RegExp(`RB3112.*no kind ${object.kind}`));
    }
    write(custom(group, 'Gadget'), definition(group, 'Gadget'), custom('removed.test', 'Thing'));
    await execute(project, 0, `assert(#k:delete { file = 'm.yaml' } == 1); assert(#k:delete { file = 'm.yaml' } == 0)`);
    const objects = JSON.stringify([custom('removed.test', 'Thing'), custom('removed.test', 'Other'), configMap('app', {})]);
    await apply(project, configMap('app', {}));
    await execute(project, 0, `assert(#k:delete { objects = require('json').decode [[${objects} ]] } == 1)`);
  },
  async 'an unavailable API fails only a delete of its own kinds'(project) {
    const spec = { group: 'down.test', version: 'v1', groupPriorityMinimum: 100, versionPriority: 100, service: { namespace: project.id, name: 'absent' } };
    await apply(project, { apiVersion: 'apiregistration.k8s.io/v1', kind: 'APIService', metadata: { name: 'v1.down.test' }, spec }, configMap('app', {}));
    try {
      await waitUntil(async () => (await project.sh('kubectl get --raw /apis')).includes('down.test/v1'));
      project.write('m.yaml', manifestOf([configMap('app', {}), custom('down.test', 'Thing')]));
      assert.match(await execute(project, 1, `k:delete { file = 'm.yaml' }`), /RB3112.*nothing was deleted/);
      project.write('m.yaml', manifestOf([configMap('app', {}), custom('removed.test', 'Thing')]));
      await execute(project, 0, `assert(#k:delete { file = 'm.yaml' } == 1)`);
    } finally {
      await kubectl(project, 'delete apiservice/v1.down.test');
    }
  },
  async 'create_secret removes keys only with replace'(project) {
    const data = async () => JSON.parse(await kubectl(project, 'get secret/db -o json')).data;
    await execute(project, 0, `k:create_secret('db', { user = 'a', password = 'old' }) k:create_secret('db', { user = 'a', password = 'new' })`);
    await failsInPlanAndRun(project, `k:create_secret('db', { token = 'b' })`, /RB3107.*secret\/db: password, user\. .*replace = true/);
    assert.deepEqual(await data(), { user: btoa('a'), password: btoa('new') });
    await execute(project, 0, `k:create_secret { 'db', { token = 'b' }, replace = true }`);
    assert.deepEqual(await data(), { token: btoa('b') });
  },
  async 'create_secret needs replace if it may not read the Secret'(project) {
    await kubectl(project, 'create role writer --verb=create,patch --resource=secrets');
    await kubectl(project, 'create rolebinding writer --role=writer --user=nobody');
    assert.match(await execute(project, 1, `k:create_secret('db', { a = 'b' })`, { context: 'nobody' }), /RB3103.*replace = true/);
    await execute(project, 0, `k:create_secret { 'db', { a = 'b' }, replace = true }`, { context: 'nobody' });
  },
};

test('ignored changes', async (t) => {
  const newProject = await startApiServer(t);
  for (const [name, check] of Object.entries(CASES)) await t.test(name, async (inner) => check(await newProject(inner)));
});
