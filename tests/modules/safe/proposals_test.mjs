// Proposals across runs, faults of the service and the node, Transaction Builder files, and plans.
import assert from 'node:assert/strict';

import { runbook } from '../../support/project.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { listen } from '../../support/traps.mjs';
import { OWNERS, RELAYER, safeTx, viem } from '../../support/safe.mjs';
import { BATCH, CALL, COUNTER, REVERTING, barrier, safeTest } from './project.mjs';

const ALREADY_EXECUTED = /warning: Safe proposal .* was already executed in transaction 0x/;
const STILL_OPEN = /open request.*Safe proposal 0x\w+ \(nonce 0\) can still execute, unless it was executed/;

/** Puts a proxy in front of the node for new recipes. `change` may delay or replace the body of each request. */
async function interceptNode(project, change) {
  const { url } = project.safe;
  project.safe.url = await listen(project, async (_, request, response) => {
    const headers = { 'content-type': 'application/json' };
    const reply = await fetch(url, { method: 'POST', headers, body: await change(String(request)) });
    response.writeHead(200, headers).end(await reply.text());
  });
}

safeTest('rewind, --rerun, --fresh and cancel warn, and the same calls are adopted', async (project, safe, service) => {
  await project.run(10);
  const first = (await project.lastRun()).run;
  assert.match(await project.expect(0, 'status', '@last'), /add\(7\) to 0x7777.*safeTxHash/);
  assert.match(await project.expect(0, 'rewind', '@last', '--to', 'change/reserve', '--yes'), STILL_OPEN);
  await project.resume(10);
  assert.match(await project.resume(10, '--rerun', 'change'), STILL_OPEN);
  assert.match(await project.run(10, '--fresh', '--answer', `change/duplicate 1.proposal=${first}`), STILL_OPEN);
  assert.match(await project.expect(0, 'cancel', '@last'), STILL_OPEN);
  await project.execute();
  await project.run(10, '--fresh');
  assert.match(await project.resume(0, '--answer', `change/duplicate 1.proposal=${first}`), ALREADY_EXECUTED);
  assert.equal(service.posts, 1);
  await project.run(10, '--fresh');
  assert.deepEqual(project.nonces(), [0, 1]);
});

safeTest('concurrent runs never share a nonce, and one asks about the equal proposal of the other', async (project) => {
  const recipes = Object.entries({ a: CALL, b: CALL, c: BATCH });
  project.recipe({ body: '' });
  await project.run(0); // creates the store
  // Each run has read the project state, and none has written it, when all have asked for the owners.
  const arrive = barrier(recipes.length);
  await interceptNode(project, async (body) => {
    if (body.includes(project.safe.encode('isOwner', RELAYER).slice(0, 10))) await arrive();
    return body;
  });
  for (const [name, calls] of recipes) project.recipe({ name, calls, chain: `request_timeout = '2m'` });
  const outputs = await Promise.all(recipes.map(([name]) => project.expect(10, 'run', `${name}.lua`)));
  assert.deepEqual(project.nonces(), [0, 1]);
  assert.equal(outputs.filter((output) => output.includes('Another run has proposed the same calls')).length, 1);
});

safeTest('equal proposals of one run are never satisfied by one execution', async (project, safe, service) => {
  service.afterPost = (transaction) => safe.execute(transaction);
  project.recipe({ body: `owners:propose('first', ${CALL}) owners:propose('second', ${CALL})` });
  await project.run(0);
  assert.equal(await project.count(), 2);
  service.afterPost = () => {};
  project.recipe({ body: `each('pay', { 'a', 'b' }, { jobs = 2, keep_going = true }, function() owners:propose('fee', ${CALL}) end)` });
  assert.match(await project.run(1), /another step of this run has proposed the same calls/);
  await project.execute();
  await project.resume(1);
  await project.resume(10);
  await project.execute();
  await project.resume(0);
  assert.equal(await project.count(), 4);
});

safeTest('a reservation that was never published is superseded, and a published one is adopted', async (project, safe, service) => {
  const delegate = service.delegates.pop();
  const [, first] = /runbook resume ([\w-]+)/.exec(await project.run(1));
  service.delegates.push(delegate);
  project.recipe({ file: 'recipe.lua/batch.json' });
  await project.run(1, '--fresh');
  const second = (await project.lastRun()).run;
  project.recipe({ file: 'batch.json' });
  assert.match(await project.resume(11), /the code of "change\/reserve" has changed/);
  assert.match(await project.resume(1, '--reuse', 'change/reserve'), /file, nonce or safe_tx_gas has changed/);
  await project.resume(10, '--rerun', 'change');
  assert.equal(JSON.parse(project.read('batch.json')).transactions.length, 1);
  project.recipe();
  assert.match(await project.expect(1, 'resume', first), /RB1072.*superseded/);
  const adopt = ['--answer', `change/duplicate 1.proposal=${second}`];
  assert.match(await project.expect(10, 'resume', first, '--rerun', 'change', ...adopt), /warning: .*batch\.json, so it keeps its delivery/);
  assert.deepEqual(project.nonces(), []);
});

safeTest('an unpublished reservation is not adopted after its nonce was used', async (project, safe, service) => {
  const delegate = service.delegates.pop();
  await project.run(1);
  service.delegates.push(delegate);
  await safe.execute({});
  await project.run(10, '--fresh');
  assert.deepEqual(project.nonces(), [1]);
});

safeTest('changed calls never get the outcome of the earlier ones', async (project) => {
  const mixed = /belong to an earlier proposal.*--rerun change /;
  await project.run(10);
  await project.execute();
  project.recipe({ calls: BATCH, after: `gate 'finish'` });
  assert.match(await project.resume(11), /the code of "change\/reserve", "change\/publish" has changed/);
  assert.match(await project.resume(1, '--reuse', 'change/reserve', '--reuse', 'change/publish'), /the calls have changed.*--rerun change /);
  assert.match(await project.resume(1, '--rerun', 'change/reserve'), mixed);
  await project.resume(10, '--rerun', 'change');
  assert.deepEqual(project.nonces(), [0, 1]);
  await project.execute();
  await project.resume(10);
  project.recipe({ calls: `{ to = '${COUNTER}' }`, after: `gate 'finish'` });
  assert.match(await project.resume(1, '--rerun', 'change/reserve', '--rerun', 'change/publish', '--reuse', 'change/result'), mixed);
  await project.expect(0, 'cancel', '@last');
});

safeTest('the hint names the full path of a nested proposal', async (project, safe) => {
  project.recipe({ body: `each('pay', { 'a' }, function() owners:propose('fee', ${CALL}) end)` });
  await project.run(10);
  await safe.execute({});
  assert.match(await project.resume(1), /--rerun pay\/a\/fee /);
  await project.resume(10, '--rerun', 'pay/a/fee');
  assert.deepEqual(project.nonces(), [0, 1]);
});

safeTest('an executed proposal is not adopted after its wait was skipped or marked', async (project) => {
  await project.run(10);
  for (const [command, ...rest] of [['skip'], ['mark', 'done']]) {
    await project.execute();
    await project.expect(0, command, '@last', 'change/execution', ...rest, '--reason', 'executed');
    assert.doesNotMatch(await project.resume(0), /open request/);
    await project.run(10);
  }
  assert.deepEqual(project.nonces(), [0, 1, 2]);
});

safeTest('a rewound group adopts its own execution', async (project, safe) => {
  project.recipe({ file: 'batch.json', after: `gate 'finish'` });
  await project.run(10);
  await safe.execute(JSON.parse(project.read('batch.json')).transactions[0]);
  await project.resume(10);
  await project.sh('rm batch.json');
  await project.expect(0, 'rewind', '@last', '--to', 'change/reserve', '--yes');
  assert.match(await project.resume(0, '--approve', 'finish'), ALREADY_EXECUTED);
  assert.doesNotMatch(await project.sh('ls'), /batch/);
});

safeTest('a reorganization is noticed for an item that finished earlier, which can propose again', async (project, safe) => {
  project.recipe({ body: `each('pay', { 'a' }, function() owners:propose('fee', ${CALL}) end) gate 'finish'` });
  await project.run(10);
  const snapshot = await safe.rpc('evm_snapshot');
  await project.execute();
  await project.resume(10);
  await safe.rpc('evm_revert', snapshot);
  await safe.execute({});
  assert.match(await project.resume(12, '--approve', 'finish'), /no longer on the chain/);
  assert.match(await project.resume(1, '--rerun', 'pay/a/fee'), /RB1075/);
  await project.resume(10, '--rerun', 'pay/a/fee');
  assert.deepEqual(project.nonces(), [0, 1]);
});

safeTest('a proposal joins the end of the queue, where a run with another store finds it', async (project, safe, service) => {
  for (const nonce of [0, 9, 10]) await service.add(safeTx({ nonce }));
  await service.add(safeTx({ nonce: 50 }), false);
  let acceptPost;
  const session = project.start(runbook, 'run', 'recipe.lua');
  project.defer(() => session.child.kill('SIGKILL'));
  service.beforePost = () => acceptPost ? undefined : new Promise((resolve) => (acceptPost = resolve));
  await waitUntil(() => acceptPost, { process: session });
  await waitUntil(() => /no transaction with nonce 1,/.test(session.output), { seconds: 30, process: session });
  acceptPost();
  assert.match((await session.ended).output.replace(/\s+/g, ' '), /\(nonce 11\); nonce 0 must execute first/);
  assert.match(await project.run(10, '--state', 'other'), /queue already has the same calls.*\(nonce 11\).*origin is runbook/);
  assert.equal(service.posts, 1);
  project.recipe({ calls: BATCH, options: 'nonce = 11' });
  assert.match(await project.run(10, '--fresh'), /has other calls, and may still execute.*only one of the two can execute/);
  assert.equal(project.nonces().at(-1), 11);
});

safeTest('a reservation that was never published leaves no gap in the queue', async (project, safe, service) => {
  const delegate = service.delegates.pop();
  assert.match(await project.run(1), /RB1072.*not an owner or delegate/);
  assert.doesNotMatch(await project.expect(0, 'cancel', '@last'), /open request/);
  service.delegates.push(delegate);
  project.recipe({ calls: BATCH });
  assert.match(await project.run(10), /Using the same nonce/);
  assert.deepEqual(project.nonces(), [0]);
});

safeTest('a resume publishes a refused proposal, and warns that the Safe has too little ether', async (project, safe, service) => {
  const delegate = service.delegates.pop();
  project.recipe({ calls: `{ ${CALL}, { to = '${COUNTER}', value = '2 ether' } }` });
  assert.match(await project.run(1), /was not published/);
  assert.equal(service.posts, 1);
  service.delegates.push(delegate);
  const output = await project.resume(10);
  assert.match(output, /send 2 ether, which is more than the Safe has/);
  assert.match(output, /can still execute.*the owners must execute Safe proposal/);
});

safeTest('an owner signs only with approve = true', async (project, safe, service) => {
  project.env.KEY = OWNERS[0].key;
  assert.match(await project.run(1), /RB1072.*approve = true/);
  assert.equal(service.posts, 0);
  project.recipe({ account: 'approve = true' });
  await project.run(10, '--fresh');
  assert.equal(service.all[0].confirmations.length, 1);
  assert.equal((await project.execute()).status, '0x1');
});

safeTest('a rejected API key is reported and masked', async (project, safe, service) => {
  service.key = 'another-key';
  const output = await project.run(1);
  assert.match(output, /RB1072.*service\.key/);
  assert.ok(!output.includes(project.env.SERVICE_KEY));
  assert.equal(await project.sh(`grep -rl "$SERVICE_KEY" .runbook || :`), '');
});

safeTest('a run that is killed during the request does not post again', async (project, safe, service) => {
  const session = project.start(runbook, 'run', 'recipe.lua');
  service.afterPost = () => session.child.kill('SIGKILL') && session.ended;
  assert.equal((await session.ended).code, null, session.output);
  await project.resume(10);
  assert.equal(service.posts, 1);
});

safeTest('a nonce that is used during the request is reported, and the operator can continue', async (project, safe, service) => {
  service.beforePost = () => safe.execute({});
  assert.match(await project.run(1), /RB1075/);
  await project.expect(0, 'skip', '@last', 'change/result', '--reason', 'checked');
  await project.resume(0);
  assert.equal(service.posts, 1);
});

safeTest('invalid addresses and calls are rejected before anything is proposed', async (project, safe, service) => {
  await safe.execute({});
  for (const [recipe, message] of [
    [{ account: `address = '${COUNTER}'` }, /RB1071.*is not a Safe/],
    [{ calls: `{ 'pause()', to = '${RELAYER}' }` }, /RB1071.*no contract for pause/],
    [{ calls: `{ to = '${COUNTER}', data = '0x123' }` }, /invalid hex data/],
    [{ calls: `{ to = '${COUNTER}', value = -1 }` }, /negative value/],
    [{ calls: `{ 'set(string)', { secret('s', { env = 'SERVICE_KEY' }) }, to = '${COUNTER}' }` }, /cannot contain a secret/],
    [{ calls: `{ to = { address = '${COUNTER}' } }` }, /call 1 has a table as "to"/],
    [{ options: 'nonce = 0' }, /nonce 0 is already used/],
  ]) {
    project.recipe(recipe);
    assert.match(await project.run(1, '--fresh'), message);
  }
  assert.equal(service.posts, 0);
});

safeTest('an execution counts only with its confirmations and its log', async (project, safe) => {
  let isLagging = false;
  project.service.isIndexing = false;
  await interceptNode(project, (body) =>
    (isLagging && body.includes('eth_getLogs') ? body.replace(new RegExp(safe.address, 'i'), COUNTER) : body));
  project.recipe({ chain: 'confirmations = 3' });
  await project.run(10);
  await project.execute();
  await safe.rpc('anvil_mine', 1);
  await project.resume(10);
  await safe.rpc('anvil_mine', 1);
  isLagging = true;
  assert.match(await project.resume(10), /does not return its transactions yet/);
  isLagging = false;
  await project.resume(0);
});

safeTest('a run does not succeed after a reorganization has removed the execution', async (project, safe, service) => {
  project.recipe({ after: `gate 'finish'` });
  await project.run(10);
  const snapshot = await safe.rpc('evm_snapshot');
  await project.execute();
  await project.resume(10);
  await safe.rpc('evm_revert', snapshot);
  assert.match(await project.resume(12, '--approve', 'finish'), /no longer on the chain/);
  await project.execute();
  await project.resume(0);
  assert.equal(service.posts, 1);
});

safeTest('a Builder file has no hash, and is recognized at any nonce and with any MultiSend', async (project, safe) => {
  project.recipe({ calls: BATCH, file: 'out/batch.json' });
  const output = await project.run(10);
  assert.match(output, /can be executed twice/);
  assert.doesNotMatch(output, /hash|(?<!genesis=)0x\w{64}/i);
  const { version, chainId, createdAt, meta, transactions } = JSON.parse(project.read('out/batch.json'));
  assert.deepEqual([version, chainId, typeof createdAt, meta.createdFromSafeAddress], ['1.0', '31337', 'number', safe.address]);
  assert.deepEqual(transactions[1], { to: COUNTER, value: '0', data: '0xabcdef' });
  await safe.execute({});
  const kit = await safe.kit(await safe.installMultiSend('1.3.0'));
  for (let times = 0; times < 2; times += 1) await safe.execute((await kit.createTransaction({ transactions, onlyCalls: true })).data);
  assert.match(await project.resume(0), /was executed 2 times/);
});

safeTest("a Builder file has the checksum that the app's import expects", async (project) => {
  const hashed = (value) => {
    if (Array.isArray(value)) return `[${value.map(hashed)}]`;
    if (value?.constructor !== Object) return JSON.stringify(value);
    const keys = Object.keys(value).sort();
    return ['{', JSON.stringify(keys), ...keys.map((key) => `${hashed(value[key])},`), '}'].join('');
  };
  project.recipe({ body: `owners:propose('zahlung "für" mai', ${BATCH})`, file: 'batch.json' });
  await project.run(10);
  const { meta: { checksum, ...meta }, ...batch } = JSON.parse(project.read('batch.json'));
  assert.match(meta.name, /^zahlung "für" mai /);
  assert.equal(checksum, viem.keccak256(viem.toBytes(hashed({ ...batch, meta: { ...meta, name: null } }))));
});

safeTest('the wait says how to publish a deleted proposal again', async (project, safe, service) => {
  await project.run(10);
  const [hash] = service.transactions.keys();
  service.transactions.clear();
  const [, command] = /deleted from the queue, publish it again: runbook (resume \S+ --rerun change) /.exec(await project.resume(10));
  assert.equal(service.posts, 1);
  await project.expect(10, ...command.split(' '));
  assert.deepEqual([...service.transactions.keys()], [hash]);
});

safeTest('the operator reviews transactions that do not match a Builder file', async (project, safe) => {
  project.recipe({ file: 'batch.json', after: 'output { hash = receipt.hash }' });
  await project.run(10);
  await safe.execute({});
  assert.match(await project.resume(10), /do not match batch\.json/);
  assert.match(await project.resume(10, '--answer', 'change/review 1.outcome=wait'), /execution 2/);
  const { transactionHash } = await safe.execute({ ...JSON.parse(project.read('batch.json')).transactions[0], safeTxGas: 100000 });
  await project.resume(10);
  assert.match(await project.resume(0, '--answer', `change/review 2.outcome=${transactionHash}`), new RegExp(`hash: ${transactionHash}`));
  await project.run(10);
  await safe.execute({});
  assert.match(await project.resume(1, '--answer', 'change/review 1.outcome=rejected'), /RB1073/);
});

safeTest('a plan shows the proposal, and neither publishes nor records it', async (project, safe, service) => {
  const after = `step('later', function() require('fs').write('later', 'x') end)`;
  project.recipe({ after });
  const [, hash] = /add\(7\) to 0x7777.*safeTxHash: (\w+).*later/.exec(await project.expect(0, 'plan', 'recipe.lua'));
  assert.equal(service.posts, 0);
  assert.doesNotMatch(await project.run(10), /adopted/);
  assert.ok(service.transactions.has(hash));
  project.recipe({ calls: `{ to = step('find', function() return require('process').run({ 'true' }).text end) }`, after });
  assert.match(await project.expect(0, 'plan', 'recipe.lua', '--state', 'other'), /later change /);
  project.recipe({ body: `${after} owners:propose('change', { 'pause()', to = '${RELAYER}' })` });
  assert.match(await project.expect(0, 'plan', 'recipe.lua', '--state', 'other'), /pause\(\) to 0x.*has no code.*safeTxHash/);
});

safeTest('plan --fork executes the calls as a Safe that has no ether', async (project, safe, service) => {
  const after = `step('read', function()
    require('fs').write('seen', 'threshold ' .. chain:call { 'getThreshold() returns (uint256)', to = owners.address })
  end)`;
  project.recipe({ calls: `{ ${CALL}, { 'changeThreshold(uint256)', { 3 }, to = owners.address } }`, after });
  assert.match(await project.expect(0, 'plan', 'recipe.lua', '--fork'), /threshold 3/);
  assert.deepEqual([await safe.read('getThreshold'), service.posts], [2n, 0]);
  project.recipe({ calls: `{ to = '${RELAYER}', value = 1 }` });
  assert.match(await project.expect(1, 'plan', 'recipe.lua', '--fork'), /funds/i);
  await safe.rpc('anvil_setCode', COUNTER, REVERTING);
  project.recipe();
  assert.match(await project.expect(1, 'plan', 'recipe.lua', '--fork'), /RB1010/);
});
