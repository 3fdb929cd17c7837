// A failed command on a cluster. Needs `sh tests/real/setup.sh control_plane postgres`.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { expectExit, startManualCluster } from './manual_cluster.mjs';

const cluster = await startManualCluster({ after });
const RECIPE = "effect('pay', 'test -e $HOME/online')";

function tick(team, day) {
  const [{ metadata, spec }] = JSON.parse(team.kubectl('get', 'cronjobs', '-o', 'json')).items;
  return team.startPod(spec.jobTemplate.spec.template.spec, `${metadata.name}-${Date.UTC(2030, 0, day) / 60000}`);
}

for (const [flags, code, effects, events] of [[['--cancel-on-failure'], 0, 2, ['failed']], [[], 12, 1, ['failed', 'blocked']]]) {
  test(`the tick after a failure exits with ${code}, with ${flags[0] ?? 'no flag'}`, async (t) => {
    const team = cluster.team(t);
    const notify = [{ command: ['sh', '-c', 'cat >>$HOME/messages'], on: ['failed', 'blocked'] }];
    const alice = await team.checkout(RECIPE, { profiles: { prod: { notify } } });
    await expectExit(alice.runbook('run', 'r.lua', '--on', 'prod', '--profile', 'prod', '--schedule', '0 0 30 2 *', ...flags), 0);
    await expectExit(tick(team, 1), 1);
    team.node.write('online', '');
    await expectExit(tick(team, 1), 0, /Nothing to do/);
    await expectExit(tick(team, 2), code);
    assert.equal(team.effects().length, effects);
    assert.deepEqual(team.node.lines('messages').map((line) => JSON.parse(line).event), events);
  });
}

test('a restarted job does not use the consent of its resume for a later failure', async (t) => {
  const team = cluster.team(t);
  const evict = 'if rm $HOME/evict; then kill -TERM $PPID; sleep 600; fi';
  const handler = `on_fail({ reverts = false }, function() require('process').sh { '${evict}', idempotent = true } end)`;
  const alice = await team.checkout(`${handler}\n${RECIPE}`);
  const run = await alice.submit();
  await expectExit(team.job(run, 1)(), 1);
  await expectExit(alice.runbook('resume', run, '--detach'), 0);
  team.node.write('evict', '');
  await team.job(run, 2)().ended;
  await expectExit(team.job(run, 2)(), 12, /RB1234/);
  assert.deepEqual(team.effects(), ['pay', 'pay']);
});
