// Transactions that are not mined, or not accepted, and what the operator can do about them. On anvil.
import assert from 'node:assert/strict';
import test from 'node:test';

import { start } from '../../conformance/systems/eth.mjs';
import { testFeeCaps } from './fee_caps.mjs';
import { ETHER, GWEI, PAYEE, PREVENTS, SENDER, StuckProject, UNCLEAR, hex, pay, sendData } from './stuck_project.mjs';

const CANNOT_WITHDRAW = /a lower limit cannot withdraw a signed transaction, which can still be mined/;
const cap = (gwei) => `fees = { max_fee = eth.gwei(${gwei}) }`;

const onAnvil = (t, ...flags) => StuckProject.create(t, (project) => start(project, ...flags));

async function setBaseFee(project, gwei) {
  await project.rpc('anvil_setNextBlockBaseFeePerGas', hex(gwei * GWEI));
  await project.rpc('evm_mine');
}

/** Leaves a pending payment that offers 3 gwei, on a chain whose base fee is now 500 gwei. */
async function stuck(t, recipe, ...args) {
  const project = await onAnvil(t, '--no-mining');
  project.recipe(...recipe);
  await project.interrupt(...args);
  assert.equal(project.sent[0].maxFee, 3n * GWEI);
  await setBaseFee(project, 500n);
  await project.rpc('evm_setAutomine', true);
  return project;
}

function assertLaterOffersAtMost(project, most) {
  assert.deepEqual(project.sent.slice(1).map((one) => one.maxFee).filter((fee) => fee > most), []);
}

async function assertPaidOnce(project, amount = ETHER) {
  assert.deepEqual({ paid: await project.paid(), nonce: await project.nonce() }, { paid: amount, nonce: 1 });
}

/** Resumes until the limit prevents a higher fee. A higher fee needs a new block. */
function resumeUntilLimited(project) {
  return project.until(async (output) => {
    await setBaseFee(project, 500n);
    return PREVENTS.test(output);
  }, 'resume');
}

testFeeCaps('anvil', async (t, recipe) => {
  const project = await onAnvil(t, '--no-mining');
  project.recipe(...recipe);
  await project.interrupt();
  await setBaseFee(project, 50n);
  project.intercept = ({ method }, response) => {
    if (method === 'eth_sendRawTransaction' && response.result) project.rpc('evm_mine').catch(() => {});
    return response;
  };
  return project;
}, (project) => setBaseFee(project, 50n));

test('a gas_price below the base fee fails before anything is signed', async (t) => {
  const project = await onAnvil(t);
  await setBaseFee(project, 50n);
  project.recipe(pay(), 'fees = { gas_price = eth.gwei(2) }');
  assert.match(await project.exits(1, 'run', 'r.lua'), /RB1013.*50 gwei.*2 gwei/s);
  assert.deepEqual(project.sent, []);
  project.recipe(pay(), 'fees = { gas_price = eth.gwei(50) }');
  assert.doesNotMatch(await project.exits(0, 'resume'), /warning/);
  await assertPaidOnce(project);
});

test('top_up and contract objects keep the limit of the handle', async (t) => {
  const project = await onAnvil(t);
  await project.rpc('anvil_setCode', PAYEE, '0x00');
  await setBaseFee(project, 50n);
  const tip = '{ fees = { max_priority_fee = 1 } }';
  const contract = `chain:contract({ 'f()' }, '${PAYEE}')`;
  for (const [call, handle] of [
    [`chain:top_up { to = '${PAYEE}', target = 5, fees = { max_priority_fee = 1 } }`, cap(10)],
    [`${contract}:with(${tip}).send:f()`, cap(10)],
    [`${contract}:with(${tip}).send:f()`, 'fees = { gas_price = eth.gwei(10) }'],
    [`${contract}:with({ ${cap(10)} }):with(${tip}).send:f()`, ''],
  ]) {
    project.recipe(`step('pay', function() ${call} end)`, handle);
    assert.match(await project.exits(1, 'run', 'r.lua', '--fresh'), /RB1013/, call);
  }
  assert.deepEqual(project.sent, []);
});

for (const limit of ['max_fee', 'gas_price']) {
  test(`a ${limit} that was added to the handle also applies to a call that sets only the tip`, async (t) => {
    const call = pay('fees = { max_priority_fee = eth.gwei(1) }');
    const project = await stuck(t, [call]);
    project.recipe(call, `fees = { ${limit} = eth.gwei(10) }`);
    await resumeUntilLimited(project);
    assertLaterOffersAtMost(project, 10n * GWEI);
  });
}

test('a resume obeys a fee limit that was added to the handle', async (t) => {
  const project = await stuck(t, [pay()]);
  project.recipe(pay(), cap(10));
  assert.doesNotMatch(await resumeUntilLimited(project), /cannot withdraw|recorded with/);
  assertLaterOffersAtMost(project, 10n * GWEI);
  assert.equal(await project.paid(), 0n);
});

test('a resume uses a fee limit that was raised in the file', async (t) => {
  const project = await stuck(t, [pay(), `${cap(3)}, timeout = '1m'`]);
  project.recipe(pay(), cap(2000));
  await project.exits(0, 'resume');
  await assertPaidOnce(project);
});

test('a resume uses a fee limit that was raised by a parameter', async (t) => {
  const header = `local p = recipe { params = { cap = param.integer { default = 3 } } }`;
  const project = await stuck(t, [pay(), `${cap('p.cap')}, timeout = '1m'`, header]);
  await project.exits(0, 'resume', '-p', 'cap=2000', '--may-change', 'cap');
  await assertPaidOnce(project);
});

test('a limit below a signed transaction is reported, and nothing more is signed', async (t) => {
  const project = await stuck(t, [pay()]);
  project.recipe(pay(), cap(2));
  assert.match(await resumeUntilLimited(project), CANNOT_WITHDRAW);
  assert.equal(project.sent.length, 1);
});

test('the fees of the call itself override those of its handle in a resume too', async (t) => {
  const project = await stuck(t, [pay(cap(3)), cap(2000)]);
  assert.match(await resumeUntilLimited(project), /recorded with this call.*not-done/s);
  assert.equal(project.sent.length, 1);
  project.recipe(pay(cap(1500)), cap(2000));
  await project.exits(0, 'mark', '@last', 'pay', 'not-done', '--reason', 'a higher fee');
  await project.exits(0, 'resume', '--timeout', '1m');
  await assertPaidOnce(project);
});

test('the empty transfer of a cancel obeys the current limit, and is raised with it', async (t) => {
  const header = `local p = recipe { params = { cap = param.integer { default = 2000 } } }`;
  const project = await stuck(t, [pay(), cap('p.cap'), header]);
  const cancel = (gwei) => ['cancel', '@last', '-p', `cap=${gwei}`, '--may-change', 'cap'];
  assert.match(await project.until((output) => PREVENTS.test(output), ...cancel(2)), CANNOT_WITHDRAW);
  assertLaterOffersAtMost(project, 2n * GWEI);
  await project.exits(0, ...cancel(2000));
  await assertPaidOnce(project, 0n);
});

test('a payment that takes over an abandoned nonce obeys the current limit', async (t) => {
  const project = await onAnvil(t, '--no-mining');
  project.recipe(pay(), 'fees = { max_priority_fee = eth.gwei(50) }');
  await project.interrupt();
  await project.exits(0, 'cancel', '@last', '--force');
  await project.rpc('anvil_dropAllTransactions');
  await project.rpc('evm_setAutomine', true);
  project.recipe(pay(), cap(10));
  await project.exits(0, 'run', 'r.lua');
  assertLaterOffersAtMost(project, 10n * GWEI);
  await assertPaidOnce(project);
});

test('if the sender cannot afford a raised fee, the earlier transaction is resent', async (t) => {
  const project = await onAnvil(t, '--no-mining');
  await project.rpc('anvil_setBalance', SENDER, hex(ETHER + 21_000n * 3n * GWEI));
  project.recipe(pay('gas = 21000'), `timeout = '1m'`);
  await project.interrupt();
  const raiseBaseFeeUntil = (condition) => project.until(async (output) => {
    await setBaseFee(project, 500n);
    return condition(output);
  }, 'resume');
  await raiseBaseFeeUntil((output) => /Insufficient funds/.test(output));
  assert.equal(project.sent.length, 2, 'the fee is not raised after a refusal');
  await project.rpc('anvil_dropAllTransactions');
  await setBaseFee(project, 1n);
  await project.rpc('evm_setAutomine', true);
  await project.exits(0, 'resume');
  assert.equal(project.sent.length, 2);
  await assertPaidOnce(project);
});

test('a cancel finds its empty transfer after the node has pruned that state', async (t) => {
  const project = await onAnvil(t, '--no-mining');
  project.recipe(pay(), `patience = '2s'`);
  await project.interrupt();
  await project.until(() => project.sent.some((one) => one.isEmpty), 'cancel', '@last');
  await project.rpc('anvil_mine', hex(20));
  let prunedReads = 0;
  project.intercept = ({ method, params }, response) => {
    if (method !== 'eth_getTransactionCount' || !(Number(params[1]) < 10)) return response;
    prunedReads += 1;
    return { error: { code: -32000, message: `historical state ${'5e'.repeat(32)} is not available` } };
  };
  await project.exits(0, 'cancel', '@last');
  assert.equal(prunedReads, 0);
  await assertPaidOnce(project, 0n);
});

function rejectLowGas(project, error) {
  project.reject = ({ gas }) => gas < 61_000n && error;
}

const FLOOR = { code: -32000, message: 'Transaction requires gas floor of 61000 but got limit of 40000' };

test('a gas limit below the calldata floor, or a code of execution-apis, is a refusal at once', async (t) => {
  const project = await onAnvil(t);
  project.recipe(sendData(40000), `timeout = '20s'`);
  for (const error of [FLOOR, { code: 803, message: 'no' }]) {
    rejectLowGas(project, error);
    assert.match(await project.exits(1, 'run', 'r.lua', '--fresh'), /RB1011/);
  }
});

test('an open transaction below the calldata floor is replaced once its gas is corrected', async (t) => {
  const project = await onAnvil(t);
  project.recipe(sendData(40000), `timeout = '1m'`);
  project.reject = () => UNCLEAR;
  await project.interrupt();
  rejectLowGas(project, FLOOR);
  project.recipe(sendData(70000));
  await project.exits(0, 'resume');
  await assertPaidOnce(project, 7n);
});

test('a refusal that other nodes may not share leaves a resent transaction open', async (t) => {
  const project = await onAnvil(t);
  project.recipe(sendData(40000));
  project.reject = () => UNCLEAR;
  await project.interrupt();
  rejectLowGas(project, { code: -32000, message: 'transaction too large' });
  project.recipe(sendData(70000));
  await project.until((output) => /transaction too large/.test(output), 'resume');
  assert.equal(project.sent.length, 1);
});

test('a value above the balance names the sender, its balance and the amount', async (t) => {
  const project = await onAnvil(t);
  await project.rpc('anvil_setBalance', SENDER, hex(2n * ETHER));
  await project.rpc('anvil_setCode', PAYEE, '0x00');
  project.recipe(`step('pay', function() chain:send { 'deposit()', to = '${PAYEE}', value = eth.ether '5' } end)`);
  const output = await project.exits(1, 'run', 'r.lua');
  assert.match(output, new RegExp(`the sender ${SENDER} has 2 ether, but needs 5 ether plus gas`));
  assert.doesNotMatch(output, /gas = 100000/);

  await project.rpc('anvil_setBalance', SENDER, hex(9n * ETHER));
  await project.rpc('anvil_setCode', PAYEE, '0xfe');
  assert.doesNotMatch(await project.exits(1, 'resume'), /the sender/);
});
