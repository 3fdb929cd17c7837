// A project for the tests of `runbook prune`, with direct access to its database.
import { execFileSync } from 'node:child_process';
import * as fs from 'node:fs';
import { Project } from '../../support/project.mjs';

const QUERY = `import json, sqlite3, sys
database = sqlite3.connect('file:' + sys.argv[1] + '?mode=ro', uri=True)
print(json.dumps([database.execute(sql).fetchall() for sql in sys.argv[2:]]))`;
const SCRIPT = 'import sqlite3, sys\nsqlite3.connect(sys.argv[1]).executescript(sys.stdin.read())';

/** Leaves an undo function, a kept secret, a log, and an attachment that contains CONTENT-<tag>. */
export const JOB = `local p = recipe { params = { tag = param.string {} } }
step('work', { undo = function() end }, function()
  require('fs').write('note.txt', 'CONTENT-' .. p.tag)
  attach('note.txt')
  require('process').run { 'cat', '/proc/sys/kernel/random/uuid', reads = true, keep = 'password' }
  require('process').run { 'seq', '1000', reads = true }
end)`;

export class PruneProject extends Project {
  /** Starts a run, and returns its ID. */
  async run(code, ...args) {
    const id = (await this.exits(code, 'run', ...args)).match(/run=([\w-]+)/)[1];
    // A run is in use until its reaper has ended, which is a moment after runbook.
    const lock = `.runbook/runs/${id}/children.lock`;
    if (code !== null && this.exists(lock)) await this.sh(`while test -s ${lock}; do sleep 0.01; done`);
    return id;
  }

  /** Returns the JSON result, and `why`: the reason for keeping, by run. */
  async prune(...args) {
    const result = JSON.parse(await this.exits(0, 'prune', '-o', 'json', ...args));
    result.why = Object.fromEntries(result.kept.map(({ run, reason }) => [run, reason]));
    return { ...result, removed: result.removed.map(({ run }) => run) };
  }

  /** Returns the rows of each query. */
  query(...queries) {
    const argv = ['-c', QUERY, this.path('.runbook/state.db'), ...queries];
    return JSON.parse(execFileSync('python3', argv, { env: this.env, maxBuffer: 1 << 28 }));
  }

  execute(input) {
    execFileSync('python3', ['-c', SCRIPT, this.path('.runbook/state.db')], { env: this.env, input, stdio: 'pipe' });
  }

  directories() {
    return fs.readdirSync(this.path('.runbook/runs')).sort();
  }

  /** Returns whether the bytes of the database or its WAL contain the text. */
  storeContains(text) {
    return ['', '-wal'].some((suffix) => this.read(`.runbook/state.db${suffix}`).includes(text));
  }

  /** Adds older copies of a run. The hash chain does not cover the run's ID, so they are valid. */
  copyRun(run, count) {
    this.execute(`BEGIN;
CREATE TEMP TABLE copy AS WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < ${count})
  SELECT i, i + (SELECT max(number) FROM run) AS number FROM n;
INSERT INTO run SELECT copy.number, i || '-' || id, recipe, name, created - i * 1000, updated - i * 1000, state, exit,
  head, head_hash, lock, child_locks, once_for FROM copy, run WHERE id = '${run}';
INSERT INTO event SELECT (copy.number << 40) + sequence, time, type, state, kind, attempt, body, link, step, payload
  FROM copy CROSS JOIN (SELECT * FROM journal WHERE run = '${run}' LIMIT -1);
COMMIT;`);
    const original = this.path(`.runbook/runs/${run}`);
    const logs = fs.readdirSync(`${original}/logs`).map((name) => `logs/${name}`);
    for (let i = 1; i <= count; i++) {
      const copy = this.path(`.runbook/runs/${i}-${run}`);
      fs.mkdirSync(`${copy}/logs`, { recursive: true });
      for (const name of ['secrets.json', ...logs]) fs.linkSync(`${original}/${name}`, `${copy}/${name}`);
    }
  }
}
