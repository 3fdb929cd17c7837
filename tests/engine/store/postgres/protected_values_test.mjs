// Credentials that a recipe has read from a live object are encrypted, and reach the next machine.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { CLUSTER, CREDENTIALS, DATA, RECIPE, installKubectl } from '../../../conformance/live_config.mjs';
import { startPostgres } from '../../../support/postgres.mjs';
import { sharedProject } from './administered_project.mjs';

test('a read of credentials needs the team key, and another checkout resumes with the values', async (t) => {
  const db = await startPostgres(t);
  const [alice, bob] = ['alice', 'bob'].map((role) => sharedProject(t, db, 'shop', role));
  for (const project of [alice, bob]) {
    installKubectl(project);
    project.write('r.lua', RECIPE);
    project.write('ok', '');
  }
  delete alice.env.RUNBOOK_STATE_KEY;
  const { code, output } = await alice.runbook('run', 'r.lua');
  assert.notEqual(code, 0, output);
  assert.match(output, /a credential in the result of kubectl.get must be encrypted/);
  alice.env.RUNBOOK_STATE_KEY = bob.env.RUNBOOK_STATE_KEY;
  await alice.exits(10, 'resume');
  await bob.exits(0, 'resume', output.match(/run=(\S+)/)[1], '--approve', 'go');
  assert.deepEqual(JSON.parse(bob.read('used')), DATA);
  assert.doesNotMatch(await db.dump(), CREDENTIALS);

  const carol = sharedProject(t, db, 'keyless');
  delete carol.env.RUNBOOK_STATE_KEY;
  installKubectl(carol);
  carol.write('live.json', JSON.stringify({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'app' }, data: { color: 'blue' } }));
  carol.write('r.lua', `${CLUSTER} step('read', function() return k:get 'configmap/app' end)`);
  await carol.exits(0, 'run', 'r.lua');
});

test('without the team key, no non-idempotent call and no handler records a credential', async (t) => {
  const db = await startPostgres(t);
  const alice = sharedProject(t, db, 'shop');
  delete alice.env.RUNBOOK_STATE_KEY;
  installKubectl(alice);
  alice.write('r.lua', `${CLUSTER}
    local text = step('change', function() return k:run { 'get', 'configmap/app', '-o', 'json', idempotent = false, quiet = true }.stdout end)
    step('use', function()
      require('fs').read 'ready'
      require('fs').write('copy', require('crypto').base64_encode(text))
    end)`);
  assert.match(await alice.exits(1, 'run', 'r.lua'), /FAIL +use/);
  alice.write('ready', '');
  assert.doesNotMatch(await alice.exits(0, 'resume'), /warning/);
  assert.deepEqual(JSON.parse(Buffer.from(alice.read('copy'), 'base64')).data, DATA);
  await alice.exits(0, 'resume', '@last', '--rerun', 'change');

  alice.write('handler.lua', `${CLUSTER} finally(function()
    require('fs').write('used', step('read', function() return k:get 'configmap/app' end).data.apiKey)
  end)`);
  assert.doesNotMatch(await alice.exits(0, 'run', 'handler.lua'), /warning/);
  assert.equal(alice.read('used'), DATA.apiKey);
  assert.doesNotMatch(await db.dump(), CREDENTIALS);
});
