// The local recipes against the real Teranode. Start it with real_node.sh; see README.md.
import { strict as assert } from 'node:assert';
import { rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import { eventually } from '../../fakes/coophive/programs.mjs';
import { Host } from './host.mjs';
import { Machine } from './machine.mjs';
import { CRASH, checkLogs, clean, height, oneNode, threeNodes, writeLocalSettings } from './scenarios.mjs';

assert(process.env.TERANODE_ISOLATED, 'start this test with real_node.sh, because Teranode may contact public peers');
const images = process.env.RUNBOOK_TERANODE_IMAGES;

function realMachine(t) {
  const machine = new Machine(t);
  rmSync(join(machine.folder, 'program'), { recursive: true });
  symlinkSync(process.env.RUNBOOK_TERANODE, join(machine.folder, 'program'));
  return machine;
}

test('one node starts through a kill, and is removed after a crash', (t) => oneNode(realMachine(t)));

test('three nodes share a block, and a disconnected node is reported', (t) => threeNodes(realMachine(t)));

test('single_node resumes with a corrected setting, and is removed without its database', async (t) => {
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
  assert.match(await eventually('a healthy status', () => host.runs('status')), /RUNNING, height 1\n( +\w+ +ready\n){11}/);
  await checkLogs(host, node);
  await host.compose(node, 'kill postgres');
  await clean(host, node);
  assert.equal(await host.does('docker ps --all --quiet'), '');
});
