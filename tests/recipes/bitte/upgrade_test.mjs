// Runs that the released version started must resume with the current one. Needs what bootstrap_test.mjs needs, and
// `sh tests/real/setup.sh released`. A run of bootstrap or prepare is slow, so each is killed fewer times by default.
import { strict as assert } from 'node:assert';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import { Site } from '../../fakes/bitte/site.mjs';
import { Started } from '../../fakes/started.mjs';
import { top } from '../../support/paths.mjs';
import { environment } from '../../support/processes.mjs';
import { killCount } from '../../support/share.mjs';
import { Installation, killPoints, stepPaths } from '../upgrade.mjs';
import { Account } from './account.mjs';
import { answers, asked, behindHttp, cluster, isWhole, makeSite, parameters, startServers, things } from './cluster.mjs';

const opened = (events) => events.filter((event) => event.type === 'gate.opened');
const where = (site) => ({ cwd: site.folder, env: site.env });
const keysOf = (site) =>
  site.must('sha256sum encrypted/{ca,consul-core,nomad,nix-cache}.json secrets/{*-key.pem,ssh-*,nix-*}', site.ours);

/// The resumes pass --approve, which would hide a question that is asked again.
function assertAskedOnce(events) {
  const steps = opened(events).map((event) => event.step);
  assert.deepEqual(steps, [...new Set(steps)]);
}

/// Calls `run` with a new site and the arguments of bootstrap, and checks the cluster. Returns the site and the events.
async function bootstrapped(t, run) {
  const site = await makeSite(t, { generation: 'C' }, 'tofu');
  const running = run(site, ['bitte/bootstrap', ...parameters(site, behindHttp(site)), ...answers]);
  const [events] = await Promise.all([running.finally(() => (site.isOver = true)), startServers(t, site)]);
  isWhole(site);
  assert.equal(things(site, 'aws_autoscaling_group').length, 1);
  const subjects = (await site.must('git log --format=%s', site.ours)).trim().split('\n');
  assert.deepEqual(subjects, [...new Set(subjects)]);
  assert.equal(await site.must('git status --porcelain encrypted', site.ours), '');
  return { site, events };
}

/// Stops nomad on core-3 before each run of troubleshoot.
async function upgradeTroubleshoot(t, installation, site) {
  const { public_ip: address } = things(site, 'aws_instance').find(({ tags }) => tags.Name === 'core-3');
  const nomad = (verb) => site.must(`ssh -F secrets/ssh_config root@${address} systemctl ${verb} nomad`, site.ours);
  const args = ['bitte/troubleshoot', ...asked({ cluster, folder: 'ours' })];
  await nomad('stop');
  const whole = await installation.succeeds(['run', ...args], where(site));
  const [killAt] = killPoints(t, 'troubleshoot', whole, 1);
  await nomad('stop');
  const events = await installation.resumesAfterUpgrade(args, { killAt, ...where(site) });
  assert.deepEqual(stepPaths(events), stepPaths(whole));
  assert.equal((await nomad('is-active')).trim(), 'active');
  assert.deepEqual(site.history(/^quorum lost/), []);
}

test('bootstrap and troubleshoot resume after an upgrade', async (t) => {
  const installation = new Installation(t);
  let whole;
  await t.test('with the released version, then troubleshoot', async (t) => {
    const made = await bootstrapped(t, (site, args) => installation.succeeds(['run', ...args], where(site)));
    whole = made.events;
    await upgradeTroubleshoot(t, installation, made.site);
  });
  for (const killAt of killPoints(t, 'bootstrap', whole, killCount(2))) {
    await t.test(`killed at event ${killAt}`, async (t) => {
      const { events } = await bootstrapped(t, (site, args) =>
        installation.resumesAfterUpgrade(args, { killAt, resumeArgs: answers, ...where(site) }),
      );
      assertAskedOnce(events);
      assert.deepEqual(stepPaths(events), stepPaths(whole));
    });
  }
});

test('a second run keeps the keys and resources of a cluster that the released version built', async (t) => {
  const installation = new Installation(t);
  await bootstrapped(t, async (site, args) => {
    const state = async () => [await keysOf(site), site.history(/^made/)];
    await installation.succeeds(['run', ...args], where(site));
    const before = await state();
    const head = (await site.must('git rev-parse HEAD', site.ours)).trim();
    installation.installCurrent();
    await installation.succeeds(['run', ...args], where(site));
    assert.deepEqual(await state(), before);
    assert.equal(await site.must(`git log --format=%s --name-only ${head}..`, site.ours), '');
  });
});

test('a tainted server of the released version is repaired, and a second run keeps all keys', async (t) => {
  const installation = new Installation(t);
  const site = await makeSite(t, { generation: 'C' });
  const run = ['run', 'bitte/bootstrap', ...parameters(site, { backend: 'local' }), ...answers];
  const resume = ['resume', '@last', ...answers];
  site.tell({ taints: { monitoring: 'RequestLimitExceeded' }, machines: { all: { awaits_nomad_token: true } } });
  const { exit, stderr } = await installation.runbook(run, where(site));
  assert.notEqual(exit, 0);
  assert.match(stderr, /RequestLimitExceeded/);
  const before = await keysOf(site);

  installation.installCurrent();
  await startServers(t, site);
  await installation.succeeds(resume, where(site));
  const chain = site.read('../ours/encrypted/cert.json');
  await installation.succeeds(run, where(site));
  isWhole(site);
  assert.deepEqual([await keysOf(site), site.read('../ours/encrypted/cert.json')], [before, chain]);
});

test('the gate of the repository keeps its question and its approval after an upgrade', async (t) => {
  const installation = new Installation(t);
  const site = await makeSite(t, { generation: 'C' }, 'tofu');
  const runbook = (...args) => installation.runbook(args, where(site));
  const gate = 'approve the repository';
  for (const isApproved of [false, true]) {
    installation.installReleased();
    for (const name of ['.runbook', 'ours']) rmSync(join(site.folder, name), { recursive: true, force: true });
    const before = await runbook('run', 'bitte/bootstrap', ...parameters(site, behindHttp(site)));
    assert.deepEqual([before.exit, opened(before.events).map((event) => event.step)], [10, [gate]], before.stderr);
    if (isApproved) await site.must(`${installation.program} approve @last '${gate}'`, site.folder);

    installation.installCurrent();
    const after = await runbook('resume', '@last');
    const next = isApproved ? ['create a Google OAuth client'] : [];
    assert.deepEqual([after.exit, opened(after.events).map((event) => event.step)], [10, next], after.stderr);
  }
});

test('jobs resumes after an upgrade, and registers each job once', async (t) => {
  const installation = new Installation(t);
  const site = await Site.make(t, { keys: 'yes' });
  await site.startNomad();
  const approve = ['--approve', 'approve'];
  const template = join(top, 'tests/recipes/bitte/service.nomad.hcl');
  const args = (job) => ['bitte/jobs', ...asked({ job, template, values: '{"does": "sleep 1000"}' }), ...approve];
  const whole = await installation.succeeds(['run', ...args('whole')], where(site));
  for (const killAt of killPoints(t, 'jobs', whole)) {
    rmSync(join(site.folder, '.runbook'), { recursive: true });
    const job = `killed-${killAt}`;
    const events = await installation.resumesAfterUpgrade(args(job), { killAt, resumeArgs: approve, ...where(site) });
    assertAskedOnce(events);
    assert.deepEqual(stepPaths(events), stepPaths(whole));
    const { Job } = JSON.parse(await site.must(`nomad job inspect ${job}`));
    assert.deepEqual([Job.Version, Job.Status], [0, 'running']);
  }
});

test('prepare resumes after an upgrade, and creates one of each resource', async (t) => {
  const installation = new Installation(t);
  async function prepare(run) {
    const aws = await Started.begin(t, 'aws/aws.mjs');
    const account = new Account(aws, 'ada', 'eu-west-3', 'us-west-2');
    const env = environment({ HOME: aws.folder, ...aws.environment });
    const events = await run(['bitte/prepare', ...account.parameters()], { cwd: account.project, env });
    return { account, events };
  }
  const { events: whole } = await prepare((args, options) => installation.succeeds(['run', ...args], options));
  for (const killAt of killPoints(t, 'prepare', whole, killCount(1))) {
    const { account, events } = await prepare((args, options) =>
      installation.resumesAfterUpgrade(args, { killAt, ...options }),
    );
    await account.isPrepared();
    assert.deepEqual([stepPaths(events), opened(events)], [stepPaths(whole), []]);
  }
});
