// Records a store with a released program: node generate.mjs PROGRAM sqlite|postgresql RELEASE
import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import { join, resolve } from 'node:path';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';

import { waitUntil } from '../../../support/wait.mjs';
import { StoredProject, toLines } from './stored_project.mjs';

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
  await project.waitForReaper();
}

test(`record a ${backend} store of ${release}`, async (t) => {
  const project = await StoredProject.create(t, resolve(program), backend);
  if (project.db) await project.initDatabase();
  for (const [name, options] of Object.entries(RUNS)) await record(project, name, options);

  const printed = { runs: await project.json('runs'), state: await project.json('state') };
  printed['state finished --history'] = await project.json('state', 'finished', '--history');
  for (const { run } of printed.runs) printed[`status ${run}`] = await project.json('status', run);

  const directory = fileURLToPath(new URL(`stores/${backend}-${await project.format()}-${release}`, import.meta.url));
  await project.save(directory);
  fs.writeFileSync(join(directory, 'printed.json'), toLines(printed));
});
