// An undo of a run whose payment is still open.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { BOB, OpenPayment } from './open_payment.mjs';

const RECIPE = `finally(function() pay(bob, 5) end)
  step('pay', { undo = function() sh 'touch refunded' end }, function() pay(alice, 7) end)`;

test('an undo voids a dropped payment, which its finally step does not resend', async (t) => {
  const project = await OpenPayment.create(t, RECIPE);
  await project.drop();
  await project.mined(0, 'undo', '@last', '--yes', '--include-failed');
  assert.deepEqual([await project.paid(), await project.paid(BOB)], [0, 5]);
});

test('no undo function is called while the payment can be mined', async (t) => {
  const project = await OpenPayment.create(t, RECIPE);
  assert.match(await project.exits(11, 'undo', '@last', '--yes', '--include-failed'), /--except pay[^]*Next:[^]*runbook undo /);
  assert.ok(!project.exists('refunded'));
  await project.mined(0, 'undo', '@last', '--yes', '--include-failed');
  assert.ok(project.exists('refunded'));
  assert.equal(await project.paid(), 0);
});

test('an undo waits for a payment that is marked done, instead of voiding it', async (t) => {
  const project = await OpenPayment.create(t, RECIPE);
  await project.decide('pay', 'done');
  await project.minedWhen((output) => /still in progress/.test(output), 0, 'undo', '@last', '--yes');
  assert.ok(project.exists('refunded'));
  assert.equal(await project.paid(), 7);
});

test('a skip replaces the mark of a payment that is still open', async (t) => {
  const project = await OpenPayment.create(t, RECIPE);
  await project.decide('pay', 'done');
  await project.decide('pay', 'skip');
  await project.minedOnceReplaced(0, 'resume');
  assert.equal(await project.paid(), 0);
});
