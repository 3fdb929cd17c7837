// wait_until with `suspend`, and the warnings about open requests.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { waitUntil } from '../../support/wait.mjs';
import { sampledTest } from '../../support/share.mjs';
import { TerminalRun } from '../../support/terminal_run.mjs';
import { CONTINUE, serve, status } from '../web/server.mjs';
import { NightlyProject } from '../cli/nightly_project.mjs';

const RUN = ['run', 'r.lua', '--profile', 'prod'];
const OPEN = /warning: .*has an open request: Proposal 7 can still execute/;
const HELPERS = `local fs, process = require 'fs', require 'process'
local function effect(name, script) process.run { 'sh', '-c', 'echo "$0" >>effects; ' .. (script or ':'), name } end
local function await(name, timeout)
  return wait_until(name, { suspend = true, timeout = timeout }, function() return fs.exists(name) end)
end
`;
const RELEASE = `recipe { lock = 'vault' }
finally(function() effect 'finally' end)
on_fail(function() effect 'on_fail' end)
step('propose', { undo = function() end }, function()
  note('Proposal 7 can still execute', { opens = '7' })
  effect('propose', 'while [ -e hang ]; do echo $$ >>hanging; sleep 0.05; done')
end)
wait_until('signed', { suspend = true, every = '50ms', why = 'two owners must sign', show = { hash = '0x<abc>' } }, function()
  if fs.exists 'rejected' then fail 'the owners said no' end
  process.run { 'sh', '-c', 'echo x >>checks; test ! -e down', reads = true }
  if not fs.exists 'signed' then return false end
  note('Proposal 7 was executed', { closes = '7' })
  return true
end)
step('deploy', function() effect 'deploy' end)`;
const fleet = (options) => `each('hosts', { 'a', 'b', 'c' }, { jobs = 3, ${options} }, function(host)
  if host == 'a' then effect('a', 'test -e mended') else await(host) end
end)`;

function projectWith(t, recipe) {
  const project = new NightlyProject(t);
  project.write('r.lua', HELPERS + recipe);
  return project;
}

async function suspended(t, recipe = RELEASE, code = 10) {
  const project = projectWith(t, recipe);
  const { output } = await project.exits(code, ...RUN);
  return { project, output, run: output.match(/run=(\S+)/)[1] };
}

test('each session checks once, the wait is described everywhere, and it notifies once', async (t) => {
  const { project, run, output } = await suspended(t);
  assert.match(output, /RB1232[^]*two owners must sign[^]*hash: 0x<abc>[^]*runbook resume/);
  const [message] = project.expect('waiting');
  assert.deepEqual([message.cause, message.next], ['signed: two owners must sign', [`runbook resume ${run}`]]);
  assert.match(message.summary, /waiting for a condition/);
  const [{ checked, ...wait }] = (await status(project)).waits;
  assert.deepEqual(wait, { step: 'signed', why: 'two owners must sign', shown: { hash: '0x<abc>' }, since: checked, until: null });
  assert.match((await project.runbook('approve', run)).output, /waits for a condition/);

  const events = (await project.exits(10, 'resume', run, '-o', 'json')).stdout.trim().split('\n');
  assert.equal(events.length, 4, events.join('\n'));
  assert.deepEqual([project.lines('checks').length, project.lines('effects')], [2, ['propose']]);
  assert.equal(JSON.parse((await project.exits(0, 'runs', '-o', 'json')).stdout)[0].waits[0].since, wait.since);
  assert.match((await project.exits(0, 'runs', '--waiting')).stdout, /signed: two owners must sign/);
  assert.match((await project.exits(0, 'status')).stdout, /two owners must sign[^]*0x<abc>[^]*Open requests\n {2}Proposal 7/);
  project.write('other.lua', "recipe { lock = 'vault' } step('s', function() end)");
  assert.match((await project.exits(12, 'run', 'other.lua')).output, new RegExp(run));

  project.write('signed', '');
  assert.doesNotMatch((await project.exits(0, 'resume', run)).output, OPEN);
  project.expect('succeeded');
  await project.exits(0, 'resume', run);
  project.expect();
  assert.deepEqual(project.lines('effects'), ['propose', 'deploy', 'finally']);
});

for (const flags of [['--once-for', 'v2'], ['--continue']]) {
  sampledTest(`${flags[0]} checks again, also with --cancel-on-failure`, async (t) => {
    const project = projectWith(t, RELEASE);
    const command = [...RUN, ...flags, '--cancel-on-failure'];
    await project.exits(10, ...command);
    await project.exits(10, ...command);
    project.write('signed', '');
    await project.exits(0, ...command);
    project.expect('waiting', 'succeeded');
    assert.deepEqual(project.lines('effects'), ['propose', 'deploy', 'finally']);
  });
}

sampledTest('a message is repeated until it is delivered, and only a new wait sends another', async (t) => {
  const project = projectWith(t, "parallel('p', { function() await 'a' end, function() await 'b' end, function() gate 'go' end }) await 'c'");
  project.notify("{ command: [sh, -c, 'test -e online && cat >> messages'] }");
  assert.match((await project.exits(10, ...RUN)).output, /could not send/);
  for (const [file, events, ...flags] of [['online', ['waiting']], ['b', []], ['a', ['waiting'], '--approve', 'p/3/go']]) {
    project.write(file, '');
    await project.exits(10, 'resume', ...flags);
    project.expect(...events);
  }
});

sampledTest('transient errors leave the run waiting, and a permanent one fails it', async (t) => {
  const outage = (name) => `function() if fs.exists '${name}' then fail { 'no ${name}', transient = true } end return 1 end`;
  const { project } = await suspended(t, RELEASE.replace('\n', `\nsetup(${outage('setup')}) target('node', ${outage('node')})\n`));
  for (const [file, reason] of [['down', /must sign; last check: RB/], ['setup', /could not check: .*no setup/], ['node', /could not check: .*no node/]]) {
    project.write(file, '');
    assert.match((await project.exits(10, 'resume', '--cancel-on-failure')).output, reason);
    assert.match((await project.exits(0, 'status')).stdout, reason);
    await project.sh(`rm ${file}`);
  }
  project.write('rejected', '');
  await project.exits(1, 'resume');
  project.expect('waiting', 'failed');
  assert.deepEqual(project.lines('effects'), ['propose', 'on_fail']);
});

for (const options of ['keep_going = true', 'batches = { 3 }']) {
  test(`checks do not retry a failed sibling (${options})`, async (t) => {
    const { project } = await suspended(t, fleet(options), 1);
    assert.match(project.expect('waiting')[0].warnings[0], /hosts\/a failed/);
    project.write('c', '');
    assert.match((await project.exits(1, 'resume')).output, /ok +hosts\/c[^]*--retry-failed/);
    assert.deepEqual(project.lines('effects'), ['a']);
    await project.exits(1, 'resume', '--retry-failed');
    await project.sh('touch b mended');
    assert.match((await project.exits(1, 'resume')).output, /1 of 3 items/);
    assert.deepEqual(project.lines('effects'), ['a', 'a']);
    await project.exits(0, 'resume');
    project.expect('failed', 'succeeded');
  });
}

sampledTest('neither a killed check nor an approval in the web UI retries a failed sibling', async (t) => {
  const { project, run } = await suspended(t, `parallel('p', {
    a = function() step('inner', function() effect('a', 'false') end) end,
    b = function() gate 'go' effect 'b' end,
    c = function()
      wait_until('w', { suspend = true }, function()
        return not process.run { 'sh', '-c', 'while [ -e hang ]; do echo $$ >>hanging; sleep 0.05; done', reads = true }
      end)
    end,
  }, { keep_going = true })`, 1);
  await project.interrupt('SIGKILL', 'resume');
  await project.exits(1, 'resume');
  const server = await serve(project);
  await server.act(run, 'approve', await server.waitingStep(run), CONTINUE);
  await waitUntil(async () => project.lines('effects').includes('b') && (await status(project)).exit === 1);
  assert.deepEqual(project.lines('effects'), ['a', 'b']);
});

sampledTest('secrets in why, show and a request are masked', async (t) => {
  const project = projectWith(t, `local text = 'key ' .. secret('key', { env = 'KEY' })
    step('s', function() note(text, { opens = text }) end)
    wait_until('w', { suspend = true, why = text, show = text }, function() return false end)`);
  project.env.KEY = 'hunter2hunter2';
  for (const [code, ...command] of [[10, ...RUN], [0, 'status'], [0, 'runs'], [0, 'cancel', '@last']]) {
    const { output } = await project.exits(code, ...command);
    assert.match(output, /key \[secret/);
    assert.doesNotMatch(output + project.read('messages'), /hunter2|rbsecret/);
  }
  await project.sh('! grep -r hunter2 .runbook');
});

sampledTest('a failure that the recipe handles after the wait stays handled', async (t) => {
  const { project } = await suspended(t, `local ok = pcall(function() ${fleet('keep_going = true')} end) await 'd' output { ok = ok }`, 1);
  await project.sh('touch b c mended');
  await project.exits(10, 'resume');
  project.write('d', '');
  assert.match((await project.exits(0, 'resume')).stdout, /ok: false/);
  assert.deepEqual(project.lines('effects'), ['a']);
});

sampledTest('a wait that an edit has removed does not hold a failure forever', async (t) => {
  const { project } = await suspended(t, fleet('keep_going = true'), 1);
  await project.sh(`touch mended; sed -i "s/, 'b', 'c'//" r.lua`);
  await project.exits(1, 'resume');
  await project.exits(0, 'resume');
});

sampledTest('an enclosing step uses no retry, and cannot catch the suspension', async (t) => {
  const { project } = await suspended(t, "step('s', { retry = 2, on_replay = 'reuse' }, function() effect 'once' pcall(await, 'a') effect 'after' end)");
  await project.exits(10, 'resume');
  assert.deepEqual(project.lines('effects'), ['once']);
  project.write('a', '');
  await project.exits(0, 'resume');
  assert.deepEqual(project.lines('effects'), ['once', 'after']);
});

sampledTest('a wait in finally suspends a cancel', async (t) => {
  const { project, run } = await suspended(t, "finally(function() await 'drained' end) await 'a'");
  await project.exits(10, 'cancel', run);
  assert.deepEqual((await status(project)).waits.map((wait) => wait.step), ['finally/1/drained']);
  project.write('drained', '');
  await project.runbook('resume', run);
  assert.equal((await status(project)).state, 'cancelled');
});

for (const [code, command, ...flags] of [
  [0, 'cancel'], [0, 'cancel', '--force'], [0, 'undo', '--yes'], [0, 'rewind', '--to', 'propose', '--yes'],
  [10, 'resume', '--rerun', 'propose'], [0, 'skip', 'signed', '--reason', 'x'], [0, 'mark', 'signed', 'done', '--reason', 'x'],
]) {
  sampledTest(`${[command, ...flags].join(' ')} warns of an open request, and keeps it`, async (t) => {
    const { project, run } = await suspended(t);
    const { output } = await project.exits(code, command, run, ...flags);
    assert.match(output, OPEN);
    assert.doesNotMatch(output, /Nothing is left/);
    assert.equal((await status(project)).open_requests[0].id, '7');
    if (command === 'skip') assert.match((await project.exits(0, 'resume', run)).output, OPEN);
  });
}

test('--fresh and cancel report the request of a run that was killed while publishing it', async (t) => {
  const project = projectWith(t, RELEASE.replace("lock = 'vault'", ''));
  await project.interrupt('SIGKILL', ...RUN);
  const { run } = await status(project);
  project.write('signed', '');
  assert.match((await project.exits(0, ...RUN, '--fresh', '-o', 'json')).output, OPEN);
  assert.match((await project.exits(0, 'cancel', run, '-o', 'json')).stdout, /session\.ended.*"open_requests":\[\{"id":"7"/);
});

sampledTest('a terminal keeps polling, and Ctrl-C and stop leave the run resumable', async (t) => {
  const project = projectWith(t, RELEASE.replace(/wait_until[^]*/, "step('outer', function() $& end)"));
  const first = new TerminalRun(project, RUN);
  await first.expect('0x<abc>');
  first.press('C-c');
  await first.exits(130);
  const { run, waits } = await status(project);
  assert.equal(waits[0].step, 'outer/signed');
  for (const [code, act] of [[130, () => project.exits(0, 'stop', run)], [0, () => project.write('signed', '')]]) {
    const terminal = new TerminalRun(project, ['resume']);
    await terminal.expect('0x<abc>');
    await act();
    await terminal.exits(code);
  }
  assert.deepEqual(project.lines('effects'), ['propose', 'deploy', 'finally']);
});

sampledTest('the web UI describes the wait, and checks again', async (t) => {
  const { project, run } = await suspended(t);
  const server = await serve(project);
  await server.shows(run, /two owners must sign[^]*0x&lt;abc&gt;[^]*Check again/);
  assert.match((await server.get('page')).html, /signed: two owners must sign/);
  assert.match((await server.form(run, 'cancel')).html, /Proposal 7 can still execute/);
  project.write('signed', '');
  await server.act(run, 'resume');
  assert.doesNotMatch(await server.shows(run, /Succeeded/), /Check again|Open request/);
});

sampledTest('a plan continues past the wait, and mistakes are rejected', async (t) => {
  const project = projectWith(t, RELEASE);
  await project.exits(0, 'check', 'r.lua');
  assert.match((await project.exits(0, 'plan', 'r.lua')).output, /suspends the run[^]*deploy/);
  for (const [recipe, message] of [
    ["on_fail(function() await 'a' end) step('s', function() fail 'no' end)", /on_fail cannot suspend/],
    ["note('x', { opens = 'a' })", /only be used inside a step/],
    ["step('s', function() note('x', { opens = 7 }) end)", /opens = ID/],
    ["wait_until('w', { show = 'x' }, function() return 1 end)", /needs the option suspend/],
    ["wait_until('w', { suspend = 'yes' }, function() return 1 end)", /true or false/],
  ]) {
    project.write('r.lua', `${HELPERS}${recipe} -- runbook: ignore`);
    assert.match((await project.runbook('run', 'r.lua', '--fresh')).output, message);
  }
  project.write('r.lua', project.read('r.lua').replace('runbook: ignore', ''));
  assert.match((await project.runbook('check', 'r.lua')).output, /"suspend" cannot be a string/);
});

test('note ignores a table that has neither opens nor closes', async (t) => {
  const project = projectWith(t, "note('first', { k = 1 }) step('s', function() note('second', { 1, f = function() end }) end) -- runbook: ignore");
  await project.exits(0, ...RUN);
  assert.match((await project.exits(0, 'show', '@last', '--output', 'json')).stdout, /"first"[^]*"second"/);
});

test("the manual's --once-for entry survives an error after the wait", async (t) => {
  const manual = readFileSync(new URL('../../../docs/cron-and-ci.md', import.meta.url), 'utf8');
  const command = [...RUN, .../runbook run release (--once-for .*)/.exec(manual)[1].split(' ')];
  const project = projectWith(t, "step('propose', function() effect 'propose' end) await 'signed' step('s', function() fs.read 'chart' end)");
  project.write('signed', '');
  await project.exits(1, ...command);
  project.write('chart', '');
  await project.exits(0, ...command);
  assert.deepEqual(project.lines('effects'), ['propose']);
});

test('a timeout spans sessions, the condition comes first, and there is no default', async (t) => {
  const project = projectWith(t, "await('a', '3d') await 'b'");
  project.write('r_test.lua', `local test = require 'test'
    test('deadline', function()
      local run = test.run 'r.lua'
      test.equal(run:resume({ later = '2d' }).exit, 10)
      test.equal(run:resume({ later = '2d' }).error.code, 'RB1206')
      test.equal(run:resume().error.code, 'RB1206')
      test.equal(run:resume({ files = { a = '' } }).waits[1].step, 'b')
      test.equal(run:resume({ later = '300d' }).exit, 10)
    end)`);
  await project.exits(0, 'test', 'r_test.lua');
});

test('a kill at any journal event changes nothing, also in a loop of a called recipe', async (t) => {
  const project = projectWith(t, `finally(function() fs.write('finally', '') end)
    step('propose', function() note('open', { opens = '7' }) fs.write('proposed', '') end)
    output(run_recipe 'child.lua')
    step('deploy', function() note('closed', { closes = '7' }) end)`);
  project.write('child.lua', `${HELPERS} output(each('p', { 'a', 'b' }, { jobs = 2 }, function(name) return await(name, '3d') end))`);
  project.write('r_test.lua', `local test = require 'test'
    test('release', function()
      local run = test.run('r.lua', { state = function(run) return { run.exit, #run.waits, run.open_requests } end })
      test.equal({ #run.waits, #run.open_requests }, { 2, 1 })
      test.equal(#run:resume({ later = '2d', files = { b = '' } }).waits, 1)
      test.equal(run:resume({ later = '2d', files = { a = '' } }).outputs, { a = true, b = true })
    end)`);
  await project.exits(0, 'test', '--crash', '--cuts', process.env.RUNBOOK_SHARE ? '3' : 'all', 'r_test.lua');
});
