// Interrupted deploys, proxies and stale records of the real hardhat-deploy 2. Run it in a network namespace with only loopback.
import assert from 'node:assert/strict';

import { waitUntil } from '../../support/wait.mjs';
import { BOX, CALLS, PAYEE, SEND, UNKNOWN, scenario } from './gateway_project.mjs';
import { writeRockethProject } from './rocketh_project.mjs';

const BOTH = `await deploy('A'); await deploy('B');`;

scenario('a pending deployment is saved, in the configured directory', [3], `hardhat.deploy { network = 'n', tags = { 'sale', 'sael' } }`, async (project) => {
  writeRockethProject(project, BOTH, 'records');
  await project.expect(1, /no deploy script has the tag "sael"/);
  project.recipe(`hardhat.deploy { network = 'n', tags = { 'sale' } }`);
  project.fail(/getTransactionReceipt/, 1, 'kill');
  await project.expect(null);
  assert.ok(project.exists('records/n/.pending_transactions.json'));
  await project.expect(0);
  assert.deepEqual(await project.totals(), { sent: 2, paid: 0 });
});

scenario('a dropped deployment is not awaited forever', [3], `hardhat.deploy { network = 'n', patience = '100ms' }`, async (project) => {
  writeRockethProject(project, BOTH);
  await project.rpc('evm_setAutomine', false);
  project.fail(/getTransactionReceipt/, 1, 'kill');
  await project.expect(null);
  await project.rpc('anvil_dropAllTransactions');
  await project.rpc('evm_setAutomine', true);
  await project.expect(UNKNOWN, /is not mined.*remove it from \.pending_transactions\.json/);
  project.write('deployments/n/.pending_transactions.json', '[]');
  await project.expect(0);
  assert.deepEqual(await project.totals(), { sent: 2, paid: 0 });
});

scenario('a deployment whose hash was lost needs a decision', [3], CALLS.deploy, async (project) => {
  writeRockethProject(project, BOTH);
  project.fail(SEND, 1, 'kill');
  await project.expect(null);
  await project.expect(UNKNOWN, /created 0x/);
});

scenario('a payment is not repeated', [3], CALLS.deploy, async (project) => {
  writeRockethProject(project, `await pay(); failOnce(); ${BOTH}`);
  await project.expect(UNKNOWN, /1 wei to/);
});

scenario('a project without hardhat-deploy is rejected', [3], CALLS.deploy, async (project) => {
  writeRockethProject(project, BOTH);
  project.write('hardhat.config.ts', project.read('hardhat.config.ts').replace('[deploy]', '[]'));
  await project.expect(40, /needs hardhat-deploy 2/);
});

const OWNER = `0x${'5'.repeat(40)}`;
const addressOf = (project, name) => JSON.parse(project.read(`deployments/n/${name}.json`)).address;

/**
 * The implementation's code is this one byte. rocketh reads the last two bytes of `bytecode` as the length of its metadata.
 * Only OWNER can upgrade the proxy, and the project lacks its key.
 */
function writeProxyProject(project, byte) {
  writeRockethProject(project, `const { deployViaProxy } = await import('@rocketh/proxy');
    const box = { ...${BOX}, bytecode: '0x60${byte}60005360016000f30002', deployedBytecode: '0x${byte}' };
    const artifact = (name) => env.deploy(name, { account: 'deployer', artifact: box, args: [] });
    await deployViaProxy(env)('Box', { account: 'deployer', artifact, args: [] }, { owner: '${OWNER}' });`);
}

async function upgradeAsOwner(project, implementation) {
  await project.rpc('anvil_setBalance', OWNER, '0xffffffffffffffff');
  await project.rpc('anvil_impersonateAccount', OWNER);
  const upgradeTo = `0x3659cfe6${implementation.slice(2).padStart(64, '0')}`;
  const hash = await project.rpc('eth_sendTransaction', { from: OWNER, to: addressOf(project, 'Box'), data: upgradeTo });
  assert.equal((await waitUntil(() => project.rpc('eth_getTransactionReceipt', hash))).status, '0x1');
}

scenario('a proxy that its owner has upgraded is accepted only with a saved implementation', [3], CALLS.deploy, async (project) => {
  writeProxyProject(project, '00');
  await project.expect(0);
  writeProxyProject(project, '5b');
  assert.notEqual((await project.start('node_modules/.bin/hardhat', 'deploy', '--network', 'n', '--skip-prompts').ended).code, 0);
  await project.rpc('anvil_setCode', PAYEE, '0xfe');
  await upgradeAsOwner(project, PAYEE);
  await project.expect(1, /Box has different code/);
  await upgradeAsOwner(project, addressOf(project, 'Box_Implementation'));
  await project.expect(0);
  assert.equal(JSON.parse(project.read('deployments/n/Box.json')).deployedBytecode, '0x5b');
  assert.equal((await project.totals()).sent, 3);
});

scenario('stale records are moved aside, and deployed again', [3], `hardhat.deploy { network = 'n', stale = 'remove' }`, async (project) => {
  writeRockethProject(project, `await deploy('A');`);
  await project.expect(0);
  const old = addressOf(project, 'A');
  await project.rpc('anvil_setCode', old, '0x');
  await project.expect(0, /moved the stale deployments/);
  assert.equal(addressOf(project, '.stale-1/A'), old);
  assert.notEqual(addressOf(project, 'A'), old);
});
