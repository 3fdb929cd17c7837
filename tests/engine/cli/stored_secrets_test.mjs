// What a local store keeps of secret parameters.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { CiJobs } from './ci_jobs.mjs';
import { SECRETS, testStoredSecrets } from './stored_secrets.mjs';

testStoredSecrets(() => ({}));

test('a secret that was printed before its declaration with a computed variable is reported', async (t) => {
  const ci = await CiJobs.create(t, "shell('diagnose', 'env | grep ^B=') secret('b', { env = ('b'):upper() })", { env: SECRETS });
  assert.match(await ci.job(0, 'run', 'r.lua'), /step "diagnose" printed the secret b before the recipe declared it/);
});

test('secret() rejects an option that only parameters have', async (t) => {
  const ci = await CiJobs.create(t, "secret('token', { env = 'TOKEN', [('MAY_CHANGE'):lower()] = true })", { env: { TOKEN: 'ci-marker-1' } });
  assert.match(await ci.job(3, 'run', 'r.lua'), /RB0307.*secret has no option "may_change"/);
});
