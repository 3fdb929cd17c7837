// A project that can be saved as text and restored. Journals record their directory and host name under a hash, so
// runbook runs in namespaces in which both are the same on every machine.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import * as fs from 'node:fs';
import { join } from 'node:path';

import { Project } from '../../../support/project.mjs';
import { STATE_KEY, startPostgres } from '../../../support/postgres.mjs';
import { waitUntil } from '../../../support/wait.mjs';
import { withAnswers } from '../../stops/printed_commands.mjs';

const UNSHARE = ['unshare', ...(process.getuid() === 0 ? [] : ['--map-root-user']), '--mount', '--uts'];
const ENTER = `hostname example
mount --bind "$0" runbook
mount --bind boot_id /proc/sys/kernel/random/boot_id
mount --rbind . /srv
cd /srv/project
exec /srv/runbook "$@"`;

const CONNECT = 'import sqlite3, sys; database = sqlite3.connect(sys.argv[1])';
const LOAD = `${CONNECT}; database.executescript(sys.stdin.read()); database.close()`;
const DUMP = `${CONNECT}
for name in 'page_size', 'auto_vacuum', 'journal_mode', 'application_id', 'user_version':
    print(f'PRAGMA {name} =', str(database.execute(f'PRAGMA {name}').fetchone()[0]) + ';')
print(*database.iterdump(), sep='\\n')`;

/** Formats an object as JSON with one member on each line. */
export function toLines(object) {
  return `{\n${Object.entries(object).map((pair) => pair.map((part) => JSON.stringify(part)).join(': ')).join(',\n')}\n}\n`;
}

export class StoredProject extends Project {
  /** Both output streams of the last command that `exits` ran. */
  output = '';

  /** Returns an empty project that runs `program`. `backend` is sqlite or postgresql. */
  static async create(t, program, backend) {
    const project = new StoredProject(t, { HOME: '/srv', TOKEN: 'given-token' });
    project.program = program;
    project.env.PATH = project.env.PATH.replace(project.root, '/srv');
    project.write('runbook', '');
    project.write('boot_id', `${randomUUID()}\n`);
    fs.mkdirSync(project.path('project'));
    if (backend === 'postgresql') {
      project.db = await startPostgres(t, { init: false, roles: ['alice'] });
      await project.db.sql('CREATE ROLE runbook ROLE alice');
      Object.assign(project.env, { RUNBOOK_STATE: project.db.url(), RUNBOOK_PROJECT: 'test', RUNBOOK_STATE_KEY: STATE_KEY });
    }
    return project;
  }

  /** Starts runbook. `variables` is a list of NAME=VALUE. */
  launch(args, variables = []) {
    return this.start('env', ...variables, ...UNSHARE, 'sh', '-ec', ENTER, this.program, ...args);
  }

  /** Runs runbook, checks its exit code, and returns its standard output. */
  async exits(expected, ...args) {
    const { code, stdout, output } = await this.launch(args).ended;
    assert.equal(code, expected, `runbook ${args.join(' ')}\n${output}`);
    this.output = output;
    return stdout;
  }

  /** Runs the first command that the last output suggests and that matches `pattern`, with `flags` added. A plan suggests each answer. */
  follow(expected, pattern, ...flags) {
    const command = this.output.match(/(?<=^ +|: )runbook .*/gm)?.flatMap(withAnswers).find((line) => line.match(pattern));
    assert.ok(command, `no suggestion matches ${pattern}:\n${this.output}`);
    return this.exits(expected, ...command.match(/'[^']*'|\S+/g).slice(1).map((word) => word.replaceAll("'", '')), ...flags);
  }

  /** Waits for the reaper, which outlives the engine: it stops the command, and then releases its lock and the lease. */
  async waitForReaper() {
    await this.sh(`find . -name children.lock | xargs -rn1 python3 -c 'import fcntl, sys; fcntl.lockf(open(sys.argv[1], "a"), fcntl.LOCK_EX)'`);
    if (this.db) await waitUntil(async () => !(await this.db.sql('SELECT 1 FROM runbook.run_lease WHERE owner IS NOT NULL')));
  }

  async json(...args) {
    return JSON.parse(await this.exits(0, ...args, '--output', 'json'));
  }

  initDatabase() {
    return this.exits(0, 'store', 'init', '--state', this.db.url('postgres'));
  }

  /** Returns the side effects of the run with this `name` parameter. */
  effects(name) {
    return this.lines(`project/${name}.ledger`);
  }

  #sqlite(script, input) {
    return execFileSync('python3', ['-X', 'utf8', '-c', script, this.path('project/.runbook/state.db')], { input, encoding: 'utf8', env: this.env });
  }

  async dump() {
    if (!this.db) return this.#sqlite(DUMP);
    const text = await this.db.server.client('pg_dump', [this.db.url('postgres')]);
    // Omits the headings of pg_dump, and a command that only recent versions of psql know.
    return text.replace(/^--\n-- .*\n--\n|^\\(un)?restrict .*\n/gm, '').replace(/\n{3,}/g, '\n\n');
  }

  async format() {
    return Number(this.db ? await this.db.sql('SELECT max(format) FROM runbook.version') : /user_version = (\d+)/.exec(await this.dump())[1]);
  }

  /** Returns the content of each file by path: null for a directory, and `{ link }` for a link. A shared store must work without local copies. */
  #files() {
    const omitted = this.db ? '.runbook' : '.runbook/state.db';
    const names = fs.readdirSync(this.path('project'), { recursive: true }).filter((name) => !name.startsWith(omitted));
    return Object.fromEntries(names.sort().map((name) => {
      const path = this.path(`project/${name}`);
      if (fs.lstatSync(path).isSymbolicLink()) return [name, { link: fs.readlinkSync(path) }];
      return [name, fs.statSync(path).isDirectory() ? null : fs.readFileSync(path, 'latin1')];
    }));
  }

  /** Saves the files and the database in a new directory. Fails rather than replace a recorded store. */
  async save(directory) {
    fs.mkdirSync(directory);
    fs.writeFileSync(join(directory, 'store.sql'), await this.dump());
    fs.writeFileSync(join(directory, 'files.json'), toLines(this.#files()));
  }

  async restore(directory) {
    for (const [name, content] of Object.entries(JSON.parse(fs.readFileSync(join(directory, 'files.json'), 'utf8')))) {
      if (content === null) fs.mkdirSync(this.path(`project/${name}`), { mode: 0o700 });
      else if (typeof content === 'object') fs.symlinkSync(content.link, this.path(`project/${name}`));
      else this.write(`project/${name}`, Buffer.from(content, 'latin1'), 0o600);
    }
    const sql = fs.readFileSync(join(directory, 'store.sql'), 'utf8');
    if (this.db) {
      await this.db.sql(sql);
    } else {
      this.write('project/.runbook/state.db', '', 0o600);
      this.#sqlite(LOAD, sql);
    }
  }
}
