// 01_deploy_contracts through each kind of hosted endpoint, on anvil and fake nodes.
import assert from 'node:assert/strict';
import { cpSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import { KINDS, startHostedEndpoint } from '../../support/hosted_endpoint.mjs';
import { top } from '../../support/paths.mjs';
import { seed } from '../../support/random.mjs';
import { parameters, Project } from './project.mjs';

const LATEST_CONFIG_DETAILS = '0x81ff7048';
/** Two deployments, two configurations and four top-ups. */
const TRANSACTIONS = 8;

async function deployContracts(project, url) {
  await project.run(0, 'run', 'recipes/crib/01_deploy_contracts', '--no-input', ...parameters({
    rpc_url: url, node_list: 'nodes.txt', era: '2024-06',
    ocr3_bytecode_file: 'OCR3Capability.bin', forwarder_bytecode_file: 'KeystoneForwarder.bin',
  }));
  return JSON.parse((await project.run(0, 'status', '--output', 'json')).stdout).outputs;
}

for (const kind of KINDS) {
  test(`01 sends each transaction once, and a later run sends nothing: ${kind}, seed ${seed}`, (t) => Project.with({}, async (project) => {
    cpSync(join(top, 'tests/support/contracts/artifacts'), project.cwd, { recursive: true });
    symlinkSync(join(top, 'recipes'), join(project.cwd, 'recipes'));
    const endpoint = await startHostedEndpoint(project.url, { kind, seed, hidesAnvil: true });
    t.after(endpoint.close);

    const first = await deployContracts(project, endpoint.url);
    assert.equal(await project.transactionCount(), TRANSACTIONS);
    const details = await project.rpc('eth_call', { to: first.ocr3_contract, data: LATEST_CONFIG_DETAILS }, 'latest');
    const [count, block] = details.slice(2).match(/.{64}/g).map((word) => parseInt(word, 16));
    const file = JSON.parse(readFileSync(join(project.cwd, 'artefacts/deployed_contracts.json')));
    assert.deepEqual([count, first.set_config_block, file.setConfigTxBlock].map(Number), [1, block, block]);
    const { nodes } = await project.sideEffects();
    assert.deepEqual(nodes.map(({ balance }) => Number(balance) / 1e18), [0, 0.05, 0.05, 0.05, 0.05]);

    await endpoint.catchUp();
    await project.rpc('anvil_mine', 140);
    const second = await deployContracts(project, endpoint.url);
    assert.deepEqual(second, { ...first, contracts_deployed: 0, configurations_set: 0, transmitters_funded: 0 });
    assert.equal(await project.transactionCount(), TRANSACTIONS);
  }));
}
