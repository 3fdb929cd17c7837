// The Nomad subjects of rollbacks.mjs, and the cases that only Nomad has.
import assert from 'node:assert/strict';
import { fileURLToPath } from 'node:url';

import { Project, cache } from '../../support/project.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { ROLLBACK_STEP, changeStep, shellStep, writeRecipe } from './rollbacks.mjs';

const SETTLE = `'${process.execPath}' '${fileURLToPath(new URL('nomad_settle.mjs', import.meta.url))}'`;

const ROLLING_UPDATE = `update {
    min_healthy_time = "100ms"
    canary = var.canary
    max_parallel = 1
    progress_deadline = "0s"
    auto_revert = var.auto_revert
  }`;

const SERVICE_KINDS = ['hotfix', 'scale', 'stuck', 'stop', 'raced', 'recalled'];

/** `stuck` has the variables of a release that never takes over. */
export const VARIANTS = {
  'a rolling update': { block: ROLLING_UPDATE, kinds: SERVICE_KINDS },
  canaries: { block: ROLLING_UPDATE, kinds: SERVICE_KINDS, canary: 1, stuck: '', purges: true },
  'a service without deployments': { block: 'update { max_parallel = 0 }', kinds: SERVICE_KINDS },
  'a periodic job': {
    block: 'type = "batch"\nperiodic { crons = ["@yearly"] }', kinds: ['hotfix', 'stop'], isPeriodic: true,
  },
};

const releasedJob = ({ block, canary = 0 }) => `variable "release" {}
variable "canary" { default = ${canary} }
variable "count" { default = 1 }
variable "auto_revert" { default = false }
variable "shutdown_delay" { default = "0s" }
variable "command" { default = "/bin/sleep" }
job "web" {
  ${block}
  group "web" {
    count = var.count
    restart {
      attempts = 0
      mode = "fail"
    }
    task "app" {
      driver = "raw_exec"
      shutdown_delay = var.shutdown_delay
      env { RELEASE = var.release }
      resources {
        cpu = 10
        memory = 10
      }
      config {
        command = var.command
        args = ["900"]
      }
    }
  }
}`;

const submission = (release, flags = '') => `nomad job run -detach -var release=${release} ${flags} web.hcl`;
const hotfix = (release, flags) => `${submission(release, flags)}; ${SETTLE}`;
const revertTo = (version) => `nomad job revert -detach web ${version}; ${SETTLE}`;

/** Returns the releases of the job's running allocations, which a periodic job must first launch. */
async function servedReleases(project, read, { isPeriodic }, isCounted) {
  const id = isPeriodic ? await launch(project, read) : 'web';
  const releases = new Set();
  for (const { ID } of (await read(`job/${encodeURIComponent(id)}/allocations`)).filter(isCounted)) {
    releases.add((await read(`allocation/${ID}`)).Job.TaskGroups[0].Tasks[0].Env.RELEASE);
  }
  return [...releases].sort().join(' and ') || null;
}

async function launch(project, read) {
  await project.sh('nomad job periodic force -detach web');
  const { ID } = (await read('jobs')).find(({ ParentID }) => ParentID === 'web');
  project.defer(() => project.sh(`nomad job stop -detach ${ID}`));
  await waitUntil(async () => (await read(`job/${encodeURIComponent(ID)}/allocations`))[0]?.ClientStatus === 'running', { every: 0.2 });
  return ID;
}

/** Deploys the releases `old` and `good` in a new namespace of the agent. */
export async function rollbackSubject(owner, { address, api }, variant) {
  const project = new Project(owner, { PATH: `${cache}/bin:${process.env.PATH}`, NOMAD_ADDR: address });
  project.env.NOMAD_NAMESPACE = project.id;
  await api('namespace', { Name: project.id });
  const read = async (path) => JSON.parse(await api(`${path}?namespace=${project.id}`));
  project.defer(() => fetch(`${address}/v1/job/web?namespace=${project.id}`, { method: 'DELETE' }));
  project.write('web.hcl', releasedJob(variant));
  await project.sh(`${hotfix('old')}; ${hotfix('good')}`);
  const isRunning = ({ ClientStatus }) => ClientStatus === 'running';
  let colleague;

  /** Runs a shell command, which gets the job, as soon as the job has this release and satisfies `isDue`. */
  function meanwhile(release, command, isDue = () => true) {
    const isLive = (job) => job?.TaskGroups[0].Tasks[0].Env.RELEASE === release && isDue(job) && job;
    colleague = waitUntil(async () => isLive(await read('job/web')), { every: 0.2 }).then((job) => project.sh(command(job)));
    colleague.catch(() => {}); // live() reports it
  }

  return {
    project,
    read,
    meanwhile,
    prelude: `local n = require('nomad').cluster { address = '${address}', namespace = '${project.id}' }
      local function submit(variables, watch) return n:run_job { 'web.hcl', variables = variables, watch = watch } end
      local function deploy(release)
        if submit({ release = release }).status == 'needs_promotion' then n:promote 'web' end
      end
      local function back(version) n:revert { 'web', version = version } end`,
    commands: {
      hotfix,
      revert: () => revertTo(1),
      scale: (count) => `nomad job scale -detach web ${count}; ${SETTLE}`,
      stuck: (release) => `${submission(release, variant.stuck ?? '-var command=/missing')}; ${SETTLE} stuck`,
      stop: () => `nomad job stop -purge=${variant.purges ?? false} web`,
    },
    interruptedChange(release, other) {
      meanwhile(release, (job) => (other ? hotfix(other) : revertTo(job.Version - 1)));
      return `step('${release}', function() submit({ release = '${release}' }, '1m') end)`;
    },
    async live() {
      await colleague;
      return servedReleases(project, read, variant, (one) => isRunning(one) && one.DesiredStatus === 'run');
    },
    /** Unlike live(), this includes allocations that are shutting down. */
    running: () => servedReleases(project, read, variant, isRunning),
  };
}

const CANARY = `step('canary', function() assert(submit({ release = 'own', canary = 1 }).status == 'needs_promotion') end)`;
const PROMOTE = `step('promote', function() n:promote 'web' end)`;
const SMOKE_TEST = `step('smoke test', function() require('process').run { 'true' } end)`;
const OTHER_CANARIES = shellStep('other', `${submission('other', '-var canary=1')}; ${SETTLE} stuck`);
const WATCHED = `step('watched', function() submit({ release = 'own' }, '8s') end)`;
const REPLACED = /RB3606.*no\s+longer\s+has\s+the\s+content/s;

const isStable = (job) => job.Stable;
const countOf = async ({ read }) => (await read('job/web')).TaskGroups[0].Count;
const isPromoted = async ({ read }) => (await read('job/web/deployment')).TaskGroups.web.Promoted;

/** Writes and runs a recipe that must end with this exit code. One that succeeds must not warn. */
async function run(subject, code, steps) {
  writeRecipe(subject, steps);
  const output = await subject.project.exits(code, 'run', 'recipe.lua');
  if (code === 0) assert.doesNotMatch(output, /warning:/);
  return output;
}

export const NOMAD_CASES = {
  async 'a change of only the count is reverted, and the count is named'(subject) {
    const output = await run(subject, 0, [`step('count', function() submit { release = 'good', count = 2 } end)`, ROLLBACK_STEP]);
    assert.match(output, /resets the count of group web from 2 to 1/);
    assert.deepEqual([await subject.live(), await countOf(subject)], ['good', 1]);
  },
  async 'auto_revert is not someone else'(subject) {
    const broken = `assert(not pcall(step, 'broken', function() submit { release = 'broken', command = '/missing', auto_revert = true } end))`;
    writeRecipe(subject, [changeStep('first'), broken, ROLLBACK_STEP]);
    await subject.project.exits(0, 'run', 'recipe.lua');
    assert.equal(await subject.live(), 'first');
  },
  async 'a revert restarts the job that the run has stopped'(subject) {
    await run(subject, 0, [changeStep('first'), `step('stop', function() n:stop_job 'web' end)`, ROLLBACK_STEP]);
    assert.equal(await subject.live(), 'first');
  },
  async 'a revert passes over the stop that the run has made before its deployment'(subject) {
    await run(subject, 0, [`step('stop', function() n:stop_job 'web' end)`, changeStep('bad'), ROLLBACK_STEP]);
    assert.equal(await subject.live(), 'good');
  },
  async 'the revert of a job that does not exist fails'(subject) {
    const failure = `assert(not pcall(step, 'typo', function() n:run_job 'missing.hcl' end))`;
    writeRecipe(subject, [failure, `step('back', function() n:revert 'wbe' end)`]);
    assert.match(await subject.project.exits(1, 'run', 'recipe.lua'), /job wbe does not exist/);
  },
  async 'a pruned version'(subject) {
    const scaling = shellStep('scale', `for i in 2 1 2 1 2 1; do ${subject.commands.scale('$i')}; done`);
    assert.match(await run(subject, 1, [changeStep('bad'), scaling, ROLLBACK_STEP]), /RB3604.*no longer has version 1/s);
  },
  async 'the version of a colleague who has purged the job is not mistaken for that of the run'(subject) {
    const again = shellStep('again', `nomad job stop -purge web; ${['old', 'good', 'theirs'].map((release) => hotfix(release)).join('; ')}`);
    assert.match(await run(subject, 1, [changeStep('bad'), again, ROLLBACK_STEP]), /RB3606.*not\s+recorded\s+as\s+its\s+own/s);
    assert.equal(await subject.live(), 'theirs');
  },
  async 'previous passes over a failed version'(subject) {
    await subject.project.sh(`${subject.commands.stuck('broken')}; ${hotfix('latest')}`);
    await run(subject, 0, [`step('back', function() back 'previous' end)`]);
    assert.equal(await subject.live(), 'good');
  },
  async 'promote rejects the canaries of a colleague, also after a command'(subject) {
    assert.match(await run(subject, 1, [CANARY, SMOKE_TEST, OTHER_CANARIES, PROMOTE]), REPLACED);
    assert.equal(await isPromoted(subject), false);
  },
  async 'promote rejects the canaries of a colleague if the run had none'(subject) {
    assert.match(await run(subject, 1, [changeStep('own'), OTHER_CANARIES, PROMOTE]), REPLACED);
    assert.equal(await isPromoted(subject), false);
  },
  async 'a run that has not changed the job promotes any canaries'(subject) {
    await run(subject, 0, [OTHER_CANARIES, PROMOTE]);
    assert.equal(await subject.live(), 'other');
  },
  async 'promote accepts its own canaries, which a revert then removes'(subject) {
    await run(subject, 0, [CANARY, SMOKE_TEST, PROMOTE, ROLLBACK_STEP]);
    assert.equal(await subject.live(), 'good');
  },
  async 'a revert before the promotion removes the canaries'(subject) {
    await run(subject, 0, [CANARY, ROLLBACK_STEP]);
    assert.equal(await subject.running(), 'good');
  },
  async 'a revert promotes its canaries, and waits until the other version has shut down'(subject) {
    await subject.project.sh(hotfix('target', '-var canary=1'));
    await run(subject, 0, [`step('bad', function() submit { release = 'bad', shutdown_delay = '6s' } end)`, ROLLBACK_STEP]);
    assert.equal(await subject.running(), 'target');
  },
  async 'a revert that does not wait leaves its canaries to promote'(subject) {
    await subject.project.sh(hotfix('target', '-var canary=1'));
    const revert = `step('back', function() assert(n:revert { 'web', wait = false }.status == 'registered') end)`;
    await run(subject, 0, [changeStep('bad'), revert, shellStep('healthy', `${SETTLE} stuck`), PROMOTE]);
    assert.equal(await subject.live(), 'target');
  },
  async 'a resume finishes a revert that timed out, and reverts nothing more'(subject) {
    const revert = (timeout) => [changeStep('first'), changeStep('second'), `step('back', function() n:revert { 'web', timeout = '${timeout}' } end)`];
    assert.match(await run(subject, 1, revert('1ms')), /RB3610/);
    await subject.project.sh(SETTLE);
    writeRecipe(subject, revert('1m'));
    await subject.project.exits(0, 'resume');
    assert.equal(await subject.live(), 'first');
  },
  async 'a resume retries a revert whose target has failed'(subject) {
    const { project } = subject;
    const install = () => project.install('app', 'exec sleep 900');
    install();
    await project.sh(`${hotfix('target', `-var command='${project.path('bin/app')}'`)}; ${hotfix('bad')}; rm bin/app`);
    assert.match(await run(subject, 1, [`step('back', function() back 'previous' end)`]), /RB3608/);
    install();
    await project.exits(0, 'resume');
    assert.equal(await subject.live(), 'target');
  },
  async 'a wait fails if a colleague reverts the deployment after it has succeeded'(subject) {
    subject.meanwhile('own', () => revertTo(1), isStable);
    assert.match(await run(subject, 1, [WATCHED]), REPLACED);
    assert.equal(await subject.live(), 'good');
  },
  async 'a wait accepts scaling'(subject) {
    subject.meanwhile('own', () => subject.commands.scale(2), isStable);
    await run(subject, 0, [WATCHED]);
    assert.deepEqual([await subject.live(), await countOf(subject)], ['own', 2]);
  },
  async 'a request of the run is a change of the run'(subject) {
    const request = `step('request', function() n:run { 'POST', '/v1/job/web/revert', json = { JobID = 'web', JobVersion = 0 } } end)`;
    await run(subject, 0, [changeStep('first'), request, shellStep('healthy', SETTLE), ROLLBACK_STEP]);
    assert.equal(await subject.live(), 'first');
  },
};
