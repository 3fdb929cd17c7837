// Saves and restores a project's store in place. A copy of the project would be another working directory.
import * as fs from 'node:fs';
import { join } from 'node:path';

import { Project } from '../../support/project.mjs';
import { waitUntil } from '../../support/wait.mjs';

/** Returns the content of each file below a directory, and null for each directory. A directory precedes its entries. */
function readTree(directory, tree = new Map()) {
  for (const entry of fs.readdirSync(directory, { withFileTypes: true })) {
    const path = join(directory, entry.name);
    tree.set(path, entry.isDirectory() ? null : fs.readFileSync(path));
    if (entry.isDirectory()) readTree(path, tree);
  }
  return tree;
}

export class LocalStore {
  constructor(project) {
    this.project = project;
  }

  static async create(t) {
    return new LocalStore(new Project(t));
  }

  /** Returns a value that stays equal only while the journal does, or nothing if there is no cheap one. */
  stamp() {
    return Buffer.concat(['state.db', 'state.db-wal'].map((name) => {
      return this.project.exists(`.runbook/${name}`) ? fs.readFileSync(this.project.path(`.runbook/${name}`)) : Buffer.alloc(0);
    }));
  }

  /** Waits until the reaper of a killed session has ended its commands, and released its lock. */
  async waitForReaper() {
    const locks = [...readTree(this.project.root).keys()].filter((path) => path.endsWith('/children.lock'));
    const inodes = locks.map((path) => `:${fs.statSync(path).ino} `);
    await waitUntil(() => !inodes.some((inode) => fs.readFileSync('/proc/locks', 'utf8').includes(inode)));
  }

  /** Returns a function that restores the present state. */
  async snapshot() {
    const saved = readTree(this.project.root);
    return async () => {
      const present = readTree(this.project.root);
      for (const path of present.keys()) {
        if (!saved.has(path)) fs.rmSync(path, { recursive: true, force: true });
      }
      for (const [path, content] of saved) {
        if (content === null) fs.mkdirSync(path, { recursive: true, mode: 0o700 });
        else if (!present.get(path)?.equals(content)) fs.writeFileSync(path, content, { mode: 0o600 });
      }
    };
  }
}

const forEachTable = (statement) => `DO $$ DECLARE name text; BEGIN
  FOR name IN SELECT tablename FROM pg_tables WHERE schemaname = 'runbook' LOOP EXECUTE replace($s$${statement}$s$, '@', name); END LOOP;
END $$;`;

let databases = 0;

/** A database of its own on a PostgreSQL server, because nonces belong to the whole database. */
export class SharedStore extends LocalStore {
  #snapshots = 0;

  static async create(t, server) {
    const db = await server.database(`repairs${++databases}`);
    await db.sql('CREATE TABLE saved (snapshot integer, name text, content text)');
    return Object.assign(new SharedStore(db.checkout(t)), { db });
  }

  stamp() {}

  async waitForReaper() {
    await super.waitForReaper();
    const query = "SELECT count(*) FROM pg_stat_activity WHERE usename = 'alice' AND datname = current_database()";
    await waitUntil(async () => await this.db.sql(query) === '0');
  }

  async snapshot() {
    const number = ++this.#snapshots;
    const restoreFiles = await super.snapshot();
    await this.db.sql(forEachTable(`INSERT INTO saved SELECT ${number}, '@', (whole.*)::text FROM runbook.@ whole`));
    const restore = `DELETE FROM runbook.@; INSERT INTO runbook.@ OVERRIDING SYSTEM VALUE
      SELECT (content::runbook.@).* FROM saved WHERE snapshot = ${number} AND name = '@'`;
    return async () => {
      await restoreFiles();
      await this.db.sql(`SET session_replication_role = replica; ${forEachTable(restore)}`);
    };
  }
}
