// Warnings of the eth module on the console.
import assert from 'node:assert/strict';
import { dirname } from 'node:path';
import test from 'node:test';

import { anvil } from '../../conformance/systems/eth.mjs';
import { Project } from '../../support/project.mjs';
import { BOB, Chain } from './deployments.mjs';

const newChain = (t) => Chain.start(new Project(t, { PATH: `${dirname(anvil())}:${process.env.PATH}` }));
const PAY = `chain:transfer { to = '${BOB}', value = '6000 ether' }`;

test('a run succeeds with a warning if its node serves another chain at the end', async (t) => {
  const chain = await newChain(t);
  chain.overrides.test_switchChain = () => {
    chain.overrides.eth_chainId = () => '0x5';
    return true;
  };
  const recipe = chain.recipe(`${PAY} and require('jsonrpc').call { url = '${chain.url}', method = 'test_switchChain' }`);
  assert.match(await chain.project.exits(0, 'run', recipe), /warning: .*could not be checked: the node now serves/);
});

test('a plan warns if the balance does not cover all payments', async (t) => {
  const chain = await newChain(t);
  assert.match(await chain.project.exits(0, 'plan', chain.recipe(`{ ${PAY}, ${PAY} }`)), /Warning: it is short of 2,?000/);
});
