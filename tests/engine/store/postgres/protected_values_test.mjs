// Credentials that a recipe has read from a live object are encrypted, and reach the next machine.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { CREDENTIALS, DATA, RECIPE, installKubectl } from '../../../conformance/live_config.mjs';
import { startPostgres } from '../../../support/postgres.mjs';
import { sharedProject } from './administered_project.mjs';

test('another checkout resumes with the values, with or without the team key', async (t) => {
  const db = await startPostgres(t);
  for (const name of ['encrypted', 'keyless']) {
    const [alice, bob] = ['alice', 'bob'].map((role) => sharedProject(t, db, name, role));
    for (const project of [alice, bob]) {
      if (name === 'keyless') delete project.env.RUNBOOK_STATE_KEY;
      installKubectl(project);
      project.write('r.lua', RECIPE);
      project.write('ok', '');
    }
    const { code, output } = await alice.runbook('run', 'r.lua');
    assert.equal(code, 10, output);
    assert.equal(output.includes('in plain text'), name === 'keyless', output);
    await bob.exits(0, 'resume', output.match(/run=(\S+)/)[1], '--approve', 'go');
    assert.deepEqual(JSON.parse(bob.read('used')), DATA);
    assert.equal(CREDENTIALS.test(await db.dump()), name === 'keyless');
  }
});
