// `runbook run --on` with Nomad: drivers, start failures, the ephemeral workspace and schedules.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';

import { STATE_KEY } from '../../support/postgres.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { allocations, api, CLUSTER_WAIT, HOST, putVariable, waitForAllocation } from './nomad.mjs';
import { DRIVERS, exits, SECRETS, Site } from './nomad_site.mjs';
import { PAYER_KEY } from './payments.mjs';
import { runIn } from './run_id.mjs';

const shell = (script) => `output { text = step('shell', function() return require('process').run { 'sh', '-ec', [[${script}]] }.text end) }`;
const UNPLACEABLE = { resources: { memory: 999999 } };

describe('a run on Nomad', { concurrency: 3 }, () => {
  for (const driver of ['docker', 'exec']) {
    test(`${driver} runs as nobody, with a writable project, HOME and /tmp`, async (t) => {
      const files = { 'user.lua': shell('touch file "$HOME/file" /tmp/file; id -u; grep " / " /proc/mounts') };
      const site = await Site.create(t, { settings: DRIVERS[driver], files });
      const output = await site.exits(0, 'run', 'user.lua', '--on', 'prod');
      assert.match(output, /text: \W*65534/);
      if (driver === 'docker') assert.match(output, / \/ \w+ ro,/);
    });
  }

  test('a failed step is not retried, and resume --update runs the corrected recipe', async (t) => {
    const site = await Site.create(t, { files: { 'fix.lua': shell('exit 3') } });
    const run = runIn(await site.exits(1, 'run', 'fix.lua', '--on', 'prod'));
    await waitForAllocation(run, 0, 'complete');
    site.alice.write('fix.lua', shell('echo corrected'));
    assert.match(await site.exits(0, 'resume', run, '--update'), /text: corrected/);
    assert.equal((await allocations(run)).length, 2);
  });

  test('an approver without a token records the approval, and is told to have the run resumed', async (t) => {
    const site = await Site.create(t);
    const run = await site.submit('payments.lua', ...site.chain.batch({ gate: true }));
    await waitForAllocation(run, 0, 'complete');
    delete site.bob.env.NOMAD_TOKEN;
    assert.match(await exits(0, site.bob, 'approve', run, 'release'), /runbook resume/);
    await site.exits(0, 'resume', run);
    await site.chain.assertPaidOnce();
  });

  test('a missing variable is reported, the job starts when it exists, and a change does not restart it', async (t) => {
    const site = await Site.create(t);
    const path = `runbook/${site.alice.id}`;
    site.configure({ secrets: { ...SECRETS, PAYER_KEY: `${path}/key` } });
    await site.chain.hold();
    const run = await site.submit('payments.lua', ...site.chain.batch());
    await site.shows(run, new RegExp(`waiting for the variable ${path};`));
    await putVariable(path, { key: PAYER_KEY });
    await site.chain.waitForPayment();

    await putVariable(path, { key: 'rotated' });
    const [{ ID, NodeName }] = await allocations(run);
    const rendered = `${process.env.RUNBOOK_TEST_CLUSTER}/${NodeName}/alloc/${ID}/runbook/secrets/runbook.env`;
    await waitUntil(async () => (await site.alice.sh(`cat ${rendered}`)).includes('rotated'), CLUSTER_WAIT);
    await site.chain.release();
    assert.equal((await waitForAllocation(run, 0, 'complete')).TaskStates.runbook.Restarts, 0);
    await site.chain.assertPaidOnce();
  });

  test('a job that cannot be placed exceeds start_timeout, and cancel stops it', async (t) => {
    const site = await Site.create(t, { settings: { ...UNPLACEABLE, start_timeout: '5s' } });
    const output = await site.exits(40, 'run', 'payments.lua', ...site.chain.batch(), '--on', 'prod');
    assert.match(output, /RB3703/);
    const run = runIn(output);
    await site.shows(run, /2 with insufficient memory/);
    await site.exits(0, 'cancel', run);
    await site.reaches(run, 'cancelled');
    assert.deepEqual((await api('GET', `jobs?prefix=runbook-${run}`)).map(({ Stop }) => Stop), [true]);
  });

  test('resume replaces a pending job with one that has the corrected settings', async (t) => {
    const site = await Site.create(t, { settings: UNPLACEABLE });
    const run = await site.submit('payments.lua', ...site.chain.batch());
    await site.shows(run, /insufficient memory/);
    site.configure({});
    await site.exits(0, 'resume', run);
    await site.chain.assertPaidOnce();
    assert.deepEqual((await api('GET', `jobs?prefix=runbook-${run}`)).map(({ Stop }) => Stop), [true, false]);
  });

  test('status shows the error of a job that cannot use the database', async (t) => {
    const site = await Site.create(t);
    site.configure({ state: `postgres://stranger@${HOST}:${site.database.port}/postgres` });
    const run = await site.submit('payments.lua', ...site.chain.batch());
    await site.shows(run, /role "stranger" does not exist/);
    await site.exits(0, 'cancel', run);
  });

  test('a file written before a gate is there in the next allocation', async (t) => {
    const site = await Site.create(t);
    const run = await site.submit('payments.lua', ...site.chain.batch({ gate: true, file: true }));
    await waitForAllocation(run, 0, 'complete');
    assert.equal(await site.chain.payments(), 2);
    assert.match(await site.exits(0, 'resume', run, '--approve', 'release'), /receipt: batch 1/);
    await site.chain.assertPaidOnce();
  });

  test('terraform is rejected before it applies with local state, and applies with a remote backend and its variables', async (t) => {
    const recipe = `local infra = require('terraform').workspace { cwd = 'infra', create = true }
      local plan = step('plan', function() return infra:plan() end)
      step('apply', function() return infra:apply(plan) end)`;
    const site = await Site.create(t, { files: { 'infra.lua': recipe, 'infra/main.tf': '' } });
    const resource = `variable "size" { default = "small" }
      resource "terraform_data" "a" {\nprovisioner "local-exec" { command = "echo \${var.size} >> ${site.bob.path('applied')}" }\n}\n`;
    site.alice.write('infra/main.tf', resource);
    const output = await site.exits(1, 'run', 'infra.lua', '--on', 'prod');
    assert.match(output, /RB3705/);
    assert.ok(!site.bob.exists('applied'));

    site.alice.write('infra/main.tf', `${resource}terraform {\nbackend "pg" { conn_str = "${site.database.url('postgres')}?sslmode=disable" }\n}\n`);
    await site.exits(0, 'cancel', runIn(output));
    await site.reaches(runIn(output), 'cancelled');
    site.alice.write('.gitignore', '*.tfvars');
    site.alice.write('infra/terraform.tfvars', 'size = "large"');
    assert.match(await site.exits(2, 'run', 'infra.lua', '--on', 'prod'), /RB3702.*terraform\.tfvars/);
    site.configure({ include: ['infra/terraform.tfvars'] });
    await site.exits(0, 'run', 'infra.lua', '--on', 'prod');
    assert.deepEqual(site.bob.lines('applied'), ['large']);
  });

  test('a periodic job runs at its tick, and a tick that fires twice pays once', async (t) => {
    const site = await Site.create(t);
    const tick = new Date(Date.now() + 80_000);
    const cron = `${tick.getUTCMinutes()} ${(tick.getUTCHours() + 9) % 24} * * *`;
    const output = await site.exits(0, 'run', 'payments.lua', ...site.chain.batch(), '--on', 'prod', '--schedule', cron, '--time-zone', 'Asia/Tokyo');
    const [removal, name] = /runbook schedule remove ([\w-]+) --on prod/.exec(output) ?? assert.fail(output);
    const { JobID } = await waitForAllocation(`${name}/periodic-`, 0, 'complete');
    await site.chain.assertPaidOnce();

    const path = `job/${encodeURIComponent(JobID)}`;
    const Job = await api('GET', path);
    Job.TaskGroups[0].Tasks[0].Env.AGAIN = 'yes';
    await api('POST', path, { Job });
    await waitForAllocation(JobID, 1, 'complete');
    await site.chain.assertPaidOnce();
    await site.alice.sh(removal);
    assert.ok((await api('GET', `jobs?prefix=${name}`)).every(({ ID }) => ID !== name));
  });

  test('--print writes a periodic job for the nomad CLI, without secrets, whose runs can be approved', async (t) => {
    const site = await Site.create(t, { files: { 'yearly.lua': `gate 'release'\n${shell('true')}` } });
    const print = () => site.alice.sh(`runbook run yearly.lua --on prod --schedule '0 0 1 1 *' --time-zone UTC --print`);
    const text = await print();
    assert.equal(await print(), text);
    for (const secret of [STATE_KEY, PAYER_KEY.slice(2), site.alice.env.NOMAD_TOKEN]) assert.ok(!text.includes(secret));
    const { ID } = JSON.parse(text).Job;
    assert.deepEqual(await api('GET', `jobs?prefix=${ID}`), []);

    site.bob.write('job.json', text);
    await site.bob.sh(`nomad job run -json job.json && nomad job periodic force -namespace ops -detach ${ID}`);
    t.after(() => api('DELETE', `job/${ID}?purge=true`));
    await waitForAllocation(ID, 0, 'complete');
    const run = runIn(await site.exits(0, 'runs'));
    await exits(0, site.bob, 'approve', run, 'release');
    await site.reaches(run, 'ok');
  });
});
