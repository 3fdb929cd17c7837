// The setup guide on Kubernetes, `doctor --on`, and sidecars. Needs a new cluster of tests/real/kubelet.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { waitUntil } from '../../support/wait.mjs';
import { CLUSTER_WAIT, fromManual, kubectl } from './kubernetes.mjs';
import { expectExit } from './manual_cluster.mjs';
import { runIn } from './run_id.mjs';
import { Guide } from './setup_guide.mjs';

const BECOME_OPERATOR = `sed 's/{token:/{as: alice, as-groups: [operators], token:/' "$KUBECONFIG" >~/kubeconfig; KUBECONFIG=~/kubeconfig`;
const SLEEPER = 'localhost/pause:1';

test('the guide leads from an empty database to a scheduled run on Kubernetes', { concurrency: 3 }, async (t) => {
  const guide = await Guide.follow(t, 'Kubernetes', { KUBECONFIG: process.env.KUBECONFIG }, BECOME_OPERATOR);
  await assert.rejects(guide.user.sh('kubectl -n ops get secrets'), /Forbidden/);
  await kubectl(['label', 'namespace', 'ops', 'pod-security.kubernetes.io/enforce=restricted']);
  const placed = (t, kubernetes, settings) => guide.variant(t, { kubernetes: { context: 'prod', namespace: 'ops', ...kubernetes }, ...settings });
  const withPatch = (t, patch, settings) => {
    const project = guide.variant(t, settings);
    project.write('runbook.yaml', project.read('runbook.yaml') + patch.replace(/^(?=.)/gm, '    '));
    return project;
  };
  const native = fromManual('initContainers').replace(/registry\.\S+/, SLEEPER);
  const ordinary = native.replace('initContainers', 'containers').replace(/.*restartPolicy.*\n/, '');

  await guide.runTests(t, {
    'doctor reports missing permissions': (t) => guide.expectProblems(
      placed(t, { namespace: 'default' }), /^cluster: RB3103.* -> .*doctor --on prod --print/),
    'doctor reports a missing service account': (t) => guide.expectProblems(
      placed(t, { service_account: 'absent' }), /^job: .* -> create the service account/),
    'doctor reports a missing storage class': (t) => guide.expectProblems(
      placed(t, { storage_class: 'absent' }, { start_timeout: '30s' }), /^volume: .*"absent" not found -> .*storage_class/),
    "doctor accepts the manual's sidecar": (t) => guide.expectProblems(withPatch(t, native)),
    'doctor reports an ordinary second container': (t) => guide.expectProblems(withPatch(t, ordinary), /^sidecar: .*proxy.* -> .*initContainers/),
    'a run whose pod outlives runbook is reported with its exit code and output': async (t) => {
      const project = withPatch(t, ordinary, { env: { RUNBOOK_STATE_USER: 'absent' }, grace: '1s' });
      const { output } = await project.runbook('run', 'nightly.lua', '--on', 'prod');
      assert.match(output.replace(/\s+/g, ' '), /warning: .*adds the container proxy.*exited with code 50, but the container proxy.*rejected the login/);
      assert.match(output, /RB3704/);
      await project.sh(`runbook cancel ${runIn(output)}`);
    },
    'a checkout of another user is rejected with a command that makes it usable': async (t) => {
      const project = guide.variant(t);
      await project.sh('cp nightly.lua foreign.lua && git init -q && chown -R nobody .git');
      const command = ['run', 'foreign.lua', '--on', 'prod'];
      const { output } = await expectExit(project.runbook(...command), 2, /RB3702/, /another user/);
      await project.sh(/git config .*/.exec(output)[0]);
      await expectExit(project.runbook(...command), 0);
    },
  });
  await guide.user.sh('for action in pause resume remove; do runbook schedule $action nightly; done');
  const names = () => kubectl(['-n', 'ops', 'get', 'cronjobs,jobs,pods,pvc', '-o', 'name']);
  await waitUntil(async () => !/doctor|cronjob/.test(await names()), { ...CLUSTER_WAIT, describe: names });
});
