// Up to version 0.5.0, a checkout's runs and named deployments could be stored in the home directory. This version continues them.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Chain, deploy } from '../../../modules/eth/deployments.mjs';
import { Project, runbook } from '../../../support/project.mjs';

test('the run resumes in the home directory, and the contract is not deployed again', async (t) => {
  const home = new Project(t);
  const chain = await Chain.start(home);
  const inShop = async (expected, ...argv) => {
    const { code, output } = await home.start('env', '-C', 'shop', ...argv).ended;
    assert.equal(code, expected, output);
    return output;
  };
  await home.exits(0, 'new', 'hello.lua');
  home.write('shop/deploy.lua', `${home.read(chain.recipe(deploy()))}
    step('before', function() require('process').sh 'pwd >>ledger' end)
    gate 'go'
    step('after', function() require('process').sh 'pwd >>ledger' end)`);
  await home.exits(10, 'run', 'shop/deploy.lua');
  await home.sh('git init -q shop');
  const contracts = await chain.contracts();
  assert.equal(contracts.length, 1);

  assert.match(await inShop(0, runbook, 'runs'), /deploy/);
  assert.ok((await inShop(0, runbook, 'resume', '--approve', 'go')).includes(`Project root: ${home.root}\n`));
  assert.deepEqual(home.lines('ledger'), [home.root, home.root]);

  const choice = await inShop(12, runbook, 'run', 'deploy.lua');
  await home.sh(choice.match(/To keep the outer root\.\s+(.*)/)[1]);
  assert.match(await inShop(0, runbook, 'run', 'deploy.lua', '--approve', 'go'), new RegExp(contracts[0], 'i'));
  assert.deepEqual(await chain.contracts(), contracts);
  assert.ok(!home.exists('shop/.runbook'));
});
