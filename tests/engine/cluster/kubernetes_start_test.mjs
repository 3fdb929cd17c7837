// Jobs that do not start, on the cluster of tests/real/kubelet.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { after, describe, test } from 'node:test';

import { HOST, Site, startDatabase } from './kubernetes.mjs';
import { runIn } from './run_id.mjs';

const database = await startDatabase({ after });
const podPatch = (spec) => ({ patch: { spec: { template: { spec } } } });
const missingMount = podPatch({
  volumes: [{ name: 'extra', configMap: { name: 'absent' } }],
  containers: [{ name: 'runbook', volumeMounts: [{ name: 'extra', mountPath: '/extra' }] }],
});

const CAUSES = {
  'too large a request': [{ resources: { cpu: 1000 } }, /unschedulable: .*Insufficient cpu/],
  'a missing image': [{ image: `${HOST}:1/absent:1` }, /image \S+absent:1 cannot be pulled/],
  'an image without runbook': [{ image: 'localhost/pause:1' }, /cannot start: .*"runbook": executable file not found/],
  'a missing Secret': [{ secrets: { RUNBOOK_STATE_KEY: 'absent/key' } }, /cannot start: secret "absent" not found/],
  'a missing key': [{ secrets: { RUNBOOK_STATE_KEY: 'runbook/absent' } }, /cannot start: couldn't find key absent/],
  'a missing service account': [{ kubernetes: { service_account: 'absent' } }, /cannot be created: .*"absent" not found/],
  'a missing storage class': [{ kubernetes: { storage_class: 'absent' } }, /has no volume: .*"absent" not found/],
  'a volume that cannot be mounted': [missingMount, /cannot start: .*configmap "absent" not found/],
  'Pod Security': [podPatch({ hostPID: true }), /cannot be created: violates PodSecurity.*hostPID/],
  'an unreachable database': [{ state: `postgres://job@${HOST}:1/postgres` }, /Connection refused/],
};

async function siteWithRecipe(t, settings) {
  const site = await Site.create(t, database, settings);
  await site.addFile('hello.lua', `step('greet', function() return 'hello' end)`);
  return site;
}

describe('a job that does not start', { concurrency: 4 }, () => {
  for (const [cause, [settings, reason]] of Object.entries(CAUSES)) {
    test(`status reports ${cause}, and cancel removes the job and its claim`, async (t) => {
      const site = await siteWithRecipe(t, settings);
      const run = await site.submit('hello.lua');
      await site.statusShows(run, reason);
      await site.expect(0, 'cancel', run);
      await site.hasNo('jobs,pods,pvc');
    });
  }

  test('a job that exceeds the quota keeps other runs out, and starts when the quota allows it', async (t) => {
    const site = await siteWithRecipe(t);
    await site.kubectl('create', 'quota', 'none', '--hard=pods=0');
    const run = await site.submit('hello.lua');
    await site.statusShows(run, /cannot be created: exceeded quota: none/);
    assert.match(await site.expect(12, 'run', 'hello.lua'), new RegExp(run));
    await site.kubectl('delete', 'quota', 'none');
    await site.reaches(run, 'ok');
  });

  test('start_timeout reports the job, and resume replaces it with the corrected settings', async (t) => {
    const site = await siteWithRecipe(t, { resources: { cpu: 1000 }, start_timeout: '5s' });
    const output = await site.expect(40, 'run', 'hello.lua', '--on', 'prod');
    assert.match(output, /RB3703/);
    site.configure();
    await site.expect(0, 'resume', runIn(output));
    await site.hasNo('jobs,pods,pvc');
  });

  test('a job that starts after resume --here does nothing', async (t) => {
    const site = await Site.create(t, database, { workspace: 'ephemeral', patch: { spec: { suspend: true } } });
    await site.addFile('fail.lua', `step('fail', function() fail 'on purpose' end)`);
    const run = await site.submit('fail.lua');
    await site.statusShows(run, /suspended/);
    const [job] = await site.list('jobs');

    // Without permissions, the command cannot remove the job.
    await site.kubectl('delete', 'rolebinding', 'runbook-operator');
    assert.match(await site.expect(1, 'resume', run, '--here'), /on purpose/);
    const events = () => database.sql(`SELECT count(*) FROM runbook.journal WHERE project = '${site.namespace}'`);
    const before = await events();
    await site.kubectl('patch', 'job', job.metadata.name, '-p', '{"spec":{"suspend":false}}');
    assert.equal((await site.finishedJobs())[0].status.succeeded, 1);
    assert.equal(await events(), before);
  });

  test('the cluster rejects a misspelled field in the patch', async (t) => {
    const site = await siteWithRecipe(t, podPatch({ nodeSelecter: { pool: 'ops' } }));
    const { code, output } = await site.project.runbook('run', 'hello.lua', '--on', 'prod');
    assert.notEqual(code, 0);
    assert.match(output, /nodeSelecter/);
  });

  test('an API server that does not respond is reported, and resume submits the run later', async (t) => {
    const silent = createServer((socket) => socket.resume()).listen(0, HOST);
    t.after(() => silent.close());
    await once(silent, 'listening');
    const site = await siteWithRecipe(t, { kubernetes: { kubeconfig: 'silent.yaml' } });
    site.project.write('silent.yaml', site.project.read('.kube/config').replace('10.96.0.1', `${HOST}:${silent.address().port}`));
    assert.match(await site.expect(1, 'run', 'hello.lua', '--on', 'prod'), /RB3101/);
    site.configure();
    await site.expect(0, 'resume');
  });
});
