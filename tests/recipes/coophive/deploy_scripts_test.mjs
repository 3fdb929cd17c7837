// Deploy scripts that fail or are interrupted, with the real Hardhat and anvil.
import assert from 'node:assert/strict';
import { cpSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import { anvil, freePort } from '../../fakes/coophive/programs.mjs';
import { cache, Project, top } from '../../support/project.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { Installation } from '../upgrade.mjs';

const ADMIN = '0xf39Fd6e51aad88F6F4ce6aB8827279cffFb92266';
const SCRIPT = 'coophive/hardhat/deploy/006_job_creator.ts';
const TRANSACTIONS = 20 + 6; // contracts and tokens

test('deploy scripts', async (t) => {
  const installation = new Installation(t);
  const project = new Project(t, { HARDHAT_DISABLE_TELEMETRY_PROMPT: 'true', PATH: `${installation.bin}:${process.env.PATH}` });
  cpSync(join(top, 'examples/demo/coophive/checkout'), project.path('coophive'), { recursive: true });
  symlinkSync(join(cache, 'hardhat/node_modules'), project.path('coophive/hardhat/node_modules'));
  cpSync(join(top, 'recipes/coophive/lib'), project.path('setup/lib'), { recursive: true });
  project.write('setup/env.lua', "step('write', function() require('fs').write('coophive/.env', require('accounts').of_development()) end)");
  await project.sh('runbook run setup/env.lua');

  const port = await freePort();
  const url = `http://127.0.0.1:${port}`;
  const rpc = async (method, ...params) => {
    const body = JSON.stringify({ jsonrpc: '2.0', id: 1, method, params });
    return (await (await fetch(url, { method: 'POST', headers: { 'content-type': 'application/json' }, body })).json()).result;
  };
  const sent = async (block = 'latest') => Number(await rpc('eth_getTransactionCount', ADMIN, block));
  await project.serve([anvil(), '--port', String(port), '--chain-id', '1337'], ({ stdout }) => stdout.includes('Listening'));
  const boot = `runbook run coophive/boot -p coophive=coophive -p node=running -p rpc_url=${url}`;
  const start = (command) => project.start(...command.split(' '));

  await t.test('a script in which the released version was killed is completed', async () => {
    await rpc('evm_setAutomine', false);
    const killed = start(boot);
    for (const count of [1, 2, 3]) { // the third transaction is the first call of deployPayments
      await waitUntil(async () => (await sent('pending')) === count, { process: killed, seconds: 600, every: 0.2 });
      if (count === 3) await (killed.child.kill('SIGKILL') && killed.ended);
      await rpc('evm_mine');
    }
    await rpc('evm_setAutomine', true);
    installation.installCurrent();
    assert.match(await project.sh(`runbook cancel @last; ${boot} 2>&1`), /finish deployPayments/); // its outcome is unknown
    assert.equal(await sent(), TRANSACTIONS);
  });

  await t.test('a project without the store adopts that deployment', async () => {
    await project.sh(`rm -r .runbook; ${boot}`);
    assert.equal(await sent(), TRANSACTIONS);
  });

  await t.test('an added call that reverts fails the run and its resume, and the hint recovers', async () => {
    const original = project.read(SCRIPT);
    const addCall = (call) => project.write(SCRIPT, original.replace('return true', `await execute('CoopHiveOnChainJobCreator', sender, ${call});\n$&`));
    addCall("'setRequiredDeposit', 5");
    const failed = await start(`${boot} -p redeploy=true`).ended;
    assert.equal(failed.code, 1, failed.output);
    assert.match(failed.output, /why +hardhat deploy failed: .*controller can call this method.{0,20}$/m);
    assert.doesNotMatch(failed.output, /attempt 2/);
    assert.doesNotMatch(failed.output.slice(failed.output.indexOf('RB1212  ')), /node_modules/);
    addCall("'setControllerAddress', solver");
    assert.equal((await start('runbook resume').ended).code, 1);
    assert.doesNotMatch(project.read('coophive/hardhat/deployments/geth/.migrations.json'), /deployJobCreator/);
    const before = await sent();
    await project.sh(/`(runbook cancel .*)`, and .*, run: (.*)/.exec(failed.output).slice(1).join(';'));
    assert.equal(await sent(), before + TRANSACTIONS + 1);
  });
});
