// Runs on the cluster of tests/real/kubelet: faults, approvals, claims and the pod's environment.
import assert from 'node:assert/strict';
import { after, describe, test } from 'node:test';

import { runbook } from '../../support/project.mjs';
import { STATE_KEY } from '../../support/postgres.mjs';
import { HOST, Site, fromManual, kill, kubectl, signalKubelet, startDatabase } from './kubernetes.mjs';
import { PAYER_KEY, startChain } from './payments.mjs';
import { runIn } from './run_id.mjs';

const database = await startDatabase({ after });
const SHELL = `local process = require 'process'
local function sh(name, script) return step(name, function() return process.sh(script).stdout end) end
`;

describe('a run on Kubernetes', { concurrency: 3 }, () => {
  test('payments survive kills, an eviction, a database restart and a gate', async (t) => {
    const site = await Site.create(t, await startDatabase(t));
    const chain = await startChain(t, HOST);
    await chain.hold();
    const run = await site.submit('payments.lua', ...chain.batch({ count: 8, gate: true, file: true }));

    for (const fault of [(pod) => kill(pod, 'engine'), (pod) => kill(pod, 'init'), (pod) => site.evict(pod)]) {
      await chain.waitForPayment();
      const pod = await site.runningPod();
      assert.ok(await fault(pod));
      await site.runningPod(pod);
      await chain.mine();
    }
    await chain.waitForPayment();
    assert.equal((await site.list('jobs'))[0].status.failed, 2, 'the eviction does not count as a retry');
    await site.statusShows(run, new RegExp(`namespace ${site.namespace}`));
    await site.database.restart('immediate');
    await chain.release();
    await site.reaches(run, 'waiting');
    await site.finishedJobs();
    assert.equal(await chain.payments(), 4);

    const objects = await site.kubectl('get', 'jobs,pods,pvc,events', '-o', 'json');
    for (const secret of [STATE_KEY, PAYER_KEY.replace('0x', '')]) assert.ok(!objects.includes(secret));

    const colleague = await site.checkout(t, 'bob', 'operators');
    await colleague.sh(`'${runbook}' approve ${run} release`);
    await site.reaches(run, 'ok');
    await site.statusShows(run, /receipt.*batch 1/);
    await chain.assertPaidOnce();
  });

  test('an approver without cluster access records the approval, and files keep their mode', async (t) => {
    const site = await Site.create(t, database);
    await site.addFile('gated.lua', `${SHELL}
sh('write', 'umask 077; echo one > key; echo two > ~/login')
gate 'release'
output { found = sh('read', 'echo $(stat -c %a key) $(cat key ~/login)') }`);
    const run = runIn(await site.expect(10, 'run', 'gated.lua', '--on', 'prod'));
    const approver = await site.checkout(t, 'bob', 'managers');
    assert.match(await approver.sh(`'${runbook}' approve ${run} release 2>&1`), /runbook resume/);
    assert.equal((await site.finishedJobs()).length, 1);
    assert.match(await site.expect(0, 'resume', run), /600 one two/);
    await site.hasNo('jobs,pods,pvc');
  });

  test('a failed step is not retried, and only resume --update changes the files', async (t) => {
    const site = await Site.create(t, database);
    const recipe = (check) => `${SHELL}sh('count', 'echo x >> count')\noutput { count = sh('check', '${check}') }`;
    await site.addFile('check.lua', recipe('false'));
    const run = runIn(await site.expect(1, 'run', 'check.lua', '--on', 'prod'));
    assert.equal((await site.finishedJobs())[0].status.failed, 1);
    await site.addFile('check.lua', recipe('echo "$(wc -l < count) in total"'));
    await site.expect(1, 'resume', run);
    assert.match(await site.expect(0, 'resume', run, '--update'), /check\.lua[^]*1 in total/);
  });

  test('Ctrl-C detaches, and cancel runs the finally steps in the cluster', async (t) => {
    const site = await Site.create(t, database);
    await site.addFile('slow.lua', `${SHELL}
finally(function() process.sh 'echo "cleaned up as $(id -u)"' end)
sh('wait', 'until [ -e /tmp/go ]; do sleep 1; done')
gate 'release'`);
    const follower = site.project.start(runbook, 'run', 'slow.lua', '--on', 'prod');
    const pod = await site.runningPod();
    follower.child.kill('SIGINT');
    const run = runIn((await follower.ended).output);
    await site.kubectl('exec', pod.metadata.name, '--', 'sh', '-c', '(sleep 2; touch /tmp/go) >/dev/null 2>&1 &');
    await site.reaches(run, 'waiting');
    await site.expect(0, 'cancel', run);
    await site.reaches(run, 'cancelled');
    assert.match(await site.expect(0, 'logs', run), /cleaned up as 65532/);
    await site.hasNo('pvc');
  });

  test('a job deletes its claim if its service account may, and otherwise the next run does', async (t) => {
    const site = await Site.create(t, database);
    await site.addFile('true.lua', `${SHELL}sh('nothing', 'true')`);
    const liveClaims = async () => (await site.list('pvc')).filter((claim) => !claim.metadata.deletionTimestamp);
    await site.submit('true.lua');
    assert.equal((await site.finishedJobs())[0].status.succeeded, 1);
    assert.equal((await liveClaims()).length, 1);

    site.configure({ kubernetes: { service_account: 'runbook' }, patch: { spec: { ttlSecondsAfterFinished: 1 } } });
    await site.submit('true.lua');
    await site.hasNo('jobs,pods,pvc');
  });

  test("an ephemeral pod with the manual's patch is restricted, and gets its environment literally", async (t) => {
    const site = await Site.create(t, database);
    site.configure({ workspace: 'ephemeral', resources: { cpu: '10m' }, env: { TEXT: '$(RUNBOOK_STATE_KEY) $$ "é" #' } });
    const settings = Object.entries(site.settings).map(([key, value]) => `${key}: ${JSON.stringify(value)}\n`).join('');
    await site.addFile('runbook.yaml', `version: 1\nclusters:\n  prod:\n${(settings + fromManual('patch:')).replace(/^(?=.)/gm, '    ')}`);
    await site.addFile('look.lua', `${SHELL}
sh('look', [[touch a ~/a /tmp/a; echo "user $(id -u), $TEXT"; grep ' / ' /proc/mounts | cut -d , -f 1]])`);
    const run = runIn(await site.expect(0, 'run', 'look.lua', '--on', 'prod'));
    const logs = await site.expect(0, 'logs', run);
    assert.ok(logs.includes(`user 65532, ${site.settings.env.TEXT}`), logs);
    assert.match(logs, / \/ overlay ro/);
    assert.equal((await site.list('jobs'))[0].spec.backoffLimit, 10);
    assert.deepEqual(await site.list('pvc'), []);
  });

  test("the kubectl module acts as the service account with the manual's kubeconfig", async (t) => {
    const site = await Site.create(t, database, { kubernetes: { service_account: 'runbook' }, env: { KUBECONFIG: 'in-cluster.yaml' } });
    await site.addFile('in-cluster.yaml', fromManual('tokenFile').replace('kubernetes.default.svc', '10.96.0.1'));
    await site.addFile('who.lua', `local cluster = require('kubectl').cluster { context = 'prod', namespace = 'web' }
output { user = step('ask', function() return cluster:whoami() end) }`);
    assert.match(await site.expect(0, 'run', 'who.lua', '--on', 'prod'), /system:serviceaccount:\S+:runbook/);
  });
});

test('status reports a lost node, and both resume and a taint continue a run on the other node', async (t) => {
  t.after(() => kubectl(['patch', 'node', 'node-1', 'node-2', '-p', '{"spec":{"taints":null,"unschedulable":null}}']));
  await kubectl(['cordon', 'node-2']);
  const startRun = async () => {
    const [site, chain] = [await Site.create(t, database), await startChain(t, HOST)];
    await chain.hold();
    const run = await site.submit('payments.lua', ...chain.batch());
    await chain.waitForPayment();
    return { site, chain, run, pod: await site.runningPod() };
  };
  const [resumed, tainted] = await Promise.all([startRun(), startRun()]);
  await kubectl(['uncordon', 'node-2']);

  signalKubelet('node-1', 'SIGSTOP');
  t.after(() => signalKubelet('node-1', 'SIGCONT'));
  for (const { site, chain, run, pod } of [resumed, tainted]) {
    assert.ok(kill(pod, 'init'));
    await site.statusShows(run, /node node-1 is not responding.*runbook resume/);
    await chain.release();
  }
  await resumed.site.expect(0, 'resume', resumed.run);
  await resumed.chain.assertPaidOnce();

  assert.equal(await tainted.chain.payments(), 1);
  await kubectl(['taint', 'node', 'node-1', 'node.kubernetes.io/out-of-service=nodeshutdown:NoExecute']);
  await tainted.site.reaches(tainted.run, 'ok');
  await tainted.chain.assertPaidOnce();
});
