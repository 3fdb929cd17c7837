// An environment on a real nomad, from the pull request to its last day. As root, in a network and with mounts of its own:
// sh tests/real/run.sh plutus. RUNBOOK_KILLS=12 kills the recipe so often, RUNBOOK_SEED=7 always at the same places.
import { strict as assert } from 'node:assert';
import { mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import { here } from '../../fakes/bitte/site.mjs';
import { cache, runbook } from '../../support/paths.mjs';
import { Random, seed } from '../../support/random.mjs';
import { killCount } from '../../support/share.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { Site } from './site.mjs';

const kills = killCount(2);
const jobs = ['marlowe-playground', 'marlowe-run', 'marlowe-website', 'web-ghc-server'];

/// Kills a run again and again, and resumes it each time, until it has ended: { code, output }.
async function killed(site, run) {
  const random = new Random(seed, 'kills');
  console.log(`RUNBOOK_KILLS=${kills} RUNBOOK_SEED=${seed}`);
  let output = '';
  for (let left = kills; left > 0; left--) {
    const events = 1 + random.below(6); // each session comes further than the one before
    const isThere = () => run.hasEnded || run.output.match(/^\S+ (running|ok) /gm)?.length >= events;
    await waitUntil(isThere, { seconds: 1800 });
    if (await run.endsWithin(random.fraction())) break;
    console.log(`killed in: ${run.output.match(/(?<=^\S+ running +)\S.*$/gm)?.at(-1)}`);
    run.child.kill('SIGKILL');
    await run.ended;
    output += `${run.output}\n--- killed\n`;
    run = site.runbook('resume', '@last', '--approve', 'approve the push');
  }
  return { code: (await run.ended).code, output: output + run.output };
}

const ports = async (site, space) => {
  const found = [];
  for (const { ID } of await site.nomad(`/v1/jobs?namespace=${space}`)) {
    const { TaskGroups } = await site.nomad(`/v1/job/${ID}?namespace=${space}`);
    for (const { Networks } of TaskGroups) found.push(...Networks[0].ReservedPorts.map(({ Value }) => Value));
  }
  return found.sort();
};

test('an environment is merged, deployed and taken away, whatever kills the recipes', async (t) => {
  const settings = { environments: 'staging,hernan' }; // cue takes a while for each
  const site = await Site.begin(t, { settings, told: { merged_at_look: 1, merge: 'squash', delete_branch: true } });
  await site.startNomad();
  const core = `root@${await site.startCore()}`;
  const parts = ['web-ghc', 'marlowe-playground', 'marlowe-website', 'marlowe-run'];
  const names = ['erin', 'ada'].flatMap((environment) => parts.map((part) => `${part}-${environment}.plutus.test`));
  await site.startProxy(t, names);

  const words = ['-p', 'ops=plutus-ops', '-p', 'environment=erin', '--approve', 'approve the push'];
  const first = await killed(site, site.runbook('run', 'recipes/adhoc_environment.lua', ...words));
  assert.equal(first.code, 0, first.output);
  assert.match(first.output, /marlowe-run: "?https:\/\/marlowe-run-erin\.plutus\.test/);
  assert.equal(site.github.count('POST pulls'), 1);
  const its = await site.nomad('/v1/jobs?namespace=erin');
  assert.deepEqual(its.map(({ ID, Version, Status }) => [ID, Version ?? 0, Status]).sort(), jobs.map((job) => [job, 0, 'running']));
  assert.deepEqual(await ports(site, 'erin'), [1831, 1834, 1835, 1836, 1837, 1838, 1839, 1840, 1841]);

  const clone = site.clone('plutus-ops');
  site.must(['cue', 'vet', '-c', './...'], clone);
  const again = await site.run('adhoc_environment', { environment: 'erin' });
  assert.equal(again.code, 0, again.output);
  assert.equal(site.github.count('POST pulls'), 1);

  // core-1 knows none of the namespaces that were made without it, and brings the list to what was merged.
  await site.nomad('/v1/namespace/forgotten', { method: 'PUT', body: '{"Name": "forgotten"}' }).catch(() => {});
  const yes = ['--approve', 'approve the push', '--approve', 'deploy core-1'];
  const second = await site.run('adhoc_environment', { environment: 'ada', core }, ...yes);
  assert.equal(second.code, 0, second.output);
  const asked = site.must([runbook, 'show', '@last', 'deploy core-1']);
  assert.match(asked, /would restart the following units: nomad-namespaces\.service/);
  assert.match(asked, /deletes_namespaces \(1 item\):\n.* - forgotten\n/);
  assert.equal((await ports(site, 'ada'))[0], 1842);
  const spaces = (await site.nomad('/v1/namespaces')).map(({ Name }) => Name);
  assert.deepEqual([spaces.includes('ada'), spaces.includes('erin'), spaces.includes('forgotten')], [true, true, false]);
  const system = site.must(['ssh', core, 'readlink', '/run/current-system']);
  assert.match(system, /\/store\/\w+-nixos-system-core-1-/);

  const removed = await site.run('remove_environment', { environment: 'erin' }, '--approve', 'approve the push');
  assert.equal(removed.code, 0, removed.output);
  assert.ok(!(await site.nomad('/v1/namespaces')).some(({ Name }) => Name === 'erin'));
  assert.doesNotMatch(site.show('plutus-ops', 'deploy.cue'), /erin/);
  site.must(['cue', 'vet', '-c', './...'], site.clone('plutus-ops'));
});

test('a job that fails says why, and what somebody else has changed is not overwritten', async (t) => {
  const site = await Site.begin(t, { settings: { environments: 'staging' } });
  await site.startNomad();
  const space = JSON.stringify({ Name: 'staging' });
  await site.nomad('/v1/namespace/staging', { method: 'PUT', body: space }).catch(() => {});
  const params = { environment: 'staging', job: 'marlowe-website' };
  const done = await site.run('deploy_job', params, '--approve', 'approve');
  assert.equal(done.code, 0, done.output);

  site.write('broken', '#!/bin/sh\necho "no such database: marlowe" >&2\nexit 3\n');
  site.must(['chmod', '+x', 'broken']);
  const program = site.read('plutus-ops/jobs/program.cue');
  site.write('plutus-ops/jobs/program.cue', program.replace(/#program: .*/, `#program: "${site.folder}/broken"`));
  const planned = await site.run('deploy_job', params);
  assert.equal(planned.code, 10, planned.output);
  const job = await site.nomad('/v1/job/marlowe-website?namespace=staging');
  job.Meta = { theirs: 'yes' };
  await site.nomad('/v1/jobs', { method: 'PUT', body: JSON.stringify({ Job: job }) });
  const refused = site.runbook('resume', '@last', '--approve', 'approve');
  assert.notEqual((await refused.ended).code, 0);
  assert.match(refused.output, /job marlowe-website was modified after the plan/);

  assert.match(refused.output, /--rerun 'plan\/marlowe-website' --rerun approve/);
  const asked = site.runbook('resume', '@last', '--rerun', 'plan/marlowe-website', '--rerun', 'approve');
  assert.equal((await asked.ended).code, 10, asked.output); // nobody has seen the new plan

  const failed = site.runbook('resume', '@last', '--approve', 'approve');
  assert.notEqual((await failed.ended).code, 0);
  assert.match(failed.output, /no such database: marlowe/);
});

test("the playground's login is in vault before the merge, and what nomad refuses is named", async (t) => {
  const site = await Site.begin(t, { settings: { environments: 'staging', program: '' }, told: { merged_at_look: 1 } });
  await site.startNomad();
  site.env.VAULT_ADDR = await site.serve('vault_server');
  site.env.VAULT_TOKEN = site.read('vault_server/token').trim();
  site.must(['vault', 'secrets', 'enable', '-path=kv', '-version=2', 'kv']);
  const title = 'make the secret marlowe github';
  const answers = ['CLIENT_ID=id-of-erin', 'CLIENT_SECRET=correct-horse'].flatMap((one) => ['--answer', `${title}.GITHUB_${one}`]);
  const { code, output } = await site.run('adhoc_environment', { environment: 'erin' }, '--approve', 'approve the push', ...answers);
  assert.notEqual(code, 0);
  assert.match(output, /the job is invalid: Vault ("default" )?not enabled/);
  assert.doesNotMatch(output, /correct-horse/);
  const kept = JSON.parse(site.must(['vault', 'kv', 'get', '-format=json', 'kv/nomad-cluster/erin/marlowe/github']));
  assert.deepEqual(kept.data.data, { GITHUB_CLIENT_ID: 'id-of-erin', GITHUB_CLIENT_SECRET: 'correct-horse' });

  assert.match(output, /push the fix; then runbook resume --rerun 'validate the merged jobs'/);
  site.push('plutus-ops', 'jobs/program.cue', (text) => text.replace('null', JSON.stringify(join(here, 'task.mjs'))));
  const parts = ['web-ghc', 'marlowe-playground', 'marlowe-website', 'marlowe-run'];
  await site.startProxy(t, parts.map((part) => `${part}-erin.plutus.test`));
  const fixed = site.runbook('resume', '--rerun', 'validate the merged jobs');
  assert.equal((await fixed.ended).code, 0, fixed.output);
  assert.deepEqual((await site.nomad('/v1/jobs?namespace=erin')).map(({ ID }) => ID).sort(), jobs);
});

test('a current cue deploys a job after cue mod fix', async (t) => {
  const site = await Site.begin(t, { settings: { environments: 'staging' } });
  await site.startNomad();
  await site.nomad('/v1/namespace/staging', { method: 'PUT', body: '{"Name": "staging"}' }).catch(() => {});
  mkdirSync(join(site.folder, 'bin'));
  symlinkSync(process.env.RUNBOOK_TEST_CUE ?? join(cache, 'bin/cue-0.16'), join(site.folder, 'bin/cue'));
  site.env.PATH = `${site.folder}/bin:${site.env.PATH}`;
  site.must(['git', '-C', 'plutus-ops', 'rm', '--quiet', 'flake.nix']); // no dev shell to fall back on
  const params = { environment: 'staging', job: 'marlowe-website' };
  const rejected = await site.run('deploy_job', params);
  assert.equal(rejected.code, 40, rejected.output);
  assert.match(rejected.output, /run `cue mod fix` in plutus-ops .* `runbook cancel [a-z\d-]+`/);

  site.must(['cue', 'mod', 'fix'], join(site.folder, 'plutus-ops'));
  const cancelled = site.runbook('cancel', /`runbook cancel (\S+)`/.exec(rejected.output)[1]);
  assert.equal((await cancelled.ended).code, 0, cancelled.output);
  const deployed = await site.run('deploy_job', params, '--approve', 'approve');
  assert.equal(deployed.code, 0, deployed.output);
  assert.equal((await site.nomad('/v1/job/marlowe-website?namespace=staging')).Status, 'running');
});

test('a resume notices a deleted job and a corrected job', async (t) => {
  const site = await Site.begin(t, { settings: { environments: 'plutus-staging' }, told: { merged_at_look: 1 } });
  await site.startNomad();
  await site.startProxy(t, ['web-ghc', 'plutus-playground'].map((part) => `${part}-erin.plutus.test`));
  const exits = async (expected, ended) => {
    const { code, output } = await ended;
    assert.equal(code, expected, output);
    return output;
  };
  const resume = (...words) => site.runbook('resume', ...words).ended;
  assert.doesNotMatch(await exits(10, site.run('adhoc_environment', { environment: 'erin', variant: 'plutus' })), /shows +\{\}/);
  await exits(0, resume('--approve', 'approve the push', '--until', 'deploy'));
  site.must(['nomad', 'job', 'stop', '-purge', '-namespace=erin', 'web-ghc-server']);
  assert.match(await exits(11, resume()), /web-ghc-server.* was removed/);
  await exits(0, resume('--rerun', 'deploy/web-ghc-server'));

  const revise = (digit) => site.push('plutus-ops', 'revisions/erin/plutus.cue', (text) => text.replace(/"\w+"/, `"${digit.repeat(40)}"`));
  revise('1');
  await exits(10, site.run('deploy_job', { environment: 'erin' }));
  revise('2');
  assert.match(await exits(1, resume('--approve', 'approve')), /the jobs in the checkout have changed[^]*`runbook cancel [a-z\d-]+`/);
  assert.equal((await site.nomad('/v1/job/web-ghc-server?namespace=erin')).Version, 0);
  revise('1');
  await exits(0, resume());
});
