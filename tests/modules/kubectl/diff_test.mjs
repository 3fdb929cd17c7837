// The diffs of kubectl and helm, and plans that the cluster rejects, against a real API server.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';

import { Project, cache } from '../../support/project.mjs';
import { assertMasked, diffSamples } from '../diff_samples.mjs';
import { plan } from '../ssh/planning.mjs';

const configMap = (name, data) => ({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name }, data });

function deployment(name, container = {}, app = name) {
  const template = { metadata: { labels: { app } }, spec: { containers: [{ name, image: 'web:1', ...container }] } };
  return { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name }, spec: { replicas: 3, selector: { matchLabels: { app } }, template } };
}

test('diffs and rejections', async (t) => {
  const project = new Project(t, { PATH: `${join(cache, 'bin')}:${process.env.PATH}`, CONTROL_PLANE: 'api', VALUE: 'hunter-first' });
  project.env.KUBECONFIG = project.path('kubeconfig');
  await project.serveReal('control_plane.sh');
  project.write('chart/Chart.yaml', 'apiVersion: v2\nname: chart\nversion: 1.0.0\n');
  const FILE = 'chart/templates/all.yaml';
  const manifests = (...objects) => project.write(FILE, objects.map((one) => `---\n${JSON.stringify(one, null, 1)}\n`).join(''));
  const recipe = (body) => project.write('r.lua', `local k = require('kubectl').cluster { namespace = 'default' }
    local h = require('helm').cluster { namespace = 'default' }
    local fs, file, value = require 'fs', '${FILE}', secret('value', { env = 'VALUE' })
    ${body}`);
  async function planned(code, ...calls) {
    recipe(calls.map((call, i) => `step('call ${i}', function() ${call} end)`).join('\n'));
    const result = await plan(project, 'r.lua');
    assert.equal(result.code, code, result.output);
    return { ...result, diff: result.calls.flatMap((call) => call.diff).join('\n') };
  }
  async function result(expression) {
    recipe(`output { it = step('it', function() return ${expression} end) }`);
    const { code, stdout, output } = await project.runbook('run', 'r.lua');
    assert.equal(code, 0, output);
    return stdout;
  }

  await t.test('all four diffs show every changed setting and no credential', async () => {
    const samples = diffSamples(12);
    const write = (side) => manifests(
      configMap('files', Object.fromEntries(samples.map((sample, i) => [`${i}.conf`, sample[side]]))),
      deployment('files', {
        args: ['--api-token', `hunter-${side}`, `--db-password=hunter-${side}`],
        env: [{ name: 'DB_PASS', value: `hunter-${side}` }, { name: 'URL', value: `postgres://app:hunter-${side}@db` }],
      }),
    );
    write('before');
    await project.sh('helm install files ./chart');
    write('after');
    assertMasked((await planned(4, 'k:apply(file)')).diff, samples);
    assertMasked((await planned(4, "h:upgrade { 'files', './chart' }")).diff, samples);
    assertMasked(await result('k:diff { file = file }.text'), samples);
    assertMasked(await result("h:diff { 'files', './chart' }.text"), samples);
    const { diff } = await planned(4, 'k:apply { file, diff = false }', "h:upgrade { 'files', './chart', diff = false }");
    assert.match(diff, /^(.*not shown: sensitive\)\n?){4}$/);
  });

  await t.test('kubectl.diff hides the value that a secret replaces', async () => {
    const objects = (image) => {
      const [head, tail] = JSON.stringify(deployment('rotated', { image, env: [{ name: 'WORD', value: '%' }] })).split('%');
      return `{ text = '${head}' .. value .. '${tail}' }`;
    };
    await result(`k:apply ${objects('web:1')}`);
    project.env.VALUE = 'hunter-second';
    const text = await result(`k:diff ${objects('web:2')}.text`);
    assert.match(text, /web:2/);
    assert.doesNotMatch(text, /hunter|last-applied/);
    assert.doesNotMatch(project.read('.runbook/state.db'), /hunter/);
  });

  await t.test('a rejected upgrade fails the plan, unless a hook may cure it', async () => {
    const upgrade = "h:upgrade { 'fixed', './chart' }";
    manifests(deployment('fixed'));
    await project.sh('helm install fixed ./chart; kubectl scale deployment/fixed --replicas=1');
    assert.match((await planned(1, upgrade)).output, /force_conflicts/);
    await project.sh('kubectl scale deployment/fixed --replicas=3');
    manifests(deployment('fixed', {}, 'other'));
    assert.match((await planned(1, upgrade)).output, /immutable/);
    await assert.rejects(project.sh('helm upgrade fixed ./chart'), /immutable/);
    const hook = { ...configMap(), metadata: { name: 'hook', annotations: { 'helm.sh/hook': 'pre-upgrade' } } };
    manifests(deployment('fixed', {}, 'other'), hook);
    await planned(4, upgrade);
  });

  await t.test('only an earlier change to the same object affects a verdict', async () => {
    const [apply, remove] = ['k:apply(file)', "k:delete 'deploy/web'"];
    const verdicts = async (...calls) => (await planned(4, ...calls)).verdicts.join(' ');
    const scale = (count) => `k:scale('deployment/web', ${count})`;
    manifests(deployment('web'));
    await project.sh(`kubectl apply -f ${FILE}; kubectl create namespace shop; kubectl -n shop apply -f ${FILE}`);
    assert.equal(await verdicts(remove, apply, "k:create_namespace 'default'"), 'change unknown unchanged');
    assert.equal(await verdicts(scale(0), scale(3)), 'change unknown');
    assert.equal(await verdicts("k:delete 'namespace/shop'", apply, "k:in_namespace('shop'):apply(file)"), 'change unchanged unknown');
    manifests(deployment('web', {}, 'other'));
    for (const unrelated of ["fs.write('unrelated', '')", "k:create_namespace 'new'"]) {
      assert.match((await planned(1, unrelated, apply)).output, /immutable/);
    }
    await planned(4, remove, apply);
  });

  await t.test('a client-side release that drops a field has one diff', async () => {
    manifests(configMap('client', { size: 'small', old: 'x' }));
    await project.sh('helm install client ./chart --server-side=false');
    manifests(configMap('client', { size: 'large' }));
    const { diff, output } = await planned(4, "h:upgrade { 'client', './chart' }");
    assert.equal(diff.match(/size: large/g).length, 1, diff);
    assert.match(output, /removes data.old from configmap\/client/);
  });
});
