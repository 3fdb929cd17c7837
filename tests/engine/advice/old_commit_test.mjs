// A resume after a committed fix, when finished work names the commit that failed.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { applying } from '../../support/advice.mjs';
import { Project, runbook } from '../../support/project.mjs';
import { TerminalRun } from '../../support/terminal_run.mjs';

const read = (command) => `local sha = step('commit', function() return sh { '${command}', reads = true }.text end)`;
const COMMIT = read('git rev-parse HEAD');
const TEST = "sh { 'grep good app', reads = true }";
const DEPLOY = `step('test', function() ${TEST} end)
  step('deploy', function() sh { 'echo $SHA >live', env = { SHA = sha } } end)`;
const PAY = "step('pay', function() sh { 'echo $SHA >>ledger', env = { SHA = sha } } end)";
const FIX = 'echo good >app; git commit -qam fix';

async function fixed(t, steps, { fix = FIX, flags = [] } = {}) {
  const project = new Project(t);
  project.write('r.lua', `local sh = require('process').sh\n${steps}\n`);
  await project.sh('git init -q; git config user.name a; git config user.email a@b; echo bad >app; git add .; git commit -qm one');
  await project.exits(1, 'run', 'r.lua', ...flags);
  await project.sh(fix);
  return project;
}

async function warnedSteps(project) {
  const { warnings = [] } = JSON.parse((await project.runbook('status', '-o', 'json')).stdout);
  return warnings.filter(({ kind }) => kind === 'outdated_commit').map(({ step }) => step);
}

const assertLive = async (project, revision) => assert.equal(project.read('live').trim(), await project.sh(`git rev-parse ${revision}`));

test('an unattended resume and its dry run repeat the step, also for an abbreviated commit', async (t) => {
  const project = await fixed(t, `${read('echo image:g$(git rev-parse --short HEAD)')} ${DEPLOY}`);
  assert.match(await project.exits(0, 'resume', '--dry-run'), /so a resume repeats "commit"/);
  assert.ok(!project.exists('live'));
  assert.match(await project.exits(0, 'resume'), /"commit" has \w{12} in its result.*so this resume repeats "commit"/);
  assert.equal(project.read('live'), `image:g${await project.sh('git rev-parse --short HEAD')}\n`);
  assert.deepEqual(await warnedSteps(project), []);
});

test('after a side effect, the resume stops, and --reuse leaves a warning', async (t) => {
  const project = await fixed(t, `${COMMIT} ${PAY} ${DEPLOY}`);
  assert.match(await project.exits(11, 'resume'), /RB1227 +"commit" has \w{12} in its result/);
  assert.ok(!project.exists('live'));
  assert.match(await project.exits(0, 'resume', '--reuse', 'commit'), /running +deploy[^]*warning: commit: its result/);
  assert.deepEqual(await warnedSteps(project), ['commit']);
  await assertLive(project, 'HEAD~');
});

test('the warning follows the old commit to later steps, and its command ends it', async (t) => {
  const project = await fixed(t, `${COMMIT} sha = step('image', function() sh { 'echo $SHA >image', env = { SHA = sha }, idempotent = true } return sha end) ${DEPLOY}`);
  await project.exits(11, 'resume', '--until', 'test');
  await project.exits(11, 'resume', '--rerun', 'commit', '--until', 'test');
  await project.exits(0, 'resume', '--reuse', 'image', '--until', 'test');
  const output = await project.exits(0, 'status');
  assert.deepEqual(await warnedSteps(project), ['image']);
  await project.exits(0, .../later ones: runbook (.*)/.exec(output)[1].split(' '), '--until', 'test');
  assert.deepEqual(await warnedSteps(project), []);
  await project.exits(0, 'resume');
  await assertLive(project, 'HEAD');
});

test('the warning follows HEAD, and ends when HEAD is back', async (t) => {
  const project = await fixed(t, `${COMMIT} ${PAY} ${DEPLOY}`, { fix: 'git commit -qm two --allow-empty' });
  await project.exits(1, 'resume', '--reuse', 'commit');
  const head = await project.sh('git commit -qm three --allow-empty; git rev-parse --short=12 HEAD');
  await project.exits(11, 'resume');
  assert.match(await project.exits(0, 'status'), new RegExp(`HEAD has moved to ${head}`));
  await project.sh('git reset -q HEAD~2');
  await project.exits(1, 'resume');
  assert.deepEqual(await warnedSteps(project), []);
});

const follow = (project, output) => project.sh(`'${runbook}' ${[...output.matchAll(/later ones:\s+runbook (.*)/g)].at(-1)[1]}`);

test('the command of the warning works unattended, and names the payment that it repeats', async (t) => {
  const project = await fixed(t, `${COMMIT} ${PAY} ${DEPLOY}`, { flags: ['--state', '.git/store'] });
  await project.exits(0, 'resume', '--state', '.git/store', '--until', 'test', '--reuse', 'commit');
  const output = await project.exits(0, 'status', '--state', '.git/store');
  assert.match(output, /--from commit --yes +# repeats "pay"/);
  await follow(project, output);
  await assertLive(project, 'HEAD');
});

test('once the run has succeeded, its last lines, status and a rejected --from list every later step', async (t) => {
  const project = await fixed(t, `step('first', function() end) ${COMMIT} ${DEPLOY} each('all hosts', { 'a', 'b' }, function() ${PAY} end)`);
  const command = /resume \S+ --rerun commit --rerun test --rerun deploy --rerun 'all hosts' +# repeats "deploy"/;
  const output = await project.exits(0, 'resume', '--reuse', 'commit');
  assert.match(output, command);
  assert.match(await project.exits(0, 'status'), command);
  assert.match((await project.runbook('resume', '--from', 'commit', '--yes')).output, command);
  await follow(project, output);
  await assertLive(project, 'HEAD');
  assert.deepEqual(project.lines('ledger'), (await project.sh('git rev-parse HEAD~ HEAD~ HEAD HEAD')).split('\n'));
  assert.deepEqual(await warnedSteps(project), []);
});

test('a cancelled run keeps the warning without a command', async (t) => {
  const project = await fixed(t, `${COMMIT} ${DEPLOY}`);
  await project.exits(0, 'resume', '--until', 'test', '--reuse', 'commit');
  await project.runbook('cancel', '@last');
  assert.match((await project.runbook('status')).output, /HEAD has moved to \w{12}\.\n/);
});

test('the plan of a correction includes the step that holds the old commit', async (t) => {
  const project = await fixed(t, `${COMMIT} step('build', function() sh 'cp app built' end) ${PAY} ${DEPLOY}`);
  const output = await project.exits(11, 'resume');
  await project.exits(0, ...applying(output).split(' ').slice(1));
  assert.equal(project.read('built'), 'good\n');
  await assertLive(project, 'HEAD');
});

test('a finished command of the failed step counts too', async (t) => {
  const project = await fixed(t, `step('all', function() local sha = sh('git rev-parse HEAD').text ${TEST} return sha end)`);
  assert.match(await project.exits(11, 'resume'), /"all" has \w{12} in its result/);
  assert.deepEqual(await warnedSteps(project), ['all']);
});

test('a terminal can leave, or deploy the new commit without a second payment', async (t) => {
  const project = await fixed(t, `${COMMIT} step('pay', function() sh 'echo paid >>ledger' end) ${DEPLOY}`);
  const leaving = new TerminalRun(project, ['resume']);
  await leaving.answer(/"commit" has \w{12} in its result/, 'x');
  await leaving.exits(11);
  assert.ok(!project.exists('live'));
  const terminal = new TerminalRun(project, ['resume']);
  await terminal.answer(/"commit" has \w{12} in its result/, 'e');
  await terminal.answer(/"pay" follows "commit"/, 'u');
  await terminal.exits(0);
  await assertLive(project, 'HEAD');
  assert.deepEqual(project.lines('ledger'), ['paid']);
  assert.deepEqual(await warnedSteps(project), []);
});

test('the question names a repeated payment, also after the prompt of run', async (t) => {
  const project = await fixed(t, `${COMMIT} ${PAY} ${DEPLOY}`);
  const terminal = new TerminalRun(project, ['run', 'r.lua']);
  await terminal.expect('[r]esume');
  terminal.press('r', 'Enter');
  await terminal.answer(/"commit" is outdated/, 'e');
  await terminal.answer(/"pay" .*not idempotent/, 'e');
  await terminal.exits(0);
  await assertLive(project, 'HEAD');
});

test('a terminal that keeps the old commit is not asked again', async (t) => {
  const project = await fixed(t, `${COMMIT} ${PAY} ${DEPLOY}`);
  const terminal = new TerminalRun(project, ['resume', '--until', 'test']);
  await terminal.answer(/re\[u\]se/, 'u');
  await terminal.exits(0);
  await new TerminalRun(project, ['resume']).exits(0);
  await assertLive(project, 'HEAD~');
});

test('for a tag, a terminal gets the command that deletes it before the rerun', async (t) => {
  const project = await fixed(t, `local sha = 'v1' step('tag', function() sh 'git tag v1' end) ${DEPLOY}`);
  const terminal = new TerminalRun(project, ['resume']);
  const prompt = await terminal.answer(/"tag" has tagged a commit as v1/, 'x');
  await terminal.exits(11);
  await project.sh(/git tag -d .*/.exec(prompt)[0]);
  await project.exits(0, 'resume', '--rerun', 'tag');
  assert.equal(await project.sh('git show v1:app'), 'good');
});

const OWN_COMMIT = `${COMMIT} step('bump', function() sh 'git update-ref HEAD $(git commit-tree -p HEAD -m bump HEAD:)' end)`;
for (const [name, steps, options] of [
  ['no result names the commit', read('echo v1'), {}],
  ['the fix is not committed', COMMIT, { fix: 'echo good >app' }],
  ['the run itself has moved HEAD', OWN_COMMIT, { fix: 'echo good >app' }],
]) {
  test(`a terminal is not asked if ${name}`, async (t) => {
    const project = await fixed(t, `${steps} ${DEPLOY}`, options);
    await new TerminalRun(project, ['resume']).exits(0);
    assert.deepEqual(await warnedSteps(project), []);
  });
}
