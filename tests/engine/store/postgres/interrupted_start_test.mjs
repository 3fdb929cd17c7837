// A process loses its lease after its run was admitted, and before the run's first event.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { runbook, waitUntil } from '../../../conformance/project.mjs';
import { startPostgres } from '../../../support/postgres.mjs';

const db = await startPostgres({ after });
const RUN = ['run', 'pay.lua'];
const MONDAY = [...RUN, '--once-for', 'monday'];

async function expectExit(exit, checkout, ...command) {
  const { code, output } = await checkout.runbook(...command);
  assert.equal(code, exit, `${command.join(' ')}\n${output}`);
  return output;
}

/** Starts Alice's run behind a partition that begins at its admission. */
async function interruptStart(t, project, outage) {
  const proxied = await db.proxy();
  const env = { RUNBOOK_PROJECT: project, RUNBOOK_LEASE_DURATION: '1s', RUNBOOK_LEASE_OUTAGE: outage, RUNBOOK_LEASE_GRACE: '500ms' };
  const [alice, bob] = [proxied.checkout(t, 'alice', env), db.checkout(t, 'bob', env)];
  for (const checkout of [alice, bob]) checkout.write('pay.lua', "step('pay', function() require('fs').write('paid', '') end)");
  const admitted = proxied.faults.dropAcknowledgement(/admit_run/).then(() => proxied.faults.blackHole());
  const engine = alice.start(runbook, ...MONDAY);
  await admitted;
  return { alice, bob, engine, faults: proxied.faults };
}

test('no second run starts while the first process can still continue', async (t) => {
  const { alice, bob, engine, faults } = await interruptStart(t, 'continues', '5m');
  assert.ok(await waitUntil(async () => !(await expectExit(20, bob, ...MONDAY, '--fresh')).includes('already running'), 30));
  let output;
  for (const command of [MONDAY, [...MONDAY, '--fresh'], RUN, [...RUN, '--continue']]) {
    output = await expectExit(20, bob, ...command);
    assert.match(output, /may still continue\nhint: repeat the command in \dm/);
  }
  assert.match(await expectExit(2, bob, 'resume', /run (\S+) was/.exec(output)[1]), /has recorded nothing/);
  faults.heal();
  assert.equal((await engine.ended).code, 0, engine.output);
  assert.match(await expectExit(0, bob, ...MONDAY), /Nothing to do/);
  assert.deepEqual([alice.exists('paid'), bob.exists('paid')], [true, false]);
});

test('after the deadline another run starts, and the first process does not continue', async (t) => {
  const { alice, bob, engine, faults } = await interruptStart(t, 'replaced', '1s');
  engine.child.kill('SIGSTOP');
  faults.heal();
  try {
    assert.ok(await waitUntil(async () => (await bob.runbook(...MONDAY)).code !== 20, 30));
  } finally {
    engine.child.kill('SIGCONT');
  }
  await engine.ended;
  assert.deepEqual([alice.exists('paid'), bob.exists('paid')], [false, true], engine.output);
});
