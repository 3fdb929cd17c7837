// The preview of an object's first server-side apply, compared with what a real API server then does.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { RecipeProject } from '../../support/recipe_project.mjs';
import { plan } from '../ssh/planning.mjs';

const core = (kind, fields) => ({ apiVersion: 'v1', kind, ...fields });
const configMap = (data, metadata) => core('ConfigMap', { data, metadata });
const service = (...ports) => core('Service', { spec: { ports } });
const WEB = { name: 'web', image: 'web:1' };

function deployment(spec, containers = [WEB]) {
  const template = { metadata: { labels: { app: 'web' } }, spec: { containers } };
  return { apiVersion: 'apps/v1', kind: 'Deployment', spec: { selector: { matchLabels: { app: 'web' } }, template, ...spec } };
}

const DROPPED_KEY = { before: configMap({ a: '1', old: '2' }), after: configMap({ a: '1' }), removed: ['data.old'] };

// Each removed field contains "old" or 5555, and nothing else in its object does.
const CASES = {
  'replicas and a variable': {
    before: deployment({ replicas: 5555 }, [{ ...WEB, env: [{ name: 'old' }, { name: 'B' }] }]),
    after: deployment({}, [{ ...WEB, env: [{ name: 'B' }] }]),
    removed: ['spec.replicas', 'spec.template.spec.containers[name=web].env[name=old]'],
  },
  'a key': DROPPED_KEY,
  'a key, with another field manager': { ...DROPPED_KEY, options: "field_manager = 'ci'" },
  'a key, while another one changes': { ...DROPPED_KEY, after: configMap({ a: 'next' }), shows: /\+ +a: next/ },
  'ports with a default protocol': {
    before: service({ name: 'a', port: 53, targetPort: 5555 }, { name: 'old', port: 53, protocol: 'UDP' }),
    after: service({ name: 'a', port: 53 }),
    removed: ['spec.ports[port=53,protocol=TCP].targetPort', 'spec.ports[port=53,protocol=UDP]'],
  },
  'metadata': {
    before: configMap({ a: '1' }, { annotations: { old: '1' }, labels: { old: '1' }, finalizers: ['a.test/a', 'a.test/old'] }),
    after: configMap({ a: '1' }, { finalizers: ['a.test/a'] }),
    removed: ['metadata.annotations.old', 'metadata.finalizers[a.test/old]', 'metadata.labels'],
  },
  'a key of stringData': {
    before: core('Secret', { stringData: { a: 'hunter-1', old: 'hunter-2' } }),
    after: core('Secret', { stringData: { a: 'hunter-1' } }),
    removed: ['data.old'],
  },
  'a container whose image someone else has set': {
    before: deployment({}, [WEB, { ...WEB, name: 'old' }]),
    meanwhile: 'kubectl set image -f m.json old=web:2',
    after: deployment(),
    removed: ['spec.template.spec.containers[name=old]'],
  },
  'nothing, if an autoscaler owns the replicas': {
    before: deployment({ replicas: 2 }), meanwhile: 'kubectl scale -f m.json --replicas=3', after: deployment(), removed: [],
  },
  'nothing, if the manifest is the same': { before: deployment(), after: deployment(), removed: [] },
};

test('the first server-side apply', async (t) => {
  const project = new RecipeProject(t, { CONTROL_PLANE: 'api' });
  project.env.KUBECONFIG = project.path('kubeconfig');
  await project.serveReal('control_plane.sh');
  let count = 0;

  async function prepare({ before, meanwhile = ':', after, options = '' }) {
    const name = `case-${++count}`;
    const write = (object) => project.write('m.json', JSON.stringify({ ...object, metadata: { ...object.metadata, name } }));
    write(before);
    await project.sh(`kubectl apply -f m.json; ${meanwhile}`);
    write(after);
    project.write('r.lua', `local k = require('kubectl').cluster { namespace = 'default' }
      step('diff', function() print(k:diff { file = 'm.json', server_side = true }.text) end)
      step('up', function() k:apply { file = 'm.json', server_side = true, ${options} } end)`);
  }
  async function liveFields() {
    const { spec, data, metadata: { annotations, labels, finalizers } } = JSON.parse(await project.sh('kubectl get -f m.json -o json'));
    return JSON.stringify([spec, data, annotations?.old && 'old', labels, finalizers]);
  }

  for (const [name, row] of Object.entries(CASES)) {
    await t.test(`removes ${name}`, async () => {
      await prepare(row);
      const before = await liveFields();
      const { calls: [call] } = await plan(project, 'r.lua');
      const preview = [call.note, ...call.diff].join('\n');
      await project.run(0);
      if (row.removed.length === 0) assert.equal(await liveFields(), before);
      else assert.doesNotMatch(await liveFields(), /\bold\b|5555/);
      for (const text of [preview, project.output]) {
        assert.deepEqual(text.match(/(?<=(^|\s)- )(spec|data|metadata)\b\S*/g) ?? [], row.removed, text);
        assert.doesNotMatch(text, /hunter|incomplete/);
        if (row.removed.length > 0) assert.doesNotMatch(text, /only the last-applied/);
        if (row.shows) assert.match(text, row.shows);
      }
      if (row.removed.length > 0) assert.equal(call.verdict, 'change');
      assert.deepEqual((await plan(project, 'r.lua')).verdicts, ['unchanged']);
    });
  }

  await t.test('a plan lists the fields among its deletions', async () => {
    await prepare(DROPPED_KEY);
    assert.match(await project.exits(4, 'runbook plan r.lua --exit-code'), /Delete.*data\.old of configmap/);
  });

  await t.test('the preview is incomplete if the annotation does not list the fields', async () => {
    const patch = JSON.stringify({ metadata: { annotations: { 'kubectl.kubernetes.io/last-applied-configuration': '{}' } } });
    await prepare({ ...DROPPED_KEY, meanwhile: `kubectl patch -f m.json --field-manager=kubectl-client-side-apply -p '${patch}'` });
    assert.match(await project.exits(5, 'runbook plan r.lua --exit-code'), /warning: the preview of configmap.* is incomplete/);
    assert.match(await project.run(0), /warning: the preview of .* is incomplete/);
    assert.doesNotMatch(await liveFields(), /old/);
  });
});
