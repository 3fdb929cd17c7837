// The size and content of the reports of a failure and of a correction.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';

import { TerminalRun } from '../../../support/terminal_run.mjs';
import { serve, status } from '../../web/server.mjs';
import { checkout, COMMIT, corrected } from './checkout.mjs';
import { advice } from './project.mjs';

const SCREEN = { columns: 80, rows: 30 };
const ORDER = "step('order', function() process.sh 'echo >>orders' end)";
const DEPLOY = `step('render', function() fs.write('out', fs.read 'conf') end)
step('back up', function() change 'touch db; cp db db.bak' end)
step('migrate', function() process.sh 'echo new >>db' end)
step('install', function() change 'cp out live' end)`;

const reportIn = (output) => output.slice(output.search(/^(. )?RB\d{4} {2}/m)).replace(/exit \d+\.\s*$/, '').trimEnd();
const rows = (text) => text.split('\n').reduce((sum, line) => sum + Math.max(1, Math.ceil(line.trimEnd().length / SCREEN.columns)), 0);
const answer = (output, text) => advice(output).find((line) => line.split('#')[0].includes(text)) ?? assert.fail(output);
const twentySteps = (body) => Array.from({ length: 20 }, (_, i) => `step('deploy part ${i + 1}', function() ${body(i)} end)`).join('\n');

describe('a question about 20 finished steps fits on a screen of 80 by 30', { concurrency: 2 }, () => {
  const call = (isOnce, isOutdated) => `${isOnce ? 'process.sh' : 'change'} '${isOutdated ? 'cat conf' : ':'}'`;
  const CASES = {
    'one is outdated': (i) => call(i % 3 === 2, i === 0),
    'none is idempotent': (i) => call(true, i === 1),
    'three are outdated': (i) => call(i % 2, i < 3),
    'half are outdated': (i) => call(i % 3 === 2, i % 2),
    'all but one are outdated': (i) => call(i % 2, i < 19),
    'all are outdated': (i) => call(i % 2, true),
  };
  for (const [name, body] of Object.entries(CASES)) {
    test(name, async (t) => {
      const project = await corrected(t, twentySteps(body));
      const report = reportIn(await project.exits(11, 'resume'));
      assert.ok(rows(report) < SCREEN.rows, report);
      assert.match(await project.exits(0, 'status'), /"deploy part 20" (is outdated|follows)/);
      const terminal = new TerminalRun(project, ['resume'], null, SCREEN);
      await terminal.shows(/conf has changed[^]*your choice:/);
      terminal.press('x');
      await terminal.shows(/exit 11\./);
      assert.match(terminal.screen, /RB1227 {2}conf has changed/);
      assert.doesNotMatch(terminal.screen, /--yes/);
    });
  }
});

describe("a failure's report has at most 15 lines besides the command's output", { concurrency: 2 }, () => {
  const CASES = {
    'a command': "process.run { 'sh', '-c', 'seq -f output%g 30; exit 3' }",
    'a script': 'process.sh [[\n  cd .\n  sh -c "seq -f output%g 3; exit 1"\n]]',
    'an idempotent script': 'change [[\n  true\n  test -e missing\n]]',
    'a silent script': 'process.sh [[\n  true\n  test -e missing\n]]',
    "a module's call": "fs.read 'missing'",
    'a failed check': "fail { 'the replica is behind', hint = 'wait for it' }",
    'a Lua error': 'return nil .. 1',
  };
  for (const [name, body] of Object.entries(CASES)) {
    test(name, async (t) => {
      const project = await checkout(t, `${twentySteps(() => "process.sh ':'")}\nstep('last', function() ${body} end)`);
      const unattended = await project.exits(1, 'run', 'r.lua');
      const terminal = new TerminalRun(project, ['resume'], null, { ...SCREEN, rows: 100 });
      await terminal.shows(/exit 1\./);
      for (const report of [unattended, terminal.screen].map(reportIn)) {
        assert.ok(rows(report.replace(/^.* output\d+ *\n/gm, '')) <= 15, report);
        assert.ok(report.split('runbook logs').length <= 2, report);
      }
      assert.match(advice(unattended).at(-1), /^runbook run r.lua --restart/);
      assert.match(await project.exits(0, 'status'), /runbook run r.lua --restart/);
    });
  }
});

test('a terminal shortens a long message and hint, and names the command that shows them', async (t) => {
  const project = await checkout(t, `${ORDER}
    step('s', function() fail { ('a long cause, '):rep(60) .. ('x'):rep(3), hint = ('some advice\\n'):rep(20) .. ('y'):rep(3) } end)`);
  assert.match(await project.exits(1, 'run', 'r.lua'), /xxx[^]*yyy/);
  const terminal = new TerminalRun(project, ['resume'], null, SCREEN);
  await terminal.shows(/why +a long cause[^]*hint +some advice[^]*exit 1\./);
  assert.ok(rows(reportIn(terminal.screen)) <= 18, terminal.screen);
  assert.match(await project.follow(0, /in full +(.*)/.exec(terminal.screen)[1]), /xxx[^]*yyy/);
});

test('a question with long evidence fits on the screen, and leaving prints all of it', async (t) => {
  const lines = (word) => Array.from({ length: 40 }, (_, i) => `${word} ${i} `.repeat(20)).join('\n');
  const project = await checkout(t, "step('s', function() fs.read 'conf' fs.copy('next', 'conf') verify() end)", { conf: lines('old'), next: lines('new') });
  await project.failAndCorrect({});
  const terminal = new TerminalRun(project, ['resume'], null, SCREEN);
  await terminal.shows(/conflicts with its earlier attempt[^]*x prints the whole report[^]*your choice:/);
  terminal.press('x');
  await terminal.shows(/new \d[^]*Next:[^]*exit 11\./);
});

test("a gate's prompt has --state in the command that refreshes its evidence", async (t) => {
  const project = await checkout(t, `step('build', function() change 'cp conf out' end)
    local text = step('read', function() return fs.read 'out' end)
    gate('go', { show = { text } })`);
  await project.exits(10, 'run', 'r.lua', '--state', 'other');
  const terminal = new TerminalRun(project, ['resume', '--state', 'other', '--rerun', 'build']);
  await terminal.shows(/leave and run:\s+runbook resume --state other /);
});

test('a failed script shows its failed line, but no part of a secret', async (t) => {
  const fails = async (script) => {
    const project = await checkout(t, `step('s', function() process.sh(${script}) end)`, { 'lib.sh': 'false\n' });
    project.env.KEY = 'first-half\nsecond-half';
    return project.exits(1, 'run', 'r.lua');
  };
  assert.match(await fails('[[\n  true\n  test -e missing\n  true\n]]'), /line +test -e missing\n/);
  assert.match(await fails('[[\n  true\n  . ./lib.sh\n]]'), /line +\. \.\/lib\.sh\n/);
  assert.doesNotMatch(await fails(`'true\\nfalse "' .. secret('key', { env = 'KEY' }) .. '"'`), /-half/);
});

test('starting over keeps the parameters, the profile and the limit, and hides secrets', async (t) => {
  const header = "params = { env = param.string {}, zone = param.string { default = 'a' }, key = param.secret {} }";
  const files = { 'runbook.yaml': 'version: 1\nprofiles: { prod: {} }\n' };
  const project = await checkout(t, `${ORDER} each('host', { 'a', 'b' }, { limit = true }, verify)`, files, header);
  await project.exits(1, 'run', 'r.lua', '-p', 'env=eu west', '-p', 'key=hunter2hunter2', '--profile', 'prod', '--limit', 'a');
  const restart = answer(await project.exits(1, 'resume', '-p', 'key=hunter2hunter2'), '--restart');
  assert.match(restart, /^runbook run r.lua --profile prod -p 'env=eu west' -p key=\.\.\. --limit a --restart --yes .*"order" \(not idempotent\)/);
  assert.doesNotMatch((await status(project)).next.join(), /--restart/);
  project.write('online', '');
  await project.follow(0, restart.replace('...', 'hunter2hunter2'));
  assert.equal(project.read('orders'), '\n\n');
});

for (const [name, script, expected] of [
  ['a piped parameter file', 'echo v=x | runbook run r.lua -P -', 'x old'],
  ['a path that was typed in a subdirectory', '(cd sub; runbook run ../r.lua -p f=inner); runbook resume', 'env inner'],
  ['a default that overrides a variable', 'runbook run r.lua -p v=d; runbook resume -p f=sub/inner --may-change f', 'd inner'],
  ['an earlier --until', 'runbook run r.lua --until order; runbook resume', 'env old'],
  ['the latest --until', 'runbook run r.lua; runbook resume --until check', ''],
]) {
  test(`starting over does what the last session would have done: ${name}`, async (t) => {
    const project = await checkout(t, `${ORDER} step('check', verify) step('use', function() fs.write('out', p.v .. ' ' .. fs.read(p.f)) end)`,
      { conf: 'old', 'sub/inner': 'inner' }, "params = { v = param.string { default = 'd', env = 'V' }, f = param.path { default = 'conf' } }");
    project.write('r.lua', `local p = ${project.read('r.lua')}`);
    project.env.V = 'env';
    const restart = (await project.follow(1, script)).match(/runbook run .*--restart.*/g).at(-1);
    project.write('online', '');
    await project.follow(0, `${restart} </dev/null`);
    assert.equal(project.read('out'), expected);
  });
}

test('a run with --once-for starts over with cancel and --fresh', async (t) => {
  const project = await checkout(t, `${ORDER} step('check', verify)`);
  const restart = answer(await project.exits(1, 'run', 'r.lua', '--once-for', 'monday'), '--fresh');
  project.write('online', '');
  await project.follow(0, restart);
  await project.type(restart);
  assert.equal(project.read('orders'), '\n\n');
});

test('no advice leads with a restart that repeats a partly done command', async (t) => {
  const project = await checkout(t, "step('a', function() end) step('pay', function() process.run { 'sh', '-c', 'echo >>paid; false' } end)");
  assert.match(advice(await project.exits(1, 'run', 'r.lua'))[2], /--restart .*may repeat the failed command/);
  await project.sh(COMMIT);
  assert.doesNotMatch(await project.exits(12, 'run', 'r.lua', '--continue'), /--restart/);
});

test('cancel comes first if the hint allows nothing else', async (t) => {
  for (const [hint, first] of [['run runbook cancel @last', /^runbook cancel/], ['runbook resume, or runbook cancel @last', /^runbook resume/]]) {
    const project = await checkout(t, `${ORDER} step('check', function() fail { 'keys lost', hint = '${hint}', exit = 12 } end)`);
    const commands = advice(await project.exits(12, 'run', 'r.lua'));
    assert.match(commands[0], first);
    assert.match(commands.at(-1), /--restart/);
    assert.match((await status(project)).next[0], /^runbook resume/);
  }
});

test('a lost service offers to start over, although its target cannot be read', async (t) => {
  const project = await checkout(t, `local service = require 'service'
    step('start', function() service.start { 'sh', '-c', 'echo $$ >pid; echo up; exec sleep 600', name = 's', ready = { log = 'up' } } end)
    target('chain', function() return fs.read 'pid' end)
    step('check', verify)
    step('stop', function() service.stop { name = 's' } end)`);
  project.defer(() => project.runbook('cancel', '@last', '--force'));
  await project.failAndCorrect({});
  await project.sh('kill -9 $(cat pid); while kill -0 $(cat pid); do sleep 0.02; done; rm pid');
  await project.follow(0, answer(await project.exits(12, 'resume'), '--restart'));
});

test('a resume does not announce the old command of a corrected step', async (t) => {
  const project = await corrected(t, "step('s', function() process.sh 'false old' end)", "sed -i 's/false old/true new/' r.lua");
  const output = await project.exits(0, 'resume');
  assert.doesNotMatch(output, /false old/);
  assert.match(output, /changed files r\.lua/);
});

test('a correction states each fact once, and JSON omits the answer that repeats a non-idempotent call', async (t) => {
  const project = await corrected(t, `${ORDER}\n${DEPLOY}`);
  const output = await project.exits(11, 'resume');
  assert.doesNotMatch(output, /uncommitted|on_replay|echo new|has changed[^]*has changed/);
  assert.match(output, /--ANSWER order --ANSWER render --ANSWER 'back up' --ANSWER migrate --ANSWER install\n/);
  assert.deepEqual((await status(project)).next.map((command) => command.replace(/^runbook (\w+) \S+/, '$1')), ['status', 'cancel']);
  const terminal = new TerminalRun(project, ['resume']);
  await terminal.answer(/"render" is outdated/, 'e');
  await terminal.answer(/"order" precedes the outdated work.*; it is not idempotent/, 'u');
  for (const step of ['back up', 'migrate', 'install']) await terminal.answer(new RegExp(`"${step}" follows`), 'e');
  await terminal.exits(0);
  assert.deepEqual(['live', 'db', 'orders'].map((name) => project.read(name)), ['new', 'new\nnew\n', '\n']);
});

test('the web UI shows the questions first, and repeats the selected or all later steps', async (t) => {
  for (const [verdict, backup] of [['--reuse', ''], ['--rerun', 'new\n']]) {
    const project = await corrected(t, DEPLOY);
    await project.exits(11, 'resume');
    const [server, { run }] = [await serve(project), await status(project)];
    assert.match((await server.form(run, 'resume')).html, /name="verdict\.1"[^]*migrate.*it is not idempotent[^]*<table/);
    await server.act(run, 'resume', '', { 'verdict.1': '--rerun', 'verdict.2': verdict, 'verdict.3': verdict, 'verdict.4': '--rerun' });
    await server.shows(run, /Succeeded/);
    assert.deepEqual([project.read('live'), project.read('db.bak')], ['new', backup]);
  }
});
