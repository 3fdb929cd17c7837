// Provisions a cluster on anvil and fake Chainlink nodes, and deletes its jobs while one node is down.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';

import { top } from '../../support/paths.mjs';
import { parameters, Project } from './project.mjs';

const BYTECODE = {
  ocr3_bytecode_file: join(top, 'tests/support/contracts/artifacts/OCR3Capability.bin'),
  forwarder_bytecode_file: join(top, 'tests/support/contracts/artifacts/KeystoneForwarder.bin'),
};
const command = (name, values) => ['run', join(top, 'recipes/crib', name), ...parameters({ node_list: 'nodes.txt', ...values })];

test('04 deletes the jobs of the nodes that respond, and a resume deletes only the remaining one', () =>
  Project.with({ nodeSettings: { 2: { state: 'node2.state' } } }, async (project) => {
    const counts = async (name) => (await project.sideEffects()).nodes.map((node) => node.writes[name] ?? 0);

    await project.run(0, ...command('01_deploy_contracts', BYTECODE));
    await project.run(0, ...command('02_deploy_jobspecs'));
    await project.withoutNode(2, () => project.run(1, ...command('04_delete_ocr3_jobs')));
    assert.deepEqual(await counts('jobs_deleted'), [1, 1, 0, 1, 1]);

    await project.run(0, 'resume');
    assert.deepEqual(await counts('jobs_deleted'), [1, 1, 1, 1, 1]);
    assert.deepEqual(await counts('jobs_created'), [1, 1, 1, 1, 1]);
    assert.equal(await project.transactionCount(), 8, '2 contracts, 2 configurations and 4 payments');
  }));
