// Executes the GitHub Actions workflow of examples/github. Needs jq, and `sh tests/real/setup.sh postgres linters`.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';

import { cache } from '../../support/project.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { COMMIT } from './checkouts.mjs';
import { FILES, GATE, RECIPE, SCRIPT, Shop, workflow } from './github_shop.mjs';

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

  for (const all of [false, true]) {
    test(`a re-run of ${all ? 'all' : 'the failed'} jobs resumes after a failure in ${job}, even if the branch has moved`, async (t) => {
      const [shop, run] = await fail(t);
      await shop.repository.sh(COMMIT);
      await shop.expectDeployed(await run.start({ all }));
      await shop.expectStates('ok');
    });
  }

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

test('a job fails before the first step if Git cannot read its checkout', async (t) => {
  const shop = new Shop(t);
  shop.github.workflow = structuredClone(workflow);
  shop.github.workflow.jobs.prepare.steps[1].run = `GIT_TEST_ASSUME_DIFFERENT_OWNER=1 GIT_CONFIG_NOSYSTEM=1 bash ${SCRIPT} prepare`;
  const { jobs } = await shop.push();
  assert.match(jobs.prepare.log, /::error::Git cannot read the checkout.*git config --system/);
  await shop.expectStates();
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

const WITH_HANDLER = RECIPE.replace('local image', "on_fail(function() process.sh 'echo $DEPLOY_HOST >>$SYSTEM/removed' end)\n$&");

test('a rejection runs on_fail once, with the variables of prepare', async (t) => {
  const shop = new Shop(t);
  await shop.push({ review: () => false }, { 'deploy.lua': WITH_HANDLER });
  await shop.expectStates('cancelled');
  assert.deepEqual(shop.system.lines('removed'), ['staging']);
});

test('a cleanup that cannot run on_fail is red, and leaves the run for a re-run', async (t) => {
  const shop = new Shop(t);
  shop.github.workflow = structuredClone(workflow);
  shop.github.workflow.jobs.cleanup.env.AWS_REGION = '';
  const run = await shop.push({ review: () => false }, { 'deploy.lua': WITH_HANDLER });
  assert.equal(run.jobs.cleanup.result, 'failure');
  assert.match(run.jobs.cleanup.log, /RB1233[^]*on_fail has not run/);
  shop.github.workflow = workflow;
  await run.start({ review: () => false });
  await shop.expectStates('cancelled');
  assert.deepEqual(shop.system.lines('removed'), ['staging']);
});

test('a re-run of all jobs deploys nothing if its review is rejected', async (t) => {
  const shop = new Shop(t);
  shop.system.write('deploy.fails', '');
  const run = await shop.push();
  await shop.system.sh('rm deploy.fails');
  await run.start({ all: true, review: () => false });
  await shop.expectDeployed();
  await shop.expectDeployed(await run.start());
});

test('an approval with runbook does not let prepare pass the gate', async (t) => {
  const shop = new Shop(t);
  const review = async (run) => {
    const [{ run: id }] = await shop.runs();
    assert.equal((await shop.operate(run, `runbook approve ${id} '${GATE}'`)).code, 0);
    return false;
  };
  const run = await shop.push({ review });
  await shop.expectDeployed(await run.start({ all: true }));
});

test('the steps after an earlier gate run in prepare', async (t) => {
  const shop = new Shop(t);
  const run = await shop.push({}, { 'deploy.lua': RECIPE.replace('local image', "gate 'start'\n$&") });
  await shop.unblock(run, 'prepare', /^runbook approve/);
  await shop.expectDeployed(await run.start());
});

test('after a rewind to a step before the gate, release leaves that step to prepare', async (t) => {
  const shop = new Shop(t);
  shop.system.write('deploy.fails', '');
  const run = await shop.push();
  await shop.system.sh('rm deploy.fails');
  const [{ run: id }] = await shop.runs();
  const { code, output } = await shop.operate(run, `runbook rewind ${id} --to build --yes`);
  assert.equal(code, 0, output);
  assert.match((await run.start()).jobs.release.log, /Re-run all jobs/);
  await shop.expectDeployed(await run.start({ all: true }));
});

test('a rejection starts no later step, even if the recipe catches it', async (t) => {
  const shop = new Shop(t);
  await shop.push({ review: () => false }, { 'deploy.lua': RECIPE.replace('gate(', 'pcall(gate, ') });
  await shop.expectStates('cancelled');
  assert.ok(!shop.system.exists('migrate.started'));
});

test('an approved release whose resume is rejected is not cancelled', async (t) => {
  const shop = new Shop(t);
  const recipe = RECIPE.replace('params = {', `$& token = param.secret { file = '${shop.system.path('token')}' },`)
    .replace('local image', "step('log in', function() process.run { 'true', stdin = p.token } end)\n$&");
  shop.system.write('token', 'first-job');
  const review = () => {
    shop.system.write('token', 'second-job');
    return true;
  };
  const run = await shop.push({ review }, { 'deploy.lua': recipe });
  assert.match(run.jobs.release.log, /may_change = true/);
  assert.equal(run.jobs.release.result, 'failure');
  const [plan] = /runbook .*--may-change token.*/.exec(run.jobs.release.log);
  const { code, output } = await shop.operate(run, plan.replaceAll('--ANSWER', '--reuse'));
  assert.equal(code, 0, output);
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
  assert.match(run.jobs.release.log, /has stopped.\nNext:\n +runbook resume/);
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
  await shop.unblock(await run.start(), 'release', /^runbook (logs|show)/); // the step has a log only if the resume has stopped its processes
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
