// The runs and schedules of the last release, while a team upgrades as docs/upgrading.md describes.
// Needs `sh tests/real/setup.sh control_plane postgres last_release`.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { runbook } from '../../support/project.mjs';
import { releasedProgram } from '../../support/released.mjs';
import { expectExit, startManualCluster } from './manual_cluster.mjs';
import { useReleasedSchema } from './released_schema.mjs';

const cluster = await startManualCluster({ after });
const RUN = ['run', 'r.lua', '--on', 'prod'];
const SCHEDULE = [...RUN, '--schedule', '30 2 * * *'];

function tick(team, day) {
  const [{ metadata, spec }] = JSON.parse(team.kubectl('get', 'cronjobs', '-o', 'json')).items;
  return team.startPod(spec.jobTemplate.spec.template.spec, `${metadata.name}-${Date.UTC(2030, 0, day, 2, 30) / 60000}`);
}

test('a run and its pending job continue after the migration, but only with the new image', async (t) => {
  const team = cluster.team(t);
  const alice = await team.checkout("effect 'a' gate 'first' effect 'b' gate 'second' effect 'c'", { settings: { workspace: 'ephemeral' } });
  const migrate = await useReleasedSchema(cluster.db, alice);
  const run = (await expectExit(alice.start(releasedProgram, ...RUN, '--detach'), 0)).stdout.trim();
  team.program = releasedProgram;
  await expectExit(team.job(run, 1)(), 10);
  await expectExit(alice.start(releasedProgram, 'resume', run, '--approve', 'first', '--detach'), 0);
  await expectExit(alice.runbook('status', run), 50, /RB5008[^]*runbook store init/);

  await migrate();
  await expectExit(alice.start(releasedProgram, 'resume', run, '--detach'), 50, /RB5003/);
  await expectExit(team.job(run, 2)(), 1, /RB5003/);
  assert.deepEqual(team.effects(), ['a']);
  team.program = runbook;
  await expectExit(team.job(run, 2)(), 10);
  await expectExit(alice.runbook('resume', run, '--approve', 'second', '--detach'), 0);
  await expectExit(team.job(run, 3)(), 0);
  assert.deepEqual([team.effects(), (await alice.status(run)).state], [['a', 'b', 'c'], 'ok']);
});

test('after the migration, a schedule ticks only with the new image, and can be replaced', async (t) => {
  const team = cluster.team(t);
  const alice = await team.checkout("effect 'a'");
  const migrate = await useReleasedSchema(cluster.db, alice);
  await expectExit(alice.start(releasedProgram, ...SCHEDULE, '--timeout', '1h'), 0);
  team.program = releasedProgram;
  await expectExit(tick(team, 1), 0);

  await migrate();
  await expectExit(tick(team, 2), 1, /RB5003/);
  team.program = runbook;
  await expectExit(tick(team, 1), 0, /Nothing to do/);
  assert.deepEqual(team.effects(), ['a']);
  await expectExit(tick(team, 2), 0);

  await expectExit(alice.runbook('schedule', 'list', 'r.lua'), 0, /command +runbook run r.lua --on prod --schedule '30 2 \* \* \*' --timeout 1h\n/);
  await expectExit(alice.runbook(...SCHEDULE), 0, /Replaced/, /--timeout was 1h and is now not set/);
  await expectExit(tick(team, 3), 0);
  assert.deepEqual(team.effects(), ['a', 'a', 'a']);
});
