// The questions that precede a submission, and the lock that the submission takes over from them.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { TerminalRun } from '../../support/terminal_run.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { expectExit, startManualCluster } from './manual_cluster.mjs';

const cluster = await startManualCluster({ after });
const UPDATE = ['resume', '--update', '--detach'];

/** The run's first job has read HEAD, and has stopped in `pay`. The operator has then committed a fix. */
async function afterCommit(t, { stop = 'exit 1', code = 1 } = {}) {
  const team = cluster.team(t);
  const { node } = team;
  const project = await team.checkout(`local sh = require('process').sh
    local head = step('commit', function() return sh { 'cat ${node.path('head')}', reads = true }.text end)
    step('pay', function() sh 'test -e ${node.path('online')} || ${stop}' end)
    effect(head)`);
  const commit = () => project.sh(`git -c user.name=a -c user.email=a@b commit -qm x --allow-empty; git rev-parse HEAD | tee ${node.path('head')}`);
  const old = await commit();
  const run = await project.submit();
  await expectExit(team.job(run, 1)(), code);
  node.write('online', '');
  return { team, project, run, commits: { old, new: await commit() } };
}

for (const [key, commit] of [['f', 'new'], ['u', 'old']]) {
  test(`--update asks under the lock, and the key ${key} submits a job that uses the ${commit} commit`, async (t) => {
    const { team, project, run, commits } = await afterCommit(t);
    const terminal = new TerminalRun(project, UPDATE);
    assert.match(await terminal.expect('your choice:'), /"commit" has \w+ in its result[^]*Which commit/);
    await expectExit(project.runbook('resume', run, '--detach'), 20);
    terminal.press(key, 'Enter');
    if (key === 'f') {
      await terminal.expect('Rewind and resume? [y/N]');
      await expectExit(project.runbook('resume', run, '--detach'), 20);
      terminal.press('y');
    }
    await terminal.exits(0);
    await expectExit(team.job(run, 2)(), 0);
    assert.deepEqual(team.effects(), [commits[commit]]);
  });
}

test('leaving the question of --update submits nothing, and prints commands that do', async (t) => {
  const { team, project, run, commits } = await afterCommit(t);
  const terminal = new TerminalRun(project, UPDATE);
  await terminal.answer(/Which commit/, 'x');
  const [, command] = /runbook (resume .*--reuse .*)/.exec(await terminal.expect('exit 12.'));
  assert.deepEqual(team.names('jobs'), [`runbook-${run}-1`]);
  await project.exits(0, ...new Set([...command.trim().split(' '), '--detach']));
  await expectExit(team.job(run, 2)(), 0);
  assert.deepEqual(team.effects(), [commits.old]);
});

test('after an interrupted call, --update has its marks instead of the key for the new commit', async (t) => {
  const { project } = await afterCommit(t, { stop: 'kill -9 $$', code: 11 });
  const terminal = new TerminalRun(project, UPDATE);
  const prompt = await terminal.answer(/runbook mark \S+ pay call-done[^]*runbook mark \S+ pay not-done[^]*--from commit/, 'x');
  assert.doesNotMatch(prompt, /\[f\]/);
  await terminal.exits(12);
});

test('a pending job waits while a question is open, and starts after a no', async (t) => {
  const { team, project, run, commits } = await afterCommit(t);
  await expectExit(project.runbook('resume', '--detach'), 0);
  const terminal = new TerminalRun(project, ['resume', '--from', 'commit', '--detach']);
  await terminal.expect('Rewind and resume? [y/N]');
  const job = team.job(run, 2)();
  await waitUntil(() => job.output.includes('Waiting: '), { process: job });
  terminal.press('n');
  await terminal.exits(12);
  await expectExit(job, 0);
  assert.deepEqual(team.effects(), [commits.old]);
});

test("run's question passes the lock to the submission of a resume", async (t) => {
  const { team, project, run, commits } = await afterCommit(t);
  const terminal = new TerminalRun(project, ['run', 'r.lua', '--on', 'prod', '--detach']);
  await terminal.expect('sh[o]w:');
  await expectExit(project.runbook('resume', run, '--detach'), 20);
  terminal.press('r', 'Enter');
  await terminal.exits(0);
  await expectExit(team.job(run, 2)(), 0);
  assert.deepEqual(team.effects(), [commits.old]);
});
