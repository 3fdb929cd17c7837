// kubectl.run_job with real containers: sh tests/real/kubelet/cluster.sh node THIS_FILE
import assert from 'node:assert/strict';
import { dirname, join } from 'node:path';
import { describe, test } from 'node:test';

import { runbook } from '../../support/project.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { FAILS_UNTIL_FIXED, HELD_WORK, JobProject, WORK, container } from './job_project.mjs';

const RUN_JOB = `k:run_job 'migrate.yaml'`;
const GENERATED = { generateName: 'migrate-' };

describe('kubectl.run_job', { concurrency: 4 }, () => {
  test('killed at every journal event, the work happens once', async (t) => {
    const crashProgram = join(dirname(runbook), 'tests/crash/crash_program');
    async function killAt(event) {
      const project = await JobProject.create(t);
      project.job(WORK, { metadata: event % 2 ? GENERATED : undefined, spec: { ttlSecondsAfterFinished: 0 } });
      project.step(`k:run_job { 'migrate.yaml', every = '8s' }`);
      const crash = ['CRASH_POINT=before_append', `CRASH_AT=${event}`, crashProgram, 'run', project.root, project.path('r.lua')];
      const { code, output } = await project.start('env', ...crash).ended;
      if (code !== 0) {
        assert.equal(code, null, output);
        const resumed = await project.runbook('resume', '@last');
        if (/no runs/.test(resumed.output)) await project.run(0);
        else assert.equal(resumed.code, 0, `event ${event}\n${resumed.output}`);
      }
      await project.kubectl('wait jobs --all --for=delete --timeout=3m');
      assert.deepEqual(project.lines('ledger'), ['done'], `event ${event}`);
      project.diagnostic(`event ${event}: ${code === 0 ? 'not reached' : 'killed'}`);
      return code !== 0;
    }
    let first = 1;
    const killAtNextEvents = () => Promise.all([0, 1, 2, 3, 4, 5].map((offset) => killAt(first + offset)));
    while ((await killAtNextEvents()).every(Boolean)) first += 6;
    assert.ok(first > 12);
  });

  test('a failed Job reports its exit code and log, and a resume or a new run replaces it', async (t) => {
    const project = await JobProject.create(t);
    project.job(`echo >>tries; ${FAILS_UNTIL_FIXED}`);
    project.usePattern('migrate.lua');
    assert.match(await project.exits(0, 'runbook plan r.lua'), /runs job\/migrate .*image: localhost/);
    assert.equal(await project.kubectl('get jobs -o name'), '');
    assert.match(await project.run(1), /RB3114.*exited with code 3.*no such table/);
    assert.equal(project.read('tries'), '\n');
    project.write('fixed', '');
    await project.follow(0);
    project.assertWork(1);
    assert.match(await project.exits(0, 'runbook plan r.lua'), /deletes the finished Job/);
    await project.run(0);
    project.assertWork(2);
  });

  test('each log line is copied once, and a retry follows a failed init container', async (t) => {
    const project = await JobProject.create(t);
    const init = container('test -e tried || { touch tried; exit 4; }; echo line 0', { name: 'init' });
    const script = 'for n in $(seq 20); do echo line $n; until [ $n != 10 ] || test -e release; do sleep 0.3; done; done';
    project.job(script, { pod: { initContainers: [init] } });
    project.step(RUN_JOB, `{ retry = { attempts = 2, on = { 'RB3114' } } }`);
    const running = project.run(0);
    const isLogged = async () => (await project.start('sh', '-c', 'grep -q "line 10" .runbook/runs/*/logs/*').ended).code === 0;
    await waitUntil(isLogged, { seconds: 600, every: 1, describe: () => 'the log is not copied while the Job runs' });
    project.write('release', '');
    assert.match(await running, /container init of pod \S+ exited with code 4/);
    const log = await project.exits(0, 'runbook logs');
    assert.deepEqual(log.match(/line \d+/g), Array.from({ length: 21 }, (_, n) => `line ${n}`));
  });

  test('a running Job outlasts a timeout, an edit and another run', async (t) => {
    const project = await JobProject.create(t);
    project.job(HELD_WORK);
    project.step(RUN_JOB);
    await project.killDuringWork();
    const other = await JobProject.create(t);
    for (const file of ['r.lua', 'migrate.yaml']) other.write(file, project.read(file));
    assert.match(await other.run(1), /RB3105/);
    project.step(`k:run_job { 'migrate.yaml', timeout = '1s' }`);
    assert.match(await project.exits(1, 'runbook resume'), /RB3109.*not stopped/);
    project.job(WORK);
    assert.match(await project.follow(1), /the manifest has changed/);
    project.job(HELD_WORK);
    await project.completeJob();
    await project.follow(0);
    project.assertWork(1);
  });

  for (const [answer, times] of [['call-done', 1], ['not-done', 2]]) {
    test(`a deleted Job has an unknown outcome: ${answer}`, async (t) => {
      const project = await JobProject.create(t);
      project.job(HELD_WORK);
      project.step(RUN_JOB);
      await project.killDuringWork();
      await project.kubectl('delete job/migrate');
      project.write('release', '');
      assert.match(await project.exits(11, 'runbook resume'), /deleted or replaced/);
      await project.follow(0, answer);
      await project.exits(0, 'runbook resume');
      project.assertWork(times);
    });
  }

  test('a Job whose pods cannot start is replaced after an edit, and otherwise kept', async (t) => {
    const project = await JobProject.create(t);
    project.step(`k:run_job { 'migrate.yaml', image_pull_limit = '1s', unschedulable_limit = '1s' }`);
    const withPod = (pod) => project.job(WORK, { metadata: GENERATED, pod });
    withPod({ serviceAccountName: 'missing' });
    assert.match(await project.run(1), /RB3110.*serviceaccount "missing" not found/);
    withPod({ containers: [container(WORK, { image: 'localhost/missing:1' })] });
    assert.match(await project.follow(1), /RB3110.*cannot pull image/);
    withPod({ volumes: [{ name: 'project', configMap: { name: 'misspelled' } }] });
    assert.match(await project.follow(1), /RB3110.*FailedMount/);
    withPod({ containers: [container(WORK, { envFrom: [{ secretRef: { name: 'login' } }] })] });
    assert.match(await project.follow(1), /RB3110.*secret "login" not found/);
    await project.kubectl('create secret generic login');
    await project.completeJob();
    await project.follow(0);
    project.assertWork(1);
  });

  test('a drained pod that finishes within its grace period completes the Job', async (t) => {
    const project = await JobProject.create(t);
    project.job(HELD_WORK, { pod: { terminationGracePeriodSeconds: 600 } });
    project.step(RUN_JOB);
    await project.killDuringWork();
    await project.kubectl('delete pods --all --wait=false');
    await project.kubectl('wait job/migrate --for=jsonpath={.status.terminating}=1 --timeout=3m');
    await project.completeJob();
    await project.exits(0, 'runbook resume');
    project.assertWork(1);
  });

  test('a drained pod that is killed may have done its work', async (t) => {
    const project = await JobProject.create(t);
    project.job(HELD_WORK);
    project.step(RUN_JOB);
    await project.killDuringWork();
    await project.kubectl('delete pods --all');
    assert.match(await project.exits(11, 'runbook resume'), /a pod of job\/migrate was deleted/);
    project.write('release', '');
    await project.follow(0, 'call-done');
    await project.exits(0, 'runbook resume');
    project.assertWork(1);
  });

  test('a retry asks before it repeats successful pods', async (t) => {
    const project = await JobProject.create(t);
    project.job(`test -e ledger || { ${WORK}; exit; }; ${FAILS_UNTIL_FIXED}`, { spec: { completions: 2 } });
    project.step(`assert(${RUN_JOB}.succeeded == 2)`);
    await project.run(1);
    project.write('fixed', '');
    await project.follow(11);
    project.assertWork(1);
    await project.follow(0, '--repeat');
    project.assertWork(3);
  });

  test('the history limit of a CronJob applies only after the outcome is recorded', async (t) => {
    const project = await JobProject.create(t);
    const spec = { schedule: '0 0 1 1 *', suspend: true, successfulJobsHistoryLimit: 0, jobTemplate: { spec: project.job(HELD_WORK).spec } };
    await project.apply({ apiVersion: 'batch/v1', kind: 'CronJob', metadata: { name: 'backup' }, spec });
    project.step(`k:run_job { cronjob = 'backup' }`);
    await project.killDuringWork();
    await project.completeJob();
    await project.exits(0, 'runbook resume');
    await project.kubectl('wait jobs --all --for=delete --timeout=3m');
    project.assertWork(1);
  });

  test('a suspended Job stays suspended', async (t) => {
    const project = await JobProject.create(t);
    project.job(WORK, { spec: { suspend: true } });
    project.step(`k:run_job { 'migrate.yaml', timeout = '1s' }`);
    assert.match(await project.run(1), /the Job is suspended/);
    await project.kubectl(`patch job/migrate -p '{"spec":{"suspend":false}}'`);
    await project.completeJob();
    await project.follow(0);
    project.assertWork(1);
  });

  /** Returns a project whose runs may only create and read these resources. */
  async function limitedProject(t, resources) {
    const project = await JobProject.create(t);
    await project.kubectl(`create role limited --verb=create,get,list --resource=${resources}`);
    await project.kubectl('create serviceaccount limited');
    await project.kubectl(`create rolebinding limited --role=limited --serviceaccount=${project.id}:limited`);
    const config = JSON.parse(await project.kubectl('config view -o json'));
    config.users[0].user = { token: await project.kubectl('create token limited') };
    project.write('kubeconfig', JSON.stringify(config));
    project.env.KUBECONFIG = project.path('kubeconfig');
    project.step(RUN_JOB);
    return project;
  }

  for (const resources of ['jobs', 'jobs,pods']) {
    test(`permission to create and read ${resources} is enough`, async (t) => {
      const project = await limitedProject(t, resources);
      project.job(WORK);
      assert.match(await project.run(0), /warning: cannot read the log/);
      project.assertWork(1);
    });
  }

  test('a drained Job does not run again without permission to list pods', async (t) => {
    const project = await limitedProject(t, 'jobs');
    project.job(HELD_WORK, { metadata: { generateName: 'migrate-' } });
    await project.killDuringWork();
    await project.kubectl(`--kubeconfig ${process.env.KUBECONFIG} delete pods --all`);
    assert.match(await project.exits(11, 'runbook resume'), /without permission to list pods/);
    project.write('release', '');
    await project.follow(0, 'call-done');
    await project.exits(0, 'runbook resume');
    project.assertWork(1);
  });

  test('an invalid manifest starts nothing, and can be corrected', async (t) => {
    const project = await JobProject.create(t);
    project.step(RUN_JOB);
    project.write('migrate.yaml', JSON.stringify(project.job(WORK)).repeat(2));
    assert.match(await project.run(1), /exactly one Job/);
    project.job(WORK, { spec: { backofLimit: 1 } });
    assert.match(await project.follow(1), /RB3106.*backofLimit/);
    project.job(WORK, { pod: { containers: [container(WORK, { env: [{ name: 'PASSWORD', value: '(redacted)' }] })] } });
    assert.match(await project.follow(1), /RB1323/);
    project.job(WORK);
    await project.follow(0);
    project.assertWork(1);
  });
});
