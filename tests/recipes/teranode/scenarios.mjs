// Scenarios that run against both the fake and the real Teranode. The program is in the machine's directory `program`.
import { strict as assert } from 'node:assert';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { top } from '../../support/paths.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { filesWith } from './machine.mjs';

/// A setting with which Teranode exits at each start.
export const CRASH = "p2p_share_private_addresses='true'\n";

const run = (machine, name, words, exit) => machine.ends(machine.recipe(name, words), exit);

/// The run may have finished before the kill arrives. `--continue` then starts another one.
async function startThroughKill(machine, words) {
  await machine.killed(machine.recipe('binary', words), 'the state machine is in');
  await run(machine, 'binary', `${words} --continue`);
}

export function writeLocalSettings(machine, node, text) {
  mkdirSync(join(machine.folder, 'teranode', node), { recursive: true });
  writeFileSync(join(machine.folder, 'teranode', node, 'local.env'), text);
}

export async function height(machine, node) {
  return JSON.parse(await machine.ends(machine.start(`teranode/${node}/rpc getmininginfo`))).result.blocks;
}

export async function clean(machine, node) {
  await machine.ends(machine.start(['runbook', 'run', `${top}recipes/teranode/clean.lua`, '--approve', 'remove the nodes']));
  assert.deepEqual([machine.processes('teranode.run -all=0'), existsSync(join(machine.folder, 'teranode', node))], [[], false]);
}

/// Checks that `logs` shows the logged settings, and that their secrets are neither shown nor stored.
export async function checkLogs(machine, node) {
  const shown = await run(machine, 'logs', '-p service=rpc -p lines=3000');
  assert.match(shown, /rpc_pass\[ENV\]=\(left out\)/);
  const settings = readFileSync(join(machine.folder, 'teranode', node, 'settings.env'), 'utf8');
  for (const key of ['rpc_pass', 'grpc_admin_api_key', 'miner_wallet_private_keys']) {
    const [, value] = new RegExp(`^${key}='(.+)'$`, 'm').exec(settings);
    assert.deepEqual([shown.includes(value), filesWith(join(machine.folder, '.runbook'), value)], [false, []], key);
  }
}

/// One node starts despite a kill. It then crashes at each start, which is reported, and is removed.
export async function oneNode(machine) {
  const words = `-p from=./program -p ports=${machine.ports}`;
  await startThroughKill(machine, words);
  await run(machine, 'binary', words);
  assert.match(await run(machine, 'status'), /RUNNING, height 1\n/);
  assert.match(await machine.ends(machine.start(`ss -Hltn sport = :${8083 + machine.ports}`)), /127\.0\.0\.1:/, 'the block store');
  await checkLogs(machine, 'regtest');
  await machine.ends(machine.start('teranode/regtest/rpc generate 10'));
  assert.equal(await height(machine, 'regtest'), 11);
  await run(machine, 'stop');

  writeLocalSettings(machine, 'regtest', CRASH);
  await machine.killed(machine.recipe('binary', words), 'invalid announce address');
  assert.match(await run(machine, 'status', '', 1), /Last error: .*invalid announce address/);
  await run(machine, 'feedback');
  await machine.ends(machine.start('runbook cancel teranode/binary'));
  await clean(machine, 'regtest');
}

/// A block reaches three nodes despite a kill. A node that is then disconnected is reported.
export async function threeNodes(machine) {
  const words = `-p from=./program -p ports=${machine.ports} -p nodes=3`;
  const heights = () => Promise.all([1, 2, 3].map((number) => height(machine, `regtest${number}`)));
  await startThroughKill(machine, words);
  await run(machine, 'binary', words);
  await run(machine, 'status');
  assert.deepEqual(await heights(), [1, 1, 1]);

  // The node forgets its peers, and listens on a port that they do not know.
  const cache = join(machine.folder, 'teranode/regtest3');
  const alone = `p2p_bootstrap_peers=none\np2p_static_peers=\np2p_advertise_addresses=\np2p_peer_cache_dir='${cache}'\n`;
  writeLocalSettings(machine, 'regtest3', alone);
  await machine.ends(machine.start(['runbook', 'run', `${top}recipes/teranode/binary.lua`, ...words.split(' '), '--until', 'regtest2 has the same chain', '--allow-unknown-step']));
  const failed = await machine.ends(machine.start('runbook resume -p patience=10s'), 1);
  assert.match(failed, /regtest3 \(height 1\) does not have the newest block of regtest1 \(height 2\)/);
  assert.match(await run(machine, 'status', '', 1), /regtest3 is (not connected to the other nodes|stuck at height 1)/);
  assert.deepEqual(await heights(), [2, 2, 1]);

  // A node that restarts alone still lists the peers of its earlier start.
  await machine.ends(machine.start('runbook cancel teranode/binary'));
  for (const node of ['regtest1', 'regtest3']) await run(machine, 'stop', `-p node=${node}`);
  const [pid] = machine.processes('teranode.run -all=0');
  process.kill(Number(pid));
  await waitUntil(() => machine.processes('teranode.run -all=0').some((other) => other !== pid), { seconds: 600, every: 0.05 });
  const report = await waitUntil(async () => {
    const status = machine.recipe('status', '-p node=regtest2');
    await status.ended;
    return /RUNNING, height 2\n( +\w+ +ready\n){10}/.test(status.output) && status.output;
  }, { seconds: 600, every: 0.05 });
  assert.match(await machine.ends(machine.start('teranode/regtest2/rpc getpeerinfo')), /"peerid"/);
  assert.match(report, /regtest2 is not connected to the other nodes/);
}
