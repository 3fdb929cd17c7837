// An edit renames or moves a step whose payment is pending.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { ALICE, BOB, OpenPayment, PAY, PAYOUT } from './open_payment.mjs';

const RENAMED = PAYOUT.replace('payout', 'payouts');
const MOVED = `step('pay', function() end) step('send', function() pay(alice, 7) end)`;
const balances = async (project) => [await project.paid(ALICE), await project.paid(BOB)];

for (const [verdict, code] of [['skip', 0], ['failed', 1]]) {
  test(`--same keeps the ${verdict} of an enclosing step`, async (t) => {
    const project = await OpenPayment.create(t, PAYOUT);
    await project.drop();
    await project.decide('payout', verdict);
    project.recipe(RENAMED);
    await project.mined(code, 'resume', '--same', 'payouts');
    assert.deepEqual(await balances(project), [0, 0]);
  });
}

test('--same keeps the skip of an enclosing step that was rewound before', async (t) => {
  const project = await OpenPayment.create(t, PAYOUT);
  await project.exits(0, 'rewind', '@last', '--to', 'payout', '--yes');
  await project.decide('payout', 'skip');
  await project.mine();
  project.recipe(RENAMED);
  assert.match(await project.mined(12, 'resume', '--same', 'payouts'), /RB1245/);
  await project.mined(0, 'resume', '--reuse', 'payouts/alice');
  assert.deepEqual(await balances(project), [7, 0]);
});

test('--same keeps the skip of a step around a loop', async (t) => {
  const body = `step('payout', function() pcall(each, 'to', { alice, bob }, { jobs = 2 }, function(to) pay(to, 7) end) pay(bob, 1) end)`;
  const project = await OpenPayment.create(t, body, { count: 2 });
  await project.drop();
  await project.decide('payout', 'skip');
  project.recipe(body.replace('payout', 'payouts'));
  const output = await project.exits(12, 'resume');
  assert.match(output, /--same payouts/);
  assert.doesNotMatch(output, /eth\.transfer eth\.transfer/);
  await project.mined(0, 'resume', '--same', 'payouts');
  assert.deepEqual(await balances(project), [0, 0]);
});

test('--same keeps the skip of a nested step that never started', async (t) => {
  const project = await OpenPayment.create(t, PAYOUT);
  await project.decide('payout/bob', 'skip');
  project.recipe(RENAMED);
  await project.mined(0, 'resume', '--same', 'payouts');
  assert.deepEqual(await balances(project), [7, 0]);
});

test('--same examines the pending payments of a renamed loop', async (t) => {
  const body = `each('payout', { alice, bob }, { jobs = 2 }, function(to) pay(to, 7) end)`;
  const project = await OpenPayment.create(t, body, { count: 2 });
  project.recipe(body.replace('payout', 'payouts'));
  await project.mined(0, 'resume', '--same', 'payouts');
  assert.deepEqual(await balances(project), [7, 7]);
});

test('a step that is split in two pays nobody twice', async (t) => {
  const project = await OpenPayment.create(t, PAYOUT);
  await project.mine();
  await project.killWhen(async () => (await project.pool()).length > 0, 'resume');
  await project.mine();
  project.recipe(`step('first', function() step('alice', function() pay(alice, 7) end) end)
    step('second', function() step('bob', function() pay(bob, 5) end) end)`);
  await project.mined(12, 'resume', '--same', 'first');
  await project.mined(0, 'resume', '--same', 'second');
  assert.deepEqual(await balances(project), [7, 5]);
});

const ABANDONED = {
  'is marked as done': (project) => project.decide('pay', 'done'),
  'is skipped': (project) => project.decide('pay', 'skip'),
  'was rewound': (project) => project.exits(0, 'rewind', '@last', '--to', 'pay', '--yes'),
};
for (const [state, abandon] of Object.entries(ABANDONED)) {
  test(`a payment that moves out of a step that ${state} is not repeated`, async (t) => {
    const project = await OpenPayment.create(t, PAY);
    await abandon(project);
    await project.mine();
    project.recipe(MOVED);
    assert.match(await project.mined(12, 'resume'), /RB1208/);
    await project.mined(state === 'is skipped' ? 12 : 0, 'resume', '--same', 'send');
    assert.equal(await project.paid(), 7);
  });
}

test('a skipped payment that moves to another step is not made', async (t) => {
  const project = await OpenPayment.create(t, PAY);
  await project.decide('pay', 'skip');
  project.recipe(MOVED);
  await project.minedOnceReplaced(0, 'resume', '--same', 'send');
  assert.deepEqual([await project.paid(), await project.nonce()], [0, 1]);
});

test('a discarded payment that was marked as done keeps the mark when it moves', async (t) => {
  const project = await OpenPayment.create(t, PAY);
  await project.drop();
  await project.exits(0, 'rewind', '@last', '--to', 'pay', '--yes');
  await project.decide('pay', 'done');
  project.recipe(MOVED);
  assert.match(await project.mined(12, 'resume', '--same', 'send'), /paid nothing for a call that was marked as done/);
  assert.equal(await project.paid(), 0);
});

test('a new step pays an equal amount after --new', async (t) => {
  const project = await OpenPayment.create(t, PAY);
  await project.decide('pay', 'done');
  project.recipe(MOVED);
  await project.mined(0, 'resume', '--new', 'send');
  assert.equal(await project.paid(), 14);
});

test('equal payments in unchanged steps ask nothing after an edit', async (t) => {
  const both = `${PAY}\nstep('again', function() pay(alice, 7) end)`;
  const project = await OpenPayment.create(t, both);
  project.recipe(`${both}\nstep('last', function() end)`);
  await project.mined(0, 'resume');
  assert.equal(await project.paid(), 14);
});

const LATER = `step('later', function() pay(bob, 1) end)`;
const IN_GROUP = `group('pay', function() step('alice', function() pay(alice, 7) end) end)`;

/** Drops the payment of `body`, renames its first step to `transfer`, and skips that name. */
async function skippedUnderNewName(t, body, name = `'transfer'`) {
  const project = await OpenPayment.create(t, `${body} ${LATER}`);
  await project.drop();
  project.recipe(`${body.replace(/'pay(out)?'/, name)} ${LATER}`);
  await project.decide('transfer', 'skip');
  return project;
}

for (const [shape, body] of Object.entries({ 'a step': PAY, 'an enclosing step': PAYOUT, 'a group': IN_GROUP })) {
  test(`a skip of the new name of ${shape} asks before the lost payment is resent`, async (t) => {
    const project = await skippedUnderNewName(t, body);
    assert.match(await project.mined(12, 'resume'), /RB1208[^]*has\s+an\s+open\s+call[^]*runbook skip \S+ pay/);
    await project.mined(0, 'resume', '--same', 'transfer');
    assert.deepEqual(await balances(project), [0, 1]);
  });
}

test('with renamed_from, a skip of the new name applies to the lost payment', async (t) => {
  for (const body of [PAY, IN_GROUP]) {
    const project = await skippedUnderNewName(t, body, `'transfer', { renamed_from = 'pay' }`);
    await project.mined(0, 'resume');
    assert.deepEqual(await balances(project), [0, 1]);
  }
});

test('after --accept-new, a skip of the new name leaves the lost payment to be resent', async (t) => {
  const project = await skippedUnderNewName(t, PAY);
  await project.mined(0, 'resume', '--accept-new');
  assert.deepEqual(await balances(project), [7, 1]);
});

test('after --same, withdrawing the skip of the new name pays once', async (t) => {
  const project = await skippedUnderNewName(t, `${PAY} gate 'go'`);
  await project.mined(10, 'resume', '--same', 'transfer');
  await project.decide('transfer', 'not-done');
  await project.mined(0, 'resume', '--approve', 'go');
  assert.deepEqual(await balances(project), [7, 1]);
});

test('a skip of one item of a renamed loop applies to that item alone', async (t) => {
  const loop = (name) => `each('${name}', { 7, 5 }, { jobs = 2 }, function(value) pay(alice, value) end)`;
  const project = await OpenPayment.create(t, loop('old'), { count: 2 });
  await project.drop();
  project.recipe(loop('new'));
  await project.decide('new/7', 'skip');
  assert.match(await project.mined(12, 'resume'), /--same new\n/);
  await project.mined(0, 'resume', '--same', 'new');
  assert.equal(await project.paid(), 5);
});

const TRANSFER = PAY.replace(`'pay'`, `'transfer'`);
const DECLARED = PAY.replace(`'pay'`, `'transfer', { renamed_from = 'pay' }`);
const inGroup = (steps) => `group('g', function() ${steps} end)`;

async function skippedAfterEdit(t, body, edited, name) {
  const project = await OpenPayment.create(t, body);
  await project.drop();
  project.recipe(edited);
  await project.decide(name, 'skip');
  return project;
}

for (const [edit, edited, name, bob] of [
  ['renamed and moved into a group', `${inGroup(TRANSFER)} ${LATER}`, 'g/transfer', 1],
  ['renamed and moved into the last group', inGroup(TRANSFER), 'g', 0],
  ['renamed and moved after another payment', `${LATER} ${TRANSFER}`, 'transfer', 1],
  ['moved after another payment, with renamed_from', `${LATER} ${DECLARED}`, 'transfer', 1],
]) {
  test(`a skip of a step that was ${edit} asks before the lost payment is resent`, async (t) => {
    const project = await skippedAfterEdit(t, PAY, edited, name);
    assert.match(await project.mined(12, 'resume'), /RB1208[^]*runbook skip \S+ pay --reason/);
    await project.mined(2, 'resume', '--removed', 'pay');
    await project.decide('pay', 'skip');
    await project.mined(0, 'resume', '--removed', 'pay');
    assert.deepEqual(await balances(project), [0, bob]);
  });
}

test('with renamed_from, a skip applies to the lost payment of a step that has moved into a group', async (t) => {
  const project = await skippedAfterEdit(t, PAY, `${inGroup(DECLARED)} ${LATER}`, 'g/transfer');
  await project.mined(0, 'resume');
  assert.deepEqual(await balances(project), [0, 1]);
});

test('a failed mark of a renamed group asks before the lost payment is resent', async (t) => {
  const project = await skippedAfterEdit(t, IN_GROUP, `pcall(function() ${IN_GROUP.replace(`'pay'`, `'transfer'`)} end) ${LATER}`, 'transfer');
  await project.decide('transfer', 'failed');
  await project.mined(12, 'resume');
  await project.mined(0, 'resume', '--same', 'transfer=pay');
  assert.deepEqual(await balances(project), [0, 1]);
});

test('a skip of a renamed and moved step asks about each of its lost payments', async (t) => {
  const loop = (name) => `step('${name}', function() each('to', { 7, 5 }, { jobs = 2 }, function(value) pay(alice, value) end) end)`;
  const project = await OpenPayment.create(t, loop('payout'), { count: 2 });
  await project.drop();
  project.recipe(inGroup(loop('payouts')));
  await project.decide('g/payouts', 'skip');
  for (let payment = 0; payment < 2; payment++) {
    await project.decide(/runbook skip \S+ (\S+)/.exec(await project.mined(12, 'resume'))[1], 'skip');
  }
  await project.mined(0, 'resume', '--removed', 'payout');
  assert.equal(await project.paid(), 0);
});

test('a skip of another step asks nothing if the step of the lost payment is still there', async (t) => {
  const project = await skippedAfterEdit(t, PAY, `${LATER} step('notify', function() end) ${PAY}`, 'notify');
  await project.mined(0, 'resume');
  assert.deepEqual(await balances(project), [7, 1]);
});

test('a pending payment whose step and amount have changed is not made in addition', async (t) => {
  const project = await OpenPayment.create(t, PAY);
  project.recipe(`step('wages', function() pay(alice, 9) end)`);
  assert.match(await project.mined(12, 'resume'), /RB1208/);
  assert.equal(await project.paid(), 7);
});

for (const isLost of [false, true]) {
  test(`a ${isLost ? 'lost' : 'pending'} payment is made once after its step and handle have moved into a called recipe`, async (t) => {
    const project = await OpenPayment.create(t, PAY);
    if (isLost) await project.drop();
    project.write('payroll.lua', project.read('r.lua'));
    project.write('r.lua', `run_recipe 'payroll.lua'`);
    assert.match(await project.mined(12, 'resume'), /RB1208[^]*--same payroll\/pay/);
    await project.mined(0, 'resume', '--same', 'payroll/pay');
    assert.equal(await project.paid(), 7);
  });
}

test('a resume with --until does not resend the lost payment of a later step', async (t) => {
  const project = await OpenPayment.create(t, `step('first', function() end) ${PAY}`);
  await project.drop();
  await project.mined(0, 'resume', '--until', 'first');
  assert.equal(await project.paid(), 0);
});
