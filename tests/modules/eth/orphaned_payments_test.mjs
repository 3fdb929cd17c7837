// A discarded payment whose step has another path when the recipe runs again.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { OpenPayment } from './open_payment.mjs';

const INVOICE = `local id = step('invoice', function() return uuid() end)`;
const KEYED = `${INVOICE} each('pay', { id }, function() pay(alice, 7) end)`;
const rewind = (project) => project.exits(0, 'rewind', '@last', '--to', 'invoice', '--yes');

test('--rerun adopts a mined payment whose step has a new name', async (t) => {
  const project = await OpenPayment.create(t, `step('payout', function() step('pay ' .. uuid(), function() pay(alice, 7) end) end)`);
  await project.mine();
  await project.mined(0, 'resume', '--rerun', 'payout');
  assert.equal(await project.paid(), 7);
});

test('an item with a new key adopts a payment that is mined after the rewind', async (t) => {
  const project = await OpenPayment.create(t, KEYED);
  await rewind(project);
  await project.mine();
  await project.mined(0, 'resume');
  assert.equal(await project.paid(), 7);
});

test('an item with a new key replaces a pending payment', async (t) => {
  const project = await OpenPayment.create(t, KEYED);
  await rewind(project);
  await project.minedOnceReplaced(0, 'resume');
  assert.deepEqual([await project.paid(), await project.nonce()], [7, 1]);
});

test('concurrent items with new keys adopt one payment each', async (t) => {
  const body = `${INVOICE} local keys = { id .. 'a', id .. 'b', id .. 'c' }
    local jobs = step('jobs', function() return require('fs').exists('all') and 3 or 2 end)
    each('pay', keys, { jobs = jobs }, function() pay(alice, 7) end)`;
  const project = await OpenPayment.create(t, body, { count: 2 });
  await project.mine();
  await rewind(project);
  project.write('all', '');
  await project.mined(0, 'resume');
  assert.equal(await project.paid(), 21);
});

const ON_PURPOSE = {
  'an item': `each('pay', step('keys', keys), function() pay(alice, 7) end)`,
  'a step': `for _, key in ipairs(step('keys', keys)) do step(key, function() pay(alice, 7) end) end`,
};
for (const [name, loop] of Object.entries(ON_PURPOSE)) {
  test(`${name} that now runs first does not suppress an equal payment`, async (t) => {
    const keys = `local function keys() return require('fs').exists('swapped') and { 'b', 'a' } or { 'a', 'b' } end`;
    const project = await OpenPayment.create(t, `${keys} ${loop}`);
    await project.mine();
    project.write('swapped', '');
    await project.mined(0, 'resume', '--from', 'keys', '--yes');
    assert.equal(await project.paid(), 14);
  });
}
