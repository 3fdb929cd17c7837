// The forms of consent to repeat a failed command, its probe, and its marks.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { TerminalRun } from '../../support/terminal_run.mjs';
import { StopProject } from './cases.mjs';

// runbook cannot see how far this program got. tests/modules/process_progress_test.mjs has the scripts of process.sh.
const PAY = "process.run { 'sh', '-c', 'echo paid >>effects; test -e online' }";
const CONTINUE = ['run', 'r.lua', '--continue'];
const payment = (options = '', body = PAY) => `step('pay', { ${options} }, function() ${body} end)`;
const probe = (result) => payment(`probe = function() return ${result} end`);
const creating = (path) => payment('', `process.sh { 'echo paid >>effects; test -e online', creates = '${path}' }`);
const mark = (project, step, ...args) => project.exits(0, 'mark', '@last', step, ...args, '--reason', 'checked');

async function failed(t, steps = payment()) {
  const project = new StopProject(t);
  await project.fails(steps);
  return project;
}

const REPEATED = {
  'resume': [payment(), ['resume']],
  '--repeat': [payment(), [...CONTINUE, '--repeat', 'pay']],
  '--retry-failed': [payment(), [...CONTINUE, '--retry-failed']],
  '--rerun': [payment(), [...CONTINUE, '--rerun', 'pay']],
  'an idempotent step': [payment('idempotent = true')],
  "on_unknown = 'rerun'": [payment("on_unknown = 'rerun'")],
  'an absent creates path': [creating('receipt')],
  'a probe that reports not_done': [probe('outcome.not_done()')],
  'a probe that is in progress at first': [`local asked = 0
    local function check() asked = asked + 1 return asked == 1 and outcome.in_progress 'busy' or outcome.not_done() end
    ${probe('check()')}`],
  'a probe that cannot tell, and resume': [probe("outcome.cannot_tell 'no log'"), ['resume']],
  'a probe that reports done, and --repeat': [probe('outcome.done()'), ['resume', '--repeat', 'pay']],
  'a failure that the step has caught': [payment('', `pcall(function() ${PAY} end) verify()`)],
};
for (const [name, [steps, args = CONTINUE]] of Object.entries(REPEATED)) {
  test(`the command runs again with ${name}`, async (t) => {
    const project = await failed(t, steps);
    assert.doesNotMatch(await project.exits(0, ...args), /warning/);
    assert.deepEqual(project.lines('effects'), ['paid', 'paid']);
  });
}

const STOPPED = {
  'a later --once-for value': [payment(), [...CONTINUE, '--once-for', 'tuesday']],
  "on_replay = 'repeat'": [payment("on_replay = 'repeat'")],
  'an existing creates path': [creating('effects')],
  'a probe that fails': [probe("error 'broken'")],
  'a probe that reports done, even on resume': [probe('outcome.done()'), ['resume']],
  'a nested step': [`step('outer', function() ${payment()} end)`],
  'an item': [`each('pay', { 'a', 'b' }, function() ${PAY} end)`],
  'a finally handler': [`finally(function() ${PAY} end)`],
  'an error that is raised again': [payment('', `local _, problem = pcall(function() ${PAY} end) process.sh 'true' error(problem, 0)`)],
};
for (const [name, [steps, args = CONTINUE]] of Object.entries(STOPPED)) {
  test(`the command does not run again with ${name}`, async (t) => {
    const project = await failed(t, steps);
    assert.match(await project.exits(12, ...args), /RB1234/);
    assert.match(await project.exits(12, ...args), /RB1234/);
    assert.deepEqual(project.lines('effects'), ['paid']);
    assert.deepEqual((await project.json('runs')).map(({ state }) => state), ['failed']);
  });
}

test('consent covers one failure', async (t) => {
  const project = await failed(t);
  await project.sh('rm online');
  await project.exits(1, 'resume');
  await project.exits(12, ...CONTINUE);
  assert.deepEqual(project.lines('effects'), ['paid', 'paid']);
});

test("a command that on_unknown = 'fail' has given up needs consent too", async (t) => {
  const project = await failed(t, "step('wait', verify)\n" + payment("on_unknown = 'fail'", "process.sh 'echo paid >>effects; exit 137'"));
  await project.exits(11, 'resume');
  assert.match(await project.exits(12, ...CONTINUE), /RB1234/);
  assert.deepEqual(project.lines('effects'), ['paid']);
});

test('a kill between the failures of the command and its step is no consent', async (t) => {
  const kill = "process.sh { 'kill -KILL $PPID', idempotent = true }";
  const project = new StopProject(t);
  project.recipe(payment('', `if not pcall(function() ${PAY} end) then ${kill} end`));
  await project.exits(null, 'run', 'r.lua');
  assert.match(await project.exits(12, ...CONTINUE), /RB1234/);
});

test('--cancel-on-failure cancels the stopped run, and starts the next one', async (t) => {
  const project = await failed(t);
  await project.exits(0, ...CONTINUE, '--once-for', 'tuesday', '--cancel-on-failure');
  assert.deepEqual((await project.json('runs')).map(({ state }) => state), ['ok', 'cancelled']);
  assert.deepEqual(project.lines('effects'), ['paid', 'paid']);
});

test('call-done supplies the result, and a mark can be corrected', async (t) => {
  const project = await failed(t, payment('', `effect(${PAY}.stdout)`));
  await mark(project, 'pay', 'not-done');
  await mark(project, 'pay', 'call-done', '--result', '{"stdout":"receipt"}');
  await project.exits(0, ...CONTINUE);
  assert.deepEqual(project.lines('effects'), ['paid', 'receipt']);
});

test('not-done is consent', async (t) => {
  const project = await failed(t, probe('outcome.done()'));
  await mark(project, 'pay', 'not-done');
  await project.exits(0, ...CONTINUE);
  assert.deepEqual(project.lines('effects'), ['paid', 'paid']);
});

test('an earlier change does not revert a command that was marked as done', async (t) => {
  const project = await failed(t, payment('', `process.sh { ': >effects', idempotent = true } ${PAY}`));
  await mark(project, 'pay', 'call-done');
  await project.exits(11, 'resume');
  await project.exits(0, 'resume', '--reuse', 'pay');
  assert.deepEqual(project.lines('effects'), ['paid']);
});

test('the mark of one item leaves the others failed', async (t) => {
  const project = await failed(t, `each('pay', { 'a', 'b' }, { keep_going = true }, function() ${PAY} end)`);
  await mark(project, 'pay/a', 'call-done');
  await project.exits(12, ...CONTINUE);
  await project.exits(0, 'resume');
  assert.equal(project.lines('effects').length, 3);
});

test('a terminal asks', async (t) => {
  const project = await failed(t);
  const terminal = new TerminalRun(project, CONTINUE);
  await terminal.answer(/Run it again\?/, 'y');
  await terminal.exits(0);
  assert.deepEqual(project.lines('effects'), ['paid', 'paid']);
});
