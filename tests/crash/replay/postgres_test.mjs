// The records of an attempt in a shared store, with and without the team key.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Project } from '../../support/project.mjs';
import { startPostgres } from '../../support/postgres.mjs';
import { PRIVATE, PRIVATE_STEP, SECRET } from './private_data.mjs';
import { asks, assertFiles, exits, failAndRepair, prepare, reuseAll } from './session.mjs';

const NO_KEY = { RUNBOOK_STATE_KEY: undefined };
let projects = 0;

/** Runs a step that stops after it has overwritten a value on a server. Returns that server, and another checkout. */
async function interrupt(t, db, { env, otherEnv = env, fault = 'false', exit = 1 }) {
  const server = new Project(t);
  server.write('value', 'private-file');
  const path = server.path('value');
  const body = `local old = fs.read '${path}'
    idempotent 'echo 0 >${path}; test -e online || ${fault}'
    process.run { 'sh', '-c', 'cat >${path}', stdin = old, idempotent = true }`;
  const RUNBOOK_PROJECT = `project-${++projects}`;
  const first = prepare(db.checkout(t, 'alice', { RUNBOOK_PROJECT, ...env }), { body });
  const other = prepare(db.checkout(t, 'alice', { RUNBOOK_PROJECT, ...otherEnv }), { body, files: { online: '' } });
  await failAndRepair(first, { exit });
  assert.doesNotMatch(await db.dump(), PRIVATE);
  return { server, other };
}

test('in a shared store', async (suite) => {
  const db = await startPostgres(suite, { roles: ['alice'] });

  await suite.test('the database holds nothing readable that was only read', async (t) => {
    const project = prepare(db.checkout(t), PRIVATE_STEP);
    await failAndRepair(project);
    const question = await asks(project, 'changed_read');
    assert.doesNotMatch(await db.dump(), new RegExp(`${PRIVATE.source}|${SECRET}`));
    await reuseAll(project, question);
    assertFiles(project, { restored: `private-file ${SECRET}` });
  });

  for (const [name, ending] of [['a failure', {}], ['a kill', { fault: 'kill -9 $PPID', exit: null }]]) {
    await suite.test(`another checkout reuses the earlier result after ${name}`, async (t) => {
      const { server, other } = await interrupt(t, db, ending);
      await reuseAll(other, await asks(other, 'changed_read'));
      assertFiles(server, { value: 'private-file' });
    });
  }

  await suite.test('without the team key, another checkout detects the conflict and offers only --repeat', async (t) => {
    const { server, other } = await interrupt(t, db, { env: NO_KEY });
    const { error, report } = await asks(other, 'changed_read');
    assert.equal(error.detail.can_reuse, false);
    assert.doesNotMatch(report, /--reuse s/);
    await asks(other, 'changed_read', 'resume --reuse s');
    await exits(other, 0, 'resume --repeat s');
    assertFiles(server, { value: '0' });
  });

  await suite.test('the records alone do not make the team key necessary for a resume', async (t) => {
    const { other } = await interrupt(t, db, { otherEnv: NO_KEY });
    assert.equal((await asks(other, 'changed_read')).error.detail.can_reuse, false);
    await exits(other, 0, 'resume --repeat s');
  });
});
