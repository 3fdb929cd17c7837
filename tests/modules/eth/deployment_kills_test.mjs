// Kills a named deployment at every journal event. Another sender then deploys the same name, while the killed run is
// resumed or after it is cancelled. Needs PostgreSQL.
import assert from 'node:assert/strict';
import { dirname, join } from 'node:path';
import test from 'node:test';

import { Project, runbook } from '../../support/project.mjs';
import { startPostgres } from '../../support/postgres.mjs';
import { sampled } from '../../support/share.mjs';
import { BOB, Chain, LOOKUP, deploy, resultOf } from './deployments.mjs';

const crashProgram = join(dirname(runbook), 'tests/crash/crash_program');

/** Returns the exit code, which is null if the run was killed. */
async function runUntil(chain, expression, event) {
  const { project } = chain;
  const file = project.path(chain.recipe(`chain:deployed 'Vault' or ${expression}`));
  const environment = ['CRASH_POINT=after_commit', `CRASH_AT=${event}`];
  return (await project.start('env', ...environment, crashProgram, 'run', project.root, file).ended).code;
}

async function lastRun(project) {
  return JSON.parse((await project.runbook('status', '--output', 'json')).stdout);
}

async function killAndContinue(project, expression, command, event) {
  const chain = await Chain.start(project);
  assert.equal(await runUntil(chain, expression, event), null);
  const { run, state } = await lastRun(project);
  const continued = state === 'ok' ? undefined : project.runbook(command, run, '--no-input');
  if (command === 'cancel' && continued) assert.match((await continued).output, /cancelled/);
  const { address } = await chain.run(expression, { sender: BOB });
  if (command === 'resume' && continued) assert.equal(resultOf(await continued).address, address);
  const found = await chain.run(LOOKUP);
  assert.deepEqual([found.address, found.earlier], [address, []]);
  assert.deepEqual(await chain.contracts(), [address.toLowerCase()]);
}

for (const [store, command, options] of [
  ['SQLite', 'resume', ''], ['SQLite', 'cancel', ''], ['SQLite', 'resume', `salt = '0x1'`],
  ['PostgreSQL', 'resume', ''], ['PostgreSQL', 'cancel', ''],
]) {
  test(`${store}: one contract after a kill and ${command} ${options}`, { concurrency: 4 }, async (t) => {
    const server = store === 'PostgreSQL' && await startPostgres(t);
    const newProject = async (context, event) => {
      if (!server) return new Project(context);
      return (await server.database(`event_${event}`)).checkout(context, 'alice'); // nonces belong to a database
    };
    const baseline = await Chain.start(await newProject(t, 0));
    assert.equal(await runUntil(baseline, deploy(options), 0), 0);
    const journal = await baseline.project.runbook('show', '@last', '--output', 'json');
    const events = journal.stdout.trim().split('\n').map((line) => JSON.parse(line).seq).filter(Boolean);
    assert.ok(events.length > 8, journal.output);
    await Promise.all(sampled(events).map((event) => t.test(`at event ${event}`, async (context) =>
      killAndContinue(await newProject(context, event), deploy(options), command, event))));
  });
}
