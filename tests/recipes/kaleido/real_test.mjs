// kaleido/cluster with real Quorum nodes and the real racecourse, on real kubelets. See tests/recipes/README.md.
import assert from 'node:assert/strict';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { test } from 'node:test';

import { runbook } from '../../support/project.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { realProject } from './real_cluster.mjs';

const { RUNBOOK_QUORUM: geth, RUNBOOK_RACECOURSE: racecourse, RUNBOOK_RACECOURSE_NODE: node } = process.env;
assert.ok(process.env.RUNBOOK_TEST_CLUSTER, 'run this test with tests/real/kubelet/cluster.sh, which isolates the nodes');
assert.ok(geth && racecourse && node, 'set RUNBOOK_QUORUM, RUNBOOK_RACECOURSE and RUNBOOK_RACECOURSE_NODE');

const RUN = ['run', 'recipes/kaleido/cluster', '-p', `racecourse=${racecourse}`];

async function killAt(project, step, args) {
  const session = project.start(runbook, ...args);
  await waitUntil(() => new RegExp(`running +${step}`).test(session.output), { process: session, seconds: 900 });
  assert.ok(!session.hasEnded, session.output);
  session.child.kill('SIGKILL');
  await session.ended;
}

async function outputsOf(project, args) {
  const { code, stdout, output } = await project.runbook(...args);
  assert.equal(code, 0, output);
  return Object.fromEntries(stdout.trim().split('\n').map((line) => line.split(': ')));
}

async function latestBlock(number) {
  const body = JSON.stringify({ jsonrpc: '2.0', id: 1, method: 'eth_getBlockByNumber', params: ['latest', false] });
  const headers = { 'content-type': 'application/json' };
  const response = await fetch(`http://10.96.0.${100 + number}:8545`, { method: 'POST', headers, body });
  return (await response.json()).result;
}

/** Logs in, bets and races with the messages that the browser sends. Returns the contract's final state. */
async function play(project, { web, connect_to: url }) {
  const connect = createRequire(join(racecourse, 'server/'))('socket.io-client');
  const [cookie] = (await fetch(web)).headers.get('set-cookie').split(';');
  const options = { extraHeaders: { cookie }, transports: ['websocket'], reconnection: false, forceNew: true, timeout: false };
  const seen = {};

  // racecourse blocks during its requests to the node, and then drops connections. Like a reload of the page, a new
  // connection gets the session's current state.
  async function visit(isDone, action) {
    const socket = connect(web, options).on('action', ({ payload }) => Object.assign(seen, payload));
    if (action) socket.emit('action', action);
    // Either period may pass without success, and the caller then connects again.
    const connecting = AbortSignal.timeout(120_000);
    await waitUntil(() => socket.connected || connecting.aborted, { seconds: Infinity });
    const responding = AbortSignal.timeout(15_000);
    await waitUntil(() => isDone() || responding.aborted);
    socket.close();
    return isDone();
  }
  async function act(type, payload, isDone) {
    await visit(isDone, { type, payload });
    const describe = async () => `${type}: ${await project.sh('kubectl logs deployment/racecourse')}`;
    await waitUntil(() => isDone() || visit(isDone), { seconds: 300, describe });
  }

  await act('LOGIN', { url }, () => seen.sessionData?.contractAddress && seen.contractState);
  const [account] = seen.sessionData.accounts;
  await act('PLACE_BET', { index: 2, amount: 7, account }, () => seen.contractState.bets.length === 1);
  await act('PLAYER_READY_TO_RACE', { account }, () => seen.contractState.raceFinished);
  return seen.contractState;
}

test('after kills and resumes, a login ends in a finished race, and a rerun creates nothing', async (t) => {
  const project = await realProject(t, { geth, node, racecourse });
  await killAt(project, 'wait for the workloads/node-', RUN);
  await killAt(project, 'send a transaction', ['resume']);
  const outputs = await outputsOf(project, ['resume']);
  for (const number of [1, 2, 3, 4, 5]) {
    const block = await latestBlock(number);
    assert.deepEqual([block.number, block.hash, block.transactions.length], ['0x1', outputs.block, 1]);
  }

  const race = await play(project, outputs);
  assert.equal(race.jackpot, '7');
  t.diagnostic(`the winner is ${race.horses[race.winnerHorse].name}`);

  const { hash } = await latestBlock(1);
  assert.equal((await outputsOf(project, RUN)).block, hash);
  assert.equal((await latestBlock(1)).hash, hash);

  const second = await project.runbook('run', 'recipes/kaleido/cluster', '-p', 'manifests=project');
  assert.equal(second.code, 12, second.output);
  assert.match(second.output, /already has the built-in chain/);
  assert.equal(await project.sh("kubectl get pods --output 'jsonpath={..restartCount}'"), '0 0 0 0 0 0');
});
