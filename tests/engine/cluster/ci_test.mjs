// Runs that CI jobs submit to a cluster. Needs `sh tests/real/setup.sh control_plane postgres`.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { runbook } from '../../support/project.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { COMMIT, GITHUB_JOB } from '../cli/checkouts.mjs';
import { expectExit, startManualCluster } from './manual_cluster.mjs';

const cluster = await startManualCluster({ after });
const CONTINUE = ['run', 'r.lua', '--continue', '--on', 'prod'];

/** Starts a command, executes the job that it submits, and returns the command's result. */
async function withJob(team, project, ...args) {
  const command = project.start(runbook, ...args);
  const [, run, number] = await waitUntil(() => /as job runbook-(\S+)-(\d+)\./.exec(command.output), { process: command });
  await team.job(run, number)().ended;
  return command.ended;
}

test('--on --continue stops at another commit, withholds its approval, and records the submitting job', async (t) => {
  const team = cluster.team(t);
  const ci = await team.checkout("effect 'build' gate 'go' effect 'deploy'", { env: GITHUB_JOB });
  await ci.sh(COMMIT);
  await expectExit(withJob(team, ci, ...CONTINUE), 10);
  const { run, ci: job } = await ci.status('@last');
  assert.equal(job.actor, 'carol');

  await ci.sh(COMMIT);
  await expectExit(ci.runbook(...CONTINUE, '--approve', 'go'), 12, /RB1235.*belongs to commit[^]*runbook cancel[^]*--on prod --accept-changes\n/);
  await expectExit(withJob(team, ci, 'resume', run, '--on', 'prod', '--accept-changes'), 10);
  assert.deepEqual(team.effects(), ['build']);
  await expectExit(ci.runbook('approve', run, 'go'), 0);
  await expectExit(withJob(team, ci, 'resume', run), 0);
  assert.deepEqual(team.effects(), ['build', 'deploy']);
});

test('a checkout at another commit moves a run to the cluster only with --accept-changes', async (t) => {
  const team = cluster.team(t);
  const recipe = "gate 'go' effect 'deploy'";
  const [ci, colleague] = [await team.checkout(recipe), await team.checkout(recipe)];
  await ci.sh(COMMIT);
  await colleague.sh(`${COMMIT}; ${COMMIT}`);
  await expectExit(ci.runbook('run', 'r.lua'), 10);
  const { run } = await ci.status('@last');
  const resume = ['resume', run, '--on', 'prod', '--detach', '--approve', 'go', '--may-change', 'KUBECONFIG'];
  await expectExit(colleague.runbook(...resume), 12, /RB1235/, /--on prod/);
  await expectExit(colleague.runbook(...resume, '--accept-changes'), 0);
  await expectExit(team.job(run, 1)().ended, 0, /ok +deploy/);
  assert.deepEqual(team.effects(), ['deploy']);
  assert.deepEqual((await ci.status(run)).warnings.map(({ kind }) => kind), ['changed_commit']);
});

test('a run whose job has not started gets only the answers of its submission', async (t) => {
  for (const [flags, code] of [[['--approve', 'go'], 0], [[], 10]]) {
    const team = cluster.team(t);
    const ci = await team.checkout("gate 'go'");
    await ci.sh(COMMIT);
    const run = await ci.submit(...flags);
    await ci.sh(COMMIT);
    await expectExit(ci.runbook(...CONTINUE, '--approve', 'go'), 12, /RB1235.*belongs to commit/);
    await expectExit(team.job(run, 1)(), code);
  }
});
