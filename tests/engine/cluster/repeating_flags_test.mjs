// `resume --from` and `run --restart --yes` for runs on a cluster.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { journalKiller } from '../../crash/journal_killer.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { CLUSTER_FLAG, KEPT } from '../stops/option_table.mjs';
import { expectExit, startManualCluster } from './manual_cluster.mjs';

const cluster = await startManualCluster({ after });
const FROM = ['resume', '--from', 'pay', '--yes', '--detach'];
const RESTART = ['run', 'r.lua', '--restart', '--yes'];
const REPEATED = ['order', 'pay', 'pay', 'clean'];

/** The last step fails once. Afterwards, it waits while the node has the file `hold`. */
async function failed(t, { isLocal = false } = {}) {
  const team = cluster.team(t);
  const project = await team.checkout(`recipe { params = { site = param.string { default = 'a' } } }
    finally(function() effect 'clean' end)
    effect 'order'
    effect 'pay'
    step('check', function()
      require('process').sh { 'cd ${team.node.root}; test -e online; touch checking; while test -e hold; do sleep 0.1; done', idempotent = true }
    end)`);
  await expectExit(isLocal ? project.runbook('run', 'r.lua') : team.job(await project.submit(), 1)(), 1);
  team.node.write('online', '');
  return { team, project, run: (await project.status('@last')).run };
}

test('the submitter of --from checks and rewinds, and a restarted job does not rewind again', async (t) => {
  const { team, project, run } = await failed(t);
  await expectExit(project.runbook('resume', '--from', 'pay', '--detach'), 2, /needs confirmation[^]*--from pay --yes/);
  await expectExit(project.runbook(...FROM, '-p', 'site=b'), 12, /RB0108/);
  assert.doesNotMatch(await project.exits(0, 'show', run, '-o', 'json'), /run\.rewound/);
  await expectExit(project.runbook(...FROM), 0, /rewound to pay/);
  team.node.write('hold', '');
  const job = team.job(run, 2);
  const evicted = job();
  await waitUntil(() => team.node.exists('checking'), { process: evicted });
  await expectExit(project.runbook(...FROM), 20);
  evicted.child.kill();
  await evicted.ended;
  await team.node.sh('rm hold');
  await expectExit(job(), 0);
  assert.deepEqual(team.effects(), REPEATED);
});

test('with --on, --from moves a local run to the cluster', async (t) => {
  const { team, project, run } = await failed(t, { isLocal: true });
  await expectExit(project.runbook(...RESTART, '--on', 'prod', '--detach'), 12, /RB0108.*has --on prod/);
  await expectExit(project.runbook(...FROM, '--on', 'prod', '--may-change', 'KUBECONFIG'), 0);
  await expectExit(team.job(run, 1)(), 0);
  assert.deepEqual(team.effects(), REPEATED);
});

test('each row of the table of options that has --on prints it', async (t) => {
  const { team, project, run } = await failed(t);
  const onCluster = ['--on', 'prod', '--detach'];
  const situations = {
    replace: [['status', run], /runbook run r\.lua --on prod --restart/],
    start: [['resume', run, '-p', 'site=b', '--detach'], /runbook run r\.lua .*--restart.* --on prod/],
    start_beside: [['run', 'r.lua', ...onCluster], /runbook run r\.lua --fresh --on prod/],
    async repeat() {
      project.write('other.lua', "step('report', function() end)");
      await expectExit(project.runbook('run', 'other.lua'), 0);
      return [['resume', '--update', ...onCluster], /runbook resume \S+ --on prod --update/];
    },
    async start_again() {
      await expectExit(project.runbook('cancel', run, '--detach'), 0);
      await team.job(run, 2)().ended;
      return [['resume', run], /runbook run r\.lua --on prod/];
    },
  };
  assert.deepEqual(new Set(Object.keys(situations)), new Set([...KEPT.keys()].filter((row) => KEPT.get(row).includes(CLUSTER_FLAG))));
  for (const [row, situation] of Object.entries(situations)) {
    const [args, expected] = Array.isArray(situation) ? situation : await situation();
    const { output } = await project.runbook(...args);
    assert.match(output, expected, `${row}:\n${output}`);
  }
});

test('a killed submitter records the rewind together with the submission, or neither', async (t) => {
  const runKilled = await journalKiller(t);
  for (const [point, recovery, job] of [[1, FROM, 2], [2, ['resume', '--detach'], 3]]) {
    const { team, project, run } = await failed(t);
    assert.equal((await runKilled(project, point, FROM)).signal, 'SIGKILL');
    await waitUntil(async () => (await project.exits(0, 'show', run, '-o', 'json')).includes('run.rewound') === (point === 2));
    await expectExit(project.runbook(...recovery), 0);
    await expectExit(team.job(run, job)(), 0);
    assert.deepEqual(team.effects(), REPEATED);
  }
});

test('a restart replaces a run only on its own cluster', async (t) => {
  const { team, project, run } = await failed(t);
  const configuration = JSON.parse(project.read('runbook.yaml'));
  configuration.clusters.staging = configuration.clusters.prod;
  project.write('runbook.yaml', JSON.stringify(configuration));
  for (const flags of [[], ['--on', 'staging']]) {
    await expectExit(project.runbook(...RESTART, ...flags), 12, /RB0108.*uses --on prod/);
    assert.doesNotMatch(await project.exits(12, 'run', 'r.lua', ...flags), /--restart/);
  }
  const restart = project.runbook(...RESTART, '--on', 'prod', '--detach');
  await waitUntil(() => team.names('jobs').includes(`runbook-${run}-2`));
  await team.job(run, 2)().ended;
  await expectExit(team.job((await expectExit(restart, 0)).stdout.trim(), 1)(), 0);
  assert.equal((await project.status(run)).state, 'cancelled');
  assert.deepEqual(team.effects(), ['order', 'pay', 'clean', 'order', 'pay', 'clean']);
});

test('a restart says why it keeps a run whose lock only the job can compute', async (t) => {
  const team = cluster.team(t);
  const project = await team.checkout(`recipe { params = { site = param.string { env = 'SITE' } }, lock = function(p) return 'site ' .. p.site end }
    effect('pay', 'false')`, { settings: { env: { SITE: 'a' } } });
  await expectExit(team.job(await project.submit(), 1)(), 1);
  await expectExit(project.runbook(...RESTART, '--on', 'prod', '--detach'), 12, /RB0106.*only the job can tell[^]*runbook cancel/);
});

test('after a committed fix, a job names the step that holds the old commit, and repeats it because it only reads', async (t) => {
  const team = cluster.team(t);
  const project = await team.checkout(`step('commit', function() return require('process').sh { 'cat ${team.node.path('head')}', reads = true }.text end)
    gate 'go'`);
  const commit = () => project.sh(`git -c user.name=a -c user.email=a@b commit -qm x --allow-empty; git rev-parse HEAD >${team.node.path('head')}`);
  await commit();
  const run = await project.submit();
  await expectExit(team.job(run, 1)(), 10);
  await commit();
  for (const [job, flags, code, ...patterns] of [[2, [], 10], [3, ['--update'], 10, /"commit" has \w+ in its result.*so this resume repeats "commit"/]]) {
    await expectExit(project.runbook('resume', '--detach', ...flags), 0);
    await expectExit(team.job(run, job)(), code, ...patterns);
  }
  assert.equal((await project.status(run)).steps[0].result, team.node.read('head').trim());
});

/** Executes each job that has not run yet, until the command has ended. Returns the command's result. */
async function withJobs(team, executed, command) {
  let result;
  command.then((ended) => (result = ended));
  await waitUntil(async () => {
    const hasEnded = result !== undefined;
    for (const name of team.names('jobs').filter((job) => !executed.has(job))) {
      executed.add(name);
      await team.job(.../^runbook-(.*)-(\d+)$/.exec(name).slice(1))().ended;
    }
    return hasEnded;
  });
  return result;
}

test('a restart on a cluster repeats its steps once, wherever its submitter is killed', async (t) => {
  const runKilled = await journalKiller(t);
  const restart = [...RESTART, '--on', 'prod', '--detach'];
  for (let point = 1; ; point++) {
    const { team, project } = await failed(t);
    const executed = new Set(team.names('jobs'));
    const killed = await withJobs(team, executed, runKilled(project, point, restart));
    await waitUntil(async () => await cluster.db.sql("SELECT count(*) FROM pg_stat_activity WHERE usename = 'alice'") === '0');
    const states = async () => JSON.parse((await project.runbook('runs', '-o', 'json')).stdout).map(({ state }) => state);
    if (killed.signal) {
      const recovery = (await states()).length > 1 ? ['resume', '--detach'] : restart;
      const type = (args) => withJobs(team, executed, project.runbook(...args));
      let ended = await type(recovery);
      if (ended.code === 20) {  // the cancel was recorded, but has no job
        await expectExit(type(/first cancel it[.:]\s+runbook (.*)/.exec(ended.output)[1].split(' ')), 0);
        ended = await type(recovery);
      }
      await expectExit(ended, 0);
    }
    assert.deepEqual([await states(), team.effects().join(' ')], [['ok', 'cancelled'], 'order pay clean order pay clean'], `point ${point}`);
    if (!killed.signal) return assert.ok(point > 4, killed.output);
  }
});

const CORRECTED = ['resume', '-p', 'site=b'];
for (const [name, args, code, pattern, added, effects] of [
  ['starts over after a failure', ['status'], 0, /runbook (run .*)/, [], 'a a'],
  ['starts over with a corrected parameter', CORRECTED, 12, /runbook (run .*)/, ['--yes'], 'a b'],
  ['continues with a corrected parameter', [...CORRECTED, '--update'], 12, /runbook (.*--may-change.*--on prod --update)/, ['--rerun', 'deploy'], 'a b'],
  ['a plan gives for a corrected parameter', [...CORRECTED, '--may-change', 'site', '--dry-run'], 0, /runbook (.*--ANSWER deploy.*)/, [], 'a b'],
]) {
  test(`the printed command that ${name} stays on the cluster`, async (t) => {
    const team = cluster.team(t);
    const project = await team.checkout(`local p = recipe { params = { site = param.string {} } }
      step('deploy', function() require('process').sh('echo ' .. p.site .. ' >>${team.node.path('effects')}') end)
      step('check', function() assert(fs.exists '${team.node.path('online')}') end)`);
    await expectExit(team.job(await project.submit('-p', 'site=a'), 1)(), 1);
    team.node.write('online', '');
    const output = await project.exits(code, ...args);
    const [, command] = pattern.exec(output) ?? assert.fail(output);
    await expectExit(withJobs(team, new Set(team.names('jobs')), project.runbook(...command.replace('--ANSWER', '--rerun').split(' '), ...added, '--detach')), 0, /Submitted/);
    assert.deepEqual([team.effects().join(' '), (await project.status('@last')).state], [effects, 'ok']);
  });
}

test('a job compares an edited constant with the sources in PostgreSQL, and its command repairs the run', async (t) => {
  const team = cluster.team(t);
  const project = await team.checkout(`local PORT = 'port-a'
    step('deploy', function() fs.write('${team.node.path('live')}', PORT) end)
    gate 'go'`);
  const run = await project.submit();
  await expectExit(team.job(run, 1)(), 10);
  await project.sh('sed -i s/port-a/port-b/ r.lua');
  await project.exits(0, 'resume', '--update', '--detach');
  await expectExit(team.job(run, 2)(), 11, /PORT has changed since "deploy" used it/);
  const [, command] = /runbook (resume .*--ANSWER deploy.*)/.exec(await project.exits(0, 'status'));
  await project.exits(0, ...command.replace('--ANSWER', '--rerun').split(' '), '--detach');
  await expectExit(team.job(run, 3)(), 10);
  assert.equal(team.node.read('live'), 'port-b');
  assert.doesNotMatch(await project.exits(0, 'status'), /PORT/);
});

test("printed restarts are confirmed, and name no path of a job's workspace", async (t) => {
  const team = cluster.team(t);
  const project = await team.checkout(`recipe { params = { file = param.path {}, site = param.string {} } }
    effect 'pay' effect('check', 'false')`, { files: { conf: '' } });
  await expectExit(team.job(await project.submit('-p', 'file=conf', '-p', 'site=a'), 1)(), 1, /runbook run r.lua -p file=conf /);
  await expectExit(project.runbook('resume', '-p', 'site=b', '--detach'), 12, /site=b --restart --yes --on prod/);
});
