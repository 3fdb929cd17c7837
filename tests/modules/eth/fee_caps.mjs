// The tests of fee limits that run on both anvil and geth.
import assert from 'node:assert/strict';
import test from 'node:test';

import { ETHER, GWEI, PREVENTS, pay } from './stuck_project.mjs';

const GAS_PRICE = 'gas_price = eth.gwei(2)';
const offers = (project, isEmpty) => project.sent.filter((one) => one.isEmpty === isEmpty).map((one) => one.maxFee);

/**
 * `stuck(t, recipe)` returns a StuckProject whose interrupted run has a pending payment, on a chain that now
 * demands about 50 gwei. `nextBlock(project)` keeps that chain going.
 */
export function testFeeCaps(node, stuck, nextBlock = () => {}) {
  const untilLimited = (project, ...args) => project.until(async (output) => {
    await nextBlock(project);
    return PREVENTS.test(output);
  }, ...args);

  test(`${node}: gas_price caps a payment, and a cancel voids it`, async (t) => {
    const project = await stuck(t, [pay(), `fees = { ${GAS_PRICE} }`]);
    await untilLimited(project, 'resume');
    assert.doesNotMatch(await project.exits(0, 'cancel', '@last', '--timeout', '2m'), /warning/);
    assert.deepEqual(offers(project, false), [2n * GWEI]);
    assert.deepEqual([await project.paid(), await project.nonce()], [0n, 1]);
  });

  test(`${node}: a corrected payment at the same gas_price voids the abandoned one`, async (t) => {
    const project = await stuck(t, [pay(), `fees = { ${GAS_PRICE} }`]);
    project.recipe(pay().replace("'1'", "'2'"), `fees = { ${GAS_PRICE} }`);
    await project.until(async () => await project.nonce() === 1, 'run', 'r.lua', '--fresh');
    assert.equal(await project.paid(), 0n);
    assert.deepEqual(offers(project, false).filter((fee) => fee > 2n * GWEI), []);
  });

  test(`${node}: max_fee caps a payment whose call sets only the tip`, async (t) => {
    const project = await stuck(t, [pay('fees = { max_priority_fee = eth.gwei(1) }'), 'fees = { max_fee = eth.gwei(3) }']);
    await untilLimited(project, 'resume');
    assert.deepEqual(offers(project, false).filter((fee) => fee > 3n * GWEI), []);
    assert.equal(await project.paid(), 0n);
  });

  test(`${node}: gas_price caps a payment whose call sets only the tip, and a cancel voids it`, async (t) => {
    const project = await stuck(t, [pay('fees = { max_priority_fee = eth.gwei(1) }'), 'fees = { gas_price = eth.gwei(3) }']);
    assert.match(project.sent[0].raw, /^0x02/);
    await untilLimited(project, 'resume');
    assert.doesNotMatch(await project.exits(0, 'cancel', '@last', '--timeout', '2m'), /warning/);
    assert.deepEqual(offers(project, false).filter((fee) => fee > 3n * GWEI), []);
    assert.deepEqual([await project.paid(), await project.nonce()], [0n, 1]);
  });

  test(`${node}: below max_fee, a legacy price is raised to the node's suggestion`, async (t) => {
    const project = await stuck(t, [pay(), `fees = { ${GAS_PRICE}, max_fee = eth.gwei(1000) }`]);
    assert.doesNotMatch(await project.exits(0, 'resume', '--timeout', '2m'), /warning/);
    const last = offers(project, false).at(-1);
    assert.ok(last > 40n * GWEI && last < 60n * GWEI, `${last}`);
    assert.deepEqual([await project.paid(), await project.nonce()], [ETHER, 1]);
  });
}
