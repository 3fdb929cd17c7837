// Executes the GitHub Actions workflow of docs/cron-and-ci.md, with the runbook.yaml of docs/shared-state.md.
// Needs jq, and `sh tests/real/setup.sh postgres linters`.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';

import { cache, Project, runbook, top } from '../../support/project.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { GitHub } from '../../support/github_actions.mjs';
import { STATE_KEY, startPostgres } from '../../support/postgres.mjs';
import { COMMIT } from './checkouts.mjs';

const page = (name) => readFileSync(join(top, 'docs', name), 'utf8');
const FILES = Object.fromEntries([...page('cron-and-ci.md').matchAll(/```\w+\n(# (\.github\/\S+)\n[^]*?)```/g)].map(([, text, name]) => [name, text]));
const WORKFLOW = '.github/workflows/deploy.yml';
const SCRIPT = '.github/deploy.sh';
const CONFIGURATION = /```yaml\n([^]*?)```/.exec(page('shared-state.md'))[1];
const GATE = 'release to production';
const PASSWORD = 'only-ci-knows-this';

// The file NAME.fails makes a step fail, and NAME.hangs holds it.
const RECIPE = `local process = require 'process'
recipe { edition = 2 }
local function system(name, script)
  return step(name, function()
    local checks = 'at=$SYSTEM/' .. name .. '; touch $at.started; while [ -e $at.hangs ]; do sleep 0.1; done; [ ! -e $at.fails ] && '
    return process.sh(checks .. script).text
  end)
end
local image = system('build', 'git rev-parse HEAD')
gate('${GATE}', { show = { image = image } })
system('migrate', 'true')
system('deploy', 'echo ' .. image .. ' $(git rev-parse HEAD) >>$SYSTEM/deployed')
`;
const RECIPE_TEST = `local test = require 'test'
test('it deploys', function() test.equal(test.run('deploy.lua', { calls = { process = {} }, answers = { ['${GATE}'] = true } }).status, 'ok') end)`;

const db = await startPostgres({ after }, { roles: ['alice', 'ci'], hba: ['host all ci 127.0.0.1/32 scram-sha-256'] });
await db.sql(`ALTER ROLE ci PASSWORD '${PASSWORD}'`);

const parser = new Project({ after });
parser.write(WORKFLOW, FILES[WORKFLOW]);
parser.write('parse.lua', `step('parse', function() output { workflow = require('yaml').decode(require('fs').read '${WORKFLOW}') } end)`);
await parser.exits(0, 'run', 'parse.lua');
const { workflow } = JSON.parse((await parser.runbook('status', '-o', 'json')).stdout).outputs;
workflow.events = [...FILES[WORKFLOW].match(/^on:\n( .*\n)+/m)[0].matchAll(/^ {2}(\w+):/gm)].map(([, event]) => event);

let projects = 0;

class Shop {
  constructor(t) {
    this.t = t;
    this.system = new Project(t);
    this.repository = new Project(t);
    const secrets = { RUNBOOK_STATE_PASSWORD: PASSWORD, RUNBOOK_STATE_KEY: STATE_KEY };
    this.github = new GitHub(t, { workflow, repository: this.repository, secrets, env: { SYSTEM: this.system.root } });
    const configuration = CONFIGURATION.replace(/postgres:\S+/, `postgres://${db.host}:${db.port}/${db.name}`).replace('shop', `shop${++projects}`);
    const files = { ...FILES, 'runbook.yaml': configuration, 'deploy.lua': RECIPE, 'deploy_test.lua': RECIPE_TEST };
    for (const [name, text] of Object.entries(files)) this.repository.write(name, text);
  }

  /** Commits, and returns the workflow run, which has not started. */
  async commit(files = {}, event = 'push', options = {}) {
    for (const [name, text] of Object.entries(files)) this.repository.write(name, text);
    return this.github.trigger(event, await this.repository.sh(`git init -q -b main; git add -A; ${COMMIT}; git rev-parse HEAD`), options);
  }

  async push(options, files) {
    return (await this.commit(files)).start(options);
  }

  /** Runs a command as an operator, in a checkout of that workflow run's commit. */
  async operate(run, command) {
    const laptop = new Project(this.t, { SYSTEM: this.system.root, RUNBOOK_STATE_USER: 'alice', RUNBOOK_STATE_KEY: STATE_KEY });
    laptop.install('runbook', `exec '${runbook}' "$@"`);
    return laptop.start('sh', '-ec', `git clone -q ${this.repository.root} work; cd work; git checkout -q ${run.sha}; ${command}`).ended;
  }

  async runs() {
    return JSON.parse((await this.operate(this.github.runs[0], 'runbook runs -o json')).stdout).reverse();
  }

  /** Runs the first command that a red job has printed, which must be `expected`. Returns the workflow run that it starts, if any. */
  async unblock(run, job, expected) {
    const { result, log } = run.jobs[job];
    assert.equal(result, 'failure', log);
    const [, command] = /^(?:Next:|hint:|::error::).*? ((?:runbook|gh) .*?)(?: {2}|$)/m.exec(log) ?? assert.fail(log);
    assert.match(command, expected, log);
    if (command === 'gh workflow run deploy.yml --ref main') {
      return this.github.trigger('workflow_dispatch', await this.repository.sh('git rev-parse main')).start();
    }
    const { code, output } = await this.operate(run, command);
    assert.equal(code, 0, output);
    return null;
  }

  /** Checks that exactly these runs have deployed, in order, each its own build from its own checkout. No other may be green. */
  async expectDeployed(...runs) {
    const logs = this.github.runs.flatMap(({ jobs }) => Object.values(jobs).map(({ log }) => log)).join('\n');
    assert.deepEqual(this.system.lines('deployed'), runs.map(({ sha }) => `${sha} ${sha}`), logs);
    for (const run of this.github.runs.filter(({ context }) => context.event_name !== 'pull_request')) {
      if (run.isGreen) assert.ok(runs.includes(run), logs);
      assert.notEqual(run.jobs.cleanup.result, 'failure', logs);
    }
    if (runs.length > 0) assert.ok(runs.at(-1).isGreen, logs);
  }

  async expectStates(...states) {
    assert.deepEqual((await this.runs()).map(({ state }) => state), states);
  }

  /** Starts a workflow run, and returns it and its end once the step hangs. */
  async hangAt(step) {
    this.system.write(`${step}.hangs`, '');
    const run = await this.commit();
    const ended = run.start();
    await waitUntil(() => this.system.exists(`${step}.started`) || run.jobs.cleanup, { describe: () => JSON.stringify(run.jobs) });
    assert.ok(this.system.exists(`${step}.started`), JSON.stringify(run.jobs));
    return [run, ended];
  }
}

test('the workflow passes actionlint, and its script ShellCheck', async (t) => {
  const { repository } = new Shop(t);
  const [actionlint, shellcheck] = ['actionlint', 'shellcheck'].map((tool) => join(cache, 'bin', tool));
  await repository.sh(`git init -q; ${actionlint} -shellcheck ${shellcheck}; ${shellcheck} --shell bash ${SCRIPT}`);
});

test('a pull request is planned while a release waits for its review, and one from a fork is only checked', async (t) => {
  const shop = new Shop(t);
  const plans = [];
  const review = async () => {
    for (const options of [{}, { secrets: {} }]) plans.push(await (await shop.commit({}, 'pull_request', options)).start());
    return true;
  };
  const release = await shop.push({ review });
  await shop.expectDeployed(release);
  for (const { isGreen, jobs } of plans) assert.ok(isGreen, jobs.plan.log);
  assert.match(plans[0].jobs.plan.summary, /build[^]*release to production[^]*deploy/);
  assert.equal(plans[1].jobs.plan.summary, '');
  await shop.expectStates('ok');
});

for (const [step, job] of [['build', 'prepare'], ['deploy', 'release']]) {
  const fail = async (t) => {
    const shop = new Shop(t);
    shop.system.write(`${step}.fails`, '');
    const run = await shop.push();
    assert.equal(run.jobs[job].result, 'failure');
    await shop.system.sh(`rm ${step}.fails`);
    return [shop, run];
  };

  test(`a re-run resumes after a failure in ${job}, even if the branch has moved`, async (t) => {
    const [shop, run] = await fail(t);
    await shop.repository.sh(COMMIT);
    await shop.expectDeployed(await run.start());
    await shop.expectStates('ok');
  });

  test(`a new commit is blocked by a failure in ${job}, until the printed cancel`, async (t) => {
    const [shop, failed] = await fail(t);
    const next = await shop.push();
    await shop.expectDeployed();
    await shop.unblock(next, 'prepare', /^runbook cancel/);
    await shop.expectDeployed(await next.start());
    const again = await shop.unblock(await failed.start(), job, /^gh /);
    await shop.expectDeployed(next, again);
  });
}

test('the resume that a failed job prints finishes the deployment, and a re-run does not repeat it', async (t) => {
  const shop = new Shop(t);
  shop.system.write('deploy.fails', '');
  const run = await shop.push();
  await shop.system.sh('rm deploy.fails');
  await shop.unblock(run, 'release', /^runbook resume/);
  await shop.expectDeployed(await run.start({ all: true }));
  assert.match(run.jobs.release.summary, /Nothing to do/);
});

test('a commit that fixes the recipe deploys after the printed cancel', async (t) => {
  const shop = new Shop(t);
  const broken = await shop.push({}, { 'deploy.lua': RECIPE.replace("'true'", "'ture'") });
  assert.equal(broken.jobs.release.result, 'failure');
  const fixed = await shop.push({}, { 'deploy.lua': RECIPE });
  await shop.unblock(fixed, 'prepare', /^runbook cancel/);
  await shop.expectDeployed(await fixed.start());
  await shop.expectStates('cancelled', 'ok');
});

for (const [name, commands] of [['a denial', ''], ['a denial and a resume', '; runbook resume $run']]) {
  test(`an approval in GitHub does not override ${name}`, async (t) => {
    const shop = new Shop(t);
    const review = async (run) => {
      const [{ run: id }] = await shop.runs();
      assert.match((await shop.operate(run, `run=${id}; runbook deny $run '${GATE}'${commands}`)).output, /^Denied/);
      return true;
    };
    const denied = await shop.push({ review });
    await shop.expectStates('cancelled');
    await denied.start({ all: true });
    await shop.expectDeployed();
    await shop.repository.sh(COMMIT);
    await shop.expectDeployed(await shop.unblock(denied, 'prepare', /^gh /));
  });
}

// For the jobs, a review that times out is the same as a rejection.
for (const [name, review] of [['rejected or unanswered', () => false], ['cancelled', (run) => run.cancel()]]) {
  test(`a review that is ${name} deploys nothing, and does not block the next push`, async (t) => {
    const shop = new Shop(t);
    const rejected = await shop.push({ review });
    await shop.expectStates('cancelled');
    const next = await shop.push();
    await shop.expectDeployed(next);
    await shop.expectDeployed(next, await shop.unblock(await rejected.start(), 'release', /^gh /));
  });
}

test('a rejection runs on_fail once', async (t) => {
  const shop = new Shop(t);
  const handler = "on_fail(function() require('process').sh 'echo canary >>$SYSTEM/removed' end)\n";
  await shop.push({ review: () => false }, { 'deploy.lua': RECIPE.replace('local image', `${handler}$&`) });
  await shop.expectStates('cancelled');
  assert.deepEqual(shop.system.lines('removed'), ['canary']);
});

test('a rejection starts no later step, even if the recipe catches it', async (t) => {
  const shop = new Shop(t);
  await shop.push({ review: () => false }, { 'deploy.lua': RECIPE.replace('gate(', 'pcall(gate, ') });
  await shop.expectStates('cancelled');
  assert.ok(!shop.system.exists('migrate.started'));
});

test('an approved release whose resume is rejected is not cancelled', async (t) => {
  const shop = new Shop(t);
  const recipe = RECIPE.replace('edition = 2', "$&, params = { token = param.secret { file = '" + shop.system.path('token') + "' } }")
    .replace('recipe {', 'local p = $&').replace('local image', "step('log in', function() process.run { 'true', stdin = p.token } end)\n$&");
  shop.system.write('token', 'first-job');
  const review = () => {
    shop.system.write('token', 'second-job');
    return true;
  };
  const run = await shop.push({ review }, { 'deploy.lua': recipe });
  assert.match(run.jobs.release.log, /may_change = true/);
  await shop.unblock(run, 'release', /--may-change token/);
  await shop.expectDeployed(await run.start());
});

test('without reviewers and cleanup, an unanswered gate is red until the printed approval', async (t) => {
  const shop = new Shop(t);
  shop.github.workflow = { ...workflow, jobs: { ...workflow.jobs, cleanup: { ...workflow.jobs.cleanup, if: 'false' } } };
  const run = await shop.push({}, { [SCRIPT]: FILES[SCRIPT].replace(/ --approve "\$GATE"|^.*runbook approve.*\n/gm, '') });
  await shop.expectDeployed();
  await shop.unblock(run, 'release', /^runbook approve/);
  await shop.expectDeployed(await run.start());
});

test('a cancelled job finishes its step and starts no other, and a re-run continues', async (t) => {
  const shop = new Shop(t);
  const [run, ended] = await shop.hangAt('migrate');
  run.cancel();
  await waitUntil(() => /^Running \(1\): migrate/m.test(run.runner.read('log')), { describe: () => run.runner.read('log') });
  await shop.system.sh('rm migrate.hangs migrate.started');
  await ended;
  assert.match(run.jobs.release.log, /has stopped.\nNext: +runbook resume/);
  await shop.expectDeployed();
  await shop.expectDeployed(await run.start());
  assert.ok(!shop.system.exists('migrate.started'));
});

test('after a killed job, the re-run asks about the interrupted step, and the next push prints the cancel', async (t) => {
  const shop = new Shop(t);
  const [run, ended] = await shop.hangAt('migrate');
  run.kill();
  await ended;
  await waitUntil(async () => (await shop.runs())[0].state === 'interrupted', { every: 0.5 });
  await shop.system.sh('rm migrate.hangs');
  await shop.unblock(await run.start(), 'release', /^runbook logs/);
  const [mark] = /runbook mark \S+ migrate call-done --reason \S+/.exec(run.jobs.release.log);
  assert.equal((await shop.operate(run, mark)).code, 0);
  await shop.expectDeployed();
  const next = await shop.push();
  await shop.unblock(next, 'prepare', /^runbook cancel/);
  await shop.expectDeployed(await next.start());
});

test('two pushes at once deploy in order, and a re-run of the first does not pass for a rollback', async (t) => {
  const shop = new Shop(t);
  const [first, second] = [await shop.commit(), await shop.commit()];
  await Promise.all([first.start(), second.start()]);
  assert.ok(first.isGreen);
  await shop.expectDeployed(first, second);
  await shop.expectDeployed(first, second, await shop.unblock(await first.start({ all: true }), 'prepare', /^gh /));
});

test('without the concurrency group, the second push is red, and is not deployed over a third', async (t) => {
  const shop = new Shop(t);
  shop.github.inGroup = (group, execute) => execute();
  const [first, ended] = await shop.hangAt('build');
  const second = await shop.push();
  await shop.system.sh('rm build.hangs');
  await ended;
  await shop.unblock(second, 'prepare', /^runbook logs/);
  const third = await shop.push();
  await second.start();
  assert.match(second.jobs.prepare.log, /newer commit/);
  await shop.expectDeployed(first, third);
});
