// The subjects of rollbacks.mjs for kubectl and Helm, and the cases that only they have.
import assert from 'node:assert/strict';

import { cache } from '../../support/project.mjs';
import { ROLLBACK_STEP, changeStep, shellStep, writeRecipe } from './rollbacks.mjs';

const manifest = (image) => JSON.stringify({
  apiVersion: 'apps/v1',
  kind: 'Deployment',
  metadata: { name: 'web' },
  spec: { selector: { matchLabels: { app: 'web' } }, template: { metadata: { labels: { app: 'web' } }, spec: { containers: [{ name: 'web', image }] } } },
});

/** The cluster has no nodes, so no rollout finishes. This waits until the controller has created the revision. */
const settle = (kubectl) => `${kubectl} wait deployment/web --timeout=1m \
  --for=jsonpath={.status.observedGeneration}=$(${kubectl} get deployment/web -o jsonpath={.metadata.generation})`;

function subjectOf(project, kubectl, prelude, commands) {
  const scale = (count) => `${kubectl} scale deployment/web --replicas=${count}`;
  return { project, kubectl, prelude, commands: { scale, ...commands }, live: () => project.sh(`${kubectl} get deployment/web -o jsonpath={..image}`) };
}

async function kubectlSubject(project) {
  const kubectl = `kubectl -n ${project.id}`;
  const hotfix = (release) => `${kubectl} set image deployment/web web=${release}; ${settle(kubectl)}`;
  project.write('web.json', manifest('old'));
  await project.sh(`${kubectl} create --save-config -f web.json; ${settle(kubectl)}; ${hotfix('good')}`);
  return subjectOf(project, kubectl, `local k = require('kubectl').cluster { namespace = '${project.id}' }
    local function settle() require('process').run { 'sh', '-ec', [[${settle(kubectl)}]], reads = true } end
    local function deploy(release) k:apply { text = ([[${manifest('%s')}]]):format(release) } settle() end
    local function restart() k:rollout_restart 'deployment/web' settle() end
    local function back() k:rollout_undo 'deployment/web' end`, {
    hotfix,
    revert: () => `${kubectl} rollout undo deployment/web --to-revision=2`,
    bounce: () => `${kubectl} patch deployment/web -p '{"spec":{"template":{"metadata":{"annotations":{"kubectl.kubernetes.io/restartedAt":"'$$'"}}}}}'`,
  });
}

async function helmSubject(project) {
  const hotfix = (release) => `helm -n ${project.id} upgrade --install app ./chart --set image=${release}`;
  project.write('chart/Chart.yaml', 'apiVersion: v2\nname: app\nversion: 1.0.0\n');
  project.write('chart/templates/web.yaml', manifest('{{ .Values.image }}'));
  await project.sh(`${hotfix('old')}; ${hotfix('good')}`);
  return subjectOf(project, `kubectl -n ${project.id}`, `local where = { namespace = '${project.id}' }
    local h, k = require('helm').cluster(where), require('kubectl').cluster(where)
    local function deploy(release) h:upgrade { 'app', './chart', values = { image = release }, wait = 'no' } end
    local function restart() k:rollout_restart 'deployment/web' end
    local function back() h:rollback { 'app', wait = 'no' } end`, { hotfix, revert: () => `helm -n ${project.id} rollback app 2` });
}

/** Makes a tool kill runbook after its first command that has this argument. */
function killAfter(project, tool, argument) {
  project.install(tool, `${cache}/bin/${tool} "$@" || exit
    case " $* " in *' ${argument} '*) test -e killed || { touch killed; kill -9 $PPID; } ;; esac`);
}

/** Kills a run with two changes and one rollback, which must end at the first change. */
const interrupted = (tool, argument, change = changeStep('second')) => async (subject) => {
  const { project, live } = subject;
  writeRecipe(subject, [changeStep('first'), `step('approval', function() end)`, change, ROLLBACK_STEP]);
  await project.exits(0, 'run', 'recipe.lua', '--until', 'approval');
  killAfter(project, tool, argument);
  await project.exits(null, 'resume');
  await project.exits(0, 'resume');
  assert.equal(await live(), 'first');
  await project.exits(0, 'undo', '@last', '--yes');
  assert.equal(await live(), 'good');
};

const JSON_PATCH = `step('patch', function()
  k:patch { 'deployment/web', { { op = 'replace', path = '/spec/template/spec/containers/0/image', value = 'second' } }, type = 'json' }
end)`;

const deletionOfGood = ({ kubectl }) =>
  `delete $(${kubectl} get replicasets -o jsonpath='{range .items[*]}rs/{.metadata.name} {..image}{"\\n"}{end}' | sed -n 's/ good//p')`;

async function failsWithoutTarget(subject, removal, code) {
  writeRecipe(subject, [changeStep('bad'), shellStep('prune', `${subject.kubectl} ${removal}`), ROLLBACK_STEP]);
  assert.match(await subject.project.exits(1, 'run', 'recipe.lua'), new RegExp(`${code}.*no longer has revision 2`, 's'));
  assert.equal(await subject.live(), 'bad');
}

/** Undoes a step that keeps the pod template, after a change without an undo function if `release` is new. */
const keepsRelease = (release, operation) => async (subject) => {
  const before = release === 'good' ? [] : [`step('release', function() deploy '${release}' end)`];
  writeRecipe(subject, [...before, `step('other', { undo = function() back() end }, function() ${operation} end)`]);
  await subject.project.exits(0, 'run', 'recipe.lua');
  await subject.project.exits(0, 'undo', '@last', '--yes');
  assert.equal(await subject.live(), release);
};

export const ROLLBACK_TOOLS = {
  kubectl: {
    kinds: ['hotfix', 'restart', 'bounce', 'scale'],
    newSubject: kubectlSubject,
    cases: {
      'an interrupted apply': interrupted('kubectl', 'apply'),
      'an interrupted JSON patch': interrupted('kubectl', '--type=json', JSON_PATCH),
      'an interrupted rollback': interrupted('kubectl', 'undo'),
      'the undo of a restart keeps the release of another step': keepsRelease('new', 'restart()'),
      'the undo of scaling keeps the release': keepsRelease('good', `k:scale { 'deployment/web', replicas = 2 }`),
      'the undo of a patch of replicas keeps the release': keepsRelease('good', `k:patch('deployment/web', { spec = { replicas = 2 } })`),
      async 'scaling warns if the workload cannot be read'(subject) {
        writeRecipe(subject, [`step('scale', function() k:scale { 'deployment/web', replicas = 2 } end)`]);
        subject.project.install('kubectl', `case " $* " in *' get '*) echo 'error: unexpected EOF' >&2; exit 1 ;; esac
          exec ${cache}/bin/kubectl "$@"`);
        assert.match(await subject.project.exits(0, 'run', 'recipe.lua'), /warning: .*may\s+go\s+back\s+one\s+revision/s);
      },
      'a pruned revision': (subject) => failsWithoutTarget(subject, deletionOfGood(subject), 'RB3104'),
      async 'a change with kubectl.run is not replaced, even if the target is pruned'(subject) {
        const other = `step('other', function() k:run { 'set', 'image', 'deployment/web', 'web=other' } settle() end)`;
        writeRecipe(subject, [changeStep('first'), other, shellStep('prune', `${subject.kubectl} ${deletionOfGood(subject)}`), ROLLBACK_STEP]);
        assert.match(await subject.project.exits(1, 'run', 'recipe.lua'), /RB3107.*not\s+recorded\s+as\s+its\s+own/s);
        assert.equal(await subject.live(), 'other');
      },
      async 'a revision whose rollout has failed is passed over'(subject) {
        const wait = `pcall(step, 'wait', function() k:rollout_status { 'deployment/web', timeout = '1s' } end)`;
        writeRecipe(subject, [changeStep('broken'), wait, changeStep('bad'), ROLLBACK_STEP, `step('again', function() back() end)`]);
        assert.match(await subject.project.exits(0, 'run', 'recipe.lua'), /stays at/);
        assert.equal(await subject.live(), 'good');
      },
    },
  },
  helm: {
    kinds: ['hotfix', 'restart', 'scale'],
    newSubject: helmSubject,
    cases: {
      'an interrupted upgrade': interrupted('helm', 'upgrade'),
      'an interrupted rollback': interrupted('helm', 'rollback'),
      'a pruned revision': (subject) => failsWithoutTarget(subject, 'delete secret sh.helm.release.v1.app.v2', 'RB3304'),
      async 'a failed revision is passed over'(subject) {
        const broken = `pcall(step, 'broken', function() deploy '' end)`;
        writeRecipe(subject, [broken, changeStep('bad'), ROLLBACK_STEP, `step('again', function() back() end)`]);
        assert.match(await subject.project.exits(0, 'run', 'recipe.lua'), /stays at revision 5/);
        assert.equal(await subject.live(), 'good');
      },
    },
  },
};
