// The recipes of the campaign, and what the chain must show after each. Expected values never come from runbook.
import { join } from 'node:path';

import { top } from '../../../../support/project.mjs';
import { start as startAnvil } from '../../../../conformance/systems/eth.mjs';
import { TransactionService } from '../../../../fakes/safe/service.mjs';
import { DELEGATE, OWNERS, Safe, load, viem } from '../../../../support/safe.mjs';

const [ALICE, BOB] = [DELEGATE, OWNERS[0]];
const ETHER = viem.toHex(10n ** 18n);
const artifact = (name) => join(top, `tests/support/contracts/artifacts/${name}.json`);
const payee = (number) => `0x${String(number).padStart(40, '7')}`;

/** Funds Alice, and returns the first lines of a recipe. `reader` is a handle that sends nothing. */
async function prepare(round, node) {
  const handle = await round.connect(node ?? (await startAnvil(round.project)).url);
  Object.assign(round.project.env, { ALICE: ALICE.key, BOB: BOB.key });
  await fund(round, ALICE);
  return `local eth = require 'eth'
    local url, COUNTER, COIN = '${round.endpoint.url}', '${artifact('Counter')}', '${artifact('Coin')}'
    local alice = eth.chain { ${handle}, key = secret('alice', { env = 'ALICE' }) }
    local bob = eth.chain { ${handle}, key = secret('bob', { env = 'BOB' }) }
    local reader = eth.chain { ${handle} }
    local VALUE = 'value() returns (uint256)'`;
}

async function fund(round, { address }) {
  await round.rpc('anvil_setBalance', address, ETHER);
  await round.rpc('evm_mine');
  await round.endpoint.catchUp();
}

const balanceOf = async (round, address) => Number(await round.rpc('eth_getBalance', address, 'latest'));

/** Returns the value of a Counter, and the number of calls that it has received. */
const counterAt = (round, address) =>
  Promise.all(['0x0', '0x1'].map(async (slot) => Number(await round.rpc('eth_getStorageAt', address, slot, 'latest'))));

/** Two runs in a row pay concurrently from two accounts, and top up the same account: the first at its end, the second at its start. */
async function payments(round) {
  const header = await prepare(round);
  await fund(round, BOB);
  round.kills.aim(12);
  const amounts = [];
  const topUp = `step('top up', function() return alice:top_up { to = '${payee(1)}', target = 5000 } end)`;
  for (const first of [100, 200]) {
    const batch = Array.from({ length: 6 }, (_, index) => first + index);
    amounts.push(...batch);
    const outputs = await round.finish(`${header}
      local payees = { ${batch.map((amount) => `[${amount}] = '${payee(amount)}'`)} }
      ${first === 200 ? topUp : ''}
      local paid = each('pay', { ${batch} }, { jobs = 4 }, function(amount)
        local sender = ({ alice, bob })[amount % 2 + 1]
        local receipt = sender:transfer { to = payees[amount], value = amount }
        return { amount = amount, receipt = receipt, balance = reader:balance(payees[amount]) }
      end)
      ${first === 100 ? topUp : ''}
      output { paid = paid }`);
    if (!outputs) break;
    const paid = Object.values(outputs.paid);
    round.expect('the balances that the run read', paid.map(({ balance }) => balance), batch);
    for (const { amount, receipt } of paid) await round.expectReceipt(`payment ${amount}`, receipt);
  }
  round.expect('transactions', (await round.settle()).length, amounts.length + 1);
  round.expect('payments', await Promise.all(amounts.map((amount) => balanceOf(round, payee(amount)))), amounts);
  round.expect('the balance after two top-ups', await balanceOf(round, payee(1)), 5000);
}

/** Deploys three names, one of them with CREATE2. A second run, with the senders swapped, must reuse them. */
async function deployments(round) {
  const header = await prepare(round);
  await fund(round, BOB);
  round.kills.aim(3);
  const addresses = [];
  for (const senders of ['alice, bob', 'bob, alice']) {
    const outputs = await round.finish(`${header}
      local one, other = ${senders}
      local function deploy(sender, name, value, salt)
        local contract = step('deploy ' .. name, function()
          return sender:deploy { name = name, artifact = COUNTER, args = { value }, salt = salt }
        end)
        return step('read ' .. name, function()
          local read = reader:call { VALUE, to = contract.address }
          return { contract = contract, value = read, found = reader:deployed(name) or {} }
        end)
      end
      output { deployed = { deploy(one, 'A', 1), deploy(other, 'B', 2), deploy(one, 'C', 3, '0x1') } }`, { mayCancel: true });
    if (!outputs) break;
    round.expect('the values that the run read', outputs.deployed.map(({ value }) => value), [1, 2, 3]);
    for (const { contract, found } of outputs.deployed) {
      round.expect('the record of a name', [found.address, found.earlier], [contract.address, []]);
      if (contract.hash) await round.expectReceipt(contract.address, contract);
      if (found.hash) await round.expectReceipt(`the record of ${contract.address}`, found);
    }
    addresses.push(outputs.deployed.map(({ contract }) => contract.address));
  }
  // A cancelled run's transaction may be voided by a transfer to its own sender.
  round.expect('deployments', (await round.settle()).filter(({ from, to }) => from !== to).length, 3);
  round.expect('the addresses of the second run', addresses[1], addresses[0]);
}

/** Each way to read a Counter's value at `to`. */
const READS = [
  'alice:call { VALUE, to = to }',
  'reader:call { VALUE, to = to }',
  'eth.call { VALUE, to = to, url = url }',
  'reader:contract(COUNTER, to):value()',
  'bigint(reader:storage { to, 0 })',
  `reader:batch({ { read = 'call', signature = VALUE, to = to }, { read = 'code', address = to } })[1]`,
];

/** Sends, reads, and sends the difference to a target: a stale read overshoots it. */
async function difference(round) {
  const header = await prepare(round);
  round.kills.aim(7);
  const targets = [100, 200, 300];
  const outputs = await round.finish(`${header}
    local to = step('deploy', function() return alice:deploy { artifact = COUNTER, args = { 0 } } end).address
    local function reach(target, read)
      step('add before ' .. target, function() return alice:send { 'add(uint256)', { 5 }, to = to } end)
      local value = step('read before ' .. target, read)
      step('reach ' .. target, function() return alice:send { 'add(uint256)', { bigint(target) - value }, to = to } end)
      return value
    end
    local values = { ${targets.map((target) => `reach(${target}, function() return ${round.pick(...READS)} end)`)} }
    output { to = to, values = values, nonce = step('read the nonce', function() return reader:nonce(alice.sender) end) }`);
  round.expect('transactions', (await round.settle()).length, 7);
  if (!outputs) return;
  round.expect('the values and the nonce that the run read', [...outputs.values, outputs.nonce], [5, 105, 205, 7]);
  round.expect('the value and the calls of the counter', await counterAt(round, outputs.to), [300, 6]);
}

/** Each transaction is valid only after the previous one: Bob starts without ether and without coins. */
async function dependencies(round) {
  const header = await prepare(round);
  round.kills.aim(4);
  const outputs = await round.finish(`${header}
    local to = step('deploy', function() return alice:deploy { artifact = COIN, args = { 'Coin', 'C', 1000 } } end).address
    step('give coins', function() return alice:contract(COIN, to).send:transfer(bob.sender, 70) end)
    step('estimate', function() return bob:contract(COIN, to).estimate:transfer('${payee(1)}', 70) end)
    step('give ether', function() return alice:transfer { to = bob.sender, value = '0.1 ether' } end)
    step('pass the coins on', function() return bob:contract(COIN, to).send:transfer('${payee(1)}', 70) end)
    output { coins = step('read', function() return reader:contract(COIN, to):balanceOf('${payee(1)}') end) }`);
  round.expect('transactions', (await round.settle()).length, 4);
  if (outputs) round.expect('the coins that the run read', outputs.coins, 70);
}

/** Like `difference`, but a Safe makes the calls. Its owners execute every proposal that they are given, once. */
async function safeWait(round) {
  const { project } = round;
  const safe = await Safe.start(project);
  const service = await TransactionService.start(project, safe);
  service.delegates.push(ALICE.address);
  project.env.SERVICE_KEY = service.key;
  const { contractAddress: counter } = await safe.send({ data: viem.encodeDeployData({ ...load(artifact('Counter')), args: [0] }) });
  const header = await prepare(round, safe.url);
  round.kills.aim(2, ['request', 'receipt']);
  const usesFiles = round.pick(false, false, true);
  const delivery = usesFiles ? `file = 'unused.json'` : `service = { url = '${service.url}', key = secret('key', { env = 'SERVICE_KEY' }) }`;

  const proposals = () => {
    if (!usesFiles) return service.all;
    return ['first.json', 'second.json'].filter((name) => project.exists(name)).map((name) => JSON.parse(project.read(name)).transactions[0]);
  };
  const executions = [];
  const betweenSessions = async () => {
    if (round.pick(true, false, false, false)) return; // the owners are late
    for (const proposal of proposals().slice(executions.length)) executions.push(await safe.execute(proposal));
  };
  const outputs = await round.finish(`${header}
    local to = '${counter}'
    local owners = require('safe').account { chain = alice, address = '${safe.address}', ${delivery} }
    local function add(name, amount)
      local receipt = owners:propose(name, { 'add(uint256)', { amount }, to = to }, { ${usesFiles ? `file = name .. '.json'` : ''} })
      return { receipt = receipt, value = step('read after ' .. name, function() return ${round.pick(...READS)} end) }
    end
    local first = add('first', 5)
    output { added = { first, add('second', bigint(100) - first.value) } }`, { betweenSessions });
  round.expect('proposals', proposals().length, 2);
  round.expect('the value and the calls of the counter', await counterAt(round, counter), [100, 2]);
  if (!outputs) return;
  round.expect('the values that the run read', outputs.added.map(({ value }) => value), [5, 100]);
  round.expect('the executions', outputs.added.map(({ receipt }) => receipt.hash), executions.map(({ transactionHash }) => transactionHash));
  for (const { receipt } of outputs.added) await round.expectReceipt('an execution', receipt);
}

export const SCENARIOS = { payments, deployments, difference, dependencies, safe: safeWait };
