// The check of a run's transactions at its end, when the node no longer answers.
import assert from 'node:assert/strict';
import { dirname } from 'node:path';
import test from 'node:test';

import { anvil } from '../../conformance/systems/eth.mjs';
import { RecipeProject } from '../../support/recipe_project.mjs';
import { ALICE, BOB, Chain } from './deployments.mjs';

/** Pays, and then calls a method after which the node fails until `repair()`. `declared` are that call's options. */
async function paying(t, declared) {
  const project = new RecipeProject(t, { PATH: `${dirname(anvil())}:${process.env.PATH}` });
  const chain = await Chain.start(project);
  chain.overrides.test_stop = () => {
    chain.errors.eth_chainId = () => ({ code: -32005, message: 'rate limit exceeded' });
    return true;
  };
  project.write('r.lua', `local eth = require 'eth'
    local chain = eth.chain { url = '${chain.url}', account = '${ALICE}', patience = '200ms' }
    eth.chain { chain = 'reader', url = '${chain.url}', patience = '200ms' }
    finally(function() require('fs').write('ended', '') end)
    step('pay', function() chain:transfer { to = '${BOB}', value = 7 } end)
    step('last', function() require('jsonrpc').call { url = '${chain.url}', method = 'test_stop', ${declared} } end)`);
  return { project, chain, repair: () => delete chain.errors.eth_chainId };
}

test('the run stays unfinished until its transactions have been checked', async (t) => {
  const { project, chain, repair } = await paying(t, 'reads = true');
  assert.match(await project.run(12), /RB1233 .*chain: the run's transactions could not be checked/);
  assert.ok(!project.exists('ended'));
  assert.match(await project.follow(12), /--may-change chain/);
  repair();
  assert.doesNotMatch(await project.exits(0, 'runbook run r.lua --continue'), /warning/);
  assert.equal(await chain.rpc('eth_getTransactionCount', ALICE, 'latest'), '0x1');
});

test('one printed command finishes the run without the node', async (t) => {
  const { project } = await paying(t, 'reads = true');
  await project.run(12);
  assert.match(await project.exits(0, /runbook resume .*--may-change.*/.exec(project.output)[0]), /warning: .*could not be checked/);
  assert.ok(project.exists('ended'));
});

test('a run succeeds if its last side effect may have stopped a node on this machine', async (t) => {
  const { project } = await paying(t, 'idempotent = true');
  assert.match(await project.run(0), /warning: .*could not be checked/);
});
