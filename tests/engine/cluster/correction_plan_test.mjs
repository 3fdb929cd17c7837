// A job carries out the plan of a correction if no step is undecided, and otherwise stops with the plan's command.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { runbook } from '../../support/project.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { expectExit, startManualCluster } from './manual_cluster.mjs';

const cluster = await startManualCluster({ after });
const RERUN = "{ on_change = 'rerun', idempotent = true }";
const REUSE = "{ on_change = 'reuse' }";
const NOTHING = /Nothing to do: submission \d of run .* is superseded or has ended/;

/** The first job has failed after "build" and "back up". `conf` is then corrected, and a follower submits the second job. */
async function corrected(t, buildOptions, backupOptions) {
  const team = cluster.team(t);
  const { node } = team;
  const project = await team.checkout(`effect('build', 'cp conf ${node.path('live')}', ${buildOptions})
    effect('back up', ':', ${backupOptions})
    step('check', function() assert(fs.exists '${node.path('online')}') end)
    wait_until('release', { every = '50ms' }, function() return not fs.exists '${node.path('hold')}' end)
    effect 'announce'`, { files: { conf: 'old' } });
  const run = await project.submit();
  await expectExit(team.job(run, 1)(), 1);
  node.write('online', '');
  project.write('conf', 'new');
  const follower = project.start(runbook, 'resume', run, '--update');
  project.defer(() => follower.child.kill());
  await waitUntil(() => follower.output.includes('Submitted run'), { process: follower });
  return { team, project, run, follower, job: team.job(run, 2) };
}

/** Starts an attempt of the job, and returns it once it waits for the removal of `hold`. */
async function held(team, job) {
  team.node.write('hold', '');
  const pod = job();
  await waitUntil(() => /waiting +release/.test(pod.output), { process: pod });
  return pod;
}

test('one job carries out a decided plan in a second session, and its submission ends only afterwards', async (t) => {
  const { team, project, run, follower, job } = await corrected(t, RERUN, REUSE);
  const pod = await held(team, job);
  const submission = async () => {
    const { state, submission: { number, open } } = await project.status(run);
    return { state, number, open };
  };
  assert.deepEqual(await submission(), { state: 'running', number: 2, open: true });
  assert.equal(follower.hasEnded, false, follower.output);
  await team.node.sh('rm hold');
  for (const command of [pod, follower]) {
    const { output } = await expectExit(command, 0, /conf has changed.*so this resume repeats "build"/);
    assert.doesNotMatch(output, /RB1227|exit=11/);
  }
  assert.deepEqual(await submission(), { state: 'ok', number: 2, open: false });
  await expectExit(job(), 0, NOTHING);
  assert.deepEqual([team.effects(), team.node.read('live')], [['build', 'back up', 'build', 'announce'], 'new']);
});

test('a job that is evicted in its second session is retried, and does not repeat the plan', async (t) => {
  const { team, project, run, follower, job } = await corrected(t, RERUN, REUSE);
  const pod = await held(team, job);
  pod.child.kill();
  await expectExit(pod, 50);
  assert.equal((await project.status(run)).state, 'submitted');
  await team.node.sh('rm hold');
  await expectExit(job(), 0);
  await expectExit(follower, 0);
  assert.deepEqual([team.effects(), team.node.read('live')], [['build', 'back up', 'build', 'announce'], 'new']);
});

test('a failure in the second session ends the submission', async (t) => {
  const { team, project, run, follower, job } = await corrected(t, RERUN, REUSE);
  await team.node.sh('rm online');
  await expectExit(job(), 1, /so this resume repeats "build"/);
  await expectExit(follower, 1);
  assert.equal((await project.status(run)).state, 'failed');
  assert.match((await job().ended).output, NOTHING);
  assert.deepEqual(team.effects(), ['build', 'back up', 'build']);
});

test("an undecided step stops the job with the plan's command, whose answer the next job applies", async (t) => {
  const { team, project, run, follower, job } = await corrected(t, RERUN, '{}');
  const plan = /runbook (resume .*--rerun build) --ANSWER 'back up'/;
  await expectExit(job(), 11, /RB1227 +conf has changed/, plan);
  const { output } = await expectExit(follower, 11, plan);
  await expectExit(project.runbook('status', run), 0, plan);
  assert.match((await job().ended).output, NOTHING);
  assert.deepEqual([team.effects(), team.node.read('live')], [['build', 'back up'], 'old']);

  const command = [...plan.exec(output)[1].split(' '), '--detach'];
  await project.exits(2, ...command, '--ANSWER', 'back up');
  await project.exits(0, ...command, '--reuse', 'back up');
  await expectExit(team.job(run, 3)(), 0);
  assert.deepEqual([team.effects(), team.node.read('live')], [['build', 'back up', 'build', 'announce'], 'new']);
});
