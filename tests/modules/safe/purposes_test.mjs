// Runs that propose the same calls: which of them may share a proposal, and when the operator decides.
import assert from 'node:assert/strict';

import { safeTx, viem } from '../../support/safe.mjs';
import { COUNTER, REVERTING, barrier, safeTest } from './project.mjs';

const ASKS = /Another run has proposed the same calls/;
const answer = (choice, round = 1) => ['--answer', `change/duplicate ${round}.proposal=${choice}`];
const month = (key) => ['--fresh', '--once-for', key];

for (const [delivery, file] of [['the service', undefined], ['a file', 'batch.json']]) {
  const execute = (project) => (file ? project.executeFile() : project.execute());

  safeTest(`${delivery}: February is not paid by January's execution`, async (project) => {
    project.recipe({ file });
    await project.run(10, ...month('2027-01'));
    const january = (await project.lastRun()).run;
    const { transactionHash } = await execute(project);
    assert.match(await project.run(10, ...month('2027-02')),
      new RegExp(`${january} \\(recipe.lua for 2027-01\\).* was executed on \\d{4}-\\S+ in transaction ${transactionHash}`));
    assert.match(await project.resume(10), ASKS);
    assert.equal(project.service.posts, file ? 0 : 1);
    assert.match(await project.resume(10, ...answer('new')), /the owners must execute/);
    await execute(project);
    assert.doesNotMatch(await project.resume(0), /warning/);
    assert.equal(await project.count(), 2);

    assert.doesNotMatch(await project.run(10, ...month('2027-03')), ASKS);
    await project.expect(0, 'cancel', january);
    assert.match(await project.run(0, ...month('2027-01')), new RegExp(`already executed in transaction ${transactionHash}`));
    assert.match(await project.expect(0, 'status', '@last'), /Warnings:? change\/reserve: .* was already executed/);
    assert.deepEqual((await project.lastRun()).warnings.map(({ kind }) => kind), ['safe adoption']);
  });

  safeTest(`${delivery}: two recipes with equal calls need two executions`, async (project, safe, service) => {
    project.recipe({ file });
    project.recipe({ file, name: 'bonus' });
    await project.run(10);
    const pay = (await project.lastRun()).run;
    assert.match(await project.expect(0, 'plan', 'bonus.lua'), /duplicate 1/);
    assert.match(await project.expect(10, 'run', 'bonus.lua'), /\(recipe.lua\).* can still execute/);
    const bonus = (await project.lastRun()).run;
    await project.resume(10, ...answer('new'));
    await (file ? project.executeFile() : safe.execute(service.all[0]));
    await project.expect(0, 'resume', pay);
    assert.match(await project.expect(10, 'resume', bonus), /the owners must execute/);
    await execute(project);
    assert.doesNotMatch(await project.expect(0, 'resume', bonus), /warning/);
    assert.equal(await project.count(), 2);
  });

  safeTest(`${delivery}: a cancelled run's proposal is adopted only after a question`, async (project) => {
    project.recipe({ file });
    await project.run(10);
    const first = (await project.lastRun()).run;
    await project.expect(0, 'cancel', '@last');
    assert.match(await project.run(10), ASKS);
    assert.doesNotMatch(await project.resume(10, ...answer(first)), /warning/);
    await execute(project);
    await project.expect(0, 'cancel', '@last');
    assert.match(await project.run(10), ASKS);
    await project.resume(10, ...answer('new'));
    await execute(project);
    await project.resume(0);
    assert.equal(await project.count(), 2);
  });
}

safeTest('a run with the same --once-for value adopts an open proposal without a question', async (project, safe, service) => {
  await project.run(10, '--once-for', 'may');
  await project.expect(0, 'cancel', '@last');
  assert.doesNotMatch(await project.run(10, ...month('may')), /warning|Another run/);
  await project.execute();
  await project.resume(0);
  assert.equal(service.posts, 1);
});

const OTHER_CALL = `{ 'add(uint256)', { 8 }, to = '${COUNTER}' }`;

safeTest('an open proposal is not adopted after the recipe has queued other calls behind it', async (project) => {
  await project.run(10);
  project.recipe({ calls: OTHER_CALL });
  await project.run(10, '--fresh');
  project.recipe();
  assert.match(await project.run(10, '--fresh'), ASKS);
  await project.resume(10, ...answer('new'));
  assert.deepEqual(project.nonces(), [0, 1, 2]);
});

safeTest("another run's file is replaced only after its execution, or after it was moved away", async (project) => {
  const edit = (calls) => project.recipe({ file: 'batch.json', calls });
  edit();
  await project.run(10);
  const content = project.read('batch.json');
  edit(OTHER_CALL);
  assert.match(await project.run(1, '--fresh'), /RB1072.*batch\.json contains other calls of run/);
  assert.equal(project.read('batch.json'), content);
  await project.sh('mv batch.json first.json');
  assert.match(await project.resume(10), /the owners must execute/);
  edit(OTHER_CALL.replace('8', '9'));
  assert.match(await project.resume(10, '--rerun', 'change'), /the owners must execute/);
  await project.executeFile();
  edit(OTHER_CALL.replace('8', '10'));
  assert.match(await project.run(10, '--fresh'), /the owners must execute/);
});

safeTest('owners who sign after a timeout do not satisfy the next run', async (project) => {
  project.recipe({ options: `timeout = '1ms'` });
  assert.match(await project.run(1, '--once-for', '2027-01', '--cancel-on-failure'), /RB1206/);
  await project.execute();
  assert.match(await project.run(10, '--once-for', '2027-02', '--cancel-on-failure'), ASKS);
});

safeTest('the chosen proposal is adopted although its run has finished since the question', async (project, safe, service) => {
  project.recipe({ name: 'bonus', after: 'output { hash = receipt.hash }' });
  await project.run(10);
  const pay = (await project.lastRun()).run;
  await project.expect(10, 'run', 'bonus.lua');
  const bonus = (await project.lastRun()).run;
  const { transactionHash } = await project.execute();
  await project.expect(0, 'resume', pay);
  assert.match(await project.expect(0, 'resume', bonus, ...answer(pay)), new RegExp(`hash: ${transactionHash}`));
  assert.equal(service.posts, 1);
});

safeTest('a proposal that appears after the question needs its own answer', async (project) => {
  for (const name of ['b', 'c']) project.recipe({ name });
  await project.run(10);
  await project.expect(10, 'run', 'b.lua');
  const b = (await project.lastRun()).run;
  await project.expect(10, 'run', 'c.lua', ...answer('new'));
  assert.match(await project.expect(10, 'resume', b, ...answer('new')), /duplicate 2.*\(c\.lua\)/);
  await project.expect(10, 'resume', b, ...answer('new', 2));
  assert.deepEqual(project.nonces(), [0, 1, 2]);
});

safeTest('of two runs that see one execution of equal files at the same time, only one succeeds', async (project) => {
  const arrive = barrier(2);
  await project.host({
    kind: 'pruned',
    async intercept({ method }, respond) {
      if (method === 'eth_getTransactionReceipt') await arrive();
      return respond();
    },
  });
  const runs = [];
  for (const name of ['a', 'b']) {
    project.recipe({ name, file: 'batch.json', chain: `request_timeout = '2m'` });
    await project.expect(10, 'run', `${name}.lua`, ...name === 'b' ? answer('new') : []);
    runs.push((await project.lastRun()).run);
  }
  await project.executeFile();
  const codes = (await Promise.all(runs.map((run) => project.runbook('resume', run)))).map(({ code }) => code);
  assert.deepEqual([...codes].sort(), [0, 10]);
  await project.executeFile();
  assert.match(await project.expect(0, 'resume', runs[codes.indexOf(10)]), /result 2/);
});

safeTest("a file is not satisfied by the execution of another run's proposal in the service", async (project) => {
  project.recipe({ name: 'bonus', file: 'batch.json' });
  await project.run(10);
  await project.expect(10, 'run', 'bonus.lua', ...answer('new'));
  await project.execute();
  assert.match(await project.resume(10), /the owners must execute/);
  await project.executeFile();
  await project.resume(0);
});

safeTest("a reservation that was never published is not satisfied by another recipe's execution", async (project, safe, service) => {
  const delegate = service.delegates.pop();
  await project.run(1);
  const pay = (await project.lastRun()).run;
  service.delegates.push(delegate);
  project.recipe({ name: 'bonus', options: 'nonce = 0' });
  await project.expect(10, 'run', 'bonus.lua');
  await project.execute();
  await project.resume(0);
  assert.match(await project.expect(1, 'resume', pay), /RB1072.*superseded/);
});

safeTest('the nonce option cannot make two proposals one transaction', async (project) => {
  project.recipe({ name: 'bonus', options: 'nonce = 0' });
  await project.run(10);
  assert.match(await project.expect(1, 'run', 'bonus.lua', ...answer('new')), /the same calls with nonce 0/);
});

const QUEUED = /queue already has the same calls.*Safe proposal (0x\w+) \(nonce 0\) is in the queue/;
const queueCall = (service) => service.add(safeTx({
  to: COUNTER, nonce: 0, data: viem.encodeFunctionData({ abi: viem.parseAbi(['function add(uint256)']), args: [7] }),
}));

safeTest("an owner's equal transaction counts only if the operator chooses it, even after its execution", async (project, safe, service) => {
  await queueCall(service);
  const [, hash] = QUEUED.exec(await project.run(10));
  await project.execute();
  await project.resume(0, ...answer(hash));
  assert.deepEqual([service.posts, await project.count()], [0, 1]);
});

safeTest("an owner's equal transaction does not satisfy a new proposal", async (project, safe, service) => {
  await queueCall(service);
  assert.match(await project.run(10), QUEUED);
  assert.doesNotMatch(await project.resume(10, ...answer('new')), /warning/);
  await safe.execute(service.all[0]);
  await project.resume(10);
  await project.execute();
  await project.resume(0);
  assert.equal(await project.count(), 2);
});

safeTest('the nonce option selects an equal queued transaction without a question', async (project, safe, service) => {
  await queueCall(service);
  project.recipe({ options: 'nonce = 0' });
  assert.doesNotMatch(await project.run(10), /warning|already has/);
  await project.execute();
  await project.resume(0);
  assert.equal(service.posts, 0);
});

safeTest("a new run proposes again after a cancelled run's proposal was rejected or has failed", async (project, safe) => {
  project.recipe({ options: 'safe_tx_gas = 100000' });
  await safe.rpc('anvil_setCode', COUNTER, REVERTING);
  await project.run(10);
  for (const decide of [() => project.reject(), () => project.execute()]) {
    await project.expect(0, 'cancel', '@last');
    await decide();
    assert.match(await project.run(10), /the owners must execute/);
  }
  assert.deepEqual(project.nonces(), [0, 1, 2]);
});
