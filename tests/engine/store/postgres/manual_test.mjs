// Executes the configuration and the GitHub Actions workflow of docs/shared-state.md, each job in a fresh checkout.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';

import { runbook, top } from '../../../conformance/project.mjs';
import { startPostgres } from '../../../support/postgres.mjs';

const page = readFileSync(join(top, 'docs/shared-state.md'), 'utf8');
const [configuration, workflow] = [...page.matchAll(/```yaml\n([^]*?)```/g)].map((block) => block[1]);
const jobs = [...workflow.matchAll(/- run: (.*)/g)].map((step) => step[1]);

const RECIPE = `
local process = require 'process'
local effects = env('EFFECTS')
step('build', function() process.sh { 'echo build >>"$EFFECTS"', env = { EFFECTS = effects } } end)
gate 'release to production'
step('release', function() process.sh { 'echo release >>"$EFFECTS"', env = { EFFECTS = effects } } end)`;

test('one job waits at the gate, and a later job resumes the run', async (t) => {
  const db = await startPostgres(t, { roles: ['ci'] });
  const outside = db.checkout(t, 'ci');
  const runJob = (command) => {
    const env = { RUNBOOK_STATE: undefined, RUNBOOK_PROJECT: undefined, RUNBOOK_STATE_USER: 'ci', EFFECTS: outside.path('effects') };
    const runner = db.checkout(t, 'ci', { ...env, CI: 'true', GITHUB_ACTIONS: 'true', GITHUB_RUN_ID: '4711' });
    const url = `postgres://${db.host}:${db.port}/${db.name}`;
    runner.write('runbook.yaml', configuration.replace(/^ +/gm, '').replace(/postgres:\S+/, url));
    runner.write('deploy.lua', RECIPE);
    runner.install('runbook', `exec '${runbook}' "$@"`);
    return runner.sh(command);
  };
  assert.equal(jobs.length, 2);
  const [prepare, release] = jobs;

  await runJob(prepare);
  await runJob(prepare);
  assert.deepEqual(outside.lines('effects'), ['build']);
  await runJob(release);
  await runJob(release);
  assert.deepEqual(outside.lines('effects'), ['build', 'release']);
  assert.equal(await db.sql(`SELECT DISTINCT project FROM runbook.journal`), 'shop');
});
