// `runbook store init`, and `runbook doctor` with a shared store.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { runbook, top } from '../../../support/project.mjs';
import { waitUntil } from '../../../support/wait.mjs';
import { STATE_KEY, startPostgres } from '../../../support/postgres.mjs';
import { JOB, PruneProject } from '../prune_project.mjs';
import { doctor, listRuns, localProject, sharedProject } from './administered_project.mjs';

const server = await startPostgres({ after }, { init: false });
const OTHER_KEY = '7b'.repeat(32);

/** Returns a new database that alice owns, and a directory without a project or a key. */
async function ownedByAlice(t, name) {
  const db = await server.database(name);
  await db.sql(`ALTER DATABASE ${name} OWNER TO alice`);
  return [db, new PruneProject(t)];
}

/** Returns a new database that alice has set up, and that bob can use. */
async function initialized(t, name) {
  const [db, bare] = await ownedByAlice(t, name);
  await db.sql(`CREATE ROLE ${name}_team ROLE bob`);
  await bare.exits(0, 'store', 'init', '--state', db.url(), '--role', `${name}_team`);
  return db;
}

test('a later init without --role admits nobody else', async (t) => {
  const [alone, bare] = await ownedByAlice(t, 'alone');
  await bare.exits(0, 'store', 'init', '--state', alone.url(), '--role', 'alice');
  const users = `SELECT string_agg(a.grantee::regrole::text, ' ' ORDER BY a.grantee::regrole::text)
    FROM pg_namespace, aclexplode(nspacl) a WHERE nspname = 'runbook' AND a.privilege_type = 'USAGE'`;
  for (const [db, roles] of [[alone, 'alice'], [await initialized(t, 'again'), 'again_team alice']]) {
    await bare.exits(0, 'store', 'init', '--state', db.url('postgres'));
    assert.equal(await db.sql(users), roles);
  }
});

test('the owner of a database sets it up, and only members of the group role can use it', async (t) => {
  const [db, bare] = await ownedByAlice(t, 'owned');
  const bob = sharedProject(t, db, 'site', 'bob');
  assert.match(await bob.exits(50, 'runs'), /RB5008[^]*runbook store init/);
  assert.match(await bob.exits(50, 'store', 'init'), /RB5008.*bob may not create a schema[^]*--print/);
  const init = ['store', 'init', '--state', db.url(), '--role', 'Ops-team'];
  assert.match(await bare.exits(50, ...init), /RB5008.*may not create it[^]*CREATE ROLE "Ops-team" NOLOGIN/);
  assert.equal(await db.sql("SELECT to_regnamespace('runbook')"), '');

  await db.sql('ALTER ROLE alice CREATEROLE');
  assert.match(await bare.exits(0, ...init), /new role Ops-team[^]*GRANT "Ops-team" TO[^]*RUNBOOK_STATE_KEY[^]*state: postgres:/);
  await db.sql('ALTER ROLE alice NOCREATEROLE');
  assert.ok(!bare.exists('.runbook'));
  assert.match(await bob.exits(50, 'runs'), /RB5008[^]*GRANT/);
  await db.sql('GRANT "Ops-team" TO bob');
  bob.write('job.lua', JOB);
  const run = await bob.run(0, 'job.lua', '-p', 'tag=a');
  await assert.rejects(db.sql('DELETE FROM runbook.event_batch', 'bob'), /permission denied/);
  const open = `SELECT count(*) FROM pg_proc
    WHERE pronamespace = 'runbook'::regnamespace AND has_function_privilege('carol', oid, 'EXECUTE')`;
  assert.equal(await db.sql(open), '0');

  assert.match(await bare.exits(0, ...init), /is up to date/);
  assert.deepEqual(await listRuns(bob), [[run, 'ok']]);
  await db.sql('GRANT CREATE ON DATABASE owned TO bob');
  assert.match(await bob.exits(50, 'store', 'init'), /RB5008.*belongs to role alice/);
  await db.sql('UPDATE runbook.version SET format = 99');
  assert.match(await bare.exits(50, ...init), /RB5003.*format 99/);
});

test('a role without privileges sets up a schema and a group role that an administrator has created', async (t) => {
  const db = await server.database('prepared');
  const manual = readFileSync(join(top, 'docs/shared-state.md'), 'utf8');
  for (const [, statement] of manual.matchAll(/An administrator first runs `(.*?)`/g)) {
    await db.sql(statement.replace('ROLE runbook', 'ROLE prepared').replace('owner_name', 'alice'));
  }
  const [alice, bob] = ['alice', 'bob'].map((role) => sharedProject(t, db, 'site', role));
  const init = (code, role, ...members) => alice.exits(code, 'store', 'init', '--role', role, ...members.flatMap((name) => ['--grant', name]));
  assert.match(await init(50, 'prepared', 'bob', 'bbo'), /role bbo does not exist/);
  assert.match(await init(50, 'carol', 'bob'), /alice may not add members[^]*GRANT carol TO bob/);
  assert.match(await init(2, 'prepared', "o'hara"), /not a valid role name/);
  await bob.exits(50, 'runs');
  assert.match(await init(0, 'prepared', 'alice', 'bob'), /including alice, bob/);
  await bob.exits(0, 'runs');
});

test('--print needs no database, and psql can execute its output', async (t) => {
  const [db, bare] = await ownedByAlice(t, 'printed');
  await db.sql(await bare.exits(0, 'store', 'init', '--print', '--role', 'carol'));
  assert.match((await doctor(sharedProject(t, db, 'site', 'carol'))).store, /^ok/);
  assert.match(await bare.exits(2, 'store', 'init'), /--state postgres:/);
  assert.match(await bare.exits(2, 'store', 'init', '--print', '--role', 'a"b'), /not a valid role name/);
  assert.match(await bare.exits(2, 'store', 'init', '--print', '--role', 'public'), /reserved/);
  assert.match(await bare.exits(2, 'store', 'init', '--to', db.url()), /no option --to/);
});

test('several inits at once, also through PgBouncer and beside a running session', async (t) => {
  const [db, bare] = await ownedByAlice(t, 'raced');
  const pooled = await db.pgbouncer();
  const init = (way) => bare.exits(0, 'store', 'init', '--state', way.url(), '--role', 'bob');
  const inits = () => Promise.all([db, pooled, db, pooled].map(init));
  await inits();
  const bob = sharedProject(t, db, 'site', 'bob');
  bob.write('busy.lua', `for i = 1, 1e6 do
  local stop = step('s' .. i, function()
    require('state').put('count', i)
    require('process').run { 'sh', '-c', 'echo x | tee -a done' }
    return require('fs').exists('stop')
  end)
  if stop then break end
end`);
  const busy = bob.start(runbook, 'run', 'busy.lua');
  await waitUntil(() => bob.exists('done'), { process: busy });
  await inits();
  await inits();
  bob.write('stop', '');
  assert.equal((await busy.ended).code, 0, busy.output);
  assert.equal(Number(await bob.exits(0, 'state', 'count')), bob.lines('done').length);
  assert.doesNotMatch(db.server.log, /deadlock detected/);
});

test('--replace-key says what becomes unreadable, and locks out the old key', async (t) => {
  const bob = sharedProject(t, await initialized(t, 'keys'), 'site', 'bob');
  bob.write('job.lua', JOB);
  bob.write('wait.lua', `${JOB}\ngate('go')`);
  const waiting = await bob.run(10, 'wait.lua', '-p', 'tag=a');
  await bob.run(0, 'job.lua', '-p', 'tag=a');
  bob.env.RUNBOOK_STATE_KEY = OTHER_KEY;
  assert.match((await doctor(bob)).key, /^wrong: RB5010.*--replace-key/);
  assert.match(await bob.exits(2, 'store', 'init', '--replace-key'), /2 {2}runs' kept secrets[^]*1 {2}unfinished runs[^]*--yes/);
  assert.match(await bob.exits(50, 'run', 'job.lua', '-p', 'tag=b'), /RB5010/);
  await bob.exits(0, 'store', 'init', '--replace-key', '--yes');
  await bob.run(0, 'job.lua', '-p', 'tag=b');
  bob.env.RUNBOOK_STATE_KEY = STATE_KEY;
  assert.match(await bob.exits(50, 'run', 'job.lua', '-p', 'tag=c'), /RB5010/);
  bob.env.RUNBOOK_STATE_KEY = `${OTHER_KEY},${STATE_KEY}`;
  await bob.exits(0, 'resume', waiting, '--approve', 'go');
});

test('doctor checks connection, schema, privileges, key and journals, and downloads nothing', async (t) => {
  const db = await initialized(t, 'checked');
  const alice = sharedProject(t, db, 'site');
  alice.write('job.lua', JOB);
  await alice.run(0, 'job.lua', '-p', 'tag=a');
  const bob = sharedProject(t, await db.pgbouncer(), 'site', 'bob');
  await bob.exits(0, 'doctor');
  const found = await doctor(bob);
  assert.match(found.database, /^ok: checked on 127.0.0.1 as bob; PostgreSQL \d+.*libpq \d+/);
  assert.match(found.fsync, /^note: the server has fsync off/);
  for (const check of ['tls', 'schema', 'privileges', 'key', 'store', 'journals']) assert.match(found[check], /^ok/, check);
  assert.ok(!bob.exists('.runbook'));

  delete bob.env.RUNBOOK_STATE_KEY;
  assert.match((await doctor(bob)).key, /^note: RUNBOOK_STATE_KEY is not set.*ID is [0-9a-f]{8}/);
  await db.sql('DELETE FROM runbook.event_batch WHERE 3 BETWEEN numbers[1] AND last_sequence');
  assert.match((await doctor(bob)).journal, /^wrong: RB5004.*event [1-3]\b/);
  await db.sql('REVOKE EXECUTE ON FUNCTION runbook.append FROM checked_team');
  assert.match((await doctor(bob)).privileges, /^wrong: .*function append.*runbook store init/);
  assert.match((await doctor(sharedProject(t, db, 'site', 'carol'))).schema, /^wrong: RB5008.*GRANT/);
  bob.env.RUNBOOK_STATE = `${db.url('bob')}_missing`;
  assert.match(await bob.exits(40, 'doctor'), /WRONG +database +RB5007/);
});

test('doctor warns of a remote connection without TLS, and of a local store that was not moved', async (t) => {
  const db = await initialized(t, 'warned');
  const project = localProject(t, 'site');
  project.write('wait.lua', "gate('go')");
  await project.run(10, 'wait.lua');
  // hostaddr makes libpq connect to the test's server without resolving the name.
  project.env.RUNBOOK_STATE = `postgres://bob@db.invalid:${db.port}/warned?hostaddr=${db.host}`;
  const found = await doctor(project);
  assert.match(found.tls, /^note: .*not encrypted.*sslmode=verify-full/);
  assert.match(found.local, /^wrong: .*1 unfinished.*runbook store move/);
  await project.exits(0, 'store', 'move');
  assert.equal((await doctor(project)).local, undefined);
});

test('a run creates only the first project, and any member creates another with store init', async (t) => {
  const db = await initialized(t, 'projects');
  const [shop, typo] = ['shop', 'shpo'].map((name) => sharedProject(t, db, name, 'bob'));
  for (const project of [shop, typo]) project.write('job.lua', JOB);
  await shop.run(0, 'job.lua', '-p', 'tag=a');
  assert.match(await typo.exits(50, 'run', 'job.lua', '-p', 'tag=a'), /RB5008.*no project shpo; it has: shop[^]*runbook store init/);
  assert.match((await doctor(typo)).project, /no project shpo.*runbook store init/);
  assert.equal(await db.sql('SELECT name FROM runbook.project'), 'shop');
  assert.match(await typo.exits(0, 'store', 'init'), /Created project shpo/);
  await typo.run(0, 'job.lua', '-p', 'tag=a');
  await shop.run(0, 'job.lua', '-p', 'tag=b');

  assert.match(await sharedProject(t, db, 'third').exits(0, 'store', 'init', '--role', 'projects_team'), /up to date[^]*Created project third/);
  assert.match(await sharedProject(t, db, 'fourth', 'carol').exits(50, 'store', 'init'), /belongs to role alice/);
});
