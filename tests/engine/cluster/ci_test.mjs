// Runs that CI jobs submit to a cluster, and released programs that read what today's program records about CI.
// Needs `sh tests/real/setup.sh control_plane postgres released older_release`.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';

import { runbook } from '../../support/project.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { scheduledPrograms } from '../../support/released.mjs';
import { COMMIT, GITHUB_JOB } from '../cli/checkouts.mjs';
import { expectExit, startManualCluster } from './manual_cluster.mjs';

const cluster = await startManualCluster({ after });
const CONTINUE = ['run', 'r.lua', '--continue'];

/** Starts `run --on --continue`, executes the job that it submits, and returns the command's result. */
async function continueOnCluster(team, project, ...flags) {
  const command = project.start(runbook, ...CONTINUE, '--on', 'prod', ...flags);
  const [, run, number] = await waitUntil(() => /as job runbook-(\S+)-(\d+)\./.exec(command.output), { process: command });
  await team.job(run, number)().ended;
  return command.ended;
}

test('--on --continue warns about another commit, withholds its approval, and records the submitting job', async (t) => {
  const team = cluster.team(t);
  const ci = await team.checkout("effect 'build' gate 'go' effect 'deploy'", { env: GITHUB_JOB });
  await ci.sh(COMMIT);
  await expectExit(continueOnCluster(team, ci), 10);
  const { run, ci: job } = await ci.status('@last');
  assert.equal(job.actor, 'carol');

  await ci.sh(COMMIT);
  await expectExit(continueOnCluster(team, ci, '--approve', 'go'), 10, /"go" does not apply/, /belongs to commit.*\n +runbook cancel/);
  assert.deepEqual(team.effects(), ['build']);
  await expectExit(ci.runbook('approve', run, 'go'), 0);
  await expectExit(continueOnCluster(team, ci), 0, /warning: this run belongs to commit/);
});

test('a checkout at another commit moves a run to the cluster only with --accept-changes', async (t) => {
  const team = cluster.team(t);
  const recipe = "recipe { edition = 3 } gate 'go' effect 'deploy'";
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
    await ci.submit(...flags);
    await ci.sh(COMMIT);
    await expectExit(continueOnCluster(team, ci, '--approve', 'go'), code, /belongs to commit/);
  }
});

for (const [name, program] of Object.entries(scheduledPrograms)) {
  test(`release ${name} reads and resumes a run with a CI job, answers, an expiry and another commit`, async (t) => {
    const team = cluster.team(t);
    const ci = await team.checkout("gate 'first' effect 'build' gate('go', { expires = '2s' }) effect 'deploy'", { env: GITHUB_JOB });
    await ci.sh(COMMIT);
    await expectExit(ci.runbook(...CONTINUE, '--approve', 'first'), 10);
    await ci.sh(COMMIT);
    await sleep(2100);
    await expectExit(ci.runbook(...CONTINUE), 1, /RB1219/, /belongs to commit/);
    for (const command of [['status'], ['status', '-o', 'json'], ['runs'], ['resume', '--approve', 'go']]) {
      await expectExit(ci.start(program, ...command), 0);
    }
    assert.deepEqual(team.effects(), ['build', 'deploy']);
  });

  test(`an earlier run of the ${name} release gets an approval, unless it has stopped at that gate`, async (t) => {
    const team = cluster.team(t);
    const cron = await team.checkout("local p = recipe { params = { v = param.string {} } } effect('dump', 'test -e up') gate 'go' effect(p.v)");
    const night = (v) => [...CONTINUE, '-p', `v=${v}`, '--approve', 'go'];
    await expectExit(cron.start(program, ...night(1)), 1);
    cron.write('up', '');
    await expectExit(cron.runbook(...night(2)), 0);
    await expectExit(cron.start(program, ...CONTINUE, '-p', 'v=3'), 10);
    await expectExit(cron.runbook(...night(4)), 10);
    assert.deepEqual(team.effects().filter((effect) => effect !== 'dump'), ['1', '2']);
  });
}
