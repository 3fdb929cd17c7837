// create_secret on existing Secrets, and plans of kustomize directories, with a real API server.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import test from 'node:test';

import { Project, cache } from '../../support/project.mjs';

const base64 = (text) => Buffer.from(text).toString('base64');

test('updates', async (t) => {
  const project = new Project(t, { PATH: `${join(cache, 'bin')}:${process.env.PATH}`, CONTROL_PLANE: 'api' });
  await project.serveReal('control_plane.sh');
  project.env.KUBECONFIG = project.path('kubeconfig');
  const write = (body) => project.write('r.lua', `local k = require('kubectl').cluster { context = 'admin', namespace = 'default' }
step('change', function() ${body} end)`);
  const live = async (name) => JSON.parse(await project.sh(`kubectl get secret ${name} -o json`));
  const applySecret = (name, content) => {
    const metadata = { name, labels: { team: 'a', age: 'old' } };
    project.write('secret.json', JSON.stringify({ apiVersion: 'v1', kind: 'Secret', metadata, ...content }));
    return project.sh('kubectl apply -f secret.json');
  };

  await t.test('create_secret names the keys that it removes, and removes the annotation', async () => {
    await applySecret('db', { data: { user: base64('app'), password: base64('old') } });
    write(`k:create_secret { 'db', { password = 'new' }, labels = { age = 'new' } }`);
    for (const command of ['plan', 'run']) {
      assert.match(await project.exits(0, command, 'r.lua'), /removes these keys from secret\/db: user\./);
    }
    const { data, metadata } = await live('db');
    assert.deepEqual([data, metadata.labels, metadata.annotations], [{ password: base64('new') }, { team: 'a', age: 'new' }, undefined]);
    write(`k:create_secret('db', { token = 'newer' })`);
    assert.match(await project.exits(0, 'run', 'r.lua'), /secret\/db: password\./);
    assert.deepEqual((await live('db')).data, { token: base64('newer') });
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
      project.install('kubectl', `case "$*" in *--type=json*) ${real} patch ingress/${field} ${change} >/dev/null;; esac; exec ${real} "$@"`);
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
