// Replay conflicts as an operator sees them: questions and answers.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { TerminalRun } from '../../support/terminal_run.mjs';
import { serve, status } from '../web/server.mjs';
import { NightlyProject } from '../cli/nightly_project.mjs';

const STEP = "step('a', function() drain 'a' end)";
const BOTH = "each('all', { 'a', 'b' }, { jobs = 2, keep_going = true }, drain)";

/** drain(FILE) overwrites the file, fails unless `online` exists, and restores what it has read. */
function draining(t, body) {
  const project = new NightlyProject(t);
  for (const name of ['a', 'b']) project.write(name, 'pristine');
  project.write('r.lua', `local fs, process = require 'fs', require 'process'
    local function drain(name)
      local before = fs.read(name)
      fs.write(name, 'drained')
      process.run { 'test', '-e', 'online' }
      fs.write(name, before)
    end
    ${body}`);
  return project;
}

async function afterFailure(t, body) {
  const project = draining(t, body);
  await project.exits(1, 'run', 'r.lua', '--profile', 'prod');
  project.expect('failed');
  project.write('online', '');
  return project;
}

const follow = (project, code, command) => project.exits(code, ...command.split(' ').slice(1));

async function assertValuesArePrivate(project) {
  assert.equal(await project.sh('grep -rl pristine .runbook/*.* .runbook/runs/*/logs messages || true'), '');
}

test('a question shows both values, and its commands keep the options of the session', async (t) => {
  const project = await afterFailure(t, `${STEP} gate 'go'`);
  const { output } = await project.exits(11, 'resume', '--approve', 'go', '--cancel-on-failure');
  assert.match(output, /RB1227[^]*pristine[^]*drained[^]*its own step/);
  assert.doesNotMatch(output, /runbook mark/);
  const { run, next, conflicts } = await status(project);
  assert.deepEqual(next, ['reuse', 'repeat', 'rerun'].map((flag) => `runbook resume ${run} --approve go --cancel-on-failure --${flag} a`));
  assert.deepEqual(conflicts.map(({ step, kind }) => [step, kind]), [['a', 'changed_read']]);
  assert.match(project.expect('unknown')[0].summary, /replay conflict/);
  await assertValuesArePrivate(project);

  assert.match((await project.exits(2, 'resume', '--reuse', 'typo')).output, /no step "typo"/);
  await project.exits(2, 'resume', '--reuse', 'a', '--repeat', 'a');
  assert.match((await project.exits(11, 'run', 'r.lua')).output, /needs a decision about step "a"/);
  assert.match((await project.exits(11, 'resume', '--dry-run')).output, /pristine[^]*--dry-run --reuse a/);
  await project.exits(0, 'run', 'r.lua', '--continue', '--approve', 'go', '--reuse', 'a');
  assert.equal(project.read('a'), 'pristine');
  assert.equal(await project.sh('grep -rl pristine .runbook || true'), '');
});

test('one command answers several conflicts', async (t) => {
  const project = await afterFailure(t, BOTH);
  await project.exits(11, 'resume');
  await follow(project, 0, (await status(project)).next[0]);
  assert.deepEqual([project.read('a'), project.read('b')], ['pristine', 'pristine']);
});

for (const [body, code, ...command] of [
  ["finally(function() drain 'a' end) gate 'go'", 10, 'cancel', '@last'],
  ["step('s', { undo = function() drain 'a' end }, function() end)", 0, 'undo', '@last', '--yes'],
]) {
  test(`${command[0]} accepts an answer`, async (t) => {
    const project = draining(t, body);
    await project.exits(code, 'run', 'r.lua');
    await project.exits(1, ...command);
    project.write('online', '');
    const { output } = await project.exits(11, ...command);
    await project.exits(0, ...command, '--reuse', /Next:.*\n.*\n +.* --reuse (\S+)/.exec(output)[1]);
    assert.equal(project.read('a'), 'pristine');
  });
}

test('a terminal prompts for each conflict, and then continues with --approve', async (t) => {
  const project = await afterFailure(t, `${BOTH} gate 'go'`);
  const run = new TerminalRun(project, ['resume', '--approve', 'go']);
  await run.answer(/conflicts with[^]*pristine/, 'reuse');
  await run.answer(/conflicts with/, 'repeat');
  await run.exits(0);
  assert.deepEqual([project.read('a'), project.read('b')].sort(), ['drained', 'pristine']);
});

test('the web UI asks without on_replay, and an unattended resume leaves its question open', async (t) => {
  const project = await afterFailure(t, STEP);
  const { run } = await status(project);
  const server = await serve(project);
  await server.act(run, 'resume');
  assert.doesNotMatch(await server.shows(run, /Reuse…/), /pristine/);
  await project.exits(11, 'resume');
  const { html, fields } = await server.form(run, 'resume');
  assert.match(html, /pristine/);
  assert.equal((await server.submit({ ...fields, 'c.1': '--approve' })).status, 400);
  await server.act(run, 'resume', '', { 'c.1': '--reuse' });
  await server.shows(run, /Succeeded/);
  assert.equal(project.read('a'), 'pristine');
});

test('a changed call has its own title and answers', async (t) => {
  const project = await afterFailure(t, "step('s', function() process.sh 'echo first >> effects' process.sh 'test -e online' end)");
  project.write('r.lua', project.read('r.lua').replace('first', 'second'));
  assert.match((await project.exits(11, 'resume')).output, /RB1207 {2}a call differs[^]*first[^]*second/);
  const { next } = await status(project);
  assert.deepEqual(next.map((command) => command.split(' ')[3]), ['--reuse', '--new']);
  await follow(project, 0, next[0]);
  assert.deepEqual(project.lines('effects'), ['first']);
});

test('an error report says what a resume would repeat, and when it cannot help', async (t) => {
  const project = draining(t, `step('s', function()
    process.run { 'touch', 'paused', idempotent = true }
    process.run { 'rm', 'paused' }
    process.sh 'echo charged\\ntest -e online'
  end)`);
  assert.match((await project.exits(1, 'run', 'r.lua')).output, /--reuse s\n +process.run at r.lua:9[^]*again from its start/);
  project.write('stale.lua', "step('s', function() fail(require('process').run { 'cat', 'a' }.text) end)");
  await project.exits(1, 'run', 'stale.lua');
  assert.match((await project.exits(1, 'resume')).output, /only recorded results[^]*Next:.*\n.*\n +runbook cancel[^]*repeats "s".*\n.*--rerun s/);
});
