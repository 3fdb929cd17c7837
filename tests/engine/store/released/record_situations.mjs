// Records the situations that have no store yet, with a released program: node record_situations.mjs PROGRAM
import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import { resolve } from 'node:path';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';

import { SITUATIONS } from './situations.mjs';
import { StoredProject } from './stored_project.mjs';

const [program] = process.argv.slice(2);
assert.ok(program, 'usage: node record_situations.mjs PROGRAM');

for (const [name, record] of Object.entries(SITUATIONS)) {
  const directory = fileURLToPath(new URL(`situations/${name}`, import.meta.url));
  if (fs.existsSync(directory)) continue;
  test(`record ${name}`, async (t) => {
    const project = await StoredProject.create(t, resolve(program), 'sqlite');
    await record(project);
    await project.waitForReaper();
    await project.save(directory);
  });
}
