// Interrupted deploys of the real hardhat-deploy 2. Run it in a network namespace with only loopback.
import assert from 'node:assert/strict';

import { CALLS, SEND, UNKNOWN, scenario } from './gateway_project.mjs';
import { writeRockethProject } from './rocketh_project.mjs';

const BOTH = `await deploy('A'); await deploy('B');`;

scenario('a pending deployment is saved, in the configured directory', [3], `hardhat.deploy { network = 'n', tags = { 'sale', 'sael' } }`, async (project) => {
  writeRockethProject(project, BOTH, 'records');
  project.fail(/getTransactionReceipt/, 1, 'kill');
  await project.expect(null);
  assert.ok(project.exists('records/n/.pending_transactions.json'));
  await project.expect(0, /no deploy script has the tag "sael"/);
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
