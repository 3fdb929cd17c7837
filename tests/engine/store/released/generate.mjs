// Records a store with a released program: node generate.mjs PROGRAM sqlite|postgresql RELEASE
import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import { resolve } from 'node:path';
import { test } from 'node:test';

import { waitUntil } from '../../../support/wait.mjs';
import { StoredProject } from './stored_project.mjs';

const RUNS = {
  finished: { exit: 0, flags: ['--approve', 'publish'] },
  failed: { exit: 1, failAt: 'migrate' },
  failed_in_loop: { exit: 1, failAt: 'web2' },
  waiting: { exit: 10 },
  killed: { exit: null, killAt: 'migrate' },
  killed_with_probe: { exit: null, killAt: 'pay' },
};

const [program, backend, release] = process.argv.slice(2);
assert.ok(release && ['sqlite', 'postgresql'].includes(backend), 'usage: node generate.mjs PROGRAM sqlite|postgresql RELEASE');

async function record(project, name, { exit, flags = [], failAt = '', killAt = '' }) {
  // An unfinished run would block other runs of the same file.
  project.write(`project/${name}.lua`, fs.readFileSync(new URL('deploy.lua', import.meta.url)));
  const engine = project.launch(['run', `${name}.lua`, '-p', `name=${name}`, ...flags], [`FAIL_AT=${failAt}`, `HANG_AT=${killAt}`]);
  if (killAt) {
    await waitUntil(() => project.effects(name).includes(killAt), { process: engine });
    engine.child.kill('SIGKILL');
  }
  assert.equal((await engine.ended).code, exit, engine.output);
  // The reaper outlives the engine: it stops the command, and then releases its lock and the lease.
  await project.sh(`find . -name children.lock | xargs -rn1 python3 -c 'import fcntl, sys; fcntl.lockf(open(sys.argv[1], "a"), fcntl.LOCK_EX)'`);
  if (project.db) await waitUntil(async () => !(await project.db.sql('SELECT 1 FROM runbook.run_lease WHERE owner IS NOT NULL')));
}

/** Formats an object as JSON with one member on each line. */
function toLines(object) {
  return `{\n${Object.entries(object).map((pair) => pair.map((part) => JSON.stringify(part)).join(': ')).join(',\n')}\n}\n`;
}

test(`record a ${backend} store of ${release}`, async (t) => {
  const project = await StoredProject.create(t, resolve(program), backend);
  if (project.db) await project.initDatabase();
  for (const [name, options] of Object.entries(RUNS)) await record(project, name, options);

  const printed = { runs: await project.json('runs'), state: await project.json('state') };
  printed['state finished --history'] = await project.json('state', 'finished', '--history');
  for (const { run } of printed.runs) printed[`status ${run}`] = await project.json('status', run);

  const directory = new URL(`stores/${backend}-${await project.format()}-${release}/`, import.meta.url);
  fs.mkdirSync(directory); // fails rather than replace a recorded store
  fs.writeFileSync(new URL('store.sql', directory), await project.dump());
  fs.writeFileSync(new URL('files.json', directory), toLines(project.files()));
  fs.writeFileSync(new URL('printed.json', directory), toLines(printed));
});
