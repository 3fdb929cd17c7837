// Jobs, hooks and rollbacks that fail and resume, with real containers: sh tests/real/kubelet/cluster.sh node THIS_FILE
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { describe, test } from 'node:test';

import { cache, runbook } from '../../support/project.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { listen } from '../../support/traps.mjs';
import { FAILS_UNTIL_FIXED, HELD_WORK, JobProject, WORK, container } from './job_project.mjs';

const APPLY = `k:apply 'migrate.yaml'`;
const WAIT = `k:wait { 'job/migrate', condition = 'Complete', image_pull_limit = '1s' }`;
const NO_RETRIES = { spec: { backoffLimit: 0 } };

function deployment(version, replicas = 0) {
  const containers = [{ name: 'web', image: 'localhost/pause:1', imagePullPolicy: 'Never' }];
  const template = { metadata: { labels: { app: 'web', version } }, spec: { terminationGracePeriodSeconds: 1, containers } };
  return { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'web' }, spec: { replicas, selector: { matchLabels: { app: 'web' } }, template } };
}

/** A project with the revisions 1 and 2 of the release `shop`. `hook` is the script of a pre-upgrade Job for later ones. */
async function release(t, hook) {
  const project = await JobProject.create(t);
  project.write('chart/Chart.yaml', 'apiVersion: v2\nname: shop\nversion: 1.0.0\n');
  project.write('chart/templates/map.yaml', `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: shop}
data: {tag: "{{ .Values.tag }}{{ if eq .Values.tag "invalid" }}{{ fail "invalid tag" }}{{ end }}"}\n`);
  for (const tag of [1, 2]) await project.sh(`helm -n ${project.id} upgrade --install shop ./chart --set-string tag=${tag}`);
  if (hook) {
    const annotations = { 'helm.sh/hook': 'pre-upgrade', 'helm.sh/hook-delete-policy': 'hook-succeeded' };
    project.write('chart/templates/hook.yaml', JSON.stringify(project.job(hook, { metadata: { name: 'migrate', annotations }, ...NO_RETRIES })));
  }
  return project;
}

const liveTag = (project) => project.kubectl('get configmap/shop -o jsonpath={.data.tag}');
const upgrade = (options = '') => `h:upgrade { 'shop', './chart', values = { tag = '3' }, ${options} }`;

describe('resumed deployments', { concurrency: 4 }, () => {
  for (const [selection, answer, times] of [[`'job/migrate'`, '--reuse', 1], [`{ file = 'migrate.yaml' }`, '--repeat', 2]]) {
    test(`delete ${selection} asks before it runs the step's Job again`, async (t) => {
      const project = await JobProject.create(t);
      project.job(HELD_WORK);
      project.step(`k:delete ${selection} ${APPLY} ${WAIT} k:delete ${selection}`);
      await project.killDuringWork();
      assert.match(await project.exits(11, 'runbook resume'), /job\/migrate \(running\)/);
      await project.completeJob();
      assert.match(await project.exits(11, 'runbook resume --dry-run'), /job\/migrate/);
      await project.exits(11, 'runbook resume');
      await project.follow(0, answer);
      project.assertWork(times);
      assert.equal(await project.kubectl('get jobs -o name'), '');
    });
  }

  test('delete also asks if the apply was interrupted', async (t) => {
    const project = await JobProject.create(t);
    project.job(WORK);
    project.install('kubectl', `${cache}/bin/kubectl "$@" || exit\ncase "$*" in *' apply '*) test -e release || exec sleep 600 ;; esac`);
    project.step(`k:delete 'job/migrate' ${APPLY} ${WAIT}`);
    await project.killDuringWork();
    await project.completeJob();
    await project.exits(11, 'runbook resume');
    await project.follow(0);
    project.assertWork(1);
  });

  test('delete replaces a Job that cannot start, has failed or was created by somebody else', async (t) => {
    const project = await JobProject.create(t);
    project.job(WORK, { pod: { containers: [container(WORK, { image: 'localhost/missing:1' })] } });
    project.step(`k:delete 'job/migrate' ${APPLY} ${WAIT}`);
    await project.run(1);
    project.job(FAILS_UNTIL_FIXED, NO_RETRIES);
    await project.follow(1);
    assert.match(await project.follow(1), /the job has failed/);
    await project.kubectl('delete job/migrate');
    await project.apply(project.job('true'));
    await project.completeJob();
    project.job(WORK);
    await project.follow(0);
    project.assertWork(1);
  });

  test('a wait for the failed Job of an earlier step leads back to that step', async (t) => {
    const project = await JobProject.create(t);
    project.job(FAILS_UNTIL_FIXED, NO_RETRIES);
    project.recipe(`step('create', function() ${APPLY} end) step('wait', function() ${WAIT} end)`);
    assert.doesNotMatch(await project.run(1), /runbook (skip|mark)/);
    project.write('fixed', '');
    await project.followDeletion();
    await project.follow(0, '--from');
    project.assertWork(1);
  });

  test('a wait that times out is a failed check, which is not offered for skipping', async (t) => {
    const project = await JobProject.create(t);
    project.step(`k:wait { 'deployment/absent', condition = 'Available', timeout = '1s' }`);
    const output = await project.run(1);
    assert.match(output, /RB3109/);
    assert.doesNotMatch(output, /runbook (skip|mark)/);
  });

  test('the manual scales down and back up, after an undo and after a resume', async (t) => {
    const project = await JobProject.create(t);
    const replicas = () => project.kubectl('get deployment/web -o jsonpath={.spec.replicas}');
    await project.apply(deployment('1', 1));
    project.job(FAILS_UNTIL_FIXED);
    project.usePattern('maintain.lua');
    await project.run(1);
    await project.exits(0, 'runbook undo @last --yes');
    assert.equal(await replicas(), '1');
    await project.run(1);
    assert.equal(await replicas(), '0');
    project.write('fixed', '');
    await project.follow(0);
    assert.equal(await replicas(), '1');
    project.assertWork(1);
  });

  test('rollout_undo reverts an accepted update, and does nothing after a rejected one', async (t) => {
    const project = await JobProject.create(t);
    for (const version of ['1', '2']) {
      await project.apply(deployment(version));
      await project.kubectl('rollout status deployment/web');
    }
    project.write('valid.json', JSON.stringify(deployment('3')));
    project.write('invalid.json', JSON.stringify(deployment('3', -1)));
    const settle = `k:rollout_status 'deployment/web'`;
    for (const [update, version] of [
      [`k:apply 'invalid.json'`, '2'],
      [`k:apply { text = 'kind: [' }`, '2'],
      [`k:patch('deployment/web', { spec = { replicas = -1 } })`, '2'],
      [`k:apply 'valid.json' ${settle} k:apply 'invalid.json'`, '2'],
      [`k:apply 'valid.json' ${settle} k:rollout_undo 'deployment/web' ${settle}`, '2'],
      [`k:apply 'object.json' k:run { 'apply', '-f', 'valid.json' } ${settle} k:apply 'invalid.json'`, '2'],
    ]) {
      project.recipe(`pcall(step, 'update', function() ${update} end) step('revert', function() k:rollout_undo 'deployment/web' ${settle} end)`);
      await project.run(0);
      assert.equal(await project.kubectl('get deployment/web -o jsonpath={.spec.template.metadata.labels.version}'), version, update);
    }
  });

  test('a volume that cannot be expanded is not reported as a missing permission', async (t) => {
    const project = await JobProject.create(t);
    const spec = { accessModes: ['ReadWriteOnce'], volumeName: 'volume-150', resources: { requests: { storage: '1Gi' } } };
    await project.apply({ apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name: 'data' }, spec });
    await project.kubectl('wait pvc/data --for=jsonpath={.status.phase}=Bound --timeout=3m');
    project.step(`k:patch('pvc/data', { spec = { resources = { requests = { storage = '2Gi' } } } })`);
    assert.match(await project.run(1), /cannot be expanded.*allowVolumeExpansion/);
    await project.kubectl(`patch storageclass/standard -p '{"allowVolumeExpansion":true}'`);
    await project.follow(0);
  });

  test('the release in the manual keeps or restores the healthy revision', async (t) => {
    const project = await release(t);
    let status = 500;
    const url = await listen(project, (request, body, response) => response.writeHead(status).end());
    project.usePattern('release.lua');
    for (const tag of ['invalid', '3']) {
      assert.match(await project.run(1, `-p tag=${tag} -p url=${url}`), /ok +roll back[^]*the release has failed/);
      assert.equal(await liveTag(project), '2');
    }
    status = 200;
    await project.run(0, `-p tag=4 -p url=${url}`);
    assert.equal(await liveTag(project), '4');
    project.step(`h:rollback { 'shop', revision = 'previous' }`);
    await project.run(0);
    assert.equal(await liveTag(project), '2');
  });

  test('helm.rollback in on_fail does nothing after rejected options or rollback_on_failure', async (t) => {
    const project = await release(t, 'exit 1');
    for (const options of [`flags = { description = { 'a list' } }`, 'rollback_on_failure = true']) {
      project.recipe(`on_fail(function() h:rollback 'shop' end) step('upgrade', function() ${upgrade(options)} end)`);
      assert.match((await project.runbook('run', 'r.lua', '--fresh')).output, /stays at revision/);
      assert.equal(await liveTag(project), '2');
    }
  });

  test('the hint after a failed helm hook deletes its Job', async (t) => {
    const project = await release(t, FAILS_UNTIL_FIXED);
    project.step(upgrade());
    await project.run(1);
    project.write('fixed', '');
    await project.followDeletion();
    await project.follow(0);
    assert.equal(await liveTag(project), '3');
    project.assertWork(1);
  });

  /** Kills runbook and helm during a hook, and returns the project after the question that a resume asks. */
  async function interruptedHook(t, edit = () => {}) {
    const project = await release(t, HELD_WORK);
    project.step(upgrade());
    await edit(project);
    project.install('helm', `echo $$ >helm.pid; exec ${cache}/bin/helm "$@"`);
    const session = project.start(runbook, 'run', 'r.lua');
    await waitUntil(() => project.exists('ledger'), { process: session });
    process.kill(Number(project.read('helm.pid')), 'SIGKILL');
    session.child.kill('SIGKILL');
    await session.ended;
    assert.match(await project.exits(11, 'runbook resume'), /the upgrade itself was not completed/);
    return project;
  }

  test('an interrupted helm hook runs again after not-done, which is not the first suggestion', async (t) => {
    const project = await interruptedHook(t);
    assert.match(project.suggestions()[0], /resume/);
    await project.follow(0, 'not-done');
    await project.completeJob();
    await project.exits(0, 'runbook resume');
    assert.equal(await liveTag(project), '3');
  });

  test('an interrupted upgrade whose hook has completed is finished without it', async (t) => {
    const project = await interruptedHook(t);
    await project.completeJob();
    await project.exits(0, 'runbook resume');
    assert.equal(await liveTag(project), '3');
    assert.equal(await project.kubectl('get jobs -o name'), '');
    project.assertWork(1);
  });

  test('completed hooks run again if the chart was edited after the interruption', async (t) => {
    const project = await interruptedHook(t);
    await project.completeJob();
    project.write('chart/files/migrations/2.sql', 'select 2;\n');
    assert.match(await project.exits(0, 'runbook resume'), /its hooks run again/);
    assert.equal(await liveTag(project), '3');
    project.assertWork(2);
  });

  for (const [version, times] of [['1.1.0', 2], ['0.9.0', 1]]) {
    test(`a completed hook has run ${times} time(s) if the repository has gained version ${version} after 1.0.0`, async (t) => {
      const publish = (project, number) => project.sh(`helm package chart --version ${number} -d repo && helm repo index repo`);
      const project = await interruptedHook(t, async (edited) => {
        await publish(edited, '1.0.0');
        const url = await listen(edited, (request, body, response) => response.end(readFileSync(edited.path(`repo${request.url}`))));
        edited.step(`h:upgrade { 'shop', 'shop', repository = '${url}', values = { tag = '3' } }`);
      });
      await project.completeJob();
      await publish(project, version);
      assert.equal(/changed from 1.0.0 to 1.1.0/.test(await project.exits(0, 'runbook resume')), times === 2);
      assert.equal(await liveTag(project), '3');
      project.assertWork(times);
    });
  }

  test('an edit of the chart is noticed behind a link, and after a file that cannot be read', async (t) => {
    const project = await interruptedHook(t, async (edited) => {
      edited.write('chart/.helmignore', '*.dump\n');
      await edited.sh('truncate -s 1G chart/a.dump && mkdir sql && ln -s ../sql chart/migrations');
    });
    await project.completeJob();
    project.write('sql/2.sql', 'select 2;\n');
    assert.match(await project.exits(0, 'runbook resume'), /its hooks run again/);
    project.assertWork(2);
  });

  test('an unreadable directory that helm ignores is not an edit of the chart', async (t) => {
    const project = await interruptedHook(t, async (edited) => {
      edited.write('chart/.helmignore', 'private\n');
      await edited.sh('mkdir --mode 0 chart/private');
      const start = edited.start.bind(edited);  // Root can otherwise read any directory.
      edited.start = (...argv) => start('setpriv', '--bounding-set=-dac_override,-dac_read_search', ...argv);
    });
    await project.completeJob();
    await project.exits(0, 'runbook resume');
    assert.equal(await liveTag(project), '3');
    project.assertWork(1);
  });

  test('completed hooks run again after a kill that has prevented their deletion', async (t) => {
    const project = await interruptedHook(t);
    await project.completeJob();
    project.write('chart/files/migrations/2.sql', 'select 2;\n');
    project.install('kubectl', `case "$*" in *'delete job/'*) mkdir killed && kill -KILL $PPID && exit 1 ;; esac
exec ${cache}/bin/kubectl "$@"`);
    await project.start(runbook, 'resume').ended;
    assert.ok(project.exists('killed'));
    await project.exits(0, 'runbook resume');
    assert.equal(await liveTag(project), '3');
    project.assertWork(2);
  });

  test('completed hooks run again after the resumed upgrade has failed', async (t) => {
    const project = await interruptedHook(t);
    await project.completeJob();
    project.write('immutable.json', '{"immutable": true}');
    await project.kubectl('patch configmap/shop --patch-file immutable.json');
    await project.exits(1, 'runbook resume');
    project.assertWork(1);
    await project.kubectl('delete configmap/shop');
    await project.exits(0, 'runbook resume');
    assert.equal(await liveTag(project), '3');
    project.assertWork(2);
  });

  test('a completed hook that is a CustomResourceDefinition is not deleted', async (t) => {
    const annotations = { 'helm.sh/hook': 'pre-upgrade', 'helm.sh/hook-weight': '-1', 'helm.sh/hook-delete-policy': 'hook-succeeded' };
    const versions = [{ name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: { type: 'object' } } }];
    const spec = { group: 'hooks.example.com', scope: 'Namespaced', names: { plural: 'carts', kind: 'Cart' }, versions };
    const name = 'carts.hooks.example.com';
    const crd = { apiVersion: 'apiextensions.k8s.io/v1', kind: 'CustomResourceDefinition', metadata: { name, annotations }, spec };
    const project = await interruptedHook(t, (edited) => edited.write('chart/templates/crd.yaml', JSON.stringify(crd)));
    await project.completeJob();
    await project.exits(0, 'runbook resume');
    project.assertWork(1);
    assert.match(await project.kubectl(`delete crd/${name}`), /deleted/);
  });

  test("reuse_values takes the chart's new defaults, and the flag keeps the old ones", async (t) => {
    const project = await release(t);
    const upgradeWithDefault = (tag, options) => {
      project.write('chart/values.yaml', `tag: "${tag}"`);
      project.step(`h:upgrade { 'shop', './chart', ${options} }`);
      return project.run(0);
    };
    await upgradeWithDefault(5, 'reuse_values = false');
    assert.doesNotMatch(await upgradeWithDefault(6, 'reuse_values = true'), /warning/);
    assert.doesNotMatch(await upgradeWithDefault(7, `flags = { ['reuse-values'] = true }`), /warning/);
    assert.equal(await liveTag(project), '6');
  });
});
