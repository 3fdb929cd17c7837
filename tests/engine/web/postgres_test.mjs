// `runbook serve` on a shared store.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runbook } from '../../support/project.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { startPostgres } from '../../support/postgres.mjs';
import { CONTINUE, serve, serveTeam, startJob, status, writeJob } from './server.mjs';

test('runs of a colleague', async (t) => {
  const db = await startPostgres(t);
  const checkouts = (name, t) => ['alice', 'bob'].map((role) => db.checkout(t, role, { RUNBOOK_PROJECT: name }));
  const gate = "gate('go', { by = { 'role:bob', 'ada' } })";

  await t.test('are shown and continued, also after a restart of the database', async (t) => {
    const [laptop, host] = checkouts('stopped', t);
    const as = await serveTeam(host, '--operators', 'ada');
    assert.match((await as('ada').get('page')).html, /No runs yet/);
    const run = await startJob(laptop, 10, `step('a', function() sh 'echo from the laptop' end) ${gate}`);
    host.write('job.lua', laptop.read('job.lua'));
    assert.match((await as('ada').get('log', { run, step: 1, attempt: 1 })).lines, /from the laptop/);
    await db.restart();
    const { fields } = await as('eve').form(run, 'approve', 2);
    assert.match((await as('eve').submit(fields)).error, /can only be answered/, "the server's role is not the user's");
    await as('ada').act(run, 'approve', 2, CONTINUE);
    await as('ada').shows(run, /Succeeded[^]*ada@web \(role bob\)/);
  });

  await t.test('have their logs read from the database one window at a time', async (t) => {
    const [laptop] = checkouts('logs', t);
    const run = await startJob(laptop, 1, `step('a', function() sh "seq -f 'line %0200g' 10000; false" end)`);
    const proxy = await db.proxy();
    const host = proxy.checkout(t, 'bob', { RUNBOOK_PROJECT: 'logs' });
    const server = await serve(host);
    await server.get('page');
    const before = proxy.faults.bytes;
    await server.shows(run, /<pre>[^<]*line 0+9999\nline 0+10000/);
    const read = (offsets) => server.get('log', { run, step: 1, attempt: 1, ...offsets });
    const windows = [await read()];
    assert.ok(proxy.faults.bytes - before < 400_000, `${proxy.faults.bytes - before} bytes`);
    while (windows[0].from > 0) windows.unshift(await read({ before: windows[0].from }));
    assert.ok(windows.map(({ lines }) => lines).join('') === laptop.read(`.runbook/runs/${run}/logs/0001-a.1.log`));
    assert.equal((await read({ after: windows.at(-1).to })).lines, '');
    assert.ok(!host.exists(`.runbook/runs/${run}/logs`));
  });

  await t.test('continue after an approval only from the same commit and tracked files', async (t) => {
    const [ci, host] = checkouts('commits', t);
    const recipe = "gate 'go live' step('deploy', function() sh 'cp app.yaml live.yaml' end)";
    writeJob(ci, recipe);
    await ci.sh(`git init -q; for n in 1 2 3; do
      echo shop:$n >app.yaml; git add app.yaml job.lua; git -c user.name=a -c user.email=a@b commit -qm $n; git tag v$n
    done; git checkout -q v2`);
    await host.sh(`git clone -q ${ci.root} .`);
    const server = await serve(host);
    const commit = await ci.sh('git rev-parse --short v2');
    const otherCommit = new RegExp(`Note:</b>[^<]*${commit}`);
    for (const [change, reason] of [['v1', otherCommit], ['v3', otherCommit], ['v2; echo edit >app.yaml', /Note:<\/b>[^<]*app.yaml/]]) {
      await host.sh(`git checkout -qf ${change}`);
      assert.match(await server.onlyRecords(await startJob(ci, 10, recipe, '--fresh'), 'approve', 1), reason);
    }
    assert.ok(!host.exists('live.yaml'));
    await host.sh('git checkout -qf v2');
    const run = await startJob(ci, 10, recipe, '--fresh');
    await server.act(run, 'approve', 1, CONTINUE);
    await server.shows(run, /Succeeded/);
    assert.equal(host.read('live.yaml'), 'shop:2\n');
  });

  await t.test('are resumed with a fixed recipe and without their files, once the operator accepts that', async (t) => {
    const [ci, host] = checkouts('fixed', t);
    const write = "step('a', function() require('fs').write('left', 'x') end)";
    const run = await startJob(ci, 1, `${write} step('b', function() error 'typo' end)`);
    writeJob(host, `${write} step('b', function() end)`);
    const server = await serve(host);
    const { html, fields } = await server.form(run, 'resume');
    assert.match(html, /job.lua has changed.*name="accept-changes".*name="accept-files"/);
    assert.match((await server.submit(fields)).error, /RB1226/);
    assert.match((await server.submit({ ...fields, 'accept-changes': 'on' })).error, /RB1225[^]*left is missing/);
    const accepted = { 'accept-changes': 'on', 'accept-files': 'on' };
    assert.match((await server.submit({ ...fields, ...accepted, action: 'plan-resume' })).html, /Plan: |Nothing to do/);
    await server.act(run, 'resume', '', accepted);
    await server.shows(run, /Succeeded/);
  });

  await t.test('are resumed at another commit only if the operator accepts that', async (t) => {
    const [ci, host] = checkouts('moved', t);
    const recipe = "step('deploy', function() sh 'test -e up' end)";
    const commit = 'git -c user.name=a -c user.email=a@b commit -q --allow-empty -m change';
    writeJob(ci, recipe);
    await ci.sh(`git init -q; git add job.lua; ${commit}`);
    const run = await startJob(ci, 1, recipe);
    await host.sh(`git clone -q ${ci.root} .; ${commit}; touch up`);
    const server = await serve(host);
    const { html, fields } = await server.form(run, 'resume');
    assert.match(html, /name="accept-changes"/);
    assert.match((await server.submit(fields)).error, /RB1235/);
    await server.act(run, 'resume', '', { 'accept-changes': 'on' });
    await server.shows(run, /Succeeded/);
  });

  await t.test('are resumed with their edits, whose restoration the dialog announces', async (t) => {
    const [ci, host] = checkouts('edits', t);
    const recipe = "step('edit', function() sh 'echo shop:2 >app.yaml' end) step('apply', function() sh 'test -e up && cp app.yaml live' end)";
    writeJob(ci, recipe);
    await ci.sh('git init -q; echo shop:1 >app.yaml; git add app.yaml job.lua; git -c user.name=a -c user.email=a@b commit -qm one');
    await host.sh(`git clone -q ${ci.root} .; touch up`);
    const run = await startJob(ci, 1, recipe);
    const server = await serve(host);
    assert.match((await server.form(run, 'resume')).html, /restores the run's saved edits.*name="accept-files"/);
    await server.act(run, 'resume');
    await server.shows(run, /Succeeded/);
    assert.equal(host.read('live'), 'shop:2\n');
  });

  await t.test('are resumed at once if the operator confirms that their host is gone', async (t) => {
    const [laptop, host] = checkouts('gone', t);
    Object.assign(laptop.env, { RUNBOOK_LEASE_DURATION: '3s', RUNBOOK_LEASE_OUTAGE: '10m' });
    const hold = 'touch began; while [ -e hold ]; do sleep .1; done';
    for (const project of [laptop, host]) {
      writeJob(project, `step('a', function() sh 'true' require('process').run { 'sh', '-c', '${hold}', idempotent = true } end)`);
    }
    laptop.write('hold', '');
    const session = laptop.start(runbook, 'run', 'job.lua');
    laptop.defer(() => session.child.kill('SIGKILL') && session.ended);
    await waitUntil(() => laptop.exists('began'), { process: session });
    session.child.kill('SIGSTOP');
    const { run } = await status(laptop);
    const server = await serve(host);
    await server.shows(run, /has lost its lease/);
    for (const action of ['cancel', 'resume']) assert.match((await server.form(run, action)).html, /name="host-gone"/);
    await server.act(run, 'resume', '', { 'host-gone': 'on' });
    await server.shows(run, /Succeeded/);
  });

  await t.test('name the loss of a restore before they are approved again', async (t) => {
    const [host] = checkouts('restored', t);
    const run = await startJob(host, 10, "gate 'go' step('pay', function() sh 'echo paid >>ledger' end)");
    const restore = await db.backUp();
    await host.exits(0, 'resume', '--approve', 'go');
    await restore();
    const server = await serve(host);
    const page = await server.get('page', { run });
    assert.equal(page.project, 'restored');
    assert.match(page.html, /has lost events[^]*Approve…/);
    assert.match(await server.onlyRecords(run, 'approve', 1), /has lost events[^]*store accept-restore[^]*>Approve</);
    assert.doesNotMatch((await server.get('page', { run })).html, /runbook resume/);
    assert.deepEqual(host.lines('ledger'), ['paid']);
  });

  await t.test('are answered and cancelled while they execute elsewhere', async (t) => {
    const [laptop, host] = checkouts('live', t);
    writeJob(laptop, `each('all', { 'a', 'b' }, { jobs = 2 }, function(item) if item == 'a' then ${gate} else sleep('long', '2m') end end)`);
    const session = laptop.start(runbook, 'run', 'job.lua');
    await waitUntil(() => session.output.includes('approval'), { process: session });
    const { run } = await status(laptop);
    const as = await serveTeam(host, '--operators', 'ada');
    const [, step] = (await as('ada').shows(run, /Approve…/)).match(/action=approve.*?step=(\d+)/);
    assert.match((await as('eve').submit((await as('eve').form(run, 'approve', step)).fields)).error, /can only be answered/);
    await as('ada').act(run, 'approve', step);
    await as('ada').act(run, 'cancel');
    assert.match((await session.ended).output, /Cancelled permanently by ada@web/);
  });
});
