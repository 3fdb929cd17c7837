// `runbook prune` with a shared store.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { runbook } from '../../../support/project.mjs';
import { waitUntil } from '../../../support/wait.mjs';
import { startPostgres } from '../../../support/postgres.mjs';
import { JOB } from '../prune_project.mjs';
import { SLOW, listRuns, localProject, sharedProject } from './administered_project.mjs';

const db = await startPostgres({ after });

/** Returns alice's checkout, in which a job has run for each tag, bob's empty one, and the runs. */
async function withJobs(t, way, name, ...tags) {
  const alice = sharedProject(t, way, name);
  alice.write('job.lua', JOB);
  const runs = [];
  for (const tag of tags) runs.push(await alice.run(0, 'job.lua', '-p', `tag=${name}-${tag}`, '--once-for', tag));
  return [alice, sharedProject(t, way, name, 'bob'), ...runs];
}

for (const name of ['direct', 'pooled']) {
  test(`removes all rows of a run, and its directory on each machine (${name})`, async (t) => {
    const way = name === 'pooled' ? await db.pgbouncer() : db;
    const [alice, bob, old, last] = await withJobs(t, way, name, 'old', 'new');
    const [neighbour] = await withJobs(t, way, `${name}-neighbour`, 'old');
    await db.sql(`INSERT INTO runbook.nonce VALUES ('eth/x', 7, '${old}', 3, 2, 'pay', '{}');
      SELECT runbook.put_message(project, id, 0, id, id, '{}') FROM runbook.run WHERE id = '${old}'`);
    delete bob.env.RUNBOOK_STATE_KEY;
    assert.equal((await bob.prune('--keep', '0', '--keep-secrets')).why[old], 'secrets');
    assert.match(await bob.exits(0, 'prune', '--keep', '0', '--dry-run'), /has secrets[^]*Would remove 1 run and [1-9]/);
    const result = await bob.prune('--keep', '0');
    assert.deepEqual([result.removed, result.why, result.compaction], [[old], { [last]: 'last_success' }, 'done']);

    const dump = await db.dump();
    assert.ok(!dump.includes(`CONTENT-${name}-old`));
    assert.ok(dump.includes(`CONTENT-${name}-new`) && dump.includes(`CONTENT-${name}-neighbour-old`));
    const tables = dump.split('\nCOPY ').filter((rows) => rows.includes(old)).map((rows) => rows.split(' ')[0]);
    assert.deepEqual(tables, ['runbook.nonce', 'runbook.pruned']);
    assert.equal(await db.sql('SELECT count(*) FROM runbook.event WHERE run NOT IN (SELECT number FROM runbook.run)'), '0');
    assert.match(await alice.exits(0, 'run', 'job.lua', '-p', `tag=${name}-old`, '--once-for', 'old'), new RegExp(old));
    assert.deepEqual(await listRuns(alice), [[last, 'ok']]);

    assert.ok(alice.exists(`.runbook/runs/${old}/secrets.json`));
    bob.write(`.runbook/runs/${old}/secrets.json`, 'of a local store');
    for (const project of [alice, bob]) assert.equal((await project.prune('--older', '3650d')).compaction, 'not_needed');
    assert.deepEqual([alice.directories(), bob.directories()], [[last], [old]]);
    await neighbour.exits(0, 'doctor');
    await alice.sh('rm job.lua');
    await alice.exits(0, 'undo', last, '--yes'); // from the recorded source
  });
}

test('keeps blobs while a run is executing elsewhere; the next prune deletes them', async (t) => {
  const [alice, bob, old] = await withJobs(t, db, 'busy', 'old', 'new');
  alice.write('slow.lua', SLOW);
  const slow = alice.start(runbook, 'run', 'slow.lua');
  await waitUntil(() => alice.exists('begun'), { process: slow });
  const result = await bob.prune('--keep', '1');
  alice.write('go', '');
  assert.equal((await slow.ended).code, 0);
  assert.deepEqual([result.removed, result.compaction], [[old], 'skipped']);
  assert.ok((await db.dump()).includes('CONTENT-busy-old'));
  assert.equal((await bob.prune('--keep', '1')).compaction, 'done');
  assert.ok(!(await db.dump()).includes('CONTENT-busy-old'));
});

test('keeps a run that is locked or changed after it was selected', async (t) => {
  const [alice, , locked, undone, idle, last] = await withJobs(t, db, 'raced', 'a', 'b', 'c', 'd');
  const proxied = await db.proxy();
  const selected = proxied.faults.dropAcknowledgement(/SELECT payloads\[1\]/).then(() => proxied.faults.blackHole());
  const pruned = sharedProject(t, proxied, 'raced', 'bob').prune('--keep', '1');
  assert.ok(await Promise.race([selected.then(() => true), pruned.then(() => false)]), 'prune did not send the expected query');
  await alice.exits(0, 'undo', undone, '--despite', last, '--yes');
  await db.sql(`UPDATE runbook.run_lease SET owner = 'x', expires = now() + '1 hour' WHERE run = '${locked}'`);
  proxied.faults.dropAcknowledgement(/prune_runs/);
  proxied.faults.heal();
  const { removed, why } = await pruned;
  assert.deepEqual([removed, why[locked], why[undone]], [[idle], 'in_use', 'in_use']);
  assert.equal((await alice.prune('--keep', '1', '--dry-run')).why[locked], 'in_use');
});

test('only the machine that has started a service prunes its run', async (t) => {
  const [alice, bob] = await withJobs(t, db, 'services');
  alice.write('serve.lua', "step('up', function() require('service').start { 'sleep', '120', name = 's' } end)");
  const serving = await alice.run(0, 'serve.lua');
  alice.write('serve.lua', "step('up', function() end)");
  await alice.run(0, 'serve.lua');
  const reasons = [(await alice.prune('--keep', '0')).why[serving], (await bob.prune('--keep', '0')).why[serving]];
  await alice.exits(0, 'services', 'stop', serving, 's');
  assert.deepEqual(reasons, ['service', 'remote_service']);
  assert.deepEqual((await alice.prune('--keep', '0')).removed, [serving]);
});

test('removes many runs without taking their leases', async (t) => {
  const project = localProject(t, 'many');
  project.write('job.lua', JOB);
  project.copyRun(await project.run(0, 'job.lua', '-p', 'tag=many'), 120);
  const proxied = await db.proxy();
  project.env.RUNBOOK_STATE = proxied.url();
  await project.exits(0, 'store', 'move');
  const before = proxied.faults.requests;
  assert.equal((await project.prune('--keep', '1')).removed.length, 120);
  // Two statements read a run, and one more is needed when a checkout first sees it. A lease would add two.
  assert.ok(proxied.faults.requests - before < 4 * 120, `${proxied.faults.requests - before} statements`);
  assert.equal(project.directories().length, 1);
});

test('warns that other checkouts keep their copies of removed secrets', async (t) => {
  const [, bob] = await withJobs(t, db, 'copies', 'old', 'new');
  const prune = () => bob.exits(0, 'prune', '--keep', '1', '--yes');
  assert.match(await prune(), /Other checkouts keep their copies/);
  assert.doesNotMatch(await prune(), /Other checkouts/);
});
