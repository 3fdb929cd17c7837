// Real PostgreSQL for tests of the shared store. Install it with `sh tests/real/setup.sh postgres`.
//
//   const db = await startPostgres(t);         a server that ends with test `t`, even if the test is killed
//   const a = db.checkout(t, 'alice');         a fresh Project (tests/support/project.mjs) that uses the server
//   await a.runbook('run', 'deploy.lua');
//
// To share a server among the tests of a file, pass `{ after }` from node:test as `t` at the top level, and give each
// test a project of its own: `db.checkout(t, 'alice', { RUNBOOK_PROJECT: t.name })`. Run IDs, nonces and named leases
// belong to the whole database; `await db.database(name)` returns a separate one on the same server.
//
// Options of startPostgres(t, options):
//   roles     login roles, default: alice, bob and carol. They are members of the group role `runbook`
//   init      false skips `runbook store init`; there is then no group role, and the login roles are not members
//   fsync     default: false
//   listen    an address of this machine, default: 127.0.0.1. Clients on its subnet are trusted
//   settings  more server settings, such as { max_connections: 300 }
//   hba       lines that come first in pg_hba.conf
//
// A Database has these members. All methods except url() and checkout() are asynchronous.
//   host, port, name
//   url(role)                       the role defaults to alice; `postgres` is the superuser
//   checkout(t, role, env)          sets RUNBOOK_STATE, RUNBOOK_PROJECT (`test`) and RUNBOOK_STATE_KEY (STATE_KEY).
//                                   `env` overrides them, and `undefined` removes one
//   sql(text, role)                 the output of `psql -At`, as the superuser by default; rejects on an error
//   dump()                          the output of pg_dump, in which bytea is readable text instead of hex
//   backUp()                        a function that restores the present content, here or in the Database passed to it
//   addRole(name), database(name)   a new login role; a new database, initialized like the first
//   stop(mode), start(), restart(mode)     mode: 'fast' (default) or 'immediate', which is like a crash
//   pgbouncer()                     the same Database, reached through PgBouncer in transaction mode with round robin
//   proxy({ listen })               the same Database, reached through a proxy, with `faults`: see postgres_proxy.mjs
//   runTests(program, args, env)    runs a C++ test program on this database (tests/engine/store/test_database.h).
//                                   `program` is relative to the build's tests/. Rejects if a test fails
//   server                          `directory`, `pid`, and `log`, the server's output
// sql() and dump() always connect directly.
import { dirname, join } from 'node:path';

import { environment, start } from './processes.mjs';
import { Project, runbook } from './project.mjs';
import { Proxy } from './postgres_proxy.mjs';
import { Server } from './postgres_server.mjs';

export const STATE_KEY = '5f'.repeat(16) + 'a3'.repeat(16);

class Database {
  constructor(members) {
    Object.assign(this, members);
  }

  url(role = 'alice') {
    return `postgres://${role}@${this.host}:${this.port}/${this.name}`;
  }

  checkout(t, role = 'alice', env = {}) {
    const all = { RUNBOOK_STATE: this.url(role), RUNBOOK_PROJECT: 'test', RUNBOOK_STATE_KEY: STATE_KEY, ...env };
    return new Project(t, Object.fromEntries(Object.entries(all).filter(([, value]) => value !== undefined)));
  }

  async sql(text, role = 'postgres') {
    return (await this.server.client('psql', ['-XqAt', '-v', 'ON_ERROR_STOP=1', this.server.url(role, this.name)], text)).trim();
  }

  /** Repeats what startPostgres() does after `runbook store init`, which restores the real rule. */
  allowNewProjects() {
    return this.sql(ALLOW_NEW_PROJECTS);
  }

  async dump() {
    const text = await this.server.client('pg_dump', [this.server.url('postgres', this.name)]);
    return text.replace(/\\+x((?:[0-9a-f]{2})+)/g, (_, hex) => Buffer.from(hex, 'hex').toString());
  }

  async backUp() {
    const dump = await this.server.client('pg_dump', ['-n', 'runbook', this.server.url('postgres', this.name)]);
    return (target = this) => target.sql(`DROP SCHEMA runbook CASCADE;\n${dump}`);
  }

  async runTests(program, args, env = {}) {
    const { CRASH_RECIPE, RUNBOOK_SEED, RUNBOOK_SHARE, TMPDIR } = process.env;
    const variables = {
      CRASH_RECIPE, RUNBOOK_SEED, RUNBOOK_SHARE, TMPDIR,
      HOME: this.server.directory,
      RUNBOOK_TEST_POSTGRES: this.url(),
      RUNBOOK_TEST_POSTGRES_OWNER: this.server.url('postgres', this.name),
      RUNBOOK_STATE_KEY: STATE_KEY,
    };
    const argv = ['setpriv', '--pdeathsig', 'KILL', join(dirname(runbook), 'tests', program), ...args];
    const { code, signal } = await start(argv, { env: environment({ ...variables, ...env }), stdio: ['ignore', 2, 2] }).ended;
    if (code !== 0) throw new Error(`${program} ended with ${signal ?? code}`);
  }

  async addRole(name) {
    await this.sql(`CREATE ROLE "${name}" LOGIN ${this.isInitialized ? 'IN ROLE runbook' : ''}`);
    this.server.roles.push(name);
  }

  async database(name) {
    await this.sql(`CREATE DATABASE "${name}"`);
    if (this.isInitialized) await initialize(this.server, name);
    return new Database({ ...this, name });
  }

  stop(mode) {
    return this.server.stop(mode);
  }

  start() {
    return this.server.start();
  }

  async restart(mode) {
    await this.stop(mode);
    await this.start();
  }

  /** Only the roles that exist by now can log in. */
  async pgbouncer() {
    return new Database({ ...this, host: this.server.host, port: await this.server.startPgBouncer(this.name) });
  }

  async proxy({ listen = '127.0.0.1' } = {}) {
    const faults = new Proxy(this.host, this.port);
    this.server.defer(() => faults.close());
    return new Database({ ...this, host: listen, port: await faults.listen(listen), faults });
  }
}

// Tests that share a server name their projects freely, without a `store init` for each. init_test.mjs tests the real rule.
const ALLOW_NEW_PROJECTS = `CREATE OR REPLACE FUNCTION runbook.may_create_project(project_name text) RETURNS boolean
  LANGUAGE sql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS 'SELECT true'`;

async function initialize(server, database) {
  const env = environment({ RUNBOOK_STATE: server.url('postgres', database), RUNBOOK_PROJECT: 'test', HOME: server.directory });
  const init = start([runbook, 'store', 'init'], { cwd: server.directory, env });
  if ((await init.ended).code !== 0) throw new Error(String(init));
  await server.client('psql', ['-Xq', '-v', 'ON_ERROR_STOP=1', server.url('postgres', database)], ALLOW_NEW_PROJECTS);
}

export async function startPostgres(t, { roles = ['alice', 'bob', 'carol'], init = true, ...options } = {}) {
  const server = new Server(t, options);
  await server.create();
  if (init) await initialize(server, 'postgres');
  const database = new Database({ server, host: server.host, port: server.port, name: 'postgres', isInitialized: init });
  for (const role of roles) await database.addRole(role);
  return database;
}
