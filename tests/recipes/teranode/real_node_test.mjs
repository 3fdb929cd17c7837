// The local recipes against the real Teranode. Start it with real_node.sh; see README.md.
import { strict as assert } from 'node:assert';
import { cpSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';

import { top } from '../../support/paths.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { Host } from './host.mjs';
import { Machine } from './machine.mjs';
import { CRASH, checkLogs, clean, height, oneNode, threeNodes, writeLocalSettings } from './scenarios.mjs';
import { spendReward } from './transaction.mjs';

assert(process.env.TERANODE_ISOLATED, 'start this test with real_node.sh, because Teranode may contact public peers');
const images = process.env.RUNBOOK_TERANODE_IMAGES;

function realMachine(t) {
  const machine = new Machine(t);
  rmSync(join(machine.folder, 'program'), { recursive: true });
  symlinkSync(process.env.RUNBOOK_TERANODE, join(machine.folder, 'program'));
  return machine;
}

test('one node starts through a kill, and is removed after a crash', (t) => oneNode(realMachine(t)));

test('a node keeps running after its periodic work, and continues from its data after a stop', async (t) => {
  const machine = realMachine(t);
  const run = (name, words) => machine.ends(machine.recipe(name, words));
  const words = `-p from=./program -p ports=${machine.ports}`;
  await run('binary', words);
  const pids = machine.processes('teranode.run -all=0');
  for (const target of [11, 121]) {
    await sleep(65000); // some services process new blocks only once a minute
    // One at a time, because a request for many blocks may produce fewer.
    for (let blocks = 0; blocks < target; blocks = await height(machine, 'regtest')) {
      assert.match(await machine.ends(machine.start('teranode/regtest/rpc generate 1')), /"error":null/);
    }
  }
  await sleep(65000);
  assert.match(await run('status'), /RUNNING, height 121\n/);
  assert.deepEqual(machine.processes('teranode.run -all=0'), pids);
  await run('stop');
  await run('binary', words);
  assert.equal(await height(machine, 'regtest'), 122);
});

/// Returns the ConfigMap that `environment` generates for a miner on a mock cluster.
async function generatedSettings(machine) {
  const path = join(machine.folder, 'generated.json');
  cpSync(join(top, 'recipes/teranode'), join(machine.folder, 'copy'), { recursive: true });
  writeFileSync(join(machine.folder, 'copy/tests/generate_test.lua'), `
    local fs, json, miners, test = require 'fs', require 'json', require 'miners_for_tests', require 'test'
    test('generate the settings', function()
      local played = miners.cluster()
      test.run('../environment.lua', { calls = played.calls, params = { miners = 1 } })
      fs.write('${path}', json.encode(played.objects()['miner1/configmap/teranode-config'].data))
    end)`);
  await machine.ends(machine.start('runbook test copy/tests/generate_test.lua'));
  return JSON.parse(readFileSync(path, 'utf8'));
}

test("a transaction is mined with a miner's generated Kafka setting, and is lost without it", async (t) => {
  const machine = realMachine(t);
  const generated = await generatedSettings(machine);
  const rpc = async (words) => JSON.parse(await machine.ends(machine.start(`teranode/regtest/rpc ${words}`))).result;
  const asset = (path) => fetch(`http://127.0.0.1:${8090 + machine.ports}/api/v1/${path}`);
  const block = async (hash) => (await asset(`block/${hash}/json`)).json();
  const startWith = async (...keys) => {
    const lines = keys.map((key) => `${key}='${generated[key]}'\n`);
    writeLocalSettings(machine, 'regtest', `grpc_resolver=''\n${lines.join('')}`); // there is no Kubernetes API
    await machine.ends(machine.recipe('binary', `-p from=./program -p ports=${machine.ports}`));
  };
  await startWith('SETTINGS_CONTEXT', 'useLocalValidator');
  while ((await height(machine, 'regtest')) < 101) await rpc('generate 10'); // a reward matures after 100 blocks
  const walletKey = readFileSync(join(machine.folder, 'teranode/regtest/wallet_key'), 'utf8');
  const { id, bytes } = spendReward((await block(await rpc('getblockhash 1'))).coinbase_tx, walletKey);
  const send = async () => {
    const response = await fetch(`http://127.0.0.1:${8833 + machine.ports}/tx`, { method: 'POST', body: bytes });
    assert.equal(await response.text(), 'OK');
  };
  const mineAndCount = async () => (await block((await rpc('generate 1'))[0])).transaction_count;

  await send();
  await sleep(10000);
  assert.deepEqual([await mineAndCount(), (await asset(`tx/${id}/hex`)).status], [1, 404]);

  await startWith('SETTINGS_CONTEXT', 'useLocalValidator', 'kafka_validatortxsConfig');
  await send();
  await waitUntil(async () => (await mineAndCount()) === 2, { seconds: 120, every: 2 });
  assert.equal((await asset(`tx/${id}/hex`)).status, 200);
});

test('three nodes share a block, and a disconnected node is reported', (t) => threeNodes(realMachine(t)));

test('single_node resumes with a corrected setting, runs onboard, and is removed without its database', async (t) => {
  if (!images) return t.skip('RUNBOOK_TERANODE_IMAGES is not set');
  const host = await Host.begin(t);
  const node = 'single-regtest';
  writeLocalSettings(host, node, CRASH);
  await host.killed(host.recipe('single_node', `-p images=${images}`), 'invalid announce address');
  writeLocalSettings(host, node, '');
  await host.does('runbook resume');
  await host.runs('single_node');
  assert.equal(await height(host, node), 1);
  // Teranode's own check of Kafka can time out on a busy machine.
  const status = await waitUntil(() => host.runs('status'), { seconds: 600, every: 0.05, retryOn: Error });
  assert.match(status, /RUNNING, height 1\n( +\w+ +ready\n){10}/);
  await checkLogs(host, node);
  const answers = ['--answer', 'choose the coinbase text.text=Hello from my node', '--approve', 'approve insufficient resources'];
  assert.match(await host.does(['runbook', 'run', `${top}recipes/teranode/onboard.lua`, ...answers]), /Block 3 contains "\/?Hello from my node\/?"/);
  await host.compose(node, 'kill postgres');
  await clean(host, node);
  assert.equal(await host.does('docker ps --all --quiet'), '');
});
