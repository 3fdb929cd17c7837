// A call that replaces an unfinished payment adopts it, takes its nonce, or waits until that is used.
import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import { test } from 'node:test';

import { ALICE, BOB, CAPPED, OpenPayment, PAY, rerunConcurrentItems } from './open_payment.mjs';
import { SENDER } from './signer_project.mjs';

const EDITED = PAY.replace('7', '8');
const HOLD = `sh { 'touch started; while [ -e hold ]; do sleep 0.05; done', reads = true }`;
const REPLACEMENTS = {
  '--rerun': ['resume', '--rerun', 'pay'],
  '--from': ['resume', '--from', 'pay', '--yes'],
  '--fresh': ['run', 'r.lua', '--fresh'],
};

for (const [name, command] of Object.entries(REPLACEMENTS)) {
  test(`${name} adopts a payment that was mined meanwhile, and only once`, async (t) => {
    const project = await OpenPayment.create(t, `step('pay', function() pay(alice, 7) pay(alice, 7) end)`);
    await project.mine();
    const output = await project.mined(0, ...command);
    assert.match(output, /has already sent this transaction/);
    assert.doesNotMatch(output, /took effect/);
    assert.deepEqual([await project.paid(), await project.nonce()], [14, 2]);
    await project.mined(0, 'run', 'r.lua', '--fresh');
    assert.equal(await project.paid(), 28);
  });

  test(`${name} stops before it pays another amount than the mined one`, async (t) => {
    const project = await OpenPayment.create(t, PAY);
    await project.mine();
    project.recipe(EDITED.replace('pay(alice, 8)', 'pcall(pay, alice, 8)'));
    assert.match(await project.mined(11, ...command), /RB1207[^]*was mined[^]*--new pay/);
    await project.mined(11, 'resume', '@last');
    assert.equal(await project.paid(), 7);
    await project.mined(0, 'resume', '@last', '--new', 'pay');
    assert.equal(await project.paid(), 15);
  });

  test(`${name} replaces a pending payment of another amount`, async (t) => {
    const project = await OpenPayment.create(t, PAY);
    project.recipe(EDITED);
    await project.minedOnceReplaced(0, ...command);
    assert.equal(await project.paid(), 8);
  });
}

test('--restart rejects a run with an open payment, even after a skip', async (t) => {
  const project = await OpenPayment.create(t, PAY);
  await project.decide('pay', 'skip');
  assert.match(await project.exits(11, 'run', 'r.lua', '--restart', '--yes'), /RB1207/);
});

test('the stop ends when the amount is restored', async (t) => {
  const project = await OpenPayment.create(t, PAY);
  await project.mine();
  project.recipe(EDITED);
  await project.mined(11, 'resume', '--rerun', 'pay');
  project.recipe(PAY);
  await project.mined(0, 'resume');
  assert.equal(await project.paid(), 7);
});

test('a payment that wins against its different replacement stops the run', async (t) => {
  const project = await OpenPayment.create(t, PAY, { handle: CAPPED });
  project.recipe(EDITED);
  const hasSigned = async () => (await project.runbook('show', '@last', 'pay')).stdout.split('Call eth.transfer').length > 2;
  assert.match(await project.minedWhen(hasSigned, 11, 'resume', '--rerun', 'pay'), /RB1207/);
  assert.equal(await project.paid(), 7);
});

const SIGNERS = { 'a key': {}, 'the node': { signs: `account = '${SENDER}'` } };
for (const [signer, options] of Object.entries(SIGNERS)) {
  test(`a payment signed by ${signer} is adopted if it is mined before the rerun reaches it`, async (t) => {
    const project = await OpenPayment.create(t, `step('pay', function() ${HOLD} pay(alice, 7) end)`, options);
    await project.sh('rm started; touch hold');
    await project.minedWhen(async () => {
      if (!project.exists('started')) return false;
      await project.mine();
      await project.sh('rm hold');
      return true;
    }, 0, 'resume', '--rerun', 'pay');
    assert.deepEqual([await project.paid(), await project.nonce()], [7, 1]);
  });
}

test('--rerun repeats the finished payment of a step, and adopts the open one', async (t) => {
  const project = await OpenPayment.create(t, `step('pay', function() pay(bob, 5) pay(alice, 7) end)`);
  await project.mine();
  await project.killWhen(async () => (await project.pool()).some(({ to }) => to === ALICE), 'resume');
  await project.mine();
  await project.mined(0, 'resume', '--rerun', 'pay');
  assert.equal(await project.paid(), 7);
  assert.equal(await project.paid(BOB), 10);
});

test('a rewind to a step that is marked as failed pays once', async (t) => {
  const project = await OpenPayment.create(t, PAY);
  await project.decide('pay', 'failed');
  await project.exits(0, 'rewind', '@last', '--to', 'pay', '--yes');
  await project.mine();
  await project.mined(0, 'resume');
  assert.equal(await project.paid(), 7);
});

test('call-done after a rewind keeps the payment from being made', async (t) => {
  const project = await OpenPayment.create(t, PAY);
  await project.exits(0, 'rewind', '@last', '--to', 'pay', '--yes');
  await project.drop();
  await project.decide('pay', 'call-done');
  assert.match(await project.mined(12, 'resume'), /paid nothing/);
  assert.equal(await project.paid(), 0);
});

test('--fresh adopts a payment that was marked as failed, even after another new run', async (t) => {
  const project = await OpenPayment.create(t, `step('check', function() sh { 'test ! -e broken', reads = true } end) ${PAY}`);
  await project.decide('pay', 'failed');
  await project.mine();
  project.write('broken', '');
  await project.exits(1, 'run', 'r.lua', '--fresh');
  await project.sh('rm broken');
  await project.mined(0, 'run', 'r.lua', '--fresh');
  assert.equal(await project.paid(), 7);
});

test('a new run adopts a payment whose own run was cancelled since', async (t) => {
  const project = await OpenPayment.create(t, `step('check', function() sh { 'test ! -e broken', reads = true } end) ${PAY}`);
  const [id] = fs.readdirSync(project.path('.runbook/runs'));
  await project.mine();
  project.write('broken', '');
  await project.exits(1, 'run', 'r.lua', '--fresh');
  await project.exits(0, 'cancel', id);
  await project.sh('rm broken');
  await project.mined(0, 'resume');
  assert.equal(await project.paid(), 7);
});

test('a cancel does not repeat the pending payment of a finally handler', async (t) => {
  const project = await OpenPayment.create(t, `finally(function() ${HOLD} pay(alice, 7) end)`, { handle: CAPPED });
  await project.sh('rm started; touch hold');
  await project.minedWhen(async (output) => {
    if (!project.exists('started') && !/still in progress/.test(output)) return false;
    await project.mine();
    await project.sh('rm hold');
    return true;
  }, 0, 'cancel', '@last');
  assert.equal(await project.paid(), 7);
});

const OTHER_CALLS = {
  'a deployment': `chain:deploy { artifact = { abi = {}, bytecode = '0x60016000f3' } }`,
  'a named deployment': `chain:deploy { name = 'Vault', artifact = { abi = {}, bytecode = '0x60016000f3' } }`,
  'a top-up': `chain:top_up { to = alice, target = 7 }`,
};
for (const [name, call] of Object.entries(OTHER_CALLS)) {
  test(`--rerun does not repeat ${name} that was mined meanwhile`, async (t) => {
    const project = await OpenPayment.create(t, `step('pay', function() ${call} pay(bob, 5) end)`);
    await project.mine();
    await project.mined(0, 'resume', '--rerun', 'pay');
    assert.deepEqual([await project.paid(BOB), await project.nonce()], [5, 2]);
  });
}

test('concurrent items with equal payments each pay once', (t) => rerunConcurrentItems(t, {}));

test('--fresh finishes a step that tops up several accounts', async (t) => {
  const project = await OpenPayment.create(t, `step('fund', function()
    for _, to in ipairs { alice, bob } do chain:top_up { to = to, target = 7 } end
  end)`);
  await project.mine();
  await project.mined(0, 'run', 'r.lua', '--fresh');
  assert.deepEqual([await project.paid(), await project.paid(BOB)], [7, 7]);
});

test('a rewind announces an open payment as adopted or replaced, and the log names the adoption', async (t) => {
  const project = await OpenPayment.create(t, PAY);
  await project.mine();
  const output = await project.mined(0, 'resume', '--from', 'pay', '--yes');
  assert.match(output, /adopted or replaced, not repeated[^]*was adopted by a later call/);
  assert.doesNotMatch(output, /and will be repeated|voided/);
});
