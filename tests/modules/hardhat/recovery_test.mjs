// Failures and interruptions of the real Hardhat 2 and 3, hardhat-deploy and Ignition.
import assert from 'node:assert/strict';
import { appendFileSync, cpSync, rmSync } from 'node:fs';

import { top } from '../../support/project.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { CALLS, COMPLETE, PAYEE, SEND, SENDER, UNKNOWN, openZeppelin, scenario } from './gateway_project.mjs';

scenario('a failed script is repeated only if it sent nothing', [2, 3], CALLS.run, async (project) => {
  const { RPC } = project.env;
  project.env.RPC = 'http://127.0.0.1:1';
  await project.expect(1, /RB1054/);
  Object.assign(project.env, { RPC, THROW_AFTER: '0' });
  await project.expect(1, /a typo/);
  project.env.THROW_AFTER = '1';
  await project.expect(UNKNOWN, /nonce went from 0 to 1/);
  await project.expect(UNKNOWN);
  assert.deepEqual(await project.totals(), { sent: 1, paid: 1 });
});

scenario('a killed script reports its transactions', [2], CALLS.run, async (project) => {
  project.fail(SEND, 2, 'kill');
  await project.expect(null);
  await project.expect(UNKNOWN, /nonce went from 0 to 2.*by hand.*call-done.*cancel.*More choices: runbook status/);
  assert.match((await project.runbook('status', '@last')).output, /Only if the work.*\n.* not-done /);
});

scenario('a cancelled deployment reports its transactions', [2], CALLS.ignition_deploy, async (project) => {
  project.fail(SEND, 3, 'kill');
  await project.expect(null);
  for (const command of ['cancel', 'status']) {
    const { output } = await project.runbook(command, '@last');
    assert.match(output, /sent 3 transactions; keep \S*ignition\/deployments\/chain-/);
    assert.doesNotMatch(output, /did not take effect|Nothing is left/);
  }
});

scenario('the transactions of an earlier attempt are still reported', [2], CALLS.ignition_deploy, async (project) => {
  project.fail(/estimateGas/, 2, 'kill');
  await project.expect(null);
  project.fail(/estimateGas/, 1, 'kill');
  await project.expect(null, /sent 1 transaction; keep/);
  assert.match(await project.exits(0, 'cancel', '@last'), /sent 1 transaction; keep/);
});

scenario('a cancelled hardhat-deploy reports its transactions', [2], CALLS.deploy, async (project) => {
  project.fail(/estimateGas/, 2, 'kill');
  await project.expect(null);
  assert.match(await project.exits(0, 'cancel', '@last'), /sent 1 transaction; keep \S*deployments\/n/);
});

scenario('a gateway error is unknown once the script has started', [2, 3], CALLS.run, async (project) => {
  project.intercept = () => 502;
  await project.expect(1, /RB1054/);
  project.fail(SEND, 1, 504, () => {});
  await project.expect(UNKNOWN);
});

scenario('nonces that cannot be read make the failure of a task unknown', [2],
  `hardhat.task('run', { args = { 'pay.js' }, network = 'n' })`, async (project) => {
    project.fail(SEND, 1, { jsonrpc: '2.0', id: 1, error: { code: -32000, message: 'busy' } }, () => (project.intercept = () => 'drop'));
    await project.expect(UNKNOWN, /could not check/);
  });

scenario('without accounts, a failure is unknown unless a repetition is harmless', [2], CALLS.run, async (project) => {
  Object.assign(project.env, { NO_ACCOUNTS: '1', THROW_AFTER: '0' });
  for (const [options, exit] of [['', 1], [`network = 'typo'`, 1], [`network = 'n', idempotent = true`, 1], [`network = 'n'`, UNKNOWN]]) {
    project.recipe(`hardhat.run { 'pay.js', compile = false, ${options} }`);
    const { code, output } = await project.runbook('run', 'r.lua', '--fresh');
    assert.equal(code, exit, output);
  }
});

scenario('a failed script may have selected its own network', [3], CALLS.run, async (project) => {
  project.env.THROW_AFTER = '0';
  for (const [options, exit] of [[`network = 'default'`, 1], ['', UNKNOWN]]) {
    project.recipe(`hardhat.run { 'pay.js', compile = false, ${options} }`);
    const { code, output } = await project.runbook('run', 'r.lua', '--fresh');
    assert.equal(code, exit, output);
  }
});

scenario('a deploy that has paid asks, and continues after the decision', [2], CALLS.deploy, async (project) => {
  project.fail(SEND, 3, 'kill');
  await project.expect(null);
  assert.doesNotMatch(await project.expect(UNKNOWN, /nonce 2, 3 wei to 0x7777/), /on_unknown/);
  project.deployScript('');
  await project.runbook('mark', '@last', 'act', 'not-done', '--reason', 'the payment was removed');
  await project.expect(0);
  assert.deepEqual(await project.totals(), COMPLETE);
});

scenario('a deploy that fails its verification after paying asks', [2], `hardhat.deploy { network = 'n', expect = { 'Typo' } }`,
  (project) => project.expect(UNKNOWN, /3 wei/));

scenario('a payment that the gateway forwards late is noticed', [2], CALLS.deploy, async (project) => {
  let forwardLate;
  project.fail(SEND, 3, 504, (forward) => (forwardLate = forward));
  await project.expect(UNKNOWN, /submitted 0x\w+ \(from \w+, nonce 2,/);
  await forwardLate();
  await project.expect(UNKNOWN, /3 wei/);
  assert.deepEqual(await project.totals(), COMPLETE);
});

scenario('idempotent scripts resume after a call, but not after an unrecorded creation', [2],
  `hardhat.deploy { network = 'n', idempotent = true }`, async (project) => {
    project.deployScript(`if ((await network.provider.send('eth_getBalance', ['${PAYEE}', 'latest'])) === '0x0') {
      await rawTx({ from, to: '${PAYEE}', value: '3' });
    }
    await deploy('Box', { from, contract: box });`);
    for (let kills = 0; kills < 2; kills += 1) {
      project.fail(SEND, 1, 'kill');
      await project.expect(null);
    }
    await project.expect(UNKNOWN, /created 0x\w+ \(nonce 1\)/);
    assert.deepEqual(await project.totals(), { sent: 2, paid: 3 });
  });

scenario('idempotent scripts need not save the implementation of a saved proxy', [2],
  `hardhat.deploy { network = 'n', idempotent = true }`, async (project) => {
    project.deployScript(`if (!require('fs').existsSync('deployments/n/Box.json')) {
      const { contractAddress } = await rawTx({ from, data: box.bytecode });
      const proxy = await deploy('Front', { from, contract: ${openZeppelin('ERC1967Proxy')}, args: [contractAddress, '0x'] });
      await save('Box', { ...box, address: proxy.address });
      throw new Error('a typo');
    }`);
    await project.expect(1, /a typo/);
    await project.expect(0);
    assert.equal((await project.totals()).sent, 2);
  });

scenario('proxies and clones match their implementation, and stale files are kept', [2], CALLS.deploy, async (project) => {
  project.deployScript(`const create = async (name, contract, ...args) => (await deploy(name, { from, contract, args })).address;
    const logic = await create('Logic', box);
    const beacon = await create('Beacon', ${openZeppelin('UpgradeableBeacon')}, logic, from);
    const clone = '0x3d602d80600a3d3981f3363d3d373d3d3d363d73' + logic.slice(2) + '5af43d82803e903d91602b57fd5bf3';
    await save('A', { ...box, address: await create('ByBeacon', ${openZeppelin('BeaconProxy')}, beacon, '0x') });
    await save('B', { ...box, address: await create('BySlot', ${openZeppelin('ERC1967Proxy')}, logic, '0x') });
    await save('C', { ...box, address: await create('Clone', { abi: [], bytecode: clone }) });`);
  await project.expect(0);
  project.write('deployments/n/B.json', project.read('deployments/n/B.json').replace('"0x00"', '"0x01"'));
  assert.doesNotMatch(await project.expect(1, /B has different code/), /remove/);
  project.recipe(`hardhat.deploy { network = 'n', stale = 'remove' }`);
  await project.expect(0, /moved the stale deployments/);
  assert.ok(project.exists('deployments/n/.stale-1/Logic.json'));
});

scenario('an unknown tag is rejected, and a transaction for another signer is reported', [2],
  `hardhat.deploy { network = 'n', tags = { 'sale,sales' } }`, async (project) => {
    project.deployScript(`await deploy('Box', { from, contract: box });
      await catchUnknownSigner(rawTx({ from: '${PAYEE}', to: from }));`);
    await project.expect(1, /RB0306.*no deploy script has the tag "sales".*did you mean sale/);
    assert.equal((await project.totals()).sent, 0);
    project.recipe(`hardhat.deploy { network = 'n', tags = { 'sale' } }`);
    await project.expect(0, /warning: .*another signer/);
    project.recipe(`hardhat.deploy { network = 'n', tags = { 'sales' } }`);
    project.write('deploy/2.js', `if (!process.argv.includes('deploy')) require('./generated-by-compiling');
      module.exports = Object.assign(async () => {}, { tags: ['sales'] });`);
    await project.expect(0);
  });

scenario('Ignition continues after a lost hash, a torn record and the loss of its cache', [2, 3],
  CALLS.ignition_deploy.replace('network', `sender = '${SENDER}', deployment = 'sale', network`), async (project) => {
    project.fail(SEND, 2, 'kill');
    await project.expect(null);
    appendFileSync(project.path('ignition/deployments/sale/journal.jsonl'), '\n{"futureId":"Sa');
    rmSync(project.path('cache'), { recursive: true });
    await project.expect(0, /Sale#Proxy\W+0xe7f1725E7734CE288F8367e1Bb143E90bb3F0512/);
    assert.deepEqual(await project.totals(), COMPLETE);
  });

scenario('Ignition adopts a transaction that was sped up by hand', [2, 3], CALLS.ignition_deploy, async (project) => {
  await project.rpc('evm_setAutomine', false);
  project.fail(/getTransactionByHash/, 1, 'kill');
  await project.expect(null);
  await project.rpc('eth_sendTransaction', { from: SENDER, nonce: '0x0', data: '0x60016000f3', gas: '0x20000', gasPrice: '0x1000000000' });
  await project.rpc('anvil_mine', '0x6');
  await project.rpc('evm_setAutomine', true);
  await project.expect(0);
  assert.deepEqual(await project.totals(), COMPLETE);
});

scenario('a lost transfer is recognized although Hardhat changed its empty data', [3], CALLS.ignition_deploy, async (project) => {
  project.env.DATA = '0x';
  project.fail(SEND, 3, 'kill');
  const { intercept } = project;
  project.intercept = (request, forward) =>
    request.method === 'eth_estimateGas' ? { jsonrpc: '2.0', id: request.id, result: '0x100000' } : intercept(request, forward);
  await project.expect(null);
  await project.expect(0);
  assert.deepEqual(await project.totals(), COMPLETE);
});

scenario('the advice for a transaction that Ignition never sent works', [2, 3], CALLS.ignition_deploy, async (project) => {
  project.fail(SEND, 2, 504, () => {});
  const output = await project.expect(UNKNOWN);
  await project.sh(`node_modules/.bin/${/`npx (.+?)`/.exec(output)[1]}`);
  await project.expect(0);
  assert.deepEqual(await project.totals(), COMPLETE);
});

scenario('a failed deployment asks if its journal is gone', [2], CALLS.ignition_deploy, async (project) => {
  project.fail(SEND, 2, 504);
  await project.expect(1);
  rmSync(project.path('ignition/deployments'), { recursive: true });
  await project.expect(UNKNOWN, /created 0x.*copy that directory from there/);
  assert.deepEqual(await project.totals(), { sent: 2, paid: 0 });
});

for (const [name, directory] of [['deploy', 'deployments'], ['ignition_deploy', 'ignition/deployments']]) {
  scenario(`another checkout does not continue without the records of ${name}`, [2], CALLS[name], async (project) => {
    project.write('r.lua', `${project.read('r.lua')} gate 'go'`);
    const replaceCheckout = () => project.sh(`rm -rf ${directory} .runbook/working-directory`);
    project.env.CI = 'true';
    await project.expect(10);
    await replaceCheckout();
    await project.expect(10, /restored the run's edits of \S*deployments/);
    delete project.env.CI;
    await replaceCheckout();
    await project.expect(12, /RB1225.*deployments\S* is missing/);
  });
}

scenario('a module that is marked as done, but is not in the journal, has no result', [2], CALLS.ignition_deploy, async (project) => {
  await project.expect(0);
  project.write('ignition/modules/Next.js', project.read('ignition/modules/Sale.js').replace("buildModule('Sale'", "buildModule('Next'"));
  project.recipe(`${CALLS.ignition_deploy.replaceAll('Sale', 'Next').replace('network', 'chain_id = 31337, network')}.contracts`);
  await project.sh('cp -a ignition/deployments earlier');
  project.fail(SEND, 2, 'kill');
  await project.expect(null);
  await project.sh('rm -r ignition/deployments; mv earlier ignition/deployments');
  await project.expect(UNKNOWN, /copy that directory from there/);
  await project.exits(0, 'mark', '@last', 'act', 'call-done', '--reason', 'finished');
  await project.expect(1, /the next deploy repeats it.*does not have the whole module.*call-done --result/);
});

scenario('a deploy that is finished by hand returns its contracts, and its question shows the failure', [2], CALLS.deploy, async (project) => {
  project.deployScript(`await deploy('Box', { from, contract: box }); await rawTx({ from, to: '${PAYEE}', value: '3' });
    throw new Error('a typo');`);
  await project.expect(UNKNOWN, /failure .*a typo.*by hand/);
  await project.exits(0, 'mark', '@last', 'act', 'call-done', '--reason', 'finished');
  await project.expect(0, /Box.*0x5FbDB2315678afecb367f032d93F642f64180aa3/);
});

scenario('on a public chain, Ignition does not prompt, and waits for earlier transactions', [2, 3], CALLS.ignition_deploy, async (project) => {
  await project.rpc('evm_setAutomine', false);
  await project.rpc('eth_sendTransaction', { from: SENDER, to: SENDER });
  await project.rpc('evm_mine');
  await project.rpc('anvil_setChainId', 777);
  let wasRejected = false;
  project.intercept = async () => {
    if (wasRejected) await project.rpc('evm_mine');
  };
  const isLogged = async () => (await project.sh('cat .runbook/runs/*/logs/* || :')).includes('interfere');
  await Promise.all([
    project.expect(0, /chain-777/),
    waitUntil(isLogged, { every: 0.3, process: project.session }).then(() => (wasRejected = true)),
  ]);
  assert.deepEqual(await project.totals(), { sent: 4, paid: 3 });
});

scenario('errors name the call and the variable that Ignition needs', [3], CALLS.deploy, async (project) => {
  assert.match((await project.continue()).output, /hardhat\.ignition_deploy/);
  await project.rpc('anvil_setChainId', 777);
  project.recipe(`hardhat.task('ignition', { args = { 'deploy', 'ignition/modules/Sale.js' }, network = 'n' })`);
  await project.expect(1, /RB1057.*HARDHAT_IGNITION_CONFIRM_DEPLOYMENT/);
  project.recipe(`hardhat.ignition_deploy { 'ignition/modules/Sale.js', network = 'n', parameters = { amount = 3 } }`);
  await project.expect(1, /keyed by module ID/);
  project.recipe(`hardhat.ignition_deploy { 'ignition/modules/Sale.js', network = 'n' }`);
  await project.expect(1, /Ignition failed: .*amount/);
});

scenario('compiled artifacts deploy with qualified library names', [3], '', async (project) => {
  cpSync(`${top}/tests/modules/hardhat/project/contracts`, project.path('contracts'), { recursive: true });
  project.write('r.lua', `local chain = require('eth').chain { url = '${project.url}', account = '${SENDER}' }
    step('act', function()
      assert(require('hardhat').compile {}.compiled == 2)
      require('hardhat').run 'pay.js'
      local steps = chain:deploy { artifact = 'artifacts/contracts/Counter.sol/Steps.json' }
      local counter = chain:deploy { artifact = 'artifacts/contracts/Counter.sol/Counter.json', args = { 7 },
        libraries = { ['contracts/Counter.sol:Steps'] = steps.address } }
      chain:send { 'advance()', to = counter.address }
    end)`);
  await project.expect(0);
  assert.deepEqual(await project.totals(), { sent: 3, paid: 0 });
});

scenario('an empty table is an empty list for Ignition', [2],
  `hardhat.ignition_deploy { 'ignition/modules/List.js', network = 'n', parameters = { List = { items = {} } } }`, async (project) => {
    const abi = [{ type: 'constructor', stateMutability: 'nonpayable', inputs: [{ name: 'items', type: 'uint256[]' }] }];
    const artifact = { contractName: 'List', sourceName: 'List.sol', abi, bytecode: '0x60016000f3', linkReferences: {} };
    project.write('ignition/modules/List.js', `module.exports = require('@nomicfoundation/hardhat-ignition/modules').buildModule('List',
      (m) => ({ list: m.contract('List', ${JSON.stringify(artifact)}, [m.getParameter('items')]) }));`);
    await project.expect(0);
    assert.equal((await project.totals()).sent, 1);
  });

const ignite = (options) => `hardhat.ignition_deploy { 'ignition/modules/Sale.js', network = 'n', ${options} }`;

scenario('an Ignition parameter that nothing reads is rejected before any transaction', [2, 3], ignite(''), async (project) => {
  const source = project.read('ignition/modules/Sale.js');
  project.write('ignition/modules/Sale.js', source.replace("m.getParameter('amount')", "m.getParameter('amount', 100n)")
    .replace('return { proxy }', "m.getParameter('unused', 0); return { proxy }"));
  project.write('other.json5', `{ SaleModule: { amount: 3 }, $global: { owner: 1 } } // no module matches`);
  for (const [options, pattern] of [
    ['parameters = { Sale = { amounts = 3 } }', /module Sale does not read the parameter "amounts".*did you mean amount/],
    [`parameters_file = 'other.json5'`, /none of the parameters belongs to a module.*Sale/],
  ]) {
    project.recipe(ignite(options));
    await project.expect(1, pattern);
  }
  assert.equal((await project.totals()).sent, 0);
  project.recipe(ignite(`parameters = { Sale = { unused = 1 }, Other = { cap = 1 }, ['$global'] = { amount = bigint(3), owner = 1 } }`));
  assert.doesNotMatch(await project.expect(0), /warning/);
  assert.deepEqual(await project.totals(), COMPLETE);
});
