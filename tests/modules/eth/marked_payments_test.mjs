// Marks and skips of a step whose payment is pending.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { ALICE, BOB, CAPPED, OpenPayment, PAY, PAYOUT } from './open_payment.mjs';
import { SENDER, STRANGER } from './signer_project.mjs';

const hasProbed = (output) => /still in progress|the interrupted call/.test(output);
const PAID_NOTHING = /runbook has paid nothing/;

for (const verdict of ['call-done', 'done']) {
  test(`after ${verdict}, a resume waits for the pending payment`, async (t) => {
    const project = await OpenPayment.create(t, PAY);
    assert.match(await project.decide('pay', verdict), /can still be mined[^]*in another way.*runbook skip \S+ pay/);
    const output = await project.minedWhen(hasProbed, 0, 'resume');
    assert.match(output, /took effect/);
    assert.doesNotMatch(output, PAID_NOTHING);
    assert.deepEqual([await project.paid(), await project.nonce()], [7, 1]);
  });

  for (const [answer, paid] of [['--reuse', 0], ['--rerun', 7]]) {
    test(`after ${verdict}, a lost payment is voided, and stops the run until ${answer}`, async (t) => {
      const project = await OpenPayment.create(t, PAY);
      await project.drop();
      await project.decide('pay', verdict);
      assert.match(await project.mined(12, 'resume'), PAID_NOTHING);
      assert.deepEqual([await project.paid(), await project.nonce()], [0, 1]);
      assert.match(await project.exits(12, 'resume'), new RegExp(`RB1245[^]*runbook resume \\S+ ${answer} pay`));
      await project.mined(0, 'resume', answer, 'pay');
      assert.equal(await project.paid(), paid);
    });
  }
}

test('call-done holds if a payment by hand has used the nonce', async (t) => {
  const project = await OpenPayment.create(t, `${PAY} step('next', function() pay(bob, 5) end)`);
  await project.drop();
  await project.rpc('eth_sendTransaction', { from: SENDER, to: STRANGER, value: '0x7' });
  await project.mine();
  await project.decide('pay', 'call-done');
  assert.match(await project.mined(12, 'resume'), PAID_NOTHING);
  assert.equal(await project.paid(BOB), 0);
  await project.mined(0, 'resume', '--reuse', 'pay');
  assert.deepEqual([await project.paid(), await project.paid(BOB)], [0, 5]);
});

test('call-done and an edited amount stop the run', async (t) => {
  const project = await OpenPayment.create(t, PAY);
  await project.decide('pay', 'call-done');
  project.recipe(PAY.replace('7', '8'));
  assert.match(await project.minedWhen(hasProbed, 11, 'resume'), /different arguments/);
  assert.equal(await project.paid(), 7);
});

test('after not-done, the payment is not repeated while it can be mined', async (t) => {
  const waits = `step('pay', function() sh { 'touch started; until [ ! -e hold ]; do sleep 0.05; done', reads = true } pay(alice, 7) end)`;
  const project = await OpenPayment.create(t, waits, { handle: CAPPED });
  await project.decide('pay', 'not-done');
  project.write('hold', '');
  await project.minedWhen(async (output) => {
    if (!/running +pay/.test(output)) return false;
    await project.mine();
    await project.sh('rm hold');
    return true;
  }, 0, 'resume');
  assert.equal(await project.paid(), 7);
});

test('after not-done, a payment is signed again with its nonce', async (t) => {
  const project = await OpenPayment.create(t, PAY);
  await project.decide('pay', 'not-done');
  await project.minedOnceReplaced(0, 'resume');
  assert.deepEqual([await project.paid(), await project.nonce()], [7, 1]);
});

test('after not-done, a payment that its step no longer makes is voided', async (t) => {
  const project = await OpenPayment.create(t, PAY);
  await project.decide('pay', 'not-done');
  project.recipe(`step('pay', function() end)`);
  await project.minedOnceReplaced(0, 'resume');
  assert.deepEqual([await project.paid(), await project.nonce()], [0, 1]);
});

test('after not-done, an edited amount stops the run if the payment was mined', async (t) => {
  const project = await OpenPayment.create(t, PAY);
  await project.decide('pay', 'not-done');
  await project.mine();
  project.recipe(PAY.replace('7', '8'));
  assert.match(await project.mined(11, 'resume'), /different/);
  project.recipe(PAY);
  await project.mined(0, 'resume');
  assert.deepEqual([await project.paid(), await project.nonce()], [7, 1]);
});

test('a cancel sees its mined empty transfer although the timeout has expired', async (t) => {
  const project = await OpenPayment.create(t, PAY, { handle: `timeout = '1ms'` });
  await project.minedOnceReplaced(0, 'cancel', '@last');
  assert.deepEqual([await project.paid(), await project.nonce()], [0, 1]);
});

test('a skipped payment that is mined anyway stops the run, and leaves a warning', async (t) => {
  const project = await OpenPayment.create(t, PAY);
  await project.decide('pay', 'skip');
  await project.mine();
  const report = await project.exits(12, 'resume');
  assert.match(report, /RB1245[^]*--reuse pay/);
  assert.doesNotMatch(report, /--rerun/);
  await project.exits(0, 'resume', '--reuse', 'pay');
  assert.match(await project.exits(0, 'status'), /the step is skipped, but its transaction was mined/);
});

test('the skip of an enclosing step keeps a payment that is marked done, and says how to cancel it', async (t) => {
  const project = await OpenPayment.create(t, PAYOUT);
  await project.decide('payout/alice', 'done');
  assert.match(await project.decide('payout', 'skip'), /can still be mined[^]*runbook skip \S+ payout\/alice/);
  assert.doesNotMatch(await project.mined(0, 'resume'), /warning/);
  assert.deepEqual([await project.paid(ALICE), await project.paid(BOB)], [7, 0]);
});

test('a rerun finds the transaction that has won its nonce although the timeout has expired', async (t) => {
  const project = await OpenPayment.create(t, PAY, { handle: `timeout = '1ms'` });
  await project.exits(11, 'resume', '--rerun', 'pay');
  await project.mine();
  await project.exits(0, 'resume');
  assert.equal(await project.paid(), 7);
});

for (const [verdict, code] of [['skip', 0], ['done', 12], ['failed', 1]]) {
  test(`${verdict} of an enclosing step applies to its payment`, async (t) => {
    const project = await OpenPayment.create(t, PAYOUT);
    await project.drop();
    assert.match(await project.decide('payout', verdict), /may still take effect: eth.transfer in payout\/alice/);
    await project.mined(code, 'resume');
    assert.deepEqual([await project.paid(ALICE), await project.paid(BOB)], [0, 0]);
  });
}

test('a payment is made once if the skip of an enclosing step is cleared', async (t) => {
  const project = await OpenPayment.create(t, PAYOUT);
  await project.decide('payout', 'skip');
  await project.decide('payout', 'not-done');
  await project.minedOnceReplaced(0, 'resume');
  assert.deepEqual([await project.paid(ALICE), await project.paid(BOB)], [7, 5]);
});

test('a skip of an enclosing step ends the interrupted command below it', async (t) => {
  const body = `step('both', function() parallel('all', {
    pay = function() pay(alice, 7) end,
    wait = function() sh 'touch started; sleep 600' end,
  }) end)`;
  const project = await OpenPayment.create(t, PAY.replace('pay', 'first'));
  await project.mine();
  project.recipe(`${PAY.replace('pay', 'first')} ${body.replace('alice, 7', 'bob, 5')}`);
  await project.killWhen(async () => project.exists('started') && (await project.pool()).length > 0, 'resume');
  await project.decide('both', 'skip');
  await project.minedOnceReplaced(0, 'resume');
  assert.equal(await project.paid(BOB), 0);
});

for (const verdict of ['done', 'call-done']) {
  test(`--fresh repeats a payment that was marked ${verdict}, and says so`, async (t) => {
    const project = await OpenPayment.create(t, PAY);
    await project.mine();
    await project.decide('pay', verdict);
    assert.match(await project.mined(0, 'run', 'r.lua', '--fresh'), /repeats non-idempotent work of the unfinished run \S+ "pay"/);
    assert.equal(await project.paid(), 14);
  });
}

for (const fate of ['drop', 'mine', 'pool']) {
  test(`withdrawing the mark of an enclosing step pays once (${fate})`, async (t) => {
    const project = await OpenPayment.create(t, PAYOUT);
    await project[fate]();
    await project.decide('payout', 'done');
    await project.decide('payout', 'not-done');
    assert.doesNotMatch(await project.mined(0, 'resume'), /marked as done/);
    assert.deepEqual([await project.paid(), await project.paid(BOB)], [7, 5]);
  });
}

test('the mark of an enclosing step says that a skipped payment is still cancelled', async (t) => {
  const project = await OpenPayment.create(t, PAYOUT);
  await project.decide('payout/alice', 'skip');
  assert.match(await project.decide('payout', 'done'), /next session cancels its transaction/);
  await project.minedOnceReplaced(0, 'resume');
  assert.equal(await project.paid(), 0);
});
