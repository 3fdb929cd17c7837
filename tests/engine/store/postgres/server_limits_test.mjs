// Servers and roles with restrictions that a local store does not have.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { after, test } from 'node:test';

import { startPostgres } from '../../../support/postgres.mjs';
import { sharedProject } from './administered_project.mjs';

const db = await startPostgres({ after }, { roles: [], hba: ['host all with_password samenet scram-sha-256'] });

/** Returns a project with this recipe, for a new role that is changed with `ALTER ROLE`. */
async function projectOf(t, role, alteration, recipe = "step('one', function() end)") {
  await db.addRole(role);
  await db.sql(`ALTER ROLE ${role} ${alteration}`);
  const project = sharedProject(t, db, role, role);
  project.write('job.lua', recipe);
  return project;
}

test('a failed login says where the password goes', async (t) => {
  const project = await projectOf(t, 'with_password', "PASSWORD 'correct-horse'");
  assert.match(await project.exits(50, 'run', 'job.lua'), /RB5007.*\nhint: .*PGPASSWORD/);
  project.env.PGPASSWORD = 'correct-horse';
  await project.exits(0, 'run', 'job.lua');
  delete project.env.PGPASSWORD;
  await project.sh('umask 077; echo "*:*:*:with_password:correct-horse" > "$HOME/.pgpass"');
  await project.exits(0, 'run', 'job.lua');
});

test('a read-only server can be read, and is not treated as an outage', async (t) => {
  const project = await projectOf(t, 'reader', 'SET default_transaction_read_only = on');
  await project.exits(0, 'runs');
  const output = await project.exits(50, 'run', 'job.lua');
  assert.match(output, /RB5007.*is read-only.*\nhint: connect to the primary/);
  assert.doesNotMatch(output, /retrying/);
});

test('a lease that cannot be renewed names the cause', async (t) => {
  const project = await projectOf(t, 'limited', 'LOGIN', "sleep('long', '50s')");
  Object.assign(project.env, { RUNBOOK_LEASE_DURATION: '3s', RUNBOOK_LEASE_OUTAGE: '2s' });
  const grant = 'EXECUTE ON FUNCTION runbook.renew_run';
  await db.sql(`REVOKE ${grant} FROM runbook`);
  t.after(() => db.sql(`GRANT ${grant} TO runbook`));
  assert.match(await project.exits(50, 'run', 'job.lua'), /not renewed in time: .*permission denied for function renew_run/);
});

test('keys of the project state may be longer than an index entry', async (t) => {
  const project = await projectOf(t, 'writer', 'LOGIN', `
local state = require 'state'
local prefix = '${randomBytes(4000).toString('hex')}'
step('put', function()
  state.put(prefix .. 'a', 1)
  state.put(prefix .. 'b', 2)
end)
output { first = step('get', function() return state.get(prefix .. 'a') end) }`);
  assert.match(await project.exits(0, 'run', 'job.lua'), /first: 1/);
});
