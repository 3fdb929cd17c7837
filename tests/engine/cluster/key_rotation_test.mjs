// Rotating the team key of a project that has schedules and cluster runs, also those of the last release.
// Needs `sh tests/real/setup.sh control_plane postgres last_release`.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { runbook } from '../../support/project.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { STATE_KEY as OLD } from '../../support/postgres.mjs';
import { releasedProgram } from '../../support/released.mjs';
import { expectExit, startManualCluster } from './manual_cluster.mjs';
import { useReleasedSchema } from './released_schema.mjs';

const NEW = 'c4'.repeat(32);
const BOTH = `${NEW},${OLD}`;
const NIGHTLY = ['--on', 'prod', '--schedule', '30 2 * * *'];
const KEEPS = `local process = require 'process'
  local kept = step('make', function() return process.run { 'printenv', 'TOKEN', keep = 'kept' }.stdout end)
  require 'effect' 'before'
  gate 'go'
  step('compare', function() process.run { 'sh', '-c', 'test $K = $TOKEN', env = { K = kept } } end)
  require 'effect' 'after'`;

/** Executes the next tick of the CronJob whose name contains `name`. */
function tick(team, name, program = runbook) {
  const { metadata, spec } = JSON.parse(team.kubectl('get', 'cronjobs', '-o', 'json')).items.find((job) => job.metadata.name.includes(name));
  Object.assign(team, { program, day: (team.day ?? 0) + 1 });
  return team.startPod(spec.jobTemplate.spec.template.spec, `${metadata.name}-${Date.UTC(2030, 0, team.day, 2, 30) / 60000}`);
}

async function lastTick(checkout, name) {
  const { schedules } = JSON.parse((await expectExit(checkout.runbook('schedule', 'list', '-o', 'json'), 0)).stdout);
  return schedules.find((schedule) => schedule.name === name).ticks[0];
}

test('key rotation on a cluster', async (t) => {
  const cluster = await startManualCluster(t);

  await t.test('a schedule needs its key until it is replaced, and a tick without it is recorded', async (t) => {
    const team = cluster.team(t);
    const profiles = { night: { notify: [{ command: ['tee', team.node.path('alert')] }] } };
    const alice = await team.checkout("effect 'a'", { profiles });
    const create = (...args) => expectExit(alice.runbook('run', 'r.lua', ...NIGHTLY, '--profile', 'night', '--schedule-name', 'sync', ...args), 0);
    const rekey = (code, ...patterns) => expectExit(alice.runbook('store', 'rekey'), code, ...patterns);
    const failsWith = async (keys, reason) => {
      team.secrets['state-key'] = keys;
      await expectExit(tick(team, 'sync'), 1, /RB5010/);
      const last = await lastTick(alice, 'sync');
      assert.equal(last.state, 'failed');
      assert.match(last.reason, reason);
    };
    await create();
    await expectExit(alice.runbook('run', 'r.lua', ...NIGHTLY, '--schedule-name', 'draft', '--print'), 0);
    alice.env.RUNBOOK_STATE_KEY = BOTH;
    await create('--print');
    await rekey(12, /still needed by:\s+schedule sync of r.lua on prod/);
    alice.env.RUNBOOK_STATE_KEY = NEW;
    await expectExit(alice.runbook('doctor'), 40, /WRONG .*lacks, is needed by schedule sync/);
    await failsWith(NEW, /lists only/);

    alice.env.RUNBOOK_STATE_KEY = BOTH;
    await create();
    const stranger = await team.checkout('', { env: { RUNBOOK_STATE_KEY: BOTH } });
    stranger.write('runbook.yaml', 'version: 1');
    await expectExit(stranger.runbook('store', 'rekey'), 12, /still needed by:\s+schedule .* could not be checked/);
    await rekey(0, /is retired/, /schedule draft is not on its cluster/);
    await failsWith(OLD, /retired key/);
    await failsWith(`${OLD},${NEW}`, /retired key/);
    assert.match(team.node.read('alert'), /RB5010/);
    team.secrets['state-key'] = NEW;
    await expectExit(tick(team, 'sync'), 0);
    assert.deepEqual(team.effects(), ['a']);
  });

  await t.test('a queued tick needs the key of a schedule that has been replaced', async (t) => {
    const team = cluster.team(t);
    const alice = await team.checkout("gate 'go'");
    const create = () => expectExit(alice.runbook('run', 'r.lua', ...NIGHTLY, '--schedule-name', 'sync'), 0);
    await create();
    alice.env.RUNBOOK_STATE_KEY = team.secrets['state-key'] = BOTH;
    const blocker = (await expectExit(alice.runbook('run', 'r.lua', '--on', 'prod', '--detach'), 0)).stdout.trim();
    const queued = tick(team, 'sync');
    await waitUntil(() => queued.output.includes('Waiting up to'), { process: queued });
    await create();
    await expectExit(alice.runbook('store', 'rekey'), 12, /still needed by:\s+a tick of sync \(queued/);
    await expectExit(alice.runbook('cancel', blocker, '--force'), 0);
    await expectExit(queued, 10);
    await expectExit(alice.runbook('store', 'rekey'), 12, /still needed by:\s+run .*project files/);
  });

  await t.test('the runs and schedules of the last release survive a rotation after the upgrade', async (t) => {
    const team = cluster.team(t);
    const files = { 'local.lua': KEEPS, 'remote.lua': KEEPS };
    const alice = await team.checkout("effect 'tick'", { files, env: { TOKEN: 'kept-4Bn7-value' } });
    const released = (...args) => alice.start(releasedProgram, ...args);
    const useKeys = (keys) => (alice.env.RUNBOOK_STATE_KEY = team.secrets['state-key'] = keys);
    let ticks = 0;
    const ticksOnce = async (program) => {
      await expectExit(tick(team, 'runbook-r-prod', program), 0);
      assert.equal(team.effects().filter((effect) => effect === 'tick').length, ++ticks);
    };
    const migrate = await useReleasedSchema(cluster.db, alice);
    await expectExit(released('run', 'r.lua', ...NIGHTLY, '--timeout', '1h'), 0);
    await ticksOnce(releasedProgram);
    await expectExit(released('run', 'local.lua'), 10);
    const remote = (await expectExit(released('run', 'remote.lua', '--on', 'prod', '--detach', '--timeout', '1h'), 0)).stdout.trim();
    await expectExit(team.job(remote, 1)(), 10);

    useKeys(BOTH);
    await expectExit(alice.runbook('store', 'rekey'), 50, /RB5008[^]*runbook store init/);
    await migrate();
    await expectExit(alice.runbook('doctor'), 0, new RegExp(`needed by .*run ${remote}.*schedule runbook-r-prod`));
    const needs = `by:\\n  run ${remote} of remote.lua \\(job options, project files\\)\\n  schedule runbook-r-prod.*\\nKeep`;
    await expectExit(alice.runbook('store', 'rekey'), 12, /Re-encrypted [1-9]/, new RegExp(needs));
    await ticksOnce();
    team.secrets['state-key'] = OLD; // a cluster whose secret has not been updated
    await ticksOnce();
    useKeys(BOTH);
    await expectExit(alice.runbook('resume', remote, '--approve', 'go', '--detach'), 0);
    await expectExit(team.job(remote, 2)(), 0);
    await expectExit(alice.runbook('run', 'r.lua', ...NIGHTLY), 0);
    await expectExit(alice.runbook('store', 'rekey'), 0, /is retired/);

    useKeys(NEW);
    await ticksOnce();
    await alice.sh('rm -r .runbook');
    await expectExit(alice.runbook('resume', 'local.lua', '--approve', 'go'), 0);
    assert.deepEqual(team.effects().filter((effect) => effect !== 'tick'), ['before', 'before', 'after', 'after']);
  });
});
