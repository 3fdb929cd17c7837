// The Kubernetes launcher's settings and manifests, and the merging of patches. Needs no cluster.
import assert from 'node:assert/strict';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';

import { Project, top } from '../../support/project.mjs';

const CLUSTER = { name: 'prod', kubernetes: { context: 'prod', namespace: 'ops' }, image: 'runbook:1', grace_seconds: 660 };
const JOB = { name: 'runbook-a-1', arguments: ['job', 'a', '1'], env: {}, project: 'shop', run: 'a', volume: 'runbook-a' };

/** Evaluates a Lua expression in which `input` is defined. Rejects with runbook's output if it fails. */
async function evaluate(t, expression, input) {
  const project = new Project(t);
  cpSync(join(top, 'stdlib/cluster'), project.path('lib/cluster'), { recursive: true });
  project.write('input.json', JSON.stringify(input));
  project.write('call.lua', `local fs, json = require 'fs', require 'json'
step('call', function()
  local input = json.decode(fs.read 'input.json')
  fs.write('result.json', json.encode(${expression}))
end)`);
  const { code, output } = await project.runbook('run', 'call.lua');
  if (code !== 0) throw new Error(output.replace(/\s+/g, ' '));
  return JSON.parse(project.read('result.json'));
}

function render(t, cluster, job) {
  const expression = `require('yaml').decode_all(require('cluster.kubernetes').render(unpack(input)).text)`;
  return evaluate(t, expression, [{ ...CLUSTER, ...cluster }, { ...JOB, ...job }]);
}

test('a patch merges objects and named lists, replaces other values, and leaves the base unchanged', async (t) => {
  for (const [base, patch, merged] of [
    [{ a: { b: 1, c: true } }, { a: { c: false, d: 3 } }, { a: { b: 1, c: false, d: 3 } }],
    [{ a: 1, b: 2 }, { a: null, c: { d: null } }, { b: 2, c: {} }],
    [{ a: [1, 2], b: [{ name: 'x' }], c: 1, d: [] }, { a: [3], b: [], c: { e: 1 } }, { a: [3], b: [], c: { e: 1 }, d: [] }],
    [[{ name: 'x', a: 1 }], [{ name: 'y' }, { name: 'x', b: 2 }], [{ name: 'x', a: 1, b: 2 }, { name: 'y' }]],
    [[{ Name: 'x', a: 1 }, { Name: 'y' }], [{ Name: 'x', a: null }], [{ Name: 'x' }, { Name: 'y' }]],
    [{ a: 1 }, null, { a: 1 }],
  ]) {
    const expression = `{ require('cluster.patch').merge(input.base, input.patch), input.base }`;
    assert.deepEqual(await evaluate(t, expression, { base, patch }), [merged, base]);
  }
});

test('a patch that adds mounts or templates keeps those of runbook', async (t) => {
  const volumeMounts = [{ name: 'tmp', mountPath: '/var/tmp' }, { name: 'workspace', mountPath: '/cache' }];
  const [, job] = await render(t, { patch: { spec: { template: { spec: { containers: [{ name: 'runbook', volumeMounts }] } } } } });
  assert.deepEqual(job.spec.template.spec.containers[0].volumeMounts.map(({ mountPath }) => mountPath),
    ['/workspace', '/home/runbook', '/tmp', '/var/tmp', '/cache']);

  const patchedTask = async (task) => {
    const patch = { TaskGroups: [{ Name: 'runbook', Tasks: [{ Name: 'runbook', ...task }] }] };
    const cluster = { ...CLUSTER, nomad: { address: 'http://127.0.0.1:1' }, secrets: { A: 'runbook/a' }, patch };
    return JSON.parse(await evaluate(t, `require('cluster.nomad').render(unpack(input)).text`, [cluster, JOB])).Job.TaskGroups[0].Tasks[0];
  };
  const { Templates, Config } = await patchedTask({ Templates: [{ DestPath: 'local/ca.pem' }], Config: { mount: [{ target: '/cache' }] } });
  assert.deepEqual(Templates.map(({ DestPath }) => DestPath), ['secrets/runbook.env', 'local/ca.pem']);
  assert.deepEqual(Config.mount.map(({ target }) => target), ['/tmp', '/cache']);
  const mount = [{ type: 'tmpfs', target: '/tmp' }];
  assert.deepEqual((await patchedTask({ Config: { mount } })).Config.mount, mount);
});

test('the settings reach the claim and the Job', async (t) => {
  const [claim, job] = await render(t, {
    kubernetes: { ...CLUSTER.kubernetes, service_account: 'deployer', storage_class: 'gp3', volume_size: '1Gi' },
    resources: { cpu: 0.5, memory: '1Gi' },
    secrets: { TOKEN: 'api/token' },
  }, { env: { TOKEN: 'overridden' } });
  assert.deepEqual([claim.spec.storageClassName, claim.spec.resources.requests.storage], ['gp3', '1Gi']);
  const { containers: [container], ...pod } = job.spec.template.spec;
  assert.deepEqual([pod.serviceAccountName, pod.terminationGracePeriodSeconds], ['deployer', 660]);
  assert.deepEqual(container.resources, { requests: { cpu: 0.5, memory: '1Gi' }, limits: { memory: '1Gi' } });
  assert.deepEqual(container.env.filter(({ name }) => name === 'TOKEN'), [
    { name: 'TOKEN', valueFrom: { secretKeyRef: { name: 'api', key: 'token' } } },
  ]);
});

test('the patch applies to the job template of a schedule', async (t) => {
  const schedule = { cron: '30 2 * * *', time_zone: 'Asia/Tokyo' };
  const [{ kind, spec }] = await render(t, { patch: { spec: { backoffLimit: 1 } } }, { schedule, run: undefined, volume: undefined });
  assert.deepEqual([kind, spec.schedule, spec.timeZone, spec.jobTemplate.spec.backoffLimit], ['CronJob', '30 2 * * *', 'Asia/Tokyo', 1]);
});

test('an invalid setting is rejected with its key, and without its value', async (t) => {
  for (const [settings, message] of [
    [{ kubernetes: 'hunter2' }, 'kubernetes must be a mapping'],
    [{ kubernetes: { namespace: 'ops' } }, 'kubernetes.context must be set'],
    [{ kubernetes: { context: 'prod', namespace: '-A' } }, 'kubernetes.namespace must be set'],
    [{ kubernetes: { ...CLUSTER.kubernetes, token: 'hunter2' } }, 'kubernetes.token is not a known setting'],
    [{ resources: { memory: 512 } }, 'resources.memory must be set to a size with a unit'],
    [{ resources: { cpu: 'many' } }, 'resources.cpu must be set'],
    [{ image: undefined }, 'image must be set'],
    [{ secrets: { TOKEN: 'hunter2' } }, 'secrets.TOKEN must have the form SECRET/KEY'],
    [{ patch: { metadata: { name: 'mine' } } }, 'patch must not change'],
  ]) {
    const checked = evaluate(t, `require('cluster.kubernetes').check(input)`, { ...CLUSTER, ...settings });
    await assert.rejects(checked, (error) => error.message.includes(`clusters.prod.${message}`) && !error.message.includes('hunter2'));
  }
});
