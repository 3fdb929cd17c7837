// Upgrades that helm accepts, at most with a warning, although they do not deploy what was requested, and their harmless
// counterparts. With helm 4 and 3 and a real API server.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { cache } from '../../support/project.mjs';
import { RecipeProject } from '../../support/recipe_project.mjs';

const configMap = (name, annotations, data) => ({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name, annotations }, data });

class ChartProject extends RecipeProject {
  json(name, value) {
    this.write(name, JSON.stringify(value));
  }

  chart(name, version, dependencies) {
    this.json(`${name}/Chart.yaml`, { apiVersion: 'v2', name, version, dependencies });
  }

  recipe(options = '') {
    this.write('r.lua', `local h = require('helm').cluster { namespace = 'default' }
      step('up', function() h:upgrade { '${this.id}', './app', wait = 'no', ${options} } end)`);
  }

  /** Runs the recipe in a new run, which must succeed without a warning. */
  async succeeds() {
    assert.doesNotMatch(await this.run(0, '--fresh'), /warning|note:/);
  }

  /** Checks that a plan and a run fail with this message, and create no revision. Returns the run's output. */
  async isRejected(code, message) {
    const records = () => this.sh(`kubectl get secrets --selector owner=helm,name=${this.id} -o name`);
    const before = await records();
    assert.match((await this.runbook('plan', 'r.lua')).output.replace(/\s+/g, ' '), message);
    const output = await this.run(code, '--fresh');
    assert.match(output, message);
    assert.equal(await records(), before);
    return output;
  }

  /** Writes a CRD with these fields, and a resource that sets `spec`. */
  gizmo(spec, fields = Object.keys(spec), crdFile = 'app/crds/gizmo.yaml') {
    const group = `${this.id}.test`;
    const object = (properties) => ({ type: 'object', properties });
    const openAPIV3Schema = object({ spec: object(Object.fromEntries(fields.map((name) => [name, { type: 'integer' }]))) });
    const versions = [{ name: 'v1', served: true, storage: true, schema: { openAPIV3Schema } }];
    this.json(crdFile, {
      apiVersion: 'apiextensions.k8s.io/v1', kind: 'CustomResourceDefinition', metadata: { name: `gizmos.${group}` },
      spec: { group, scope: 'Namespaced', names: { plural: 'gizmos', kind: 'Gizmo' }, versions },
    });
    this.json('app/templates/gizmo.yaml', { apiVersion: `${group}/v1`, kind: 'Gizmo', metadata: { name: 'g' }, spec });
  }

  async outdateCrd() {
    this.gizmo({ size: 1 });
    await this.succeeds();
    this.gizmo({ size: 1, extra: 2 });
  }

  liveGizmo() {
    return this.sh('kubectl get -f app/templates/gizmo.yaml -o jsonpath={.spec}');
  }

  library(version, required = version, ...others) {
    this.chart('lib', version);
    this.json('lib/templates/map.yaml', { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: this.id }, data: { version } });
    this.chart('app', '1.0.0', [{ name: 'lib', version: required, repository: 'file://../lib' }, ...others]);
  }

  liveLibrary() {
    return this.sh(`kubectl get configmap/${this.id} -o jsonpath={.data.version}`);
  }

  /** Writes a chart with a post-install hook, which installs only after `repair()`. */
  brokenInstall() {
    this.json('app/templates/hook.yaml', configMap(`${this.id}-seed`, { 'helm.sh/hook': 'post-install' }));
    this.json('app/templates/map.yaml', configMap('Invalid_Name'));
  }

  repair() {
    this.json('app/templates/map.yaml', configMap(this.id));
  }

  async isSeeded() {
    return (await this.sh(`kubectl get configmap/${this.id}-seed --ignore-not-found`)) !== '';
  }
}

test('helm warnings', async (t) => {
  const cluster = new RecipeProject(t, { CONTROL_PLANE: 'api' });
  await cluster.serveReal('control_plane.sh');
  const selected = new RegExp(process.env.RUNBOOK_CASES ?? '');
  const scenario = (helm, name, body) => selected.test(`${helm}: ${name}`) && t.test(`${helm}: ${name}`, (own) => {
    const project = new ChartProject(own, { KUBECONFIG: cluster.path('kubeconfig'), KUBECACHEDIR: cluster.path('discovery') });
    project.install('helm', `exec '${cache}/bin/${helm}' "$@"`);
    project.chart('app', '1.0.0');
    project.recipe();
    return body(project);
  });

  for (const helm of ['helm', 'helm3']) {
    await scenario(helm, 'a failed upgrade is simply continued, unless a hook has run', async (project) => {
      const labels = { app: project.id };
      const deployment = {
        apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: project.id },
        spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec: { containers: [{ name: 'web', image: 'absent' }] } } },
      };
      await project.run(0);
      project.json('app/templates/web.yaml', deployment);
      project.write('r.lua', project.read('r.lua').replace("wait = 'no',", "timeout = '3s'"));
      const output = await project.run(1);
      assert.match(output, /Continues at up/);
      assert.doesNotMatch(output + (await project.exits(0, 'runbook status')), /safe to repeat|call-done/);
      const annotations = { 'helm.sh/hook': 'pre-upgrade' };
      project.json('app/templates/hook.yaml', { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: project.id, annotations } });
      assert.match(await project.exits(1, 'runbook resume'), /If it is safe to repeat/);
    });
  }

  await scenario('helm', 'the hint for a misspelled field names the flags that deploy without it', async (project) => {
    project.gizmo({ szie: 1 }, ['size']);
    assert.match(await project.run(1), /szie.*correct the field.*disable-openapi-validation.*server-side/);
    project.recipe("flags = { ['disable-openapi-validation'] = true, ['server-side'] = 'false' }");
    await project.succeeds();
  });

  await scenario('helm', 'an unpacked old version that survives a dependency update is rejected', async (project) => {
    project.library('1.0.0');
    await project.sh('mkdir app/charts; cp -R lib app/charts');
    project.json('app/charts/lib/templates/old.yaml', { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'obsolete' } });
    project.library('2.0.0');
    await project.sh('helm dependency update app');
    await project.isRejected(1, /RB3301.*every version of lib .*lib\/, lib-2\.0\.0\.tgz/);
    await project.sh('rm -r app/charts/lib; cp -R lib app/charts');
    await project.succeeds();
  });

  await scenario('helm', 'two required versions and a chart with a longer name are harmless', async (project) => {
    const dependencies = [['lib', 'v1.0.0', 'a'], ['lib', 'v2.0.0', 'b'], ['lib-2fa', '3.0.0']].map(([name, version, alias]) => ({ name, version, alias }));
    for (const { name, version } of dependencies) {
      project.chart(name, version);
      await project.sh(`helm package ${name} -d app/charts`);
    }
    project.chart('app', '1.0.0', dependencies);
    await project.succeeds();
  });

  await scenario('helm', 'a dotted key is rejected if the chart or a subchart defines its nested form', async (project) => {
    project.library('1.0.0');
    project.json('lib/values.yaml', { auth: { enabled: true } });
    project.json('app/values.yaml', { sel: { role: 'infra', node: { zone: 'a' } }, annotations: {}, 'app.ini': 'a', app: { ini: 'b' } });
    await project.sh('helm dependency update app; helm package app');
    project.json('prod.yaml', { sel: { 'node.zone': 'b' } });
    for (const [options, message] of [
      ["values = { ['sel.role'] = 'web' }", /RB3302.*values has the single key "sel\.role".*"role" below "sel"/],
      ["value_files = { 'prod.yaml' }", /prod\.yaml has the single key "node\.zone", but the chart defines "node" as a table/],
      ["values = { ['lib.auth.enabled'] = false }", /"lib\.auth\.enabled"/],
    ]) {
      project.recipe(options);
      await project.isRejected(1, message);
    }
    project.recipe("values = { ['sel.role'] = 'web' }");
    project.write('r.lua', project.read('r.lua').replace('./app', './app-1.0.0.tgz'));
    await project.isRejected(1, /"sel\.role"/);
    project.recipe("values = { annotations = { ['prometheus.io/scrape'] = 'true' }, ['app.ini'] = 'c', ['app.conf'] = 'd', ['other.key'] = 1 }");
    await project.succeeds();
  });

  await scenario('helm', 'reused values take the new defaults of the chart', async (project) => {
    project.json('app/templates/map.yaml', configMap(project.id, {}, { version: '{{ .Values.version }}' }));
    project.recipe('reuse_values = true, values = { size = 1 }');
    for (const version of ['a', 'b']) {
      project.json('app/values.yaml', { version });
      await project.succeeds();
      assert.equal(await project.liveLibrary(), version);
    }
  });

  await scenario('helm', 'a field that an outdated CRD lacks is rejected before a server-side apply', async (project) => {
    await project.outdateCrd();
    await project.isRejected(1, /spec\.extra.*set crds = true/);
  });

  for (const [helm, clientSide] of [['helm', "flags = { ['server-side'] = 'false' },"], ['helm3', '']]) {
    await scenario(helm, 'a field that an outdated CRD lacks is rejected before a client-side apply', async (project) => {
      project.recipe(clientSide);
      await project.outdateCrd();
      await project.isRejected(1, /RB3106.*spec\.extra.*set crds = true/);
      project.recipe(`${clientSide} crds = true`);
      assert.doesNotMatch(await project.exits(0, 'runbook resume'), /warning/);
      assert.match(await project.liveGizmo(), /extra/);
    });

    await scenario(helm, 'a differing CRD that loses no field, and an unknown field that is null, are harmless', async (project) => {
      project.recipe(clientSide);
      project.gizmo({ size: 1, generated: null }, ['size']);
      await project.succeeds();
      project.gizmo({ size: 2, generated: null }, ['size', 'extra']);
      await project.succeeds();
      assert.equal(await project.liveGizmo(), '{"size":2}');
    });

    await scenario(helm, "a discarded field fails every run until another team's CRD has it", async (project) => {
      const defineFields = (...fields) => {
        project.gizmo({ size: 1, extra: 2 }, fields, 'crd.json');
        return project.sh('kubectl apply -f crd.json; kubectl wait -f crd.json --for=condition=Established');
      };
      project.recipe(clientSide);
      await defineFields('size');
      for (const command of ['run r.lua', 'resume', 'run r.lua --fresh']) {
        assert.match(await project.exits(1, `runbook ${command}`), /RB3106.*is deployed, but the cluster has discarded .*: spec\.extra/);
      }
      await defineFields('size', 'extra');
      await project.succeeds();
      assert.match(await project.liveGizmo(), /extra/);
    });

    await scenario(helm, 'a misspelled field fails until it is corrected', async (project) => {
      const service = (port) => project.json('app/templates/a.yaml', { apiVersion: 'v1', kind: 'Service', metadata: { name: project.id }, spec: { ports: [port] } });
      project.recipe(clientSide);
      service({ port: 80, tragetPort: 81 });
      assert.match(await project.run(1), /discarded .*spec\.ports\[0\]\.tragetPort/);
      assert.match(await project.exits(1, 'runbook resume'), /tragetPort/);
      service({ port: 80, targetPort: 81 });
      assert.doesNotMatch(await project.exits(0, 'runbook resume'), /warning/);
    });

    for (const [file, required, command] of [['Chart.yaml', undefined, 'update'], ['Chart.lock', '>= 1.0.0', 'build']]) {
      await scenario(helm, `a dependency that is older than ${file} is rejected, with the command that replaces it`, async (project) => {
        project.library('1.0.0', required);
        await project.sh('helm dependency update app');
        await project.succeeds();
        project.library('2.0.0', required);
        await project.sh('mv app/charts old; helm dependency update app; rm -r app/charts; cp -R old app/charts');
        const output = await project.isRejected(1, /RB3301.*lib 2\.0\.0, but/);
        await project.sh(new RegExp(`helm dependency ${command} [^;]+`).exec(output)[0]);
        await project.exits(0, 'runbook resume');
        assert.equal(await project.liveLibrary(), '2.0.0');
        await project.sh('cp old/* app/charts');
        assert.match(await project.run(1), /every version of lib .*lib-1\.0\.0\.tgz, lib-2\.0\.0\.tgz/);
      });
    }

    await scenario(helm, 'a locked version, an outdated lock and a dependency that helm replaces are harmless', async (project) => {
      project.library('1.2.0', '>= 1.0.0 < 2');
      await project.sh('helm dependency update app; mv app/charts/lib-1.2.0.tgz app/charts/lib-1.2.0-mirror.tgz');
      await project.succeeds();
      project.library('1.3.0');
      await project.sh('rm app/charts/*; helm package lib -d app/charts');
      await project.succeeds();
      project.chart('other', '1.0.0');
      project.library('2.0.0', '2.0.0', { name: 'other', version: '1.0.0', repository: 'file://../other' });
      project.recipe("flags = { ['dependency-update'] = true }");
      await project.succeeds();
      assert.equal(await project.liveLibrary(), '2.0.0');
    });

    await scenario(helm, 'a restart after a failed first install runs the install hook', async (project) => {
      project.brokenInstall();
      await project.run(1);
      await project.exits(1, `helm upgrade ${project.id} ./app`);
      project.repair();
      assert.match((await project.runbook('plan', 'r.lua')).output, /runs the hook post-install/);
      assert.doesNotMatch(await project.run(0, '--restart'), /warning/);
      assert.ok(await project.isSeeded());
    });

    await scenario(helm, 'an install is not repeated if that loses values, history or objects, or repeats a hook', async (project) => {
      const keys = configMap(`${project.id}-keys`, { 'helm.sh/hook': 'pre-install' });
      const uninstallAnd = (edit) => project.sh(`helm uninstall ${project.id}`).then(edit);
      for (const [prepare, flags, obstacle] of [
        [() => {}, '--set size=1', 'discard its values'],
        [() => project.sh(`helm uninstall ${project.id} --keep-history`), '--replace', "discard the release's history"],
        [() => uninstallAnd(() => project.recipe('rollback_on_failure = true')), '', 'let rollback_on_failure uninstall it'],
        [() => uninstallAnd(() => project.json('app/templates/keys.yaml', keys)), '', 'repeat the hook ConfigMap'],
      ]) {
        await prepare();
        project.brokenInstall();
        await project.exits(1, `kubectl delete configmap/${project.id}-seed; helm install ${project.id} ./app ${flags}`);
        project.repair();
        const output = await project.isRejected(1, new RegExp(`RB3306.*would ${obstacle}.*skip the hook ConfigMap/\\S+-seed`));
        await project.sh(/kubectl [^;]* delete secrets [^;]+/.exec(output)[0]);
        await project.exits(0, 'runbook resume');
        assert.ok(await project.isSeeded());
      }
    });

    await scenario(helm, 'a failed install without a skipped hook is upgraded', async (project) => {
      project.json('app/templates/hook.yaml', configMap(`${project.id}-seed`, { 'helm.sh/hook': 'pre-upgrade' }));
      project.json('app/templates/map.yaml', configMap('Invalid_Name'));
      await project.exits(1, `helm install ${project.id} ./app`);
      project.repair();
      await project.succeeds();
      assert.ok(await project.isSeeded());
    });
  }
});
