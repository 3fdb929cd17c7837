// The rollback cases that only Helm has. Each takes a subject of helm_subject.mjs, and the control plane.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:https';
import { json } from 'node:stream/consumers';

import { ROLLBACK_STEP, changeStep, shellStep, writeRecipe } from './rollbacks.mjs';

const PREVIOUS_STEP = `step('back', function() back 'previous' end)`;
const REPLACED = /RB3107.*no\s+longer\s+has\s+the\s+content/s;

/** Runs these steps, checks the exit code and what serves, and returns the output. */
async function check(subject, steps, code, live) {
  writeRecipe(subject, steps);
  const output = await subject.project.exits(code, 'run', 'recipe.lua', '--fresh');
  assert.equal(await subject.live(), live, output);
  return output;
}

/** Makes helm kill runbook after its first command that has this argument, and after the command `meanwhile`. */
function killAfter({ project, helm }, argument, meanwhile = ':') {
  project.install('helm', `${helm} "$@" || exit
    case " $* " in *' ${argument} '*) test -e killed || { touch killed; (${meanwhile}) >&2; kill -9 $PPID; } ;; esac`);
}

/** Kills a run with two changes and one rollback, which must end at the first change. */
const interrupted = (argument) => async (subject) => {
  const { project, live } = subject;
  writeRecipe(subject, [changeStep('first'), `step('approval', function() end)`, changeStep('second'), ROLLBACK_STEP]);
  await project.exits(0, 'run', 'recipe.lua', '--until', 'approval');
  killAfter(subject, argument);
  await project.exits(null, 'resume');
  await project.exits(0, 'resume');
  assert.equal(await live(), 'first');
  await project.exits(0, 'undo', '@last', '--yes');
  assert.equal(await live(), 'good');
};

const afterUninstall = (keepsHistory) => async (subject) => {
  await subject.project.sh(subject.uninstall(keepsHistory));
  const typo = `pcall(step, 'typo', function() error 'typo' end)`;
  // Without a history, the release cannot be told from a misspelled name.
  assert.match(await check(subject, [typo, ROLLBACK_STEP], keepsHistory ? 0 : 1, null), keepsHistory ? /stays at/ : /does not exist/);
  assert.match(await check(subject, [changeStep('new'), ROLLBACK_STEP], 1, 'new'), /RB3304.*had\s+no\s+working/s);
};

/** Starts a webhook that moves the Deployment's images to a mirror, and stamps its pod template with the time. */
async function mutateDeployments({ project }, plane) {
  const server = createServer({ key: plane.read('key.pem'), cert: plane.read('certificate.pem') }, async (request, response) => {
    const { apiVersion, kind, request: { uid, object } } = await json(request);
    const { metadata, spec } = object.spec.template;
    const patch = spec.containers[0].image.startsWith('mirror/') ? [] : [
      { op: 'add', path: '/spec/template/spec/containers/0/image', value: `mirror/${spec.containers[0].image}` },
      { op: 'add', path: '/spec/template/metadata/annotations', value: { ...metadata.annotations, mirrored: String(Date.now()) } },
    ];
    response.writeHead(200, { 'content-type': 'application/json' });
    response.end(JSON.stringify({ apiVersion, kind, response: { uid, allowed: true, patchType: 'JSONPatch', patch: btoa(JSON.stringify(patch)) } }));
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  project.write('webhook.json', JSON.stringify({
    apiVersion: 'admissionregistration.k8s.io/v1', kind: 'MutatingWebhookConfiguration', metadata: { name: project.id },
    webhooks: [{
      name: 'mirror.example.test', admissionReviewVersions: ['v1'], sideEffects: 'None',
      namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': project.id } },
      clientConfig: { url: `https://127.0.0.1:${server.address().port}`, caBundle: btoa(plane.read('certificate.pem')) },
      rules: [{ apiGroups: ['apps'], apiVersions: ['v1'], operations: ['CREATE', 'UPDATE'], resources: ['deployments'] }],
    }],
  }));
  await project.sh('kubectl create -f webhook.json');
  project.defer(async () => {
    await project.sh('kubectl delete -f webhook.json');
    server.close().closeAllConnections();
  });
}

export const HELM_CASES = {
  'an interrupted upgrade': interrupted('upgrade'),
  'an interrupted rollback': interrupted('rollback'),
  'a release that was uninstalled without --keep-history': afterUninstall(false),
  'a release that was uninstalled with --keep-history': afterUninstall(true),

  async 'the rollback of a release that does not exist fails'(subject) {
    const typo = `step('typo', function() h:rollback 'ap' end)`;
    const steps = [changeStep('bad'), `pcall(step, 'check', function() fail 'unhealthy' end)`, typo];
    assert.match(await check(subject, steps, 1, 'bad'), /release ap in namespace \S+ does not exist/);
  },
  async 'a pruned revision'(subject) {
    const prune = shellStep('prune', `${subject.kubectl} delete secret sh.helm.release.v1.app.v2`);
    assert.match(await check(subject, [changeStep('bad'), prune, ROLLBACK_STEP], 1, 'bad'), /RB3304.*no\s+longer\s+has\s+revision\s+2/s);
  },
  async 'a failed revision is passed over'(subject) {
    const steps = [`pcall(step, 'broken', function() deploy '' end)`, changeStep('bad'), ROLLBACK_STEP, `step('again', function() back() end)`];
    assert.match(await check(subject, steps, 0, 'good'), /stays at revision 5/);
  },
  async 'a stuck predecessor is passed over after a failed upgrade too'(subject) {
    await subject.project.sh(subject.commands.stuck('stuck'));
    await check(subject, [`pcall(step, 'broken', function() deploy '' end)`, changeStep('bad'), ROLLBACK_STEP], 0, 'good');
  },
  async 'the second of two releases stays if the first fails'(subject) {
    const both = `pcall(function() step('first', function() h:upgrade { 'other', './absent' } end) ${changeStep('bad')} end)`;
    assert.match(await check(subject, [both, ROLLBACK_STEP], 0, 'good'), /stays at revision 2/);
  },
  async 'the undo of an uninstall restores the release'(subject) {
    const remove = `step('remove', { undo = function() back() end }, function() h:uninstall { 'app', keep_history = true } end)`;
    writeRecipe(subject, [remove]);
    await subject.project.exits(0, 'run', 'recipe.lua');
    await subject.project.exits(0, 'undo', '@last', '--yes');
    assert.equal(await subject.live(), 'good');
  },
  async 'the previous release has other content, and a number selects any revision'(subject) {
    await subject.project.sh(subject.start('good'));
    await check(subject, [PREVIOUS_STEP], 0, 'old');
    await check(subject, [`step('back', function() back(2) end)`], 0, 'good');
  },
  async 'after a failed rollback, the previous release is still its target'(subject) {
    await subject.project.sh(`${subject.start('unwanted')}; ${subject.commands.hotfix('bad')}`);
    const hasty = `step('back', function() h:rollback { 'app', revision = 'previous', timeout = '2s' } end)`;
    await check(subject, [hasty], 1, 'bad');
    await subject.project.sh(subject.admit);
    await check(subject, [PREVIOUS_STEP], 0, 'unwanted');
  },
  async 'a resume waits again for a rollback that helm has recorded as deployed'(subject) {
    const { project, start, admit, live } = subject;
    await project.sh(`${start('unwanted')} --set hasty=true`);
    const hasty = `step('back', function() h:rollback { 'app', wait = 'legacy', timeout = require('fs').read 'timeout' } end)`;
    project.write('timeout', '5s');
    writeRecipe(subject, [changeStep('bad'), hasty]);
    assert.match(await project.exits(1, 'run', 'recipe.lua'), /RB3109/);
    assert.match(await project.exits(1, 'resume'), /RB3109/);
    await project.sh(admit);
    await project.sh(subject.settle);
    await project.exits(0, 'resume');
    assert.equal(await live(), 'unwanted');
    assert.equal(JSON.parse(await project.sh(`${subject.helm} history app -o json`)).length, 5);
  },
  async "the run's own helm commands count as its changes"(subject) {
    const run = (words) => `step('command', function() h:run { ${words}, '--wait' } end)`;
    await check(subject, [changeStep('first'), run(`'upgrade', 'app', './chart', '--set', 'image=second'`), ROLLBACK_STEP], 0, 'first');
    assert.match(await check(subject, [changeStep('bad'), run(`'rollback', 'app'`), ROLLBACK_STEP], 0, 'first'), /stays at/);
  },
  async "a rollback does not replace a colleague's pods"(subject) {
    const hotfix = shellStep('hotfix', `${subject.kubectl} set image deployment/web web=hotfix; ${subject.settle}`);
    assert.match(await check(subject, [changeStep('bad'), hotfix, ROLLBACK_STEP], 1, 'hotfix'), /RB3107.*Deployment\/web.*revision\s+=\s+2/s);
  },
  async 'a chart that a server-side apply rejects is compared too'(subject) {
    const { project, kubectl, settle } = subject;
    await project.sh(`sed -i 's/resources:/env: [{name: TWICE}, {name: TWICE}], &/' chart/templates/web.yaml`);
    const lenient = `step('bad', function()
      h:upgrade { 'app', './chart', values = { image = 'bad' }, flags = ${subject.clientSideFlags} }
    end)`;
    await check(subject, [lenient, ROLLBACK_STEP], 0, 'good');
    const hotfix = shellStep('hotfix', `${kubectl} set image deployment/web web=hotfix; ${settle}`);
    assert.match(await check(subject, [lenient, hotfix, ROLLBACK_STEP], 1, 'hotfix'), /RB3107.*Deployment\/web/s);
  },
  async 'a rollback follows a rollout undo'(subject) {
    const undo = shellStep('rollout undo', `${subject.kubectl} rollout undo deployment/web; ${subject.settle}`);
    await check(subject, [changeStep('bad'), undo, ROLLBACK_STEP], 0, 'good');
  },
  async 'a rollout undo during the wait fails the upgrade'(subject) {
    const steps = [subject.changeDuring('unwanted', `${subject.kubectl} rollout undo deployment/web`)];
    assert.match(await check(subject, steps, 1, 'good'), REPLACED);
  },
  async 'scaling, a restart and a webhook during the wait are harmless'(subject, plane) {
    const { kubectl, admit, commands } = subject;
    await mutateDeployments(subject, plane);
    const change = subject.changeDuring('unwanted', `${commands.scale(2)}; ${kubectl} rollout restart deployment/web; ${admit}`);
    assert.doesNotMatch(await check(subject, [change], 0, 'mirror/unwanted'), /warning/);
  },
  async 'a resume asks if the interrupted upgrade was replaced, unless the manifest is the same'(subject) {
    const { project, commands, live } = subject;
    for (const [other, code] of [['new', 0], ['hotfix', 11]]) {
      await project.sh('rm -f killed');
      killAfter(subject, 'upgrade', commands.hotfix(other));
      await check(subject, [changeStep('new')], null, other);
      assert.doesNotMatch(await project.exits(code, 'resume'), /warning/);
      assert.equal(await live(), other);
    }
  },
};
