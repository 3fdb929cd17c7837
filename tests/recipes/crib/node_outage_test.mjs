// Provisions a cluster on anvil and fake Chainlink nodes, and deletes its jobs while one node is down.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { test } from 'node:test';

import { runbook } from '../../support/project.mjs';
import { parameters, Project, top } from './project.mjs';

const BYTECODE = {
  ocr3_bytecode_file: join(top, 'tests/support/contracts/artifacts/OCR3Capability.bin'),
  forwarder_bytecode_file: join(top, 'tests/support/contracts/artifacts/KeystoneForwarder.bin'),
};
const run = (name, values) => ['run', join(top, 'recipes/crib', name), ...parameters({ node_list: 'nodes.txt', ...values })];

test('04 deletes the jobs of the nodes that respond, and a resume deletes only the remaining one', () =>
  Project.with({ nodeSettings: { 2: { state: 'node2.state' } } }, async (project) => {
    function expect(status, args) {
      const result = spawnSync(runbook, args, { ...project.options, encoding: 'utf8' });
      assert.equal(result.status, status, result.stdout + result.stderr);
    }
    const counts = async (name) => (await project.sideEffects()).nodes.map((node) => node.writes[name] ?? 0);

    expect(0, run('01_deploy_contracts', BYTECODE));
    expect(0, run('02_deploy_jobspecs'));
    await project.withoutNode(2, () => expect(1, run('04_delete_ocr3_jobs')));
    assert.deepEqual(await counts('jobs_deleted'), [1, 1, 0, 1, 1]);

    expect(0, ['resume']);
    assert.deepEqual(await counts('jobs_deleted'), [1, 1, 1, 1, 1]);
    assert.deepEqual(await counts('jobs_created'), [1, 1, 1, 1, 1]);
    assert.equal(await project.transactionCount(), 7, '2 contracts, 1 configuration and 4 payments');
  }));
