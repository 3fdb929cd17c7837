// What helm.upgrade reads and reports during a rollout, with helm 4 and 3 and a real control plane. The test acts as the kubelet.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';

import { cache, runbook } from '../../support/project.mjs';
import { RecipeProject } from '../../support/recipe_project.mjs';
import { releasedProgram } from '../../support/released.mjs';
import { hold } from '../../support/traps.mjs';
import { waitUntil } from '../../support/wait.mjs';

const UPGRADE = `upgrade { 'app', './chart' }`;
const STILL = { nodeName: 'still' };
const podState = (phase, status) => ({
  phase, containerStatuses: [{ name: 'web', image: 'web:2', imageID: '', ready: false, restartCount: 0, ...status }],
});
const FAILURES = {
  'a bad image': {
    spec: STILL,
    status: podState('Pending', { state: { waiting: { reason: 'ImagePullBackOff' } } }),
    report: /Deployment\/web: pod web-\S+: cannot pull image "web:2"/,
  },
  'a crash loop': {
    spec: STILL,
    status: podState('Running', { restartCount: 1, state: { waiting: { reason: 'CrashLoopBackOff' } }, lastState: { terminated: { exitCode: 3 } } }),
    report: /Deployment\/web: pod web-\S+: container web crashed \(exit code 3/,
  },
  'an unschedulable pod': { spec: { nodeSelector: { disk: 'absent' } }, report: /Deployment\/web: pod web-\S+: not scheduled \(Unschedulable/ },
};

class RolloutProject extends RecipeProject {
  /** Creates the namespace, and installs the release with the plain helm. */
  async deployFirstRevision(helm) {
    this.programs = { helm: `${cache}/bin/${helm}`, kubectl: `${cache}/bin/kubectl` };
    this.wrap('helm');
    this.wrap('kubectl');
    await this.kubectl(`create namespace ${this.id}`);
    this.write('chart/Chart.yaml', 'apiVersion: v2\nname: app\nversion: 1.0.0\n');
    await this.sh('mkdir chart/charts'); // as `helm create` leaves it
    this.deployment('web', 'web:1');
    await this.helm('install app ./chart');
    this.recipe(UPGRADE);
  }

  /** Counts the tool's processes, and runs `script` in place of those whose arguments contain `words`. */
  wrap(tool, words, script) {
    const special = words ? `case " $* " in *' ${words} '*) ${script} ;; esac` : '';
    this.install(tool, `real='${this.programs[tool]}'\nprintf '%s\\n' "${tool} $*" >>${this.path('processes')}\n${special}\nexec "$real" "$@"`);
  }

  kubectl(words) {
    return this.sh(`${this.programs.kubectl} --namespace ${this.id} ${words}`);
  }

  helm(words) {
    return this.sh(`${this.programs.helm} --namespace ${this.id} ${words}`);
  }

  recipe(call) {
    this.write('r.lua', `local releases = require('helm').cluster { context = 'admin', namespace = '${this.id}' }
      step('up', function() releases:${call} end)`);
  }

  deployment(name, image, spec) {
    const template = { metadata: { labels: { app: name } }, spec: { containers: [{ name, image }], ...spec } };
    this.write(`chart/templates/${name}.yaml`, JSON.stringify({
      apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name }, spec: { selector: { matchLabels: { app: name } }, template },
    }));
  }

  /** Waits for the pod of the upgrade, and returns its name and the time of its creation. */
  async newPod() {
    const pod = await waitUntil(async () => {
      const { items } = JSON.parse(await this.kubectl('get pods --selector app=web --output json'));
      return items.find(({ spec }) => spec.containers[0].image === 'web:2');
    }, { every: 0.3 });
    return { name: pod.metadata.name, createdAt: Date.parse(pod.metadata.creationTimestamp) };
  }

  setStatus(pod, status) {
    return this.kubectl(`patch pod ${pod.name} --subresource status --type merge --patch '${JSON.stringify({ status })}'`);
  }

  makeReady(pod) {
    return this.setStatus(pod, { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] });
  }

  async statuses() {
    return JSON.parse(await this.helm('history app --output json')).map(({ status }) => status);
  }

  /** Starts an upgrade to a pod with this spec. */
  async startUpgrade(spec, program = runbook) {
    this.deployment('web', 'web:2', spec);
    const session = this.start(program, 'run', 'r.lua');
    return { session, pod: await this.newPod() };
  }
}

async function reported(session, report) {
  await waitUntil(() => report.test(session.output), { process: session, seconds: 60, every: 0.1 });
  return Date.now();
}

async function interrupt(session) {
  session.child.kill('SIGINT');
  await session.ended;
}

async function succeeds(session) {
  const { code, output } = await session.ended;
  assert.equal(code, 0, output);
}

function assertProcesses(project, most) {
  const processes = project.lines('processes').map((line) => line.slice(0, 160));
  assert.ok(processes.length <= most, processes.join('\n'));
}

const reportsInTime = ({ spec, status, report }) => async (project, t) => {
  project.wrap('kubectl', 'get', 'sleep 0.65'); // a slow credential plugin
  const { session, pod } = await project.startUpgrade(spec);
  if (status) await project.setStatus(pod, status);
  const delay = (await reported(session, report)) - pod.createdAt;
  await interrupt(session);
  t.diagnostic(`reported after ${delay} ms`);
  assert.ok(delay <= 15_000, `${delay} ms`);
};

const ROLLOUTS = {
  ...Object.fromEntries(Object.entries(FAILURES).map(([name, failure]) => [`${name} is reported within 15 seconds`, reportsInTime(failure)])),

  async 'a pod that fails just after a poll is reported within 15 seconds, although another workload is slow'(project, t) {
    const { spec, status, report } = FAILURES['a bad image'];
    project.deployment('api', 'api:1', STILL);
    const { session, pod } = await project.startUpgrade(spec);
    await reported(session, /Deployment\/api: pod/);
    await project.setStatus(pod, status);
    const failedAt = Date.now();
    const delay = (await reported(session, report)) - failedAt;
    await interrupt(session);
    t.diagnostic(`reported after ${delay} ms`);
    assert.ok(delay <= 15_000, `${delay} ms`);
  },

  async 'a timeout before the first regular poll names the pod'(project) {
    const { spec, report } = FAILURES['an unschedulable pod'];
    project.recipe(`upgrade { 'app', './chart', timeout = '8s' }`);
    project.deployment('web', 'web:2', spec);
    assert.match(await project.run(1), new RegExp(`waited 8.0s for ${report.source}`));
  },

  async 'a short upgrade starts 7 processes, and reads the history and the workloads concurrently'(project) {
    // The nth read of the history ends only after the nth read of the workloads has started.
    const count = (words) => `$(grep -c ' get ${words}' processes)`;
    project.wrap('kubectl', 'get secrets', `for try in $(seq 200); do
        [ ${count('deployments')} -lt ${count('secrets')} ] || exec "$real" "$@"; sleep 0.05
      done; echo 'the reads are sequential' >&2; exit 1`);
    project.deployment('web', 'web:2');
    await project.run(0);
    assertProcesses(project, 7);
  },

  async 'a rollout of 30 seconds starts 15 processes'(project) {
    project.wrap('helm', 'upgrade', 'date +%s%3N >started');
    const { session, pod } = await project.startUpgrade(STILL);
    await sleep(Number(project.read('started')) + 29_000 - Date.now()); // the patch and the controller need the last second
    await project.makeReady(pod);
    await succeeds(session);
    assertProcesses(project, 15);
  },

  async 'the end of helm cancels a poll'(project) {
    project.wrap('kubectl', 'get events', 'touch held; sleep 60; touch outlasted');
    const { session, pod } = await project.startUpgrade(STILL);
    await waitUntil(() => project.exists('held'), { process: session });
    await project.makeReady(pod);
    await succeeds(session);
    assert.ok(!project.exists('outlasted'));
  },
};

/** Kills the last release at the moment at which `script`, which replaces its helm, is held. The resume may need a `corrected` call. */
const resumesRelease = (call, script, corrected) => async (project) => {
  project.deployment('web', 'web:2');
  if (call !== UPGRADE) await project.helm('upgrade app ./chart');
  const before = await project.statuses();
  project.recipe(call);
  project.wrap('helm', call.split(' ')[0], script(hold(project.root)));
  const session = project.start(releasedProgram, 'run', 'r.lua');
  await waitUntil(() => project.exists('held'), { process: session });
  session.child.kill('SIGKILL');
  await session.ended;
  project.write('release', '');
  project.wrap('helm');
  if (corrected) {
    assert.match(await project.exits(1, 'runbook resume'), /revision = 'previous'/);
    project.recipe(corrected);
  }
  await project.exits(0, 'runbook resume');
  assert.deepEqual(await project.statuses(), [...before.map(() => 'superseded'), 'deployed']);
  assert.equal(await project.kubectl('get deployment web --output jsonpath={..image}'), call === UPGRADE ? 'web:2' : 'web:1');
};

const BEFORE_HELM = (held) => `${held}; exit 1`;
const AFTER_HELM = (held) => `"$real" "$@"; ${held}; exit`;

const RELEASED_CALLS = {
  'an upgrade that had not started': resumesRelease(UPGRADE, BEFORE_HELM),
  'an upgrade that had ended': resumesRelease(UPGRADE, AFTER_HELM),
  'a rollback that had not started': resumesRelease(`rollback { 'app' }`, BEFORE_HELM, `rollback { 'app', revision = 'previous' }`),
  'a rollback that had ended': resumesRelease(`rollback { 'app' }`, AFTER_HELM),

  async 'an upgrade whose helm was killed while it waited'(project) {
    project.wrap('helm', 'upgrade', 'echo $$ >helm.pid');
    const { session, pod } = await project.startUpgrade(STILL, releasedProgram);
    session.child.kill('SIGKILL');
    process.kill(Number(project.read('helm.pid')), 'SIGKILL');
    await session.ended;
    assert.deepEqual(await project.statuses(), ['deployed', 'pending-upgrade']);
    await project.makeReady(pod);
    await project.exits(0, 'runbook resume');
    assert.deepEqual(await project.statuses(), ['superseded', 'deployed']);
  },
};

test('helm rollouts', { concurrency: 2 }, async (t) => {
  const cluster = new RecipeProject(t);
  await cluster.serveReal('control_plane.sh');
  const resumes = Object.entries(RELEASED_CALLS).map(([name, body]) => [`resumes from the last release ${name}`, body]);
  await Promise.all(['helm', 'helm3'].flatMap((helm) => [...Object.entries(ROLLOUTS), ...resumes].map(([name, body]) =>
    t.test(`${helm}: ${name}`, async (own) => {
      const project = new RolloutProject(own, { KUBECONFIG: cluster.path('kubeconfig'), KUBECACHEDIR: cluster.path('discovery') });
      await project.deployFirstRevision(helm);
      await body(project, own);
    }))));
});
