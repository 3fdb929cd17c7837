// Named deployments and CREATE2, against anvil.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import test from 'node:test';

import { Project } from '../../support/project.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { anvil, rpc, start } from '../../conformance/systems/eth.mjs';
import { sampledTest } from '../../support/share.mjs';
import { ALICE, BOB, Chain, FACTORY, LOOKUP, artifact, deploy, resultOf } from './deployments.mjs';

const newChain = (t) => Chain.start(new Project(t, { PATH: `${dirname(anvil())}:${process.env.PATH}` }));
const REDEPLOY = deploy('redeploy = true', `'two'`);

async function expectContracts(chain, ...results) {
  assert.deepEqual(await chain.contracts(), results.map(({ address }) => address.toLowerCase()));
}

/** Runs r1.lua, whose transaction the node never receives. Returns the signed bytes. */
async function loseDeployment(chain) {
  let lost;
  chain.overrides.eth_sendRawTransaction = (raw) => {
    lost ??= raw;
    return chain.rpc('web3_sha3', raw);
  };
  await chain.fails(deploy(`timeout = '1s'`), /RB1012/);
  return lost;
}

/** Also cancels that run. The node does not receive the cancellation either. */
async function cancelLostDeployment(chain) {
  const raw = await loseDeployment(chain);
  const { output } = await chain.project.runbook('cancel', '@last', '--force');
  assert.match(output, /cancelled/);
  chain.overrides = {};
  return raw;
}

test('a name is reused until its inputs change, and is replaced only on request', async (t) => {
  const chain = await newChain(t);
  const ended = await chain.begin(deploy()).ended;
  assert.match(ended.output, /no deployment named "Vault" is recorded for chain 31337/);
  const first = resultOf(ended);
  assert.match((await chain.begin(deploy()).ended).output, /reusing "Vault" at 0x/);
  const byBob = await chain.begin(deploy('redeploy = true', `label = 'one'`), { sender: BOB }).ended;
  assert.match(byBob.output, /another account deployed/);
  const again = resultOf(byBob);
  assert.deepEqual([first.reused, again.reused, again.hash, again.block], [false, true, first.hash, first.block]);
  assert.deepEqual(Object.keys(again), Object.keys(first));
  assert.match(await chain.fails(deploy('value = 5', `'two'`), /RB1020/), /argument label: one -> two\s+value: 0 -> 5/);
  await chain.fails(deploy().replace(artifact(), artifact('02')), /only the metadata differs/);
  const second = await chain.run(REDEPLOY);
  const found = await chain.run(LOOKUP);
  assert.deepEqual([found.address, found.earlier], [second.address, [first.address]]);
  await expectContracts(chain, first, second);
});

sampledTest('the difference names the libraries and the metadata of a compiled contract', async (t) => {
  const chain = await newChain(t);
  const library = `0x${'7'.repeat(40)}`;
  await chain.rpc('anvil_setCode', library, '0x60206000f3');
  const compiled = readFileSync(new URL('artifacts/hardhat.json', import.meta.url), 'utf8');
  const linked = (address) =>
    `chain:deploy { name = 'Vault', artifact = 'Vault.json', args = { '${BOB}', 8 }, libraries = { Shares = '${address}' } }`;
  chain.project.write('Vault.json', compiled);
  await chain.run(linked(library));
  await chain.fails(linked(BOB), /library contracts\/Vault.sol:Shares: 0x7+ -> 0x7099/);
  chain.project.write('Vault.json', compiled.replaceAll('00081a000a', '00081b000a')); // the version of solc
  await chain.fails(linked(library), /only the metadata differs/);
});

sampledTest('concurrent runs and steps deploy each name once', async (t) => {
  const chain = await newChain(t);
  await chain.rpc('evm_setIntervalMining', 1);
  const names = ['Vault', 'Vault/1', 'Vault'];
  const inParallel = (order) =>
    `parallel('all', { ${order.map((name, i) => `s${i} = function() return ${deploy().replace('Vault', name)} end`)} })`;
  const found = await Promise.all([ALICE, BOB, ALICE].map((sender, i) =>
    chain.run(LOOKUP, { sender, before: inParallel(names.slice(i % 2)) })));
  assert.equal(new Set(found.map(({ address }) => address)).size, 1);
  assert.equal((await chain.contracts()).length, 2);
});

sampledTest('another sender waits for the transaction of a cancelled run, and adopts its contract', async (t) => {
  const chain = await newChain(t);
  const raw = await cancelLostDeployment(chain);
  assert.match(await chain.fails(deploy(`timeout = '1s'`), /RB1022/, { sender: BOB }), /has used nonce 0/);
  await chain.fails(`chain:deployed { 'Vault', patience = '1s' }`, /RB1022/);
  assert.match((await chain.project.runbook('plan', chain.recipe(deploy()))).output, /is pending/);
  await chain.rpc('eth_sendRawTransaction', raw);
  assert.match((await chain.project.runbook('plan', chain.recipe(REDEPLOY))).output, /replacing "Vault"/);
  await expectContracts(chain, await chain.run(deploy(), { sender: BOB }));
});

sampledTest('the same sender voids the transaction of a cancelled run before it deploys', async (t) => {
  const chain = await newChain(t);
  const raw = await cancelLostDeployment(chain);
  const result = await chain.run(deploy('', `'two'`));
  await chain.rpc('eth_sendRawTransaction', raw);
  await expectContracts(chain, result);
});

sampledTest('an equal contract that takes the nonce under another name is not adopted', async (t) => {
  const chain = await newChain(t);
  await cancelLostDeployment(chain);
  const other = await chain.run(deploy().replace('Vault', 'Other'));
  assert.equal(other.nonce, 0);
  await expectContracts(chain, other, await chain.run(deploy()));
});

sampledTest('a deployment that was sped up by hand is adopted', async (t) => {
  const chain = await newChain(t);
  const raw = await cancelLostDeployment(chain);
  const data = `0x${/33600055\w+?0004\w{192}/.exec(raw)[0]}`;
  await chain.rpc('eth_sendTransaction', { from: ALICE, data, gasPrice: '0x1000000000' });
  await expectContracts(chain, await chain.run(deploy(), { sender: BOB }));
});

for (const isMined of [false, true]) {
  sampledTest(`--fresh deploys once if the superseded transaction is ${isMined ? 'mined' : 'lost'}`, async (t) => {
    const chain = await newChain(t);
    const raw = await loseDeployment(chain);
    chain.overrides = {};
    if (isMined) await chain.rpc('eth_sendRawTransaction', raw);
    chain.project.write('r1.lua', chain.project.read(chain.recipe(`{ a = ${deploy()}, b = ${deploy().replace('Vault', 'Other')} }`)));
    const { a, b } = resultOf(await chain.project.runbook('run', 'r1.lua', '--fresh'));
    await expectContracts(chain, a, b);
  });
}

sampledTest('a run that lost its lock while it was suspended does not deploy', async (t) => {
  const chain = await newChain(t);
  const suspended = chain.begin(deploy());
  chain.project.defer(() => suspended.child.kill('SIGKILL'));
  chain.overrides.eth_estimateGas = () => {
    suspended.child.kill('SIGSTOP');
    chain.overrides = {};
    return '0x20000';
  };
  await waitUntil(() => !chain.overrides.eth_estimateGas, { process: suspended });
  const result = await chain.run(deploy(), { sender: BOB });
  suspended.child.kill('SIGCONT');
  assert.match((await suspended.ended).output, /in the meantime/);
  await expectContracts(chain, result);
});

sampledTest('a reverted deployment leaves the name free', async (t) => {
  const chain = await newChain(t);
  await chain.fails(`chain:deploy { name = 'Vault', artifact = { abi = {}, bytecode = '0x60006000fd' }, gas = 99000 }`, /RB1010/);
  assert.equal((await chain.run(LOOKUP)).address, 'none');
  await expectContracts(chain, await chain.run(deploy(), { sender: BOB }));
});

sampledTest('a lagging node or missing code never causes a second deployment', async (t) => {
  const chain = await newChain(t);
  await chain.rpc('evm_mine');
  const first = await chain.run(deploy());
  for (const head of ['0x1', '0x0']) {
    chain.overrides.eth_blockNumber = () => head;
    chain.overrides.eth_getBlockByNumber = (block, full) =>
      Number(block) > Number(head) ? null : chain.rpc('eth_getBlockByNumber', block === 'latest' ? head : block, full);
    if (head === '0x0') chain.overrides.eth_syncing = () => ({ currentBlock: head, highestBlock: '0x2' });
    await chain.fails(deploy(`redeploy = true, patience = '1s'`), /block 2/);
  }
  for (const code of ['0x', '0x01']) {
    chain.overrides = { eth_getCode: () => code };
    assert.match(await chain.fails(REDEPLOY, /RB1021/), /does not have its code/);
  }
  await chain.fails(LOOKUP, /state remove eth\/deployments\/31337\/Vault\/1/);
  chain.overrides = {};
  await expectContracts(chain, await chain.run(LOOKUP));
  await chain.project.runbook('state', 'remove', 'eth/deployments/31337/Vault/1');
  await expectContracts(chain, first, await chain.run(deploy()));
});

sampledTest('a local fork sees live deployments and does not replace them', async (t) => {
  const chain = await newChain(t);
  const live = await chain.run(deploy());
  const fork = await start(chain.project, '--fork-url', chain.url);
  assert.equal((await chain.run(deploy(), fork)).hash, live.hash);
  const rehearsed = await chain.run(REDEPLOY, fork);
  assert.equal((await chain.run(LOOKUP, fork)).address, rehearsed.address);
  assert.equal((await chain.run(deploy().replace('Vault', 'Other'))).address, rehearsed.address);
  const found = await chain.run(LOOKUP);
  assert.deepEqual([found.address, found.earlier], [live.address, []]);
});

sampledTest('a restarted development chain deploys again, unless its state was restored', async (t) => {
  const chain = await newChain(t);
  const restart = () => start(chain.project, '--timestamp', '1700000000');
  const [original, restored, empty] = [await restart(), await restart(), await restart()];
  const first = await chain.run(deploy(), original);
  await rpc(restored.url, 'anvil_loadState', await rpc(original.url, 'anvil_dumpState'));
  assert.equal((await chain.run(deploy(), restored)).hash, first.hash);
  assert.equal((await chain.run(deploy().replace('Vault', 'Other'), empty)).address, first.address);
  const snapshot = await rpc(empty.url, 'evm_snapshot');
  assert.equal((await chain.run(deploy(), empty)).reused, false);
  await rpc(empty.url, 'evm_revert', snapshot);
  assert.equal((await chain.run(deploy('', `'two'`), empty)).reused, false);
  for (const node of [await restart(), await restart()]) { // without an instance ID, like geth --dev
    chain.node = node.url;
    assert.equal((await chain.run(deploy())).reused, false);
  }
});

sampledTest('an unfinished deployment that is resent to a restarted node is not repeated', async (t) => {
  const chain = await newChain(t);
  chain.overrides.hardhat_metadata = () => ({ instanceId: '0x01' });
  await loseDeployment(chain);
  chain.overrides = { hardhat_metadata: () => ({ instanceId: '0x02' }) };
  await expectContracts(chain, await chain.run(deploy()));
  await expectContracts(chain, resultOf(await chain.project.runbook('resume', 'r1.lua')));
  await expectContracts(chain, await chain.run(LOOKUP));
});

sampledTest('salt deploys through the factory, once', async (t) => {
  const chain = await newChain(t);
  const unnamed = deploy(`salt = '0x1'`).replace(`name = 'Vault',`, '');
  const { output } = await chain.project.runbook('plan', chain.recipe(unnamed));
  assert.match(output, /msg.sender is the CREATE2 factory/);
  const first = await chain.run(unnamed);
  assert.ok(output.includes(`expected address ${first.address}`), output);
  assert.equal(BigInt(await chain.rpc('eth_getStorageAt', first.address, '0x0', 'latest')), BigInt(FACTORY));
  assert.equal((await chain.run(deploy(`salt = '0x0001'`))).reused, true);
  await expectContracts(chain, await chain.run(LOOKUP));
  await chain.fails(deploy(`salt = '0x2'`), /salt: 0x0+1 -> 0x0+2/);
  await chain.fails(`chain:deploy { artifact = { abi = {}, bytecode = '0x00' }, salt = '0x1' }`, /returned no bytecode/);
  await chain.rpc('anvil_setCode', FACTORY, '0x');
  await chain.fails(deploy(`salt = '0x2', redeploy = true`), /has no CREATE2 factory/);
});

for (const flags of [[], ['--fork']]) {
  sampledTest(`${['plan', ...flags].join(' ')} shows the new address and records nothing`, async (t) => {
    const chain = await newChain(t);
    const plan = (...recipe) => chain.project.runbook('plan', chain.recipe(...recipe), '--exit-code', ...flags);
    const state = async () => (await chain.project.runbook('state', 'eth/deployments/31337/Vault/2')).code;
    const first = await chain.run(deploy());
    assert.equal((await plan(deploy())).code, 0);
    const changed = await plan(deploy('', `'two'`), { before: `step('pay', function() chain:transfer { to = '${BOB}', value = 1 } end)` });
    assert.equal(changed.code, 1, changed.output);
    assert.match(changed.output, /one -> two/);
    const { output } = await plan(`chain:transfer { to = chain:deployed('Vault').address, value = 1 }`,
      { before: `step('new', function() ${REDEPLOY} end)` });
    assert.notEqual(await state(), 0);
    const second = await chain.run(REDEPLOY);
    assert.equal(await state(), 0);
    assert.ok(output.includes(`ether to ${second.address}`), output);
    await expectContracts(chain, first, second);
  });
}

sampledTest('secret arguments are neither recorded nor shown', async (t) => {
  const chain = await newChain(t);
  chain.project.env.LABEL = 'confidential"label';
  await chain.run(deploy('', 'label'), { before: `local label = secret('label', { env = 'LABEL' })` });
  const output = await chain.fails(deploy(), /arguments: \(secret\)/);
  const state = await chain.project.runbook('state', 'eth/deployments/31337/Vault/1');
  assert.match(state.output, /\(secret\)/);
  assert.doesNotMatch(output + state.output, /confidential/);
});

sampledTest('an existing contract can be registered, and invalid input is rejected', async (t) => {
  const chain = await newChain(t);
  const register = (value) => ({ before: `step('save', function() require('state').put('eth/deployments/31337/Vault/1', ${value}) end)` });
  const unnumbered = register(`{ address = '${FACTORY}' }`).before.replace('Vault/1', 'Vault');
  await chain.fails(deploy(), /Vault has no deployment number/, { before: unnumbered });
  await chain.fails(LOOKUP, /Vault\/1 is invalid/, register('5'));
  assert.equal((await chain.run(LOOKUP, register(`{ address = '${FACTORY.toLowerCase()}' }`))).address, FACTORY);
  await chain.fails(deploy(), /cannot be compared/);
  await chain.fails(deploy(`salt = 'one'`), /1 to 64 hex digits/);
  await chain.fails(deploy().replace('Vault', ''), /1 to 200 printable/);
  for (const name of ['Vault ', '/Vault']) await chain.fails(deploy().replace('Vault', name), /must not start or end/);
  await chain.fails(`chain.deployed 'Vault'`, /deployed must be called with a colon/);
  await chain.fails(REDEPLOY.replace(`name = 'Vault',`, ''), /requires the option "name"/);
  await expectContracts(chain);
});

test('check and the mock chain know names and salts', async (t) => {
  const project = new Project(t);
  const recipe = `local p = recipe { params = { label = param.string {}, redeploy = param.boolean { default = false } } }
    local chain = require('eth').chain { url = 'http://127.0.0.1:1', account = '${ALICE}' }
    local vault = step('deploy', function() return ${deploy(`redeploy = p.redeploy, salt = '0x1'`, 'p.label')} end)
    output { reused = vault.reused, earlier = step('find', function() return #chain:deployed('Vault').earlier end) }`;
  project.write('r.lua', recipe);
  project.write('r_test.lua', `local test = require 'test'
    test('reuses and replaces', function()
      local chain = test.chain { accounts = { ['${ALICE}'] = '1 ether' }, deployments = { Vault = '${BOB}' } }
      local function run(label, redeploy)
        return test.run('r.lua', { calls = { chain }, params = { label = label, redeploy = redeploy } })
      end
      test.equal(run('one', true).outputs, { reused = false, earlier = 1 })
      test.equal(run('one').outputs, { reused = true, earlier = 1 })
      test.equal(run('two', true).outputs, { reused = false, earlier = 2 })
      test.equal(run('one', true).outputs, { reused = true, earlier = 3 })
      test.equal(run('two').error.code, 'RB1020')
    end)
    test('takes plain mocks', function()
      local calls = { ['eth.deploy'] = { reused = true }, ['chain:deployed'] = { earlier = { '${BOB}' } } }
      test.equal(test.run('r.lua', { calls = calls, params = { label = 'one' } }).outputs, { reused = true, earlier = 1 })
    end)`);
  for (const command of [['check', 'r.lua'], ['test', 'r_test.lua']]) {
    const { code, output } = await project.runbook(...command);
    assert.equal(code, 0, output);
  }
  project.write('r.lua', recipe.replace('redeploy = p.', 'redeplo = p.'));
  assert.match((await project.runbook('check', 'r.lua')).output, /did you mean.*redeploy/i);
});

test('only a named deployment and a top-up count as idempotent when a run repeats them', async (t) => {
  const chain = await newChain(t);
  const { project } = chain;
  const world = async () => [await chain.contracts(), await chain.rpc('eth_getTransactionCount', ALICE, 'latest')];
  for (const [expression, isIdempotent] of [
    [deploy(), true],
    [`chain:top_up { to = '0x${'12'.repeat(20)}', target = '1 ether' }`, true],
    [REDEPLOY, false],
    [`chain:deploy { artifact = ${artifact()}, args = { 'one' } }`, false],
  ]) {
    const recipe = chain.recipe(expression);
    project.write(recipe, `${project.read(recipe)}\nstep('check', function() fail 'not ready' end)`);
    await project.exits(1, 'run', recipe);
    const before = await world();
    for (const command of [['resume', '--rerun', 'deploy'], ['resume', '--from', 'deploy', '--yes'], ['run', recipe, '--restart', '--yes']]) {
      const output = await project.exits(1, ...command);
      assert.equal(/already took effect|not idempotent/.test(output), !isIdempotent, output);
    }
    if (isIdempotent) assert.deepEqual(await world(), before);
  }
});
