// Proposals through endpoints that lag, prune state or limit logs, and through a service that is busy.
import assert from 'node:assert/strict';

import { RELAYER } from '../../support/safe.mjs';
import { seed } from '../../support/random.mjs';
import { CALL, COUNTER, safeTest } from './project.mjs';

const LOG_LIMIT = 10;
const hex = (number) => `0x${number.toString(16)}`;

/**
 * Hosts the chain with a limit on eth_getLogs. `skip(count)` inserts empty blocks after the newest one by renumbering
 * the later ones, because anvil is slow to mine that many.
 */
async function hostLongChain(project, { isPruned }) {
  const { safe } = project;
  const skips = [];
  const shown = (block) => skips.reduce((sum, { after, count }) => sum + (block > after ? count : 0), block);
  const real = (block) => skips.reduce((rest, { after, count }) => (rest > after ? Math.max(after, rest - count) : rest), block);
  const renumber = (key, value) => (key === 'number' || key === 'blockNumber' ? hex(shown(Number(value))) : value);
  const head = async () => shown(Number(await safe.rpc('eth_blockNumber')));
  const refuse = (message) => ({ error: { code: -32000, message } });
  const endpoint = await project.host({
    kind: 'pruned',
    async intercept({ method, params }, respond) {
      if (method === 'eth_blockNumber') return { result: hex(await head()) };
      if (method === 'eth_getLogs') {
        const [from, to] = [Number(params[0].fromBlock), Number(params[0].toBlock)];
        if (to - from >= LOG_LIMIT) return refuse(`eth_getLogs is limited to a ${LOG_LIMIT} block range`);
        const logs = await safe.rpc(method, { ...params[0], fromBlock: hex(real(from)), toBlock: hex(real(to)) });
        return { result: JSON.parse(JSON.stringify(logs), renumber).filter(({ blockNumber }) => Number(blockNumber) >= from) };
      }
      const position = { eth_getBlockByNumber: 0, eth_call: 1, eth_getCode: 1, eth_getBalance: 1 }[method];
      const block = Number(params[position]);
      if (position === 1 && isPruned && await head() - block > 128) return refuse('missing trie node');
      const answer = Number.isNaN(block) ? await respond() : { result: await safe.rpc(method, ...params.with(position, hex(real(block)))) };
      return JSON.parse(JSON.stringify(answer), renumber);
    },
  });
  async function skip(count) {
    skips.push({ after: Number(await safe.rpc('eth_blockNumber')), count });
    await safe.rpc('anvil_mine', 1);
  }
  /** Resumes the run, and returns its output and the number of its requests. */
  async function resume(...args) {
    const requests = () => endpoint.requests.length + project.service.requests.length;
    const before = requests();
    const output = await project.resume(...args);
    return { output, requests: requests() - before };
  }
  return { skip, resume, endpoint };
}

for (const [outcome, decide, code, message] of [
  ['an execution', (project) => project.execute(), 0, /result/],
  ['a rejection', (project) => project.reject(), 1, /RB1073/],
  ['a replacement', (project) => project.safe.execute({}), 1, /RB1075/],
]) {
  safeTest(`finding ${outcome} after 100,000 blocks takes at most 50 requests if the service answers`, async (project) => {
    const chain = await hostLongChain(project, { isPruned: true });
    project.recipe();
    await project.run(10);
    await chain.skip(50_000);
    await decide(project);
    await chain.skip(50_000);
    const { output, requests } = await chain.resume(code);
    assert.match(output, message);
    assert.ok(requests <= 50, `${requests} requests`);
  });
}

safeTest('an execution that the service has not indexed yet is found in the recent state of a pruned node', async (project, safe, service) => {
  const chain = await hostLongChain(project, { isPruned: true });
  service.isIndexing = false;
  project.recipe();
  await project.run(10);
  await chain.skip(100_000);
  await project.execute();
  const { requests } = await chain.resume(0);
  assert.ok(requests <= 50, `${requests} requests`);
});

safeTest('without the service and old state, the search stops at the execution', async (project, safe, service) => {
  const chain = await hostLongChain(project, { isPruned: true });
  project.recipe();
  await project.run(10);
  await project.execute();
  await chain.skip(100_000);
  service.key = 'revoked';
  const { requests } = await chain.resume(0);
  assert.ok(requests <= 50, `${requests} requests`);
});

safeTest("a file's execution is found by bisection, and reviewed transactions are not searched again", async (project, safe) => {
  const chain = await hostLongChain(project, { isPruned: false });
  project.recipe({ file: 'batch.json' });
  await project.run(10);
  await chain.skip(30_000);
  await safe.execute({});
  await chain.skip(30_000);
  assert.match(await project.resume(10), /do not match batch\.json/);
  chain.endpoint.requests.length = 0;
  await project.resume(10, '--answer', 'change/review 1.outcome=wait');
  assert.ok(!chain.endpoint.requests.some(({ method }) => method === 'eth_getLogs'));
  await chain.skip(50_000);
  await project.executeFile();
  await chain.skip(50_000);
  const { requests } = await chain.resume(0);
  assert.ok(requests <= 50, `${requests} requests`);
});

safeTest('a transaction that the service names wrongly does not decide the proposal', async (project, safe, service) => {
  const { transactionHash } = await safe.execute({});
  await project.run(10);
  const executed = await project.execute();
  service.gateway = () => [200, { count: 1, results: [{ ...safe.attempts[0], nonce: '1', transactionHash }] }];
  project.recipe({ after: 'output { hash = receipt.hash }' });
  assert.match(await project.resume(0), new RegExp(`hash: ${executed.transactionHash}`));
});

safeTest('a wait for 200 confirmations ends on a pruned node', async (project, safe) => {
  await project.host({ kind: 'pruned' });
  project.recipe({ chain: 'confirmations = 200' });
  await project.run(10);
  await project.execute();
  await safe.rpc('anvil_mine', 198);
  assert.match(await project.resume(10), /needs 200 confirmations/);
  await safe.rpc('anvil_mine', 1);
  await project.resume(0);
});

for (const kind of ['balancer', 'early_receipts']) {
  safeTest(`${kind}: each run gets its own execution, and reads the state after it`, async (project, safe, service) => {
    await project.host({ kind, share: 0.5, seed });
    project.recipe({ after: `output { count = bigint(step('read', function() return chain:storage('${COUNTER}', 0) end)) }` });
    for (let count = 1; count <= 4; count += 1) {
      assert.doesNotMatch(await project.run(10), /warning/);
      await project.execute();
      let ended;
      do ended = await project.runbook('resume', '@last');
      while (ended.code === 10);
      assert.equal(ended.code, 0, ended.output);
      assert.match(ended.output, new RegExp(`count: ${count}\\n`));
    }
    assert.equal(service.posts, 4);
  });
}

safeTest('a replica that lacks an execution misleads neither the final check nor the next run', async (project, safe, service) => {
  let lateAnswers = 0;
  let before;
  await project.host({
    kind: 'pruned',
    async intercept({ method, params }, respond) {
      const isLate = lateAnswers > 0;
      if (isLate && method === 'eth_blockNumber') return { result: before.number };
      if (!isLate || method !== 'eth_getBlockByNumber' || Number(params[0]) <= Number(before.number)) return respond();
      lateAnswers -= 1;
      return { result: params[0] === 'latest' ? before : null };
    },
  });
  service.isIndexing = false;
  project.recipe({ after: `gate 'finish'` });
  await project.run(10);
  before = await safe.rpc('eth_getBlockByNumber', 'latest', false);
  await project.execute();
  await project.resume(10);
  lateAnswers = 5;
  assert.doesNotMatch(await project.resume(0, '--approve', 'finish'), /warning/);
  assert.equal(lateAnswers, 0);
  lateAnswers = 5;
  await project.run(10);
  assert.deepEqual([lateAnswers, project.nonces()], [0, [0, 1]]);
});

safeTest('a rate limit delays concurrent proposals for as long as Retry-After says', async (project, safe, service) => {
  const limited = new Set();
  const delays = [];
  let lastRefusal;
  service.gateway = ({ method, url }, body) => {
    const request = `${method} ${url} ${body}`;
    if (limited.has(request)) {
      if (method === 'POST') delays.push(performance.now() - lastRefusal);
      return undefined;
    }
    limited.add(request);
    if (method === 'POST') lastRefusal = performance.now();
    return [429, { message: 'Too Many Requests' }, method === 'POST' && { 'retry-after': '3' }];
  };
  project.recipe({ body: `each('pay', { 1, 2 }, { jobs = 2 }, function(value)
    owners:propose('fee', { 'add(uint256)', { value }, to = '${COUNTER}' })
  end)` });
  await project.run(10);
  assert.deepEqual(project.nonces(), [0, 1]);
  assert.ok(delays.every((delay) => delay > 2900), String(delays));
});

safeTest('after status 503, the proposal is posted again without asking the signer again', async (project, safe, service) => {
  const failures = ['GET', 'POST', 'POST'];
  service.gateway = ({ method }) => (method === failures[0] && failures.shift() ? [503] : undefined);
  service.delegates = [RELAYER];
  const endpoint = await project.host({ kind: 'pruned' });
  project.recipe({ body: `safe.account { chain = eth.chain { url = '${endpoint.url}', account = '${RELAYER}' },
    address = owners.address, service = owners.options.service }:propose('change', ${CALL})` });
  await project.run(10);
  assert.deepEqual([failures, project.nonces()], [[], [0]]);
  assert.equal(endpoint.requests.filter(({ method }) => method.startsWith('eth_signTypedData')).length, 1);
});

safeTest('a quota that is used up is reported at once', async (project, safe, service) => {
  let requests = 0;
  service.gateway = () => {
    requests += 1;
    return [429, {}, { 'retry-after': '1209600' }];
  };
  assert.match(await project.run(1), /RB1072.*monthly quota/);
  assert.equal(requests, 1);
});
