// What a shared store keeps of secret parameters, as seen by someone with the team key.
import assert from 'node:assert/strict';
import { createDecipheriv, createHmac } from 'node:crypto';
import { after, test } from 'node:test';

import { STATE_KEY, startPostgres } from '../../../support/postgres.mjs';
import { CiJobs } from '../../cli/ci_jobs.mjs';
import { header, localHolders, SECRETS, testStoredSecrets, WRITE_ENV } from '../../cli/stored_secrets.mjs';

const db = await startPostgres({ after });
let projects = 0;
const store = () => ({ RUNBOOK_STATE: db.url(), RUNBOOK_PROJECT: `p${++projects}`, RUNBOOK_STATE_KEY: STATE_KEY });

/** engine/base/state_keys.h has the format. */
function decrypt(data, context) {
  const key = createHmac('sha256', Buffer.from(STATE_KEY, 'hex')).update('cipher').digest();
  const cipher = createDecipheriv('aes-256-gcm', key, data.subarray(5, 17));
  cipher.setAAD(Buffer.from(context)).setAuthTag(data.subarray(-16));
  return Buffer.concat([cipher.update(data.subarray(17, -16)), cipher.final()]).toString('latin1');
}

async function databaseFiles(ci) {
  const { run } = JSON.parse(await ci.here(0, 'status', '-o', 'json'));
  const rows = await db.sql(`SELECT encode(name, 'escape'), start, encode(data, 'hex')
    FROM runbook.file_part JOIN runbook.file USING (run, name) WHERE run = '${run}' AND is_encrypted`);
  const files = rows.split('\n').filter(Boolean).map((row) => {
    const [name, start, data] = row.split('|');
    return [name, decrypt(Buffer.from(data, 'hex'), `file ${run} ${start} ${name}`)];
  });
  return [...files, ['dump', await db.dump()]];
}

testStoredSecrets(store, databaseFiles);

test('a dry run on another machine neither gets nor removes a copy', async (t) => {
  const ci = await CiJobs.create(t, `${header()} ${WRITE_ENV} gate 'go'`, { env: { ...store(), ...SECRETS } });
  await ci.job(10, 'run', 'r.lua');
  ci.env.CI = '';
  await ci.job(0, 'resume', '--dry-run');
  assert.deepEqual([await localHolders(ci), ci.exists('work/.env')], [[], false]);
  assert.match(Object.fromEntries(await databaseFiles(ci))['files/edits-1'], /marker-a/);
});
