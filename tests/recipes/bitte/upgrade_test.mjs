// The current build adopts what the released version has created, also in an unfinished run. Needs what
// bootstrap_test.mjs needs, and `sh tests/real/setup.sh released`.
import { strict as assert } from 'node:assert';
import { mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import { Site } from '../../fakes/bitte/site.mjs';
import { Started } from '../../fakes/started.mjs';
import { top } from '../../support/paths.mjs';
import { environment, start } from '../../support/processes.mjs';
import { killCount } from '../../support/share.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { Installation, killPoints } from '../upgrade.mjs';
import { Account } from './account.mjs';
import { answers, asked, behindHttp, cluster, isWhole, makeSite, parameters, startServers, things } from './cluster.mjs';

const releasedAnswers = answers.map((word) => word.replace('create a Google OAuth client', 'make the login of the pages at Google'));
const where = (site) => ({ cwd: site.folder, env: site.env });
const keysOf = (site, repository = site.ours) =>
  site.must('sha256sum encrypted/{ca,consul-core,nomad,nix-cache}.json secrets/{*-key.pem,nix-*}', repository);

/// As in plutus-ops, the skeleton names the AMI of every machine. The released version ignores core_image otherwise.
async function makeReleasedSite(t, terraform) {
  const site = await makeSite(t, { generation: 'C' }, terraform);
  const file = 'clusters/other/playground/default.nix';
  site.write(file, site.read(file).replace('  cluster = {', '$&\n    ami = "ami-0bbbbbbbbbbbbbbbb";'));
  return site;
}

/// The run's stored recipe may call a removed function. A resume replaces it, and stops for the renamed steps.
async function storeCurrentRecipe(installation, options) {
  const resumed = await installation.runbook(['resume', '@last'], options);
  if (![0, 10].includes(resumed.exit)) assert.match(JSON.stringify(resumed), /RB1208/);
}

/// Upgrades the installation, and replaces the last run if it is unfinished.
async function restart(installation, args, options) {
  installation.installCurrent();
  await storeCurrentRecipe(installation, options);
  const [{ state, open }] = await installation.succeeds(['status', '@last'], options);
  if (state === 'ok') return;
  // --restart rejects a run that is waiting, or has a call whose outcome is unknown. Each run of jobs has its own lock.
  if (state === 'waiting' || open.length > 0 || args[0] === 'bitte/jobs') await installation.succeeds(['cancel', '@last'], options);
  await installation.succeeds(['run', ...args, '--restart', '--yes'], options);
}

async function assertOneCluster(site) {
  isWhole(site);
  assert.equal(things(site, 'aws_autoscaling_group').length, 1);
  const subjects = (await site.must('git log --format=%s', site.ours)).trim().split('\n');
  assert.deepEqual(subjects, [...new Set(subjects)]);
  assert.equal(await site.must('git status --porcelain encrypted', site.ours), '');
}

/// Creates a site, and calls `work` with it and the arguments of bootstrap while the servers start.
async function withSite(t, terraform, backendOf, work) {
  const site = await makeReleasedSite(t, terraform);
  const working = work(site, ['bitte/bootstrap', ...parameters(site, backendOf(site))]);
  await Promise.all([working.finally(() => (site.isOver = true)), startServers(t, site)]);
  await assertOneCluster(site);
}

test('a finished cluster is adopted, also by a fresh clone and by troubleshoot', (t) =>
  withSite(t, 'tofu', behindHttp, async (site, args) => {
    const installation = new Installation(t);
    await installation.succeeds(['run', ...args, ...releasedAnswers], where(site));
    const state = async (repository) =>
      [await keysOf(site, repository), await site.must('git rev-parse HEAD', repository), site.history(/^made|^destroyed/)];
    const before = await state(site.ours);

    installation.installCurrent();
    const { public_ip: address } = things(site, 'aws_instance').find(({ tags }) => tags.Name === 'core-3');
    const nomad = (verb) => site.must(`ssh -F secrets/ssh_config root@${address} systemctl ${verb} nomad`, site.ours);
    await nomad('stop');
    await installation.succeeds(['run', 'bitte/troubleshoot', ...asked({ cluster, folder: 'ours' })], where(site));
    assert.equal((await nomad('is-active')).trim(), 'active');
    const approved = ['run', ...args, ...answers]; // a plan can update an output, or write the ssh key into a clone
    await installation.succeeds(approved, where(site));
    assert.deepEqual(await state(site.ours), before);

    const project = join(site.folder, 'another-admin');
    mkdirSync(join(project, '.runbook'), { recursive: true });
    await site.must(`git clone --quiet ${site.ours}`, project);
    await installation.succeeds(approved, { ...where(site), cwd: project });
    assert.deepEqual(await state(join(project, 'ours')), before);
  }));

test('a run that was killed while terraform created the machines is finished by a new run', (t) =>
  withSite(t, 'tofu', behindHttp, async (site, args) => {
    const installation = new Installation(t);
    const run = start([installation.program, 'run', ...args, ...releasedAnswers], where(site));
    await waitUntil(() => site.history(/^made aws_instance/).length > 0, { process: run, seconds: 900 });
    run.child.kill('SIGKILL');
    await run.ended;
    const before = await keysOf(site);

    installation.installCurrent();
    const resumed = await installation.runbook(['resume', '@last'], where(site));
    assert.match(JSON.stringify(resumed), /RB1208/);
    await restart(installation, [...args, ...answers], where(site));
    assert.equal(await keysOf(site), before);
  }));

test('a tainted server is repaired by a new run', async (t) => {
  const installation = new Installation(t);
  const site = await makeReleasedSite(t);
  const args = ['bitte/bootstrap', ...parameters(site, { backend: 'local' })];
  site.tell({ taints: { monitoring: 'RequestLimitExceeded' }, machines: { all: { awaits_nomad_token: true } } });
  const { exit, stderr } = await installation.runbook(['run', ...args, ...releasedAnswers], where(site));
  assert.notEqual(exit, 0);
  assert.match(stderr, /RequestLimitExceeded/);
  const before = await keysOf(site);

  await startServers(t, site);
  await restart(installation, [...args, ...answers], where(site));
  await assertOneCluster(site);
  assert.equal(await keysOf(site), before);
});

test("a repository that was not approved yet keeps the operator's edit, and is shown again", async (t) => {
  const installation = new Installation(t);
  const site = await makeReleasedSite(t, 'tofu');
  const args = ['bitte/bootstrap', ...parameters(site, behindHttp(site))];
  assert.equal((await installation.runbook(['run', ...args], where(site))).exit, 10);
  const file = '../ours/clusters/infra/production/default.nix';
  const edited = site.read(file).replace('desiredCapacity = 2', 'desiredCapacity = 1');
  site.write(file, edited);

  installation.installCurrent();
  await storeCurrentRecipe(installation, where(site));
  await installation.succeeds(['cancel', '@last'], where(site));
  const { exit, events } = await installation.runbook(['run', ...args], where(site));
  const gates = events.filter((event) => event.type === 'gate.opened').map((event) => event.step);
  assert.deepEqual([exit, gates, site.read(file)], [10, ['approve the repository'], edited]);
});

test('jobs registers each job once', async (t) => {
  const installation = new Installation(t);
  const site = await Site.make(t, { keys: 'yes' });
  await site.startNomad();
  const template = join(top, 'tests/recipes/bitte/service.nomad.hcl');
  const args = (job, more) => ['bitte/jobs', ...asked({ job, ...more }), '--approve', 'approve'];
  const fromTemplate = { template, values: '{"does": "sleep 1000"}' };
  const whole = await installation.succeeds(['run', ...args('whole', fromTemplate)], where(site));
  for (const killAt of killPoints(t, 'jobs', whole)) {
    rmSync(join(site.folder, '.runbook'), { recursive: true });
    const job = `killed-${killAt}`;
    installation.installReleased();
    await installation.runbook(['run', ...args(job, fromTemplate)], { killAt, ...where(site) });
    await restart(installation, args(job, fromTemplate), where(site));
    const { Job } = JSON.parse(await site.must(`nomad job inspect ${job}`));
    assert.deepEqual([Job.Version, Job.Status], [0, 'running']);
  }
});

test('prepare creates one of each resource', async (t) => {
  const installation = new Installation(t);
  async function begin(killAt) {
    const aws = await Started.begin(t, 'aws/aws.mjs');
    const account = new Account(aws, 'ada', 'eu-west-3', 'us-west-2');
    const args = ['bitte/prepare', ...account.parameters()];
    const options = { cwd: account.project, env: environment({ HOME: aws.folder, ...aws.environment }) };
    installation.installReleased();
    const { events } = await installation.runbook(['run', ...args], { killAt, ...options });
    return { account, args, options, events };
  }
  for (const killAt of killPoints(t, 'prepare', (await begin()).events, killCount(1))) {
    const { account, args, options } = await begin(killAt);
    // A kill can lose the secret of a new access key.
    const { AccessKeyMetadata: keys } = await account.ask('iam list-access-keys --user-name ada').catch(() => ({ AccessKeyMetadata: [] }));
    const lost = keys.flatMap(({ AccessKeyId }) => ['--answer', `say whether ada has the secret of ${AccessKeyId}.has_it=false`]);
    await restart(installation, [...args, ...lost], options);
    await account.isPrepared();
  }
});
