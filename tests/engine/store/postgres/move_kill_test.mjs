// `runbook store move` is interrupted: the two copies are never both usable, and a repeat finishes it.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { runbook } from '../../../support/project.mjs';
import { waitUntil } from '../../../support/wait.mjs';
import { startPostgres } from '../../../support/postgres.mjs';
import { JOB } from '../prune_project.mjs';
import { listRuns, localProject, lockingAddress, sharedProject } from './administered_project.mjs';

const db = await startPostgres({ after });
const proxied = await db.proxy();
const MOVE = ['store', 'move', '--to', proxied.url()];

// While public.hold has a row, publishing waits at its first write.
await db.sql(`CREATE TABLE public.hold ();
CREATE FUNCTION public.wait() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  WHILE NEW.is_published AND EXISTS (SELECT FROM public.hold) LOOP PERFORM pg_sleep(0.02); END LOOP;
  RETURN NEW;
END $$;
CREATE TRIGGER hold AFTER INSERT ON runbook.move FOR EACH ROW EXECUTE FUNCTION public.wait()`);
const PUBLISHING = "FROM pg_stat_activity WHERE wait_event = 'PgSleep'";

const recipe = (value) => `${JOB}\nstep('put', function() require('state').put('key', '${value}') end)\ngate('go')`;

/** Returns a local project with a waiting run, a checkout of the target, and the run. */
async function waitingRun(t, name) {
  const local = localProject(t, name);
  local.write('wait.lua', recipe('ours'));
  return [local, sharedProject(t, db, name, 'bob'), await local.run(10, 'wait.lua', '-p', 'tag=a')];
}

async function startHeldMove(local) {
  await db.sql('INSERT INTO public.hold DEFAULT VALUES');
  const moving = local.start(runbook, ...MOVE);
  await waitUntil(() => db.sql(`SELECT pid ${PUBLISHING}`), { process: moving });
  assert.ok(!moving.hasEnded, moving.output);
  return moving;
}

function kill(moving) {
  moving.child.kill('SIGKILL');
  return moving.ended;
}

async function assertMovedOnce(local, shared, run) {
  assert.match(await local.exits(50, 'runs'), /RB5011.*has been moved/);
  assert.deepEqual(await listRuns(shared), [[run, 'waiting']]);
  assert.equal((await shared.exits(0, 'state', 'key', '--history')).trim().split('\n').length, 1);
  assert.equal(await db.sql("SELECT count(*) FROM runbook.project WHERE name LIKE '.moving%'"), '0');
  assert.ok(local.exists(`.runbook/runs/${run}/shared.json`));
  local.env.RUNBOOK_STATE = db.url();
  await local.exits(0, 'resume', run, '--approve', 'go');
}

test('killed after each statement', async (t) => {
  const [local, shared, run] = await waitingRun(t, 'killed');
  for (const statement of ['begin_staging', 'stage_rows', 'check_merge', 'publish_if_unchanged']) {
    const executed = proxied.faults.dropAcknowledgement(new RegExp(`${statement}\\(`)).then(() => proxied.faults.blackHole());
    const moving = local.start(runbook, ...MOVE);
    await executed;
    await kill(moving);
    proxied.faults.disconnect();
    proxied.faults.heal();
    const isPublished = statement === 'publish_if_unchanged';
    assert.equal((await listRuns(shared)).length, isPublished ? 1 : 0);
    assert.equal(await shared.exits(0, 'state').then(Boolean), isPublished);
    await local.exits(isPublished ? 50 : 0, 'runs');
  }
  assert.match(await local.exits(0, ...MOVE), /Moved 1 run/);
  await assertMovedOnce(local, shared, run);
});

test('lost acknowledgements', async (t) => {
  const [local, shared, run] = await waitingRun(t, 'unacknowledged');
  const statements = [/begin_staging/, /stage_rows/, /stage_rows[^]*"state":\[/, /publish_if_unchanged\(/];
  const dropped = statements.map((statement) => proxied.faults.dropAcknowledgement(statement));
  await local.exits(0, ...MOVE);
  await Promise.all(dropped);
  await assertMovedOnce(local, shared, run);
});

test('killed after closing the source, before publishing', async (t) => {
  const [local, shared, run] = await waitingRun(t, 'closed');
  const moving = await startHeldMove(local);
  assert.match(await local.exits(50, ...MOVE), /RB5012.*another process is moving/);
  await kill(moving);
  await db.sql(`SELECT pg_terminate_backend(pid, 5000) ${PUBLISHING}; DELETE FROM public.hold`);
  assert.deepEqual(await listRuns(shared), []);
  assert.throws(() => local.execute('UPDATE run SET head = head'), /has just been moved/);
  assert.match(await local.exits(50, 'store', 'move', '--to', (await db.database('other')).url()), /RB5011/);
  const output = await local.exits(50, 'resume', run);
  assert.match(output, /RB5011.*has not finished/);
  local.install('runbook', `exec '${runbook}' "$@"`);
  await local.sh(/run: (.*runbook store move.*)/.exec(output)[1]);
  await assertMovedOnce(local, shared, run);
});

test('repeated while the server is still publishing the killed attempt', async (t) => {
  const [local, shared, run] = await waitingRun(t, 'overtaken');
  await kill(await startHeldMove(local));
  const repeated = local.start(runbook, ...MOVE);
  await waitUntil(() => db.sql("SELECT pid FROM pg_stat_activity WHERE wait_event_type = 'Lock'"), { process: repeated });
  await db.sql('DELETE FROM public.hold');
  assert.equal((await repeated.ended).code, 0, repeated.output);
  await assertMovedOnce(local, shared, run);
});

test('a conflict that appears at the last moment opens the source again', async (t) => {
  const [local, shared, run] = await waitingRun(t, 'reopened');
  const moving = await startHeldMove(local);
  shared.write('wait.lua', recipe('theirs'));
  const theirs = await shared.run(10, 'wait.lua', '-p', 'tag=b');
  await db.sql('DELETE FROM public.hold');
  assert.match((await moving.ended).output, /RB5012.*different value/);
  assert.deepEqual(await listRuns(shared), [[theirs, 'waiting']]);
  await local.exits(0, 'resume', run, '--approve', 'go');
});

for (const lock of ['AB', 'cd']) {
  test(`a run that is admitted at the last moment is checked (lock 0x${lock}…)`, async (t) => {
    const [local, shared] = [localProject(t, `late-${lock}`), sharedProject(t, db, `late-${lock}`, 'bob')];
    local.write('pay.lua', lockingAddress('ab'));
    shared.write('pay.lua', lockingAddress(lock));
    await local.run(10, 'pay.lua');
    const moving = await startHeldMove(local);
    await shared.run(10, 'pay.lua');
    await db.sql('DELETE FROM public.hold');
    const conflicts = lock === 'AB';
    assert.match((await moving.ended).output, conflicts ? /RB5012.*hold the same lock/ : /Moved 1 run/);
    assert.equal((await listRuns(shared)).length, conflicts ? 1 : 2);
    await local.exits(conflicts ? 0 : 50, 'runs');
  });
}

test('no run starts or resumes during a move', async (t) => {
  const [local, shared, run] = await waitingRun(t, 'frozen');
  local.write('touch.lua', "step('touch', function() require('fs').write('touched', '') end)");
  const staged = proxied.faults.dropAcknowledgement(/check_merge/).then(() => proxied.faults.blackHole());
  const moving = local.start(runbook, ...MOVE);
  await staged;
  assert.match(await local.exits(20, 'resume', run, '--approve', 'go'), /runbook store move|pid \d+/);
  const starting = local.start(runbook, 'run', 'touch.lua');
  await waitUntil(() => local.directories().length > 1, { process: starting });
  proxied.faults.heal();
  assert.equal((await moving.ended).code, 0, moving.output);
  assert.match((await starting.ended).output, /moved to a database/);
  assert.ok(!local.exists('touched'));
  await assertMovedOnce(local, shared, run);
});
