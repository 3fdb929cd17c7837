// The warnings of helm.upgrade on the console, with helm 4 and 3 and a real API server.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { cache } from '../../support/project.mjs';
import { RecipeProject } from '../../support/recipe_project.mjs';

const OUTDATED_CRD = /CustomResourceDefinition\/gizmos\S+ differs from the chart's version; set crds = true/;
const OUTDATED_LIBRARY = /requires lib 2\.0\.0, but helm uses a different version from \.\/app\/charts.*?run: (helm dependency update \S+)/;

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

  /** Writes a CRD with these fields, and a resource that sets `spec`. */
  gizmo(spec, fields = Object.keys(spec)) {
    const group = `${this.id}.test`;
    const object = (properties) => ({ type: 'object', properties });
    const openAPIV3Schema = object({ spec: object(Object.fromEntries(fields.map((name) => [name, { type: 'integer' }]))) });
    const versions = [{ name: 'v1', served: true, storage: true, schema: { openAPIV3Schema } }];
    this.json('app/crds/gizmo.yaml', {
      apiVersion: 'apiextensions.k8s.io/v1', kind: 'CustomResourceDefinition', metadata: { name: `gizmos.${group}` },
      spec: { group, scope: 'Namespaced', names: { plural: 'gizmos', kind: 'Gizmo' }, versions },
    });
    this.json('app/templates/gizmo.yaml', { apiVersion: `${group}/v1`, kind: 'Gizmo', metadata: { name: 'g' }, spec });
  }

  async outdateCrd() {
    this.gizmo({ size: 1 });
    assert.doesNotMatch(await this.run(0), /warning/);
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
}

test('helm warnings', async (t) => {
  const cluster = new RecipeProject(t, { CONTROL_PLANE: 'api' });
  await cluster.serveReal('control_plane.sh');
  const scenario = (helm, name, body) => t.test(`${helm}: ${name}`, (own) => {
    const project = new ChartProject(own, { KUBECONFIG: cluster.path('kubeconfig') });
    project.install('helm', `exec '${cache}/bin/${helm}' "$@"`);
    project.chart('app', '1.0.0');
    project.recipe();
    return body(project);
  });

  await scenario('helm', 'the hint for an outdated CRD deploys the new field', async (project) => {
    await project.outdateCrd();
    const output = await project.run(1);
    assert.match(output, OUTDATED_CRD);
    assert.match(output, /hint .*set crds = true/);
    assert.doesNotMatch(output, /flags =/);
    project.recipe('crds = true');
    assert.doesNotMatch(await project.exits(0, 'runbook resume'), /warning/);
    assert.match(await project.liveGizmo(), /extra/);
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

  await scenario('helm', 'the hint for a misspelled field says that client-side apply discards it', async (project) => {
    project.gizmo({ szie: 1 }, ['size']);
    assert.match(await project.run(1), /szie.*correct the field.*discards/);
  });

  await scenario('helm3', 'a resume warns of an upgrade whose session was killed', async (project) => {
    await project.outdateCrd();
    project.install('helm', `'${cache}/bin/helm3' "$@" || exit; case "$*" in *--install*) kill -9 "$(cat pid)" ;; esac`);
    await project.exits(null, 'echo $$ >pid; exec runbook run r.lua');
    assert.match(await project.exits(0, 'runbook resume'), OUTDATED_CRD);
  });

  await scenario('helm', 'an unpacked old version that survives a dependency update is named', async (project) => {
    project.library('1.0.0');
    await project.sh('mkdir app/charts; cp -R lib app/charts');
    project.json('app/charts/lib/templates/old.yaml', { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'obsolete' } });
    project.library('2.0.0');
    await project.sh('helm dependency update app');
    const output = await project.run(0);
    await project.sh('kubectl get configmap/obsolete');
    assert.match(output, /warning: .*every version of lib .*\(lib\/, lib-2\.0\.0\.tgz\)/);
    await project.sh('rm -r app/charts/lib; cp -R lib app/charts');
    assert.doesNotMatch(await project.run(0), /warning/);
  });

  await scenario('helm', 'no warning for two required versions, or for a chart with a longer name', async (project) => {
    const dependencies = [['lib', 'v1.0.0', 'a'], ['lib', 'v2.0.0', 'b'], ['lib-2fa', '3.0.0']].map(([name, version, alias]) => ({ name, version, alias }));
    for (const { name, version } of dependencies) {
      project.chart(name, version);
      await project.sh(`helm package ${name} -d app/charts`);
    }
    project.chart('app', '1.0.0', dependencies);
    assert.doesNotMatch(await project.run(0), /warning/);
  });

  await scenario('helm', 'a skipped check of the CRDs is printed, unless the upgrade fails too', async (project) => {
    project.gizmo({ size: 1 });
    project.install('helm', `case "$*" in *'show crds'*) echo 'Error: no response' >&2; exit 1 ;; esac; exec '${cache}/bin/helm' "$@"`);
    assert.match(await project.run(0), /cannot check whether the chart's CRDs are outdated: .*no response/);
    project.write('app/templates/a.yaml', '{{');
    assert.doesNotMatch(await project.run(1), /cannot check/);
  });

  for (const [helm, clientSide] of [['helm', "flags = { ['server-side'] = 'false' }"], ['helm3', '']]) {
    await scenario(helm, 'a client-side upgrade names the outdated CRD and the discarded field', async (project) => {
      await project.outdateCrd();
      project.recipe(clientSide);
      assert.match(await project.exits(0, 'runbook plan r.lua'), OUTDATED_CRD);
      for (const output of [await project.run(0), await project.exits(0, 'runbook status @last')]) {
        assert.match(output, OUTDATED_CRD);
        assert.match(output, /discarded these unknown fields of release \S+: spec\.extra/);
      }
      assert.doesNotMatch(await project.liveGizmo(), /extra/);
    });

    await scenario(helm, 'an outdated dependency is named, with the command that replaces it', async (project) => {
      project.library('1.0.0');
      await project.sh('helm dependency update app');
      assert.doesNotMatch(await project.run(0), /warning/);
      project.library('2.0.0');
      const planned = await project.exits(0, 'runbook plan r.lua');
      project.recipe("flags = { ['dependency-update'] = true }");
      const output = await project.run(0);
      assert.equal(await project.liveLibrary(), '1.0.0');
      for (const text of [output, planned, await project.exits(0, 'runbook status @last')]) assert.match(text, OUTDATED_LIBRARY);
      await project.sh(`cp app/charts/lib-1.0.0.tgz .; ${OUTDATED_LIBRARY.exec(output)[1]}`);
      assert.doesNotMatch(await project.run(0), /warning/);
      assert.equal(await project.liveLibrary(), '2.0.0');
      await project.sh('cp lib-1.0.0.tgz app/charts');
      assert.match(await project.run(0), /every version of lib .*lib-1\.0\.0\.tgz, lib-2\.0\.0\.tgz/);
    });

    await scenario(helm, 'no warning for a version in range, or one that helm is about to replace', async (project) => {
      project.library('1.2.0', '>= 1.0.0 < 2');
      await project.sh('helm dependency update app');
      assert.doesNotMatch(await project.run(0), /warning/);
      project.chart('other', '1.0.0');
      project.library('2.0.0', '2.0.0', { name: 'other', version: '1.0.0', repository: 'file://../other' });
      project.recipe("flags = { ['dependency-update'] = true }");
      assert.doesNotMatch(await project.run(0), /warning/);
      assert.equal(await project.liveLibrary(), '2.0.0');
    });

    await scenario(helm, 'an upgrade of a failed install names the hook that it skips', async (project) => {
      const configMap = (name, annotations) => ({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name, annotations } });
      project.json('app/templates/hook.yaml', configMap('seed', { 'helm.sh/hook': 'post-install' }));
      project.json('app/templates/map.yaml', configMap('Invalid_Name'));
      await project.exits(1, `helm install ${project.id} ./app`);
      project.json('app/templates/map.yaml', configMap(project.id));
      assert.match(await project.run(0), /warning: the first install .* skips the install hook .*ConfigMap\/seed/);
    });
  }
});
