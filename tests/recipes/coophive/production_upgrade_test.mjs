// Runs of recipes/coophive/production that the released version started are restarted after an upgrade.
// Needs what site.mjs needs, and `tests/real/setup.sh released`.
import { strict as assert } from 'node:assert';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import { anvil } from '../../fakes/coophive/programs.mjs';
import { killCount } from '../../support/share.mjs';
import { Installation, killPoints } from '../upgrade.mjs';
import { Site, call, ethers, names } from './site.mjs';

test('production deploys nothing twice after an upgrade', async (t) => {
  const site = new Site(t);
  const installation = new Installation(t);
  rmSync(join(site.folder, 'recipes'), { recursive: true });
  site.makeName();
  await site.programs.until('Listening on', `${anvil()} --host 127.0.0.1 --chain-id 4242 --port 8545 --accounts 1`);
  await site.startHosts('vm1', 'vm2');
  mkdirSync(join(site.folder, 'keys/coophive'), { recursive: true });
  for (const name of names) {
    const { address, privateKey } = ethers.Wallet.createRandom();
    writeFileSync(join(site.folder, `keys/coophive/${name}.key`), privateKey, { mode: 0o600 });
    await call('anvil_setBalance', address, ethers.toQuantity(ethers.parseEther('5')));
  }

  const args = ['coophive/production', ...site.parameters().split(' ')];
  const options = { cwd: site.folder, env: site.programs.environment };
  const records = join(site.folder, 'checkout/hardhat/deployments/production');
  const sent = async () => Number(await call('eth_getTransactionCount', site.account('admin').address, 'latest'));
  const events = await installation.succeeds(['run', ...args], options);
  for (const killAt of killPoints(t, 'production', events, killCount(2))) {
    // Each trial is a new deployment on the same chain and hosts.
    for (const directory of [records, join(site.folder, '.runbook')]) rmSync(directory, { recursive: true });
    const before = await sent();
    await installation.restartsAfterUpgrade(args, { ...options, killAt });
    const voided = (await sent()) - (before + 20 + 3); // the deployment, and tokens for three accounts
    assert.ok(voided >= 0 && voided <= 3, `a cancel can void only the open payments, not ${voided}`);
    const { address } = JSON.parse(readFileSync(join(records, 'CoopHiveController.json'), 'utf8'));
    assert.equal(site.settings('vm2', 'resource-provider').WEB3_CONTROLLER_ADDRESS, address);
  }
});
