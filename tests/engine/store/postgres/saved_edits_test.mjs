// Saved edits travel through the database, encrypted.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { STATE_KEY, startPostgres } from '../../../support/postgres.mjs';
import { APPLY, APPROVE, CiJobs, SET_IMAGE } from '../../cli/ci_jobs.mjs';
import { testSavedEdits } from '../../files/saved_edits.mjs';

const db = await startPostgres({ after });
let projects = 0;
const store = () => ({ RUNBOOK_STATE: db.url(), RUNBOOK_PROJECT: `p${++projects}`, RUNBOOK_STATE_KEY: STATE_KEY });

testSavedEdits(store);

test('a CI job continues a run from a workstation, and the database has no readable copy', async (t) => {
  const ci = await CiJobs.create(t, `shell('edit', 'echo swordfish | rev >app.yaml') gate 'go' ${APPLY}`, { env: { ...store(), CI: '' } });
  await ci.job(10, 'run', 'r.lua');
  assert.doesNotMatch(await db.dump(), /hsifdrows/);
  ci.env.CI = 'true';
  await ci.job(0, ...APPROVE);
  assert.deepEqual(ci.done(), ['hsifdrows']);
});

test('without the team key nothing is saved, and the next job stops and names the file', async (t) => {
  const ci = await CiJobs.create(t, `${SET_IMAGE} gate 'go'`, { env: store() });
  delete ci.env.RUNBOOK_STATE_KEY;
  await ci.job(10, 'run', 'r.lua');
  assert.match(await ci.job(12, ...APPROVE), /RB1225.*app\.yaml is different/);
});
