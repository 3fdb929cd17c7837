// The PostgreSQL and PgBouncer processes of postgres.mjs.
import { execFile, execFileSync } from 'node:child_process';
import { randomInt } from 'node:crypto';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';

import { environment, start } from './processes.mjs';
import { cache } from './project.mjs';
import { waitForServer } from './wait.mjs';

const UNPACKED = join(cache, 'debian/postgres');
const PROGRAMS = 'usr/lib/postgresql/15/bin';
const IS_ROOT = process.getuid() === 0;

function environmentFor(tree) {
  const machine = process.arch === 'arm64' ? 'aarch64' : 'x86_64';
  return environment({ LC_ALL: 'C', LD_LIBRARY_PATH: join(tree, `usr/lib/${machine}-linux-gnu`) });
}

// Calls `listen(port)` until it finds a free port. The ports are below the ephemeral range, so that no client takes
// one while its server is down.
async function onFreePort(listen) {
  for (let attempt = 1; ; attempt++) {
    const port = randomInt(15000, 30000);
    try {
      await listen(port);
      return port;
    } catch (error) {
      if (attempt === 10 || !/already in use/i.test(error.message)) throw error;
    }
  }
}

export class Server {
  roles = ['postgres'];
  log = '';
  #cleanups = [];
  #postmaster;
  #settings;
  #hba;

  constructor(t, { fsync = false, listen = '127.0.0.1', settings = {}, hba = [] }) {
    if (!fs.existsSync(join(UNPACKED, 'complete'))) throw new Error('PostgreSQL is missing: sh tests/real/setup.sh postgres');
    this.host = listen;
    this.directory = fs.mkdtempSync(join(tmpdir(), 'rb-postgres-'));
    this.#settings = { listen_addresses: listen, unix_socket_directories: '', fsync, jit: false, ...settings };
    this.#hba = [...hba, 'host all all samenet trust'];
    // Files in /dev/shm would outlive a server that is killed.
    this.#settings.dynamic_shared_memory_type ??= 'mmap';
    t.after(async () => {
      for (const cleanup of this.#cleanups.reverse()) await cleanup();
      await this.stop('immediate');
      fs.rmSync(this.directory, { recursive: true, maxRetries: 10 });
    });
  }

  get pid() {
    return this.#postmaster?.child.pid;
  }

  /** Registers a function that runs before the server is removed. */
  defer(cleanup) {
    this.#cleanups.push(cleanup);
  }

  url(role, database, port = this.port) {
    return `postgres://${role}@${this.host}:${port}/${database}`;
  }

  /** Runs a client program, and returns its standard output. */
  async client(program, args, input = '') {
    const running = promisify(execFile)(join(UNPACKED, PROGRAMS, program), args, { env: environmentFor(UNPACKED), maxBuffer: 1 << 30 });
    // A client that ends without reading its input reports the cause itself.
    running.child.stdin.on('error', () => {}).end(input);
    return (await running).stdout;
  }

  // Starts a program of the unpacked tree that gets SIGQUIT when this process ends. PostgreSQL rejects root, and
  // `nobody` cannot enter root's home directory, so root mounts the tree elsewhere in a private namespace.
  #spawn(program, args) {
    const tree = IS_ROOT ? join(this.directory, 'tree') : UNPACKED;
    const mount = ['unshare', '--mount', 'sh', '-ec', 'mount --bind "$0" tree; exec "$@"', UNPACKED];
    const prefix = IS_ROOT ? [...mount, 'setpriv', '--reuid', 'nobody', '--regid', 'nogroup', '--clear-groups'] : ['setpriv'];
    const argv = [...prefix, '--pdeathsig', 'QUIT', join(tree, program), ...args];
    const started = start(argv, { cwd: this.directory, env: environmentFor(tree) });
    for (const stream of [started.child.stdout, started.child.stderr]) stream.on('data', (text) => (this.log += text));
    return started;
  }

  async #serve(program, args, readyMessage) {
    const started = this.#spawn(program, args);
    try {
      await waitForServer(started, () => started.output.includes(readyMessage));
    } catch (error) {
      started.child.kill('SIGQUIT');
      throw error;
    }
    return started;
  }

  /** Creates the cluster and starts it. */
  async create() {
    fs.mkdirSync(join(this.directory, 'tree'));
    if (IS_ROOT) execFileSync('chown', ['nobody:nogroup', this.directory]);
    const initdb = this.#spawn(`${PROGRAMS}/initdb`, ['-D', 'data', '-U', 'postgres', '-A', 'trust', '-E', 'UTF8', '--no-sync']);
    if ((await initdb.ended).code !== 0) throw new Error(`initdb failed:\n${initdb.output}`);
    fs.writeFileSync(join(this.directory, 'data/pg_hba.conf'), `${this.#hba.join('\n')}\n`);
    this.port = await onFreePort((port) => this.start(port));
  }

  async start(port = this.port) {
    const settings = Object.entries({ ...this.#settings, port }).flatMap(([name, value]) => ['-c', `${name}=${value}`]);
    this.#postmaster = await this.#serve(`${PROGRAMS}/postgres`, ['-D', 'data', ...settings], 'ready to accept connections');
  }

  async stop(mode = 'fast') {
    this.#postmaster?.child.kill({ fast: 'SIGINT', immediate: 'SIGQUIT' }[mode]);
    await this.#postmaster?.ended;
  }

  /** Starts PgBouncer, and returns its port. */
  startPgBouncer(database) {
    return onFreePort(async (port) => {
      fs.writeFileSync(join(this.directory, `users-${port}`), this.roles.map((role) => `"${role}" ""\n`).join(''));
      fs.writeFileSync(join(this.directory, `pgbouncer-${port}.ini`), `[databases]
* = host=${this.host} port=${this.port}
[pgbouncer]
listen_addr = ${this.host}
listen_port = ${port}
unix_socket_dir =
auth_type = trust
auth_file = users-${port}
pool_mode = transaction
default_pool_size = 2
server_round_robin = 1
server_login_retry = 1
max_client_conn = 500
log_connections = 0
log_disconnections = 0
`);
      const pooler = await this.#serve('usr/sbin/pgbouncer', [`pgbouncer-${port}.ini`], `listening on ${this.host}:${port}`);
      this.defer(() => pooler.child.kill('SIGQUIT') && pooler.ended);
      await Promise.all(this.roles.map((role) => this.#fillPool(role, database, port)));
    });
  }

  // Opens two transactions at once. The pool then has two connections, which alternate, so that any dependence on
  // session state fails at once.
  async #fillPool(role, database, port) {
    const waitForBoth = `DO $$ BEGIN
      WHILE (SELECT count(*) FROM pg_stat_activity WHERE usename = session_user AND application_name = 'fill-${port}') < 2 LOOP
        PERFORM pg_sleep(0.01), pg_stat_clear_snapshot();
      END LOOP;
    END $$`;
    const url = `${this.url(role, database, port)}?application_name=fill-${port}`;
    await Promise.all([1, 2].map(() => this.client('psql', ['-Xq', '-c', waitForBoth, url])));
  }
}
