// create_secret on existing Secrets, new custom types, stuck StatefulSets, and plans of kustomize directories, with a real API server.
import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';

import { Project, cache } from '../../support/project.mjs';

const base64 = (text) => Buffer.from(text).toString('base64');

test('updates', async (t) => {
  const project = new Project(t, { PATH: `${join(cache, 'bin')}:${process.env.PATH}`, CONTROL_PLANE: 'api' });
  await project.serveReal('control_plane.sh');
  project.env.KUBECONFIG = project.path('kubeconfig');
  // An unfinished run of a failed subtest would block the runs of the later ones.
  t.beforeEach(() => rmSync(project.path('.runbook'), { recursive: true, force: true }));
  const write = (body) => project.write('r.lua', `local k = require('kubectl').cluster { context = 'admin', namespace = 'default' }
step('change', function() ${body} end)`);
  const live = async (name) => JSON.parse(await project.sh(`kubectl get secret ${name} -o json`));
  const applySecret = (name, content) => {
    const metadata = { name, labels: { team: 'a', age: 'old' } };
    project.write('secret.json', JSON.stringify({ apiVersion: 'v1', kind: 'Secret', metadata, ...content }));
    return project.sh('kubectl apply -f secret.json');
  };

  await t.test('apply waits for a CustomResourceDefinition among its manifests', async () => {
    const versions = [{ name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: { type: 'object' } } }];
    const spec = { group: 'example.com', scope: 'Namespaced', names: { kind: 'Widget', plural: 'widgets' }, versions };
    const definition = { apiVersion: 'apiextensions.k8s.io/v1', kind: 'CustomResourceDefinition', metadata: { name: 'widgets.example.com' }, spec };
    const object = (kind) => JSON.stringify({ apiVersion: 'example.com/v1', kind, metadata: { name: 'one' } });
    project.write('types/a.json', object('Widget'));
    project.write('types/b.json', JSON.stringify(definition));
    write(`local applied = k:apply 'types' assert(#applied == 2 and applied[1].outcome == 'created' and applied[2].outcome == 'created')`);
    await project.exits(0, 'run', 'r.lua');
    project.write('types/a.json', object('Wigdet'));
    project.write('types/b.json', JSON.stringify({ ...definition, metadata: { ...definition.metadata, labels: { edited: 'yes' } } }));
    assert.match(await project.exits(1, 'run', 'r.lua'), /RB3112/);
    await project.exits(0, 'cancel', '@last');
  });

  await t.test('a wait names the pod that keeps a StatefulSet from its corrected revision', async () => {
    const flags = ['--controllers=statefulset', '--secure-port=0', '--leader-elect=false', `--kubeconfig=${project.env.KUBECONFIG}`];
    await project.serve(['kube-controller-manager', ...flags], ({ output }) => output.includes('Caches are synced'));
    const labels = { app: 'db' };
    const template = { metadata: { labels }, spec: { containers: [{ name: 'db', image: '{{ .Values.image }}' }] } };
    const set = { apiVersion: 'apps/v1', kind: 'StatefulSet', metadata: { name: 'db' }, spec: { selector: { matchLabels: labels }, template } };
    project.write('chart/Chart.yaml', 'apiVersion: v2\nname: db\nversion: 1.0.0\n');
    project.write('chart/templates/set.yaml', JSON.stringify(set));
    const fail = async (body) => {
      write(body);
      const output = await project.exits(1, 'run', 'r.lua', '--output', 'quiet');
      await project.exits(0, 'cancel', '@last');
      return output;
    };
    const upgrade = (image) =>
      `require('helm').upgrade { 'db', './chart', context = 'admin', namespace = 'default', values = { image = '${image}' }, timeout = '8s' }`;
    assert.match(await fail(upgrade('bad')), /describe pod db-0; fix the cause/);
    assert.match(await fail(upgrade('good')), /delete pod db-0; then runbook resume/);
    const output = await fail(`k:rollout_status { 'statefulset/db', timeout = '1s' }`);
    await project.sh(output.match(/Delete it: (.*); then/)[1]);
    await project.sh('kubectl wait pod/db-0 --for=create');
    assert.equal(await project.sh('kubectl get pod db-0 -o jsonpath={..image}'), 'good');
  });

  await t.test('create_secret replaces the keys of kubectl apply, and removes the annotation', async () => {
    await applySecret('db', { data: { user: base64('app'), password: base64('old') } });
    write(`k:create_secret { 'db', { password = 'new' }, labels = { age = 'new' } }`);
    assert.match(await project.exits(1, 'run', 'r.lua'), /would\s+remove\s+these\s+keys\s+from\s+secret\/db:\s+user\./);
    write(`k:create_secret { 'db', { password = 'new' }, labels = { age = 'new' }, replace = true }`);
    assert.match(await project.exits(0, 'plan', 'r.lua'), /removes the key user from secret\/db/);
    await project.exits(0, 'resume');
    const { data, metadata } = await live('db');
    assert.deepEqual([data, metadata.labels, metadata.annotations], [{ password: base64('new') }, { team: 'a', age: 'new' }, undefined]);
  });

  await t.test('create_secret updates a Secret that was applied with stringData', async () => {
    await applySecret('text', { stringData: { user: 'app', password: 'old' } });
    write(`k:create_secret('text', { password = 'new' })`);
    for (const command of ['plan', 'run']) assert.doesNotMatch(await project.exits(0, command, 'r.lua'), /warning/);
    const { data, metadata } = await live('text');
    assert.deepEqual([data, metadata.annotations], [{ user: base64('app'), password: base64('new') }, undefined]);
  });

  await t.test('a conflict with a manual change leaves the Secret as it was', async () => {
    await applySecret('edited', { data: { password: base64('old') } });
    await project.sh(`kubectl patch secret edited -p '{"stringData":{"password":"manual"}}'`);
    const before = await live('edited');
    write(`k:create_secret('edited', { password = 'new' })`);
    assert.match(await project.exits(1, 'run', 'r.lua'), /force_conflicts/);
    assert.deepEqual(await live('edited'), before);
  });

  for (const [field, change, exit, names] of [
    ['status', `--subresource=status -p '{"status":{"loadBalancer":{"ingress":[{"ip":"192.0.2.1"}]}}}'`, 0, ['first', 'added']],
    ['labels', `-p '{"metadata":{"labels":{"by":"other"}}}'`, 1, ['first']],
  ]) {
    await t.test(`a JSON patch exits with ${exit} after a concurrent change of the ${field}`, async () => {
      await project.sh(`kubectl create ingress ${field} --rule=first/=web:80`);
      const real = join(cache, 'bin/kubectl');
      project.install('kubectl', `case "$*" in *--field-manager=*) ${real} patch ingress/${field} ${change} >/dev/null;; esac; exec ${real} "$@"`);
      write(`k:patch { 'ingress/${field}', { { op = 'add', path = '/spec/rules/-', value = { host = 'added' } } }, type = 'json' }`);
      await project.exits(exit, 'run', 'r.lua', '--fresh');
      assert.equal((await project.sh(`kubectl get ingress/${field} -o jsonpath={.spec.rules[*].host}`)).trim(), names.join(' '));
    });
  }

  await t.test('a plan builds a kustomization, unless it has skipped a write to its base', async () => {
    project.write('base/kustomization.yaml', 'configMapGenerator: [{name: app, literals: [color=blue]}]\n');
    project.write('prod/kustomization.yaml', 'resources: [../base]\nnamePrefix: prod-\n');
    write(`k:apply 'prod'`);
    assert.match(await project.exits(0, 'plan', 'r.lua', '--verbose'), /--kustomize=prod[^]*prod-app-[^]*color: blue/);
    write(`require('fs').write('base/kustomization.yaml', ''); k:apply 'prod'`);
    assert.match((await project.runbook('plan', 'r.lua')).output, /kustomize may read base\/kustomization.yaml/);
  });
});
