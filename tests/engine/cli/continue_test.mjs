// `run --continue` and a run that belongs to another commit, has other answers, or waits at an expired question.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';

import { COMMIT, GITHUB_JOB, Repository } from './checkouts.mjs';

const CONTINUE = ['run', 'r.lua', '--continue'];
const APPROVE = [...CONTINUE, '--approve', 'go'];
const BUILD = "local image = step('build', function() return sh('cat VERSION').text end)";
// Fails while the system is down. A failed effect() would stop the next --continue.
const PING = "sh { 'test ! -e $RUNBOOK_STATE/../down', reads = true }";
const DEPLOY = `step('deploy', function() ${PING} effect(image) end)`;
const VERSION = 'local image = recipe { params = { v = param.string {} } }.v';
const OTHER_COMMIT = /belongs to commit/;

async function repository(t, recipe) {
  const repo = new Repository(t, recipe);
  repo.first = await repo.commit({ VERSION: 'v1' });
  return repo;
}

test('a job that finishes the run of another commit warns in its last lines, the summary, JSON and notifications', async (t) => {
  const repo = new Repository(t, `${BUILD} ${DEPLOY}`);
  const notify = [{ command: ['tee', repo.outside.path('message')], on: ['succeeded'] }];
  const first = await repo.commit({ VERSION: 'v1', 'runbook.yaml': JSON.stringify({ version: 1, profiles: { n: { notify } } }) });
  await repo.setDown(true);
  await repo.ci(1, ...CONTINUE, '--profile', 'n');
  const second = await repo.commit({ VERSION: 'v2' });
  assert.match(await repo.ci(12, ...CONTINUE), /RB1235.*belongs to commit/);
  await repo.ci(1, 'resume', '--accept-changes', '--reuse', 'build');
  assert.match(await repo.ci(1, ...CONTINUE), /belongs to commit.*\n +runbook cancel /);

  // The previous session was at the second commit too.
  await repo.setDown(false);
  const job = await repo.checkout({ ...GITHUB_JOB, GITHUB_STEP_SUMMARY: repo.outside.path('summary') });
  const warning = `this run belongs to commit ${first.slice(0, 12)}, but was resumed for commit ${second.slice(0, 12)}`;
  const output = await job.exits(0, ...CONTINUE);
  assert.ok(output.trimEnd().split('\n').at(-1).startsWith(`warning: ${warning}`), output);
  assert.ok(output.includes(`::warning title=runbook::${warning}`), output);
  for (const file of ['summary', 'message']) assert.ok(repo.outside.read(file).includes(warning), file);
  const { kind, commit, requested_commit } = JSON.parse((await job.runbook('status', '-o', 'json')).stdout).warnings.at(-1);
  assert.deepEqual([kind, commit, requested_commit], ['other_commit', first, second]);
  assert.deepEqual(repo.effects(), ['v1']);

  assert.doesNotMatch(await repo.ci(0, ...CONTINUE), OTHER_COMMIT);
  assert.deepEqual(repo.effects(), ['v1', 'v2']);
});

test('the event stream names the other commit', async (t) => {
  const repo = await repository(t, `${BUILD} ${DEPLOY}`);
  await repo.setDown(true);
  await repo.ci(1, ...CONTINUE);
  await repo.setDown(false);
  await repo.commit({ NOTES: 'v2' });
  const { stdout } = await (await repo.checkout()).runbook(...CONTINUE, '--accept-changes', '-o', 'json');
  const warnings = stdout.trim().split('\n').flatMap((line) => JSON.parse(line).warnings ?? []);
  assert.deepEqual(warnings.map(({ kind }) => kind), ['other_commit']);
});

test('a commit that fixes the recipe is blocked, and the printed cancel unblocks it', async (t) => {
  const repo = await repository(t, `${BUILD} step('deploy', function() error 'typo' end)`);
  await repo.ci(1, ...CONTINUE);
  await repo.commit({ VERSION: 'v2', 'r.lua': repo.read('r.lua').replace("error 'typo'", 'effect(image)') });
  const [, command] = /^ +runbook (cancel .*)/m.exec(await repo.ci(12, ...CONTINUE));
  await repo.ci(0, ...command.split(' '));
  await repo.ci(0, ...CONTINUE);
  assert.deepEqual(repo.effects(), ['v2']);
});

test('a job for the commit of the run removes the warning', async (t) => {
  const repo = await repository(t, `${BUILD} ${DEPLOY}`);
  await repo.setDown(true);
  await repo.ci(1, ...CONTINUE);
  await repo.commit({ NOTES: 'v2' });
  await repo.ci(1, ...CONTINUE, '--accept-changes');
  await repo.setDown(false);
  await repo.sh(`git reset -q --hard ${repo.first}`);
  assert.doesNotMatch(await repo.ci(0, ...CONTINUE, '--accept-changes'), OTHER_COMMIT);
});

test('an approval for a new commit does not approve the run of the old one, however often it is repeated', async (t) => {
  const repo = await repository(t, `${BUILD} gate 'go' ${DEPLOY}`);
  await repo.ci(10, ...CONTINUE);
  await repo.commit({ NOTES: 'v2' });
  await repo.ci(12, ...APPROVE);
  assert.match(await repo.ci(10, ...APPROVE, '--accept-changes'), /"go" does not apply to run/);
  await repo.job.exits(10, ...APPROVE);
  await repo.ci(10, ...APPROVE);
  assert.deepEqual(repo.effects(), []);
});

test('an approval applies at the same commit, in the same directory, and at a commit that the run made', async (t) => {
  const same = await repository(t, `${BUILD} gate 'go' ${DEPLOY}`);
  await same.ci(10, ...CONTINUE);
  await same.ci(0, ...APPROVE);
  await same.exits(10, ...CONTINUE);
  await same.sh(COMMIT);
  await same.exits(12, ...APPROVE);
  await same.exits(0, ...APPROVE, '--accept-changes');
  assert.deepEqual(same.effects(), ['v1', 'v1']);

  const bumped = await repository(t, `${BUILD} step('bump', function() sh '${COMMIT}' end) gate 'go' ${DEPLOY}`);
  await bumped.ci(10, ...CONTINUE);
  await bumped.sh(`git pull -q ${bumped.job.root}`);
  assert.doesNotMatch(await bumped.ci(0, ...APPROVE), OTHER_COMMIT);
});

for (const isResumed of [true, false]) {
  test(`a denied release is cancelled, and only the new one is approved (${isResumed ? 'after' : 'without'} a resume)`, async (t) => {
    const repo = await repository(t, `${VERSION} gate 'go' ${DEPLOY}`);
    await repo.ci(10, 'run', 'r.lua', '-p', 'v=6');
    await repo.ci(0, 'deny', '@last', 'go');
    if (isResumed) await repo.ci(1, 'resume');
    await repo.ci(0, ...APPROVE, '-p', 'v=7');
    assert.deepEqual([repo.effects(), await repo.states()], [['7'], ['cancelled', 'ok']]);
  });
}

test('--once-for also stops for the run of another commit, and warns if that is accepted', async (t) => {
  const repo = await repository(t, `${BUILD} ${DEPLOY}`);
  await repo.setDown(true);
  await repo.ci(1, 'run', 'r.lua', '--once-for', '1');
  await repo.commit({ NOTES: 'v2' });
  await repo.setDown(false);
  assert.match(await repo.ci(12, 'run', 'r.lua', '--once-for', '1'), /RB1235/);
  assert.match(await repo.ci(0, 'run', 'r.lua', '--once-for', '1', '--accept-changes'), /warning: this run belongs to commit/);
});

test('an unanswered release blocks the new one, also with --once-for', async (t) => {
  const repo = await repository(t, `${VERSION} gate 'go' ${DEPLOY}`);
  await repo.ci(10, 'run', 'r.lua', '-p', 'v=6');
  for (const flags of [[], ['--once-for', '7']]) {
    assert.match(await repo.ci(10, ...APPROVE, '-p', 'v=7', ...flags), /new run was not started.*\n.*runbook cancel/);
  }
  assert.deepEqual([repo.effects(), await repo.states()], [[], ['waiting']]);
});

test('a nightly --approve reaches the earlier run, even after a resume without it, but not after a denial', async (t) => {
  const repo = await repository(t, `${VERSION} step('dump', function() effect 'dump' end) gate 'go' ${DEPLOY}`);
  const failNight = async (night) => {
    await repo.setDown(true);
    await repo.ci(1, ...APPROVE, '-p', `v=${night}`);
    await repo.setDown(false);
    await repo.ci(10, 'resume');
  };
  await failNight(1);
  await repo.ci(0, ...APPROVE, '-p', 'v=2');
  await failNight(3);
  await repo.ci(0, 'deny', '@last', 'go');
  for (const code of [1, 10]) await repo.ci(code, 'resume');
  assert.match(await repo.ci(10, ...APPROVE, '-p', 'v=4'), /where it was denied/);
  assert.deepEqual(repo.effects(), ['dump', '1', 'dump', '2', 'dump']);
});

test('an earlier run gets --answer only if all fields are as in its own command, and no value is recorded', async (t) => {
  const repo = await repository(t, `${VERSION} step('dump', function() ${PING} effect 'dump' end)
    local where = ask('where', { region = param.string { default = 'eu' }, token = param.secret {} })
    step('deploy', function() effect(image .. where.region) end)`);
  const token = ['--answer', 'where.token=hunter2hunter2'];
  const region = ['--answer', 'where.region=us'];
  await repo.setDown(true);
  await repo.ci(1, ...CONTINUE, '-p', 'v=1', ...token, ...region);
  assert.equal(await repo.outside.sh('grep -rl hunter2 state || true'), '');
  await repo.setDown(false);
  await repo.ci(10, ...CONTINUE, '-p', 'v=2', ...token);
  await repo.ci(10, ...CONTINUE, '-p', 'v=2', ...token, '--answer', 'where.region=ap');
  await repo.ci(0, ...CONTINUE, '-p', 'v=2', ...region, ...token);
  assert.deepEqual(repo.effects(), ['dump', '1us', 'dump', '2us']);
});

test('--rerun does not repeat the payment of an earlier run', async (t) => {
  const repo = await repository(t, `${VERSION} step('pay', function() effect(image) end) gate 'go'`);
  await repo.ci(10, ...CONTINUE, '-p', 'v=6');
  await repo.ci(10, ...CONTINUE, '-p', 'v=7', '--rerun', 'pay');
  assert.deepEqual(repo.effects(), ['6']);
});

const EXPIRES = "expires = '3s'";
const expiring = (question) => `${VERSION} on_fail(function() effect('rollback' .. image) end) ${question} ${DEPLOY}`;
const GATE = expiring(`gate('go', { ${EXPIRES} })`);

/** Starts a run, and returns when its question has expired. */
async function expired(t, recipe, ...flags) {
  const repo = await repository(t, recipe);
  await repo.ci(10, ...CONTINUE, '-p', 'v=1', ...flags);
  await sleep(3100);
  return repo;
}

test('expired questions', { concurrency: true }, (t) => Promise.all([
  ...[`gate('go', { ${EXPIRES} })`, `ask('go', { n = param.string {} }, { ${EXPIRES} })`, `manual('go', { text = 'do it', ${EXPIRES} })`].map(
    (question) => t.test(`--continue fails ${question}, so on_fail and --cancel-on-failure apply`, async (t) => {
      const repo = await expired(t, expiring(question), '--cancel-on-failure');
      assert.match(await repo.ci(1, ...CONTINUE, '-p', 'v=1', '--cancel-on-failure'), /RB1219/);
      assert.deepEqual([repo.effects(), await repo.states()], [['rollback1'], ['cancelled']]);
    })),

  t.test('an earlier run fails in spite of the approval for the new run', async (t) => {
    const repo = await expired(t, GATE);
    await repo.ci(0, ...APPROVE, '-p', 'v=2');
    assert.deepEqual([repo.effects(), await repo.states()], [['rollback1', '2'], ['cancelled', 'ok']]);
  }),

  t.test('the run of the same --once-for value fails once, and a resume then asks again', async (t) => {
    const repo = await expired(t, GATE, '--once-for', 'a');
    await repo.ci(1, ...CONTINUE, '-p', 'v=1', '--once-for', 'a');
    await repo.ci(0, 'resume', '--approve', 'go');
    assert.deepEqual(repo.effects(), ['rollback1', '1']);
  }),

  t.test('a plain resume asks again, and an answer on the command line counts', async (t) => {
    const repo = await expired(t, GATE);
    await repo.ci(10, 'resume');
    await sleep(3100);
    await repo.ci(0, ...APPROVE, '-p', 'v=1');
    assert.deepEqual(repo.effects(), ['1']);
  }),
]));

test('a recorded answer suggests a resume that keeps --cancel-on-failure, and --continue uses it too', async (t) => {
  const repo = await repository(t, expiring("gate('go', { expires = '1h' })"));
  const night = [...CONTINUE, '-p', 'v=1', '--cancel-on-failure'];
  for (let i = 0; i < 2; i++) await repo.ci(10, ...night);
  const [, next] = /Next:\n +runbook (.*)/.exec(await repo.ci(0, 'deny', '@last', 'go'));
  await repo.ci(1, ...next.split(' '));
  await repo.ci(10, ...night);
  await repo.ci(0, 'approve', '@last', 'go');
  await repo.ci(0, ...night);
  assert.deepEqual([repo.effects(), await repo.states()], [['rollback1', '1'], ['cancelled', 'ok']]);
});

for (const start of [['--continue'], ['--once-for', '1']]) {
  test(`repeating run ${start[0]} --approve does not override a denial`, async (t) => {
    const repo = await repository(t, `${BUILD} gate 'go' ${DEPLOY}`);
    const job = ['run', 'r.lua', ...start, '--approve', 'go'];
    await repo.ci(10, 'run', 'r.lua', ...start);
    await repo.ci(0, 'deny', '@last', 'go');
    await repo.ci(1, ...job);
    for (let retry = 0; retry < 2; retry++) assert.match(await repo.ci(10, ...job), /where it was denied/);
    assert.deepEqual(repo.effects(), []);
    await repo.ci(0, 'approve', '@last', 'go');
    await repo.ci(0, ...job);
    assert.deepEqual(repo.effects(), ['v1']);
  });
}
