// A shipped recipe keeps its files when its allocation is lost, and the operator gets them.
import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import { top } from '../../support/project.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { parameters, Project as Crib } from '../../recipes/crib/project.mjs';
import { CLUSTER_WAIT, taskPatch, waitForAllocation } from './nomad.mjs';
import { exits, kill, SECRETS, Site } from './nomad_site.mjs';
import { runIn } from './run_id.mjs';

const ADDRESSES = 'artefacts/deployed_contracts.json';
const NO_RETRY = taskPatch({}, { ReschedulePolicy: { Attempts: 0, Unlimited: false } });

test('crib/01_deploy_contracts is killed after it wrote deployed_contracts.json, and a plain resume finishes it', (t) => Crib.with({}, async (crib) => {
  const read = (directory, names) => names.map((name) => [name, fs.readFileSync(join(directory, name))]);
  const files = Object.fromEntries([
    ...read(join(top, 'tests/support/contracts/artifacts'), ['OCR3Capability.bin', 'KeystoneForwarder.bin']),
    ...read(crib.cwd, ['nodes.txt', 'ocr_config.json']),
  ]);
  const site = await Site.create(t, { files, settings: { secrets: { ...SECRETS, KEYSTONE_ACCOUNT_KEY: SECRETS.PAYER_KEY }, patch: NO_RETRY } });
  fs.cpSync(join(top, 'recipes/crib'), site.alice.path('recipes/crib'), { recursive: true });
  await site.alice.sh('git add .');

  await crib.rpc('evm_setAutomine', false);
  const run = await site.submit('recipes/crib/01_deploy_contracts.lua', ...parameters({
    namespace: 'crib-test', rpc_url: crib.url, node_list: 'nodes.txt',
    ocr3_bytecode_file: 'OCR3Capability.bin', forwarder_bytecode_file: 'KeystoneForwarder.bin',
  }));
  // The file is written after the two deployments. The third transaction sets the configuration, and stays pending.
  for (const count of [1, 2, 3]) {
    await waitUntil(async () => (await crib.transactionCount()) === count, { ...CLUSTER_WAIT, describe: () => `transaction ${count} was not sent` });
    if (count < 3) await crib.rpc('evm_mine');
  }
  assert.ok(kill(await waitForAllocation(run, 0, 'running'), 'task'));
  await waitForAllocation(run, 0, 'failed');
  assert.ok((await site.exits(0, 'files', run)).includes(ADDRESSES));
  await crib.rpc('evm_setAutomine', true);
  await crib.rpc('evm_mine');

  await site.reaches(run, 'submitted');
  assert.ok((await site.exits(0, 'resume', run)).includes(`runbook files ${run} --download`));
  assert.equal(await crib.transactionCount(), 8, 'two contracts, two configurations and four transmitters');

  await exits(0, site.bob, 'files', run, '--download');
  const { ocrContract, forwarderContract, setConfigTxBlock } = JSON.parse(site.bob.read(ADDRESSES));
  for (const address of [ocrContract, forwarderContract]) assert.notEqual(await crib.rpc('eth_getCode', address, 'latest'), '0x');
  assert.equal(setConfigTxBlock, 3);
}));

test("a command's edit of a project file is applied after a gate", async (t) => {
  const site = await Site.create(t, { files: { 'app.yaml': 'shop:1', 'r.lua': `local fs, sh = require 'fs', require('process').sh
    step('set image', function() sh 'sed -i s/shop:1/shop:2/ app.yaml' end)
    gate 'go'
    output { applied = step('apply', function() return fs.read 'app.yaml' end) }` } });
  const run = runIn(await site.exits(10, 'run', 'r.lua', '--on', 'prod'));
  assert.match(await site.exits(0, 'resume', run, '--approve', 'go'), /restored the run's edits of app\.yaml.*applied\W+shop:2/);
});
