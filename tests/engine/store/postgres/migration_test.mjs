// The migration of both stores to the current formats, and what the last release can do during and after it.
// All tests but the first need `sh tests/real/setup.sh last_release`.
import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import { after, test } from 'node:test';
import { startPostgres } from '../../../support/postgres.mjs';
import { releasedProgram } from '../../../support/released.mjs';
import { waitUntil } from '../../../support/wait.mjs';
import { doctor, listRuns, localProject, sharedProject } from './administered_project.mjs';

const server = await startPostgres({ after }, { init: false });
await server.sql('CREATE ROLE runbook ROLE alice, bob');
const skip = !fs.existsSync(releasedProgram) && 'the last release is not built';

const SLOW_THEN_GATE = `local function effect(name, script)
  step(name, function() require('process').run { 'sh', '-c', 'echo ' .. name .. ' >> done; ' .. script } end)
end
effect('a', 'until [ -e go ]; do sleep 0.05; done')
effect('b', 'true')
gate('publish')
effect('c', 'true')`;

const init = (project, db, ...options) => project.exits(0, 'store', 'init', '--state', db.url('postgres'), ...options);

/** Runs the last release, checks its exit code, and returns its output. */
async function released(project, expected, ...args) {
  const { code, output } = await project.start(releasedProgram, ...args).ended;
  assert.equal(code, expected, output);
  return output;
}

/** Returns a database that the last release has set up, and a checkout that uses it. */
async function releasedDatabase(t, name) {
  const db = await server.database(name);
  const project = sharedProject(t, db, 'site');
  await released(project, 0, 'store', 'init', '--state', db.url('postgres'));
  return [db, project];
}

/** Migrates the store while the last release executes a run, and finishes the run with the current build. */
async function migrateDuringRun(project, migrate) {
  project.write('slow.lua', SLOW_THEN_GATE);
  const session = project.start(releasedProgram, 'run', 'slow.lua');
  try {
    await waitUntil(() => project.exists('done'), { process: session });
    await migrate();
    await project.exits(20, 'resume', 'slow.lua');
  } finally {
    project.write('go', '');
  }
  assert.equal((await session.ended).code, 10, session.output);
  assert.match(await released(project, 50, 'resume', 'slow.lua', '--approve', 'publish'), /RB5003/);
  await project.exits(0, 'resume', 'slow.lua', '--approve', 'publish');
  assert.deepEqual(project.lines('done'), ['a', 'b', 'c']);
  await project.exits(0, 'doctor');
}

test('store init gives the first schema of format 1 all that a new one has, and keeps its group role', async (t) => {
  const [db, fresh] = [await server.database('first'), await server.database('fresh')];
  await db.sql(fs.readFileSync(new URL('../released/stores/postgresql-1-7fbe7c6/store.sql', import.meta.url), 'utf8'));
  const project = sharedProject(t, db, 'test');
  const rejection = /RB5008.*has format 1[^]*every machine and image[^]*runbook store init/;
  assert.match(await project.exits(50, 'runs'), rejection);
  assert.match((await doctor(project)).schema, rejection);
  const journals = () => db.sql('SELECT * FROM runbook.run r JOIN runbook.event e ON e.run = r.number ORDER BY number, sequence');
  const before = await journals();

  await project.exits(50, 'store', 'init', '--state', db.url('postgres'), '--grant', 'nobody');
  assert.equal(await db.sql("SELECT format, to_regclass('runbook.tick') FROM runbook.version"), '1|');
  assert.match(await init(project, db, '--role', 'carol'), /Migrated .* to format 2[^]*each schedule/);
  assert.match((await doctor(project)).privileges, /^ok/);
  assert.match(await init(project, db), /is up to date/);
  assert.equal(await journals(), before);

  await init(project, fresh, '--role', 'carol');
  await init(project, fresh);
  const objects = `SELECT format FROM runbook.version;
    SELECT relname, relkind FROM pg_class WHERE relnamespace = 'runbook'::regnamespace ORDER BY 1;
    SELECT pg_get_functiondef(oid) FROM pg_proc WHERE pronamespace = 'runbook'::regnamespace ORDER BY proname`;
  assert.equal(await db.sql(objects), await fresh.sql(objects));
});

test('a session of the last release outlives the migration of a local store', { skip }, async (t) => {
  const project = localProject(t, 'site');
  project.write('empty.lua', "step('nothing', function() end)");
  await migrateDuringRun(project, async () => {
    await project.exits(0, 'runs');
    await released(project, 0, 'runs');
    await project.exits(0, 'run', 'empty.lua');
  });
});

test('a session of the last release outlives the migration of a shared store', { skip }, async (t) => {
  const [db, project] = await releasedDatabase(t, 'executing');
  await migrateDuringRun(project, () => init(project, db));
  assert.match(await released(project, 50, 'store', 'init', '--state', db.url('postgres')), /RB5003/);
});

test('the last release takes no run in a database that it opened before the migration', { skip }, async (t) => {
  const [db, project] = await releasedDatabase(t, 'opened');
  project.write('wait.lua', "gate('go')");
  await released(project, 10, 'run', 'wait.lua');
  await db.sql(`UPDATE runbook.run_lease SET owner = 'silent', host = 'elsewhere', boot = 'other', directory = 'other',
    is_closing = true, expires = now() + '1 hour'`);
  const waiting = project.start(releasedProgram, 'resume', 'wait.lua');
  await waitUntil(() => /Waiting/.test(waiting.output), { process: waiting });
  await init(project, db);
  assert.equal((await waiting.ended).code, 50, waiting.output);
  assert.match(waiting.output, /RB5003.*has just been migrated/);
});

test('a local store of the last release moves only into a migrated database', { skip }, async (t) => {
  const [db, shared] = await releasedDatabase(t, 'moved');
  const local = localProject(t, 'site');
  const move = ['store', 'move', '--to', db.url()];
  local.write('wait.lua', "gate('go')");
  await released(local, 10, 'run', 'wait.lua');
  const runs = await listRuns(local);
  assert.match(await local.exits(50, ...move), /RB5008/);
  await init(shared, db);
  assert.match(await released(local, 50, ...move), /RB5003/);
  await local.exits(0, ...move);
  assert.deepEqual(await listRuns(shared), runs);
  assert.match(await released(local, 50, 'resume', '--approve', 'go'), /RB5003/);
  local.env.RUNBOOK_STATE = db.url();
  await local.exits(0, 'resume', '--approve', 'go');
});

test('a store that the last release has moved stays closed', { skip }, async (t) => {
  const [db, shared] = await releasedDatabase(t, 'closed');
  const local = localProject(t, 'site');
  const move = ['store', 'move', '--to', db.url()];
  local.write('wait.lua', "gate('go')");
  await released(local, 10, 'run', 'wait.lua');
  await released(local, 0, ...move);
  await init(shared, db);
  assert.match(await local.exits(50, 'resume'), /RB5011/);
  assert.match(await local.exits(0, ...move), /Already moved 1 run/);
});
