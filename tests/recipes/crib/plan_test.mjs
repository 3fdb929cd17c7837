// Dry runs of 01_deploy_contracts with Chainlink's published contracts, on anvil and fake nodes.
import assert from 'node:assert/strict';
import { cpSync, existsSync, readdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import { cache, top } from '../../support/paths.mjs';
import { DEPLOYER, parameters, Project } from './project.mjs';

const packages = join(top, 'examples/node_modules/@foundry-rs');
const foundry = join(packages, readdirSync(packages).find((name) => name.startsWith('anvil-')), 'bin');
const RECIPE = ['recipes/crib/01_deploy_contracts', ...parameters({
  node_list: 'nodes.txt', era: '2024-06', ocr3_bytecode_file: 'OCR3Capability.bin',
  forwarder_bytecode_file: 'KeystoneForwarder.bin',
})];

async function plan(project, exit, ...options) {
  const { stdout } = await project.run(exit, 'plan', ...RECIPE, '--exit-code', '--output', 'json', ...options);
  const result = JSON.parse(stdout);
  return { ...result, transactions: result.items.filter((item) => item.verdict === 'change' && item.primitive?.startsWith('eth.')) };
}

test('plan predicts 01, then finds nothing to do, then finds a drained transmitter', () =>
  Project.with({ env: { PATH: `${foundry}:${process.env.PATH}` } }, async (project) => {
    cpSync(join(cache, 'keystone_contracts/1.2.0'), project.cwd, { recursive: true });
    symlinkSync(join(top, 'recipes'), join(project.cwd, 'recipes'));
    const file = join(project.cwd, 'artefacts/deployed_contracts.json');
    const before = await project.sideEffects();

    const rehearsed = await plan(project, 4, '--fork');
    assert.deepEqual(rehearsed.transactions.map((call) => call.primitive),
      ['eth.deploy', 'eth.deploy', 'eth.send', 'eth.send', ...Array(4).fill('eth.top_up')], JSON.stringify(rehearsed, null, 1));
    assert.equal(rehearsed.complete, true, JSON.stringify(rehearsed, null, 1));
    assert.equal(rehearsed.assumption, null);
    assert.match(rehearsed.transactions[2].note, /^setConfig\(signers = \[0x.*, f = 1, /);
    assert.match(rehearsed.notes.join(), new RegExp(`${DEPLOYER} would spend 0\\.2\\d+ ether .*8 transactions`));
    assert.match((await plan(project, 4)).notes.join(), /--fork.*would spend about 0\.2/);
    assert.match(rehearsed.transactions[2].text, /^eth.send setConfig, data 0x/);
    const { stdout } = await project.run(0, 'plan', ...RECIPE);
    assert.match(stdout, /^deploy the OCR3 contract$[^]*^set the OCR3 configuration$[^]*^configure the forwarder$[^]*^fund transmitters/m);
    assert.doesNotMatch(stdout, /attempt to /);
    assert.deepEqual(await project.sideEffects(), before);
    assert.equal(await project.rpc('eth_blockNumber'), '0x0');
    assert.equal(existsSync(file), false);

    await project.run(0, 'run', ...RECIPE);
    const { ocrContract, forwarderContract } = JSON.parse(readFileSync(file));
    const expected = rehearsed.transactions.slice(0, 2).map((call) => /expected address (\w+)/.exec(call.note)[1]);
    assert.deepEqual(expected, [ocrContract, forwarderContract]);
    await plan(project, 0);
    await plan(project, 0, '--fork');

    const drained = project.keys[2].EthAddress;
    await project.rpc('anvil_setBalance', drained, '0x0');
    for (const options of [[], ['--fork']]) {
      const { transactions } = await plan(project, 4, ...options);
      assert.deepEqual(transactions.map((call) => call.text), [`eth.top_up ${drained} to 0.05 ether`]);
      assert.match(transactions[0].note, /the balance is 0 ether: sends 0\.05 ether/);
    }
  }));
