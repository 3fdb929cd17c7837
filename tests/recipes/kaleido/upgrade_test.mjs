// Runs of kaleido/cluster that the released version started are restarted after an upgrade.
// Needs what `tests/real/setup.sh chains released` installs.
import { strict as assert } from 'node:assert';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import { killCount } from '../../support/share.mjs';
import { Installation, killPoints } from '../upgrade.mjs';
import { writeKaleidoProject } from './kaleido_project.mjs';
import { Project, numbers, writeNodes } from './project.mjs';

/// Starts a control plane whose fake nodes start once the recipe has applied its manifests.
async function emptyCluster(t) {
  const project = await new Project().begin(t);
  rmSync(join(project.folder, 'recipes')); // the installation provides them
  const played = project.has('statefulset/node-5').then((isThere) => {
    if (!isThere) return;
    writeNodes(project, join(project.folder, 'nodes'));
    project.play(join(project.folder, 'nodes'));
  });
  return { project, played };
}

const MANIFESTS = ['kaleido/cluster', '-p', 'manifests=project', '-p', 'files=tmp'];

/// Like emptyCluster, for the manifests and files of a user.
async function clusterForManifests(t) {
  const project = await new Project().begin(t);
  rmSync(join(project.folder, 'recipes'));
  writeKaleidoProject(project.folder);
  project.expectCustomChain();
  return project;
}

async function assertOneBlock(project) {
  for (const number of numbers) assert.equal(await project.ask(number, 'eth_blockNumber'), '0x1', 'one transaction');
}

test('a restart after an upgrade keeps the chain', async (t) => {
  const installation = new Installation(t);
  let events;
  await t.test('a complete run of the released version', async (t) => {
    const { project } = await emptyCluster(t);
    events = await installation.succeeds(['run', 'kaleido/cluster'], project.options);
    installation.installCurrent();
    const second = await installation.runbook(['run', ...MANIFESTS], project.options);
    assert.equal(second.exit, 12, second.stderr);
    assert.match(JSON.stringify(second.events), /already has the built-in chain/);
  });
  for (const killAt of killPoints(t, 'cluster', events, killCount(1))) {
    await t.test(`killed at event ${killAt}`, async (t) => {
      const { project, played } = await emptyCluster(t);
      await installation.restartsAfterUpgrade(['kaleido/cluster'], { ...project.options, killAt });
      await played;
      await assertOneBlock(project);
    });
  }
});

test("a run with a user's manifests is restarted after an upgrade", async (t) => {
  const installation = new Installation(t);
  let events;
  await t.test('a rerun on the chain of the released version creates nothing', async (t) => {
    const project = await clusterForManifests(t);
    events = await installation.succeeds(['run', ...MANIFESTS], project.options);
    installation.installCurrent();
    await installation.succeeds(['run', ...MANIFESTS], project.options);
    await assertOneBlock(project);
  });
  const copying = events.filter((event) => event.step?.startsWith('files of 5 nodes/'));
  for (const killAt of killPoints(t, 'manifests', copying, killCount(1))) {
    await t.test(`killed at event ${killAt}, while it copies the files`, async (t) => {
      const project = await clusterForManifests(t);
      await installation.restartsAfterUpgrade(MANIFESTS, { ...project.options, killAt });
      await assertOneBlock(project);
    });
  }
});
