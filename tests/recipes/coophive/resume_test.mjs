// The local stack, where the project is CoopHive's Git checkout, so that runbook sees every edit.
import { strict as assert } from 'node:assert';
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import { applying } from '../../support/advice.mjs';
import { Random, seed } from '../../support/random.mjs';
import { killCount } from '../../support/share.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { Machine } from './machine.mjs';

const TRANSACTIONS = 20 + 6; // contracts and tokens; anvil's accounts need no ether

test('resumes in the checkout', async (t) => {
  const machine = await Machine.begin(t);
  const checkout = join(machine.folder, 'site/coophive');
  machine.directory = checkout;
  writeFileSync(join(checkout, '.gitignore'), '.env\nnode_modules\nbin\nartifacts\ncache\n');
  for (const command of ['init', 'add .', '-c user.name=test -c user.email=test@example.com commit -m First']) {
    await machine.ends(`git ${command}`);
  }

  await t.test('install stops for a file that a finished step has used, but not for the one that its hint names', async () => {
    writeFileSync(join(checkout, '.env'), 'export NETWORK=geth\n');
    assert.match(await machine.does('install', '', 1), /add the keys to the file, then runbook resume/);
    appendFileSync(join(checkout, '.env'), `export ADMIN_PRIVATE_KEY=0x${'1'.repeat(64)}\n`);
    assert.match(await machine.ends('runbook resume', 1), /hex digits: FAUCET_PRIVATE_KEY/);
    await machine.ends('runbook cancel @last');
    writeFileSync(join(checkout, '.env'), '');
    await machine.ends([...machine.recipe('install').split(' '), '--until', 'build coophive']);
    appendFileSync(join(checkout, 'go.mod'), '// corrected\n');
    const question = await machine.ends('runbook resume', 11);
    assert.match(question, /go\.mod has changed[^]*--ANSWER 'build coophive'/);
    await machine.ends(['sh', '-c', applying(question)]);
  });

  await t.test('boot continues after DOCKER_HOST and a contract are corrected', async () => {
    await machine.importGethImage();
    const contract = join(checkout, 'hardhat/contracts/ExampleClient.sol');
    const source = readFileSync(contract, 'utf8');
    writeFileSync(contract, `${source}mistake`);
    const failed = await machine.ends(`env DOCKER_HOST=unix://${machine.folder}/no-daemon ${machine.recipe('boot')}`, 1);
    assert.match(await machine.ends(/runbook resume --may-change DOCKER_HOST/.exec(failed)[0], 1), /ParserError/);
    writeFileSync(contract, source);
    await machine.ends('runbook resume');
    assert.equal(await machine.sent(), 6 + TRANSACTIONS);
    await machine.does('stop');
  });

  await t.test('a boot that is killed repeatedly asks nothing, and sends each transaction once', async () => {
    const random = new Random(seed, 'kills');
    const command = machine.recipe('boot', '-p node=anvil --continue');
    const sent = () => machine.sent().catch(() => 0); // anvil may not have started yet
    let kills = 0;
    for (let round = 0; round < killCount(8); round++) {
      // Hardhat prints nothing while it deploys, so a kill follows a number of either steps or transactions.
      const [steps, transactions] = [1 + random.below(8), (await sent()) + 1 + random.below(6)];
      const boot = machine.start(command);
      const isDue = async () =>
        boot.child.exitCode !== null || boot.output.match(/ running /g)?.length > steps || (await sent()) >= transactions;
      await waitUntil(isDue, { seconds: 600, every: 0.1 });
      await machine.kill(boot);
      assert.ok([null, 0].includes(boot.child.exitCode), boot.output);
      if (boot.child.exitCode === 0) break;
      kills++;
    }
    t.diagnostic(`RUNBOOK_SEED=${seed}: ${kills} kills`);
    await machine.ends(command);
    assert.equal(await machine.sent(), TRANSACTIONS);
  });
});
