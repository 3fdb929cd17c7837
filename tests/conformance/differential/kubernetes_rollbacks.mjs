// The subject of rollbacks.mjs for kubectl, and the cases that only it has.
import assert from 'node:assert/strict';

import { cache } from '../../support/project.mjs';
import { seed } from '../../support/random.mjs';
import { releasedProgram } from '../../support/released.mjs';
import { ROLLBACK_STEP, changeStep, shellStep, writeRecipe } from './rollbacks.mjs';

const UNSCHEDULABLE = { nodeSelector: { absent: 'label' } };

function manifest(image, { metadata, spec, pod, container } = {}) {
  const template = { metadata: { labels: { app: 'web' } }, spec: { containers: [{ name: 'web', image, ...container }], ...pod } };
  return JSON.stringify({
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name: 'web', ...metadata },
    spec: { selector: { matchLabels: { app: 'web' } }, template, ...spec },
  });
}

let subjects = 0;

/** Every second subject uses server-side apply. */
async function kubectlSubject(project, serverSide = (seed + subjects++) % 2 === 0) {
  const kubectl = `kubectl -n ${project.id}`;
  const settle = `${kubectl} rollout status deployment/web --timeout=3m`;
  const apply = (...args) => `echo '${manifest(...args)}' | ${kubectl} apply --server-side=${serverSide} -f -`;
  const hotfix = (release) => `${serverSide ? apply(release) : `${kubectl} set image deployment/web web=${release}`}; ${settle}`;
  const pods = async () => JSON.parse(await project.sh(`${kubectl} get pods -o json`)).items
    .filter(({ metadata, status }) => !metadata.deletionTimestamp && status.conditions?.some((one) => one.type === 'Ready' && one.status === 'True'));
  await project.sh(`${apply('old')}; ${settle}; ${apply('good')}; ${settle}`);
  // The file `colleague` runs when a wait starts its watch.
  project.install('kubectl', `case " $* " in *' --watch '*) if mv colleague started 2>/dev/null; then sh -e started >colleague.log 2>&1; fi ;; esac
    exec ${cache}/bin/kubectl "$@"`);

  /** Returns a step whose release cannot start, and during whose wait a colleague runs this command. */
  const during = (release, command) => `step('${release}', function()
    apply [[${manifest(release, { pod: UNSCHEDULABLE })}]]
    require('fs').write('colleague', [[${command}]])
    k:rollout_status { 'deployment/web', timeout = '1m' }
  end)`;
  return {
    project, kubectl, settle, apply, pods, during,
    prelude: `local k = require('kubectl').cluster { namespace = '${project.id}' }
      local function settle() k:rollout_status 'deployment/web' end
      local function apply(text) k:apply { text = text, server_side = ${serverSide} } end
      local function deploy(release) apply(([[${manifest('%s')}]]):format(release)) settle() end
      local function restart() k:rollout_restart 'deployment/web' settle() end
      local function back(revision) return k:rollout_undo { 'deployment/web', revision = revision } end`,
    commands: {
      hotfix,
      scale: (count) => `${kubectl} scale deployment/web --replicas=${count}; ${settle}`,
      revert: () => `${kubectl} rollout undo deployment/web --to-revision=2; ${settle}`,
      bounce: () => `${kubectl} patch deployment/web -p '{"spec":{"template":{"metadata":{"annotations":{"kubectl.kubernetes.io/restartedAt":"'$$'"}}}}}'; ${settle}`,
      stuck: (release) => `${apply(release, { pod: UNSCHEDULABLE, spec: { progressDeadlineSeconds: 1 } })}
        ${kubectl} wait deployment/web --for=condition=Progressing=False --timeout=3m; ${apply(release, { pod: UNSCHEDULABLE })}`,
    },
    interruptedChange: (release, other) => during(release, other ? apply(other) : `${kubectl} rollout undo deployment/web`),
    async live() {
      if (project.exists('started')) await project.sh(settle);
      return [...new Set((await pods()).map((pod) => pod.spec.containers[0].image))].join(' and ');
    },
    read: async () => JSON.parse(await project.sh(`${kubectl} get deployment/web -o json`)),
  };
}

/** Makes kubectl kill runbook after its first command that has this argument, or before it. */
function killAt(project, argument, moment = 'after') {
  const real = `${cache}/bin/kubectl "$@"`;
  project.install('kubectl', `case " $* " in *' --dry-run='*) ;; *' ${argument} '*)
      if mkdir killed 2>/dev/null; then ${moment === 'after' ? real : ':'}; kill -9 $PPID; exit 1; fi ;;
    esac; exec ${real}`);
}

/** Kills a run with two changes and one rollback, which must end at the first change. */
const interrupted = (argument, change = changeStep('second'), moment = 'after') => async (subject) => {
  const { project, live } = subject;
  writeRecipe(subject, [changeStep('first'), `step('approval', function() end)`, change, ROLLBACK_STEP]);
  await project.exits(0, 'run', 'recipe.lua', '--until', 'approval');
  killAt(project, argument, moment);
  await project.exits(null, 'resume');
  await project.exits(0, 'resume');
  assert.equal(await live(), 'first');
  await project.exits(0, 'undo', '@last', '--yes');
  assert.equal(await live(), 'good');
};

const JSON_PATCH = `step('patch', function()
  k:patch { 'deployment/web', { { op = 'replace', path = '/spec/template/spec/containers/0/image', value = 'second' } }, type = 'json' }
end)`;

const pruneStep = ({ kubectl }) => shellStep('prune',
  `${kubectl} delete $(${kubectl} get replicasets -o jsonpath='{range .items[*]}rs/{.metadata.name} {..image}{"\\n"}{end}' | sed -n 's/ good//p')`);
const undoable = (name, body) => `step('${name}', { undo = function() back() end }, function() ${body} end)`;
const applying = (...args) => `apply [[${manifest(...args)}]] settle()`;

async function run(subject, code, ...steps) {
  writeRecipe(subject, steps);
  return (await subject.project.exits(code, 'run', 'recipe.lua', '--fresh')).replace(/\s+/g, ' ');
}
const undo = async ({ project }, code = 0) => (await project.exits(code, 'undo', '@last', '--yes')).replace(/\s+/g, ' ');

/** Undoes a step that keeps the pod template, after a change without an undo function if `release` is new. */
const keepsRelease = (release, operation) => async (subject) => {
  const before = release === 'good' ? [] : [`step('release', function() deploy '${release}' end)`];
  await run(subject, 0, ...before, undoable('other', `${operation} settle()`));
  await undo(subject);
  assert.equal(await subject.live(), release);
};

const MAINTENANCE = {
  metadata: { labels: { tier: 'front' }, annotations: { owner: 'ops' } },
  spec: { replicas: 2, minReadySeconds: 1 },
  container: { env: [{ name: 'MAINTENANCE', value: 'plain-word' }], resources: { limits: { cpu: '1' } } },
};
const RELEASE = { metadata: { labels: { added: 'yes' }, annotations: { owner: 'dev' } }, spec: { strategy: { rollingUpdate: { maxSurge: 2 } } } };

/** Returns what a rollback must restore. */
function declared({ metadata: { labels, annotations }, spec }) {
  return { labels, annotations: { ...annotations, 'deployment.kubernetes.io/revision': '' }, spec };
}

/** These run with both kinds of apply. */
const APPLY_CASES = {
  async 'a secret in a label is restored, but not stored'(subject) {
    subject.project.env.TOKEN = 'very-private';
    const labelled = `step('label', function()
      apply(([[${manifest('good', { metadata: { labels: { token: '%s' } } })}]]):format(token))
    end)`;
    await run(subject, 0, `local token = secret('token', { env = 'TOKEN' })`, labelled, changeStep('bad'), ROLLBACK_STEP);
    assert.equal((await subject.read()).metadata.labels.token, 'very-private');
    assert.equal(await subject.project.sh('grep -rl very-private .runbook --exclude=secrets.json || :'), '');
  },
  async 'a rollback does not revert a rollback by run'(subject) {
    await run(subject, 0, changeStep('bad'), `step('own', function() k:run { 'rollout', 'undo', 'deployment/web' } settle() end)`, ROLLBACK_STEP);
    assert.equal(await subject.live(), 'good');
  },
  async 'an undo fails if only run has changed the workload'(subject) {
    await run(subject, 0, undoable('image', `k:run { 'set', 'image', 'deployment/web', 'web=bad' } settle()`));
    assert.match(await undo(subject, 1), /other commands may have changed it/);
  },
  async 'a wait fails after a rollback that followed a command'(subject) {
    const notify = `step('notify', function() require('process').sh 'true' end)`;
    const steps = [changeStep('new'), notify, shellStep('colleague', subject.commands.revert()), `step('wait', settle)`];
    assert.match(await run(subject, 1, ...steps), /no longer has the content/);
  },
  async 'a rollback restores the whole workload, and the next release has only its own fields'(subject) {
    await subject.project.sh(`${subject.apply('good', MAINTENANCE)}; ${subject.settle}`);
    const before = declared(await subject.read());
    await run(subject, 0, undoable('release', applying('bad', RELEASE)));
    assert.doesNotMatch(await undo(subject), /warning|note:/);
    assert.deepEqual(declared(await subject.read()), before);
    assert.equal(await subject.project.sh('grep -rl plain-word .runbook || :'), '');
    await run(subject, 0, changeStep('next'));
    assert.deepEqual((await subject.pods()).map(({ spec }) => [spec.containers[0].image, spec.containers[0].env]), [['next', undefined]]);
    assert.equal((await subject.read()).metadata.labels, undefined);
  },
  async "the release after a rollback to 'previous' has only its own fields"(subject) {
    await subject.project.sh(`${subject.apply('good', MAINTENANCE)}; ${subject.settle}; ${subject.apply('bad')}; ${subject.settle}`);
    await run(subject, 0, `step('back', function() back 'previous' end)`);
    assert.equal((await subject.pods())[0].spec.containers[0].env.length, 1);
    await run(subject, 0, changeStep('next'));
    assert.deepEqual((await subject.pods()).map(({ spec }) => [spec.containers[0].image, spec.containers[0].env]), [['next', undefined]]);
  },
  async 'a rollback that is killed after its first patch leaves no conflict'(subject) {
    writeRecipe(subject, [changeStep('bad'), ROLLBACK_STEP]);
    killAt(subject.project, '--type=json');
    await subject.project.exits(null, 'run', 'recipe.lua');
    await subject.project.exits(0, 'resume');
    assert.equal(await subject.live(), 'good');
    await run(subject, 0, changeStep('next'));
  },
};

const CASES = {
  'an interrupted apply': interrupted('apply'),
  'an interrupted JSON patch': interrupted('--type=json', JSON_PATCH),
  'a rollback that is killed after its patch': interrupted('--type=json'),
  'a rollback that is killed before its patch': interrupted('--type=json', undefined, 'before'),
  'the undo of a restart keeps the release of another step': keepsRelease('new', 'restart()'),
  'the undo of scaling keeps the release': keepsRelease('good', `k:scale { 'deployment/web', replicas = 2 }`),
  'the undo of a patch of replicas keeps the release': keepsRelease('good', `k:patch('deployment/web', { spec = { replicas = 2 } })`),
  'the undo of a command that changed nothing keeps the release': keepsRelease('good', `deploy 'good' k:run { 'rollout', 'status', 'deployment/web' }`),
  async 'the undo of scaling keeps the release after a failed wait'(subject) {
    await subject.project.sh(`${subject.kubectl} create quota pods --hard=pods=1`);
    await run(subject, 1, undoable('scale', `k:scale { 'deployment/web', replicas = 5 }`),
      `step('wait', function() k:rollout_status { 'deployment/web', timeout = '1s' } end)`);
    assert.match(await undo(subject), /stays at revision 2/);
    assert.equal(await subject.live(), 'good');
  },
  async 'the undo of scaling fails if the workload could not be read'(subject) {
    subject.project.install('kubectl', `case " $* " in *' scale '*) touch blind ;; *' get '*) if rm blind 2>/dev/null; then exit 1; fi ;; esac
      exec ${cache}/bin/kubectl "$@"`);
    const output = await run(subject, 0, `step('release', function() deploy 'new' end)`, undoable('scale', `k:scale { 'deployment/web', replicas = 1 }`));
    assert.doesNotMatch(output, /warning/);
    await subject.project.runbook('undo', '@last', '--yes');
    assert.equal(await subject.live(), 'new');
  },
  async 'a rollback restores the count, unless someone else has set it since'(subject) {
    await run(subject, 0, undoable('stop', applying('good', { spec: { replicas: 0 } })));
    await undo(subject);
    assert.equal((await subject.pods()).length, 1);
    await run(subject, 0, undoable('release', applying('bad', { spec: { replicas: 2 } })), shellStep('scale', subject.commands.scale(3)));
    await undo(subject);
    assert.deepEqual([await subject.live(), (await subject.pods()).length], ['good', 3]);
  },
  async "a rollback names the apply's other objects"(subject) {
    const map = JSON.stringify({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'settings' } });
    await run(subject, 0, undoable('release', `apply [[${map}${manifest('bad')}]]`));
    assert.match(await undo(subject), /leaves these as the run has applied them: configmap\/settings/);
  },
  async 'a rollback fails until its target serves, and then reverts nothing else'(subject) {
    const { project, kubectl, live } = subject;
    const limit = shellStep('limit', `${kubectl} create quota pods --hard=pods=0; ${kubectl} wait quota/pods --for=jsonpath={.status.hard.pods}=0`);
    const back = `step('back', function() k:rollout_undo { 'deployment/web', timeout = require('fs').read 'timeout' } end)`;
    project.write('timeout', '1s');
    assert.match(await run(subject, 1, changeStep('first'), changeStep('second'), limit, back), /RB3109.*the rollback of deployment\/web/);
    assert.equal(await live(), 'second');
    assert.match(await project.exits(1, 'resume'), /RB3109/);
    await project.sh(`${kubectl} delete quota/pods; ${kubectl} annotate replicasets --all retry=now; ${subject.settle}`);
    await project.exits(0, 'resume');
    assert.equal(await live(), 'first');
  },
  async 'a StatefulSet is restored with its count'(subject) {
    const { project, kubectl } = subject;
    const set = (image, replicas) => manifest(image, { spec: { replicas } }).replace('Deployment', 'StatefulSet');
    await project.sh(`${kubectl} delete deployment/web --cascade=foreground; echo '${set('good', 2)}' | ${kubectl} apply -f -
      ${kubectl} rollout status statefulset/web`);
    await run(subject, 0, `step('release', function() k:apply { text = [[${set('bad', 1)}]] } k:rollout_status 'statefulset/web' end)`,
      `step('back', function() assert(k:rollout_undo('statefulset/web').fields[1] == '/spec/replicas') end)`);
    assert.deepEqual([await subject.live(), (await subject.pods()).length], ['good', 2]);
  },
  async "the rollback of a StatefulSet's canary waits until that pod is replaced"(subject) {
    const { project, kubectl, live } = subject;
    const set = (image, partition) => manifest(image, { spec: { replicas: 2, updateStrategy: { rollingUpdate: { partition } } } }).replace('Deployment', 'StatefulSet');
    const delay = (seconds) => `${kubectl} patch statefulset/web -p '{"spec":{"minReadySeconds":${seconds}}}'`;
    const rolled = `${kubectl} rollout status statefulset/web`;
    await project.sh(`${kubectl} delete deployment/web --cascade=foreground; echo '${set('good', 0)}' | ${kubectl} apply -f -; ${rolled}`);
    assert.match(await run(subject, 1, `step('canary', function() k:apply { text = [[${set('bad', 1)}]] } k:rollout_status 'statefulset/web' end)`,
      shellStep('delay', delay(3600)), `step('back', function() k:rollout_undo { 'statefulset/web', timeout = '3s' } end)`), /RB3109.*1 of 2 pods are updated/);
    assert.equal(await live(), 'good and bad');
    await project.sh(`${delay(0)}; ${rolled}`);
    await project.exits(0, 'resume');
    assert.equal(await live(), 'good');
  },
  async 'a pruned revision'(subject) {
    assert.match(await run(subject, 1, changeStep('bad'), pruneStep(subject), ROLLBACK_STEP), /RB3104.*no longer has revision 2/);
    assert.equal(await subject.live(), 'bad');
  },
  async "a wait and a rollback accept a change with the run's kubectl.run"(subject) {
    const other = `step('other', function() k:run { 'set', 'image', 'deployment/web', 'web=other' } settle() end)`;
    await run(subject, 0, changeStep('first'), other, ROLLBACK_STEP);
    assert.equal(await subject.live(), 'first');
  },
  async 'a revision whose wait has failed is passed over'(subject) {
    const broken = `pcall(step, 'broken', function()
      apply [[${manifest('broken', { pod: UNSCHEDULABLE })}]] k:rollout_status { 'deployment/web', timeout = '1s' }
    end)`;
    assert.match(await run(subject, 0, broken, changeStep('bad'), ROLLBACK_STEP, `step('again', function() back() end)`), /stays at/);
    assert.equal(await subject.live(), 'good');
  },
  async "'previous' passes over a stuck revision"(subject) {
    await subject.project.sh(`${subject.commands.hotfix('serving')}; ${subject.commands.stuck('stuck')}; ${subject.apply('bad', { pod: UNSCHEDULABLE })}`);
    await run(subject, 0, `step('back', function() back 'previous' end)`);
    assert.equal(await subject.live(), 'serving');
  },
  async 'a wait fails if the workload is deleted and recreated'(subject) {
    const recreate = `${subject.kubectl} delete deployment/web; ${subject.apply('other')}`;
    assert.match(await run(subject, 1, subject.during('unwanted', recreate)), /RB3107.*no longer has the content/);
  },
  async 'a rollback keeps a workload that was deleted and recreated'(subject) {
    const recreate = `${subject.kubectl} delete deployment/web --cascade=foreground; ${subject.apply('other')}; ${subject.settle}`;
    assert.match(await run(subject, 1, changeStep('bad'), shellStep('recreate', recreate), ROLLBACK_STEP), /RB3104/);
    assert.equal(await subject.live(), 'other');
  },
  async 'a wait accepts scaling and a restart'(subject) {
    const { kubectl, during } = subject;
    const command = `${kubectl} rollout restart deployment/web; ${kubectl} scale deployment/web --replicas=0`;
    assert.doesNotMatch(await run(subject, 0, during('wanted', command)), /warning/);
  },
  async 'a wait accepts any content of a workload that the run has only scaled'(subject) {
    await subject.project.sh(subject.apply('pending', { pod: UNSCHEDULABLE }));
    subject.project.write('colleague', subject.apply('other'));
    assert.doesNotMatch(await run(subject, 0, `step('wait', function() k:scale('deployment/web', 1) settle() end)`), /warning/);
    assert.equal(await subject.live(), 'other');
  },
  async 'a change that the last release has recorded is reverted'(subject) {
    writeRecipe(subject, [changeStep('bad')]);
    const { code, output } = await subject.project.start(releasedProgram, 'run', 'recipe.lua').ended;
    assert.equal(code, 0, output);
    await undo(subject);
    assert.equal(await subject.live(), 'good');
  },
};

export const ROLLBACK_TOOLS = {
  kubectl: {
    kinds: ['hotfix', 'restart', 'bounce', 'scale', 'stuck', 'raced', 'recalled'],
    newSubject: kubectlSubject,
    cases: CASES,
    applyCases: APPLY_CASES,
  },
};
