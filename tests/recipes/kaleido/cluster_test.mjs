// The recipe kaleido on a real control plane (the second tier): our manifests, and those of a user.
import { strict as assert } from 'node:assert';
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import { Random, seed } from '../../support/random.mjs';
import { writeKaleidoProject } from './kaleido_project.mjs';
import { Project, numbers, writeNodes } from './project.mjs';

/// Whether go-ethereum opens an account with its password.
function opens(project, keystore, account, password) {
  const words = ['--keystore', keystore, 'account', 'update', account];
  return spawnSync('geth', words, { ...project.options, input: `another\nanother\n${password}\n` }).status === 0;
}

/// Runs the recipe to its end, and kills it twelve times on the way, at instants that follow from a seed.
async function bringUp(t, project, parameters = []) {
  const random = new Random(seed, 'kills');
  t.diagnostic(`RUNBOOK_SEED=${seed} repeats the instants`);
  let ended = { code: null };
  for (let kills = 0; ended.code === null; kills++) {
    ended = await project.bringUp(parameters, kills < 12 ? 1 + random.below(12) : Infinity);
  }
  assert.equal(ended.code, 0, ended.said);
  return ended.outputs;
}

/// Whether all nodes have the block, and no transaction but the one in it was ever sent.
async function shareBlock(project, { block }) {
  for (const number of numbers) {
    const { transactions } = await project.ask(number, 'eth_getBlockByHash', block, false);
    assert.equal(transactions.length, 1);
    assert.equal(await project.ask(number, 'eth_blockNumber'), '0x1', 'one transaction');
  }
}

test('five nodes share a block', async (t) => {
  const project = await new Project().begin(t);
  const nodes = join(project.folder, 'nodes');
  const played = project.has('statefulset/node-5').then((isThere) => {
    if (!isThere) return;
    writeNodes(project, nodes);
    project.play(nodes);
  });
  const outputs = await bringUp(t, project);
  await played;
  await shareBlock(project, outputs);

  const genesis = join(nodes, 'qdata_1/ethereum/genesis.json');
  assert.equal(project.run('geth', '--datadir', join(project.folder, 'geth'), 'init', genesis).status, 0);
  const own = project.object('secret/node-1').data;
  const { address } = JSON.parse(Buffer.from(own['account.json'], 'base64'));
  assert.ok(opens(project, join(nodes, 'qdata_1/ethereum/keystore'), address, Buffer.from(own.password, 'base64')));

  // In a second run, a node is deleted after the proof. Only the cluster has the image.
  const runbook = (...args) => project.run('runbook', ...args);
  writeFileSync(join(project.folder, 'bin/local_images'), '');
  writeFileSync(join(project.folder, 'bin/docker'), '#!/bin/sh\nexit 1\n', { mode: 0o755 });
  const paused = runbook('run', 'recipes/kaleido/cluster', '--until', 'wait for the block on all nodes');
  assert.match(paused.stderr, /ok +wait for the block on all nodes/);
  assert.equal(project.kubectl('delete', 'statefulset', 'node-3').status, 0);
  const resumed = runbook('resume');
  assert.equal(resumed.status, 11, resumed.stderr);
  assert.match(resumed.stderr, /node-3[^]*--(rerun|from) 'apply the manifests'/);
  assert.equal(runbook('cancel', '@last').status, 0);
  const restored = await project.bringUp();
  assert.equal(restored.code, 0, restored.said);
  await shareBlock(project, outputs);

  const down = project.run('runbook', 'run', 'recipes/kaleido/down', '--approve', 'delete the cluster');
  assert.equal(down.status, 0, down.stderr);
  assert.equal(project.run('minikube', 'status').status, 85);
});

test("a user's manifests are corrected, and their nodes share a block", async (t) => {
  const project = await new Project().begin(t);
  const bootnode = writeKaleidoProject(project.folder);
  writeFileSync(join(project.folder, 'bin/no_9p'), '');
  const played = project.expectCustomChain();
  const outputs = await bringUp(t, project, ['manifests=project', 'files=tmp']);
  await played;
  await shareBlock(project, outputs);
  assert.equal(outputs.web, `http://127.0.0.1:${project.web}`);
  const [container] = project.object('statefulset/node-set-1').spec.template.spec.containers;
  assert.ok(container.args[1].includes(`enode://${bootnode}@10.96.0.100:30301`));

  const again = await project.bringUp(['manifests=project', 'files=tmp']);
  assert.equal(again.code, 0, again.said);
  await shareBlock(project, outputs);

  writeKaleidoProject(project.folder); // with new keys
  const rejected = await project.bringUp(['manifests=project', 'files=tmp']);
  assert.equal(rejected.code, 12, rejected.said);
  assert.match(rejected.said, /created with different keys/);
});
