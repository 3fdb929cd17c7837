// A key of the project state that contains the path of the checkout.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Project } from '../../../support/project.mjs';
import { startPostgres } from '../../../support/postgres.mjs';
import { sharedProject } from './administered_project.mjs';

const KEY = "local state, key = require 'state', 'imported/' .. require('process').run({ 'pwd', '-P', reads = true }).text";
const IMPORT = `step('import', function() ${KEY}
  if not state.get(key) then require('fs').write('imported', '') state.put(key, true) end
end)`;

test('a checkout that lacks such a key stops instead of repeating the work', async (t) => {
  const db = await startPostgres(t);
  const [alice, bob] = ['alice', 'bob'].map((role) => sharedProject(t, db, 'shop', role));
  const local = new Project(t);
  for (const project of [alice, bob, local]) project.write('r.lua', IMPORT);
  alice.write('earlier.lua', `step('import', function() ${KEY} state.put(key, true) end)`);
  await alice.exits(0, 'run', 'earlier.lua');
  await alice.exits(0, 'run', 'r.lua');
  assert.match(await bob.exits(1, 'run', 'r.lua'), /contains\s+the\s+path\s+of\s+this\s+checkout/);
  await local.exits(0, 'run', 'r.lua');
  assert.deepEqual([alice, bob, local].map((project) => project.exists('imported')), [false, false, true]);
});
