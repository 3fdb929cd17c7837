// Runs of kaleido/cluster that the released version started are resumed after an upgrade.
// Needs what `tests/real/setup.sh chains released` installs.
import { strict as assert } from 'node:assert';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import { Installation, killPoints } from '../upgrade.mjs';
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

test('cluster resumes after an upgrade', async (t) => {
  const installation = new Installation(t);
  let events;
  await t.test('a complete run of the released version', async (t) => {
    const { project } = await emptyCluster(t);
    events = await installation.succeeds(['run', 'kaleido/cluster'], project.options);
  });
  for (const killAt of killPoints(t, 'cluster', events, Number(process.env.UPGRADE_KILLS ?? 1))) {
    await t.test(`killed at event ${killAt}`, async (t) => {
      const { project, played } = await emptyCluster(t);
      await installation.resumesAfterUpgrade(['kaleido/cluster'], { ...project.options, killAt });
      await played;
      for (const number of numbers) assert.equal(await project.ask(number, 'eth_blockNumber'), '0x1', 'one transaction');
    });
  }
});
