// The advice after a failure or a stop: its order, its conditions, and the work that it repeats.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { keeping } from '../../support/advice.mjs';
import { TerminalRun } from '../../support/terminal_run.mjs';
import { serve } from '../web/server.mjs';
import { StopProject } from './cases.mjs';

const RUN_ID = /\b[0-9a-z]{4}-[a-z]+-[a-z]+\b/g;
const commandsOf = (text) => text.replace(RUN_ID, 'RUN').match(/(?<=runbook )(resume|mark|rewind|cancel|skip) [^#\n]*[^#\n ]/g);
const next = (output) => commandsOf(output.slice(output.lastIndexOf('Next:')));

function project(t, steps, header) {
  const created = new StopProject(t, header);
  created.recipe(steps);
  return created;
}

const ROLLBACK = `step('deploy', function() process.sh 'echo v2 >version' end)
  on_fail(function() process.sh 'echo v1 >version' end)
  step('check', verify)`;

test('a failure that is followed by a rollback has the answers of the stop that a resume would reach', async (t) => {
  const p = project(t, ROLLBACK);
  const failure = await p.exits(1, 'run', 'r.lua');
  assert.match(failure, /Next: choose one/);
  p.write('online', '');
  assert.deepEqual(next(failure), ['cancel RUN', 'resume RUN --reuse check', 'resume RUN --from deploy --yes']);
  assert.deepEqual(next(await p.exits(11, 'resume')), next(failure));
});

test('only the printed flag answers a rollback in advance', async (t) => {
  const other = project(t, ROLLBACK);
  await other.exits(11, ...await other.fails(ROLLBACK), '--reuse', 'deploy');
  const printed = project(t, ROLLBACK);
  assert.doesNotMatch(await printed.exits(0, ...await printed.fails(ROLLBACK), '--reuse', 'check'), /warning/);
});

test('a rollback of the last change can be answered without repeating an earlier payment', async (t) => {
  const p = project(t, `step('pay', function() effect 'paid' end) ${ROLLBACK}`);
  const answers = ['cancel RUN', 'resume RUN --reuse check', 'resume RUN --from pay --yes'];
  assert.deepEqual(next(await p.exits(1, 'run', 'r.lua')), answers);
  p.write('online', '');
  assert.deepEqual(next(await p.exits(11, 'resume')), answers);
  assert.match(await p.exits(0, 'status'), /repeats "pay".*\n.*--from pay --yes\n +If only deploy was rolled back.*\n.*--from deploy/);
  await p.exits(0, 'resume', '--from', 'deploy', '--yes');
  assert.deepEqual([p.lines('effects'), p.lines('version')], [['paid'], ['v2']]);
});

test('after a mark, the next command still answers the rollback', async (t) => {
  const p = project(t, '');
  await p.fails(`${ROLLBACK} step('announce', function() effect 'announced' end)`);
  assert.ok(next(await p.exits(0, 'mark', '@last', 'check', 'done', '--reason', 'checked')).includes('resume RUN --reuse check'));
  await p.exits(0, 'resume', '--reuse', 'check');
});

test('the plan for a changed input names a rollback, and keeping its steps does not pass that', async (t) => {
  const p = project(t, '');
  p.write('app.conf', 'one');
  await p.fails(`step('read', function() return fs.read 'app.conf' end) ${ROLLBACK}`);
  p.write('app.conf', 'two');
  const stop = await p.exits(11, 'resume');
  assert.deepEqual(next(stop), ['resume RUN --ANSWER read --ANSWER deploy']);
  assert.match(stop, /may have rolled back step "deploy"/);
  const rollback = await p.exits(11, ...keeping(stop).split(' ').slice(1));
  assert.deepEqual(next(rollback), ['cancel RUN', 'resume RUN --reuse check', 'resume RUN --from deploy --yes']);
  await p.exits(0, 'resume', '--reuse', 'check');
});

test('an answer in advance does not accept a corrected input', async (t) => {
  const p = project(t, '');
  p.write('m.sql', 'wrong');
  await p.fails(`step('load', function()
    process.sh { 'touch paused', idempotent = true }
    process.run { 'tee', 'loaded', stdin_file = 'm.sql' }
    verify()
  end)`);
  assert.deepEqual((await p.json('status')).next.slice(0, 2).flatMap(commandsOf), ['resume RUN --reuse load', 'resume RUN --repeat load']);
  p.write('m.sql', 'right');
  assert.match(await p.exits(11, 'resume', '--reuse', 'load'), /m\.sql has changed/);
});

test('a failure outside steps has the answers too', async (t) => {
  const p = project(t, `step('deploy', function() process.sh 'echo v2 >version' end)
    on_fail(function() process.sh 'echo v1 >version' end)
    error 'a mistake' step('announce', function() end)`);
  assert.ok(next(await p.exits(1, 'run', 'r.lua')).includes('resume RUN --reuse deploy'));
  p.write('r.lua', p.read('r.lua').replace("error 'a mistake'", ''));
  await p.exits(0, 'resume', '--reuse', 'deploy');
});

async function changedReads(t, items) {
  const p = project(t, '');
  for (const item of items) p.write(`balance-${item}`, '');
  await p.fails(`each('fund', { '${items.join("', '")}' }, { jobs = 4, keep_going = true }, function(x)
    local balance = process.sh { 'cat balance-' .. x, reads = true }.stdout
    if balance == '' then process.sh('echo full >balance-' .. x) end
    verify()
  end)`);
  return p;
}

test('a changed read is a choice in every view, with a condition for each answer', async (t) => {
  const p = await changedReads(t, ['a']);
  const stop = await p.exits(11, 'resume');
  const status = await p.json('status');
  assert.equal(status.must_choose, true);
  const { html } = await (await serve(p)).get('page', { run: status.run });
  for (const text of [stop, await p.exits(0, 'status'), await p.exits(0, 'report', status.run, '--format', 'markdown'), html]) {
    assert.match(text, /choose one[^]*if the step needs the value from before its own changes[^]*if the read checks something/i);
    assert.doesNotMatch(text, /recommended:/i);
  }
  assert.match(stop, /set on_replay = 'reuse' or 'repeat' on this step\n +at +r\.lua:\d+ +each\('fund'/);

  const terminal = new TerminalRun(p, ['resume']);
  await terminal.expect('Choose one');
  await terminal.answer(/your choice:/, 'x');
  await terminal.exits(11);
});

test('one answer names the loop if several items have a changed read', async (t) => {
  const p = await changedReads(t, [...'abcdefg']);
  const [reuse, repeat] = next(await p.exits(11, 'resume'));
  assert.deepEqual([reuse, repeat], ['resume RUN --reuse fund', 'resume RUN --repeat fund']);
  await p.exits(0, 'resume', '--repeat', 'fund');
});

test("a recipe's hint is unchanged outside runbook's commands, and its repeated calls are named", async (t) => {
  const hint = 'wallet send --to fund, then resume; read the team runbook status page';
  const p = project(t, `step('fund', function() effect 'paid' end)
    step('check', function() fail { 'no', hint = '${hint}; or runbook resume --rerun fund' } end)`);
  const output = (await p.exits(1, 'run', 'r.lua', '--state', 'st')).replace(RUN_ID, 'RUN');
  assert.ok(output.includes(`${hint}; or runbook resume --state st --rerun fund\n`), output);
  assert.match(output, /warning +the hint's --rerun repeats "fund" \(not idempotent\)/);
});

test('a changed input names its steps in quotes', async (t) => {
  const p = project(t, '');
  p.write('app.conf', 'one');
  await p.fails(`for _, name in ipairs { 'validate inputs', 'configure' } do step(name, function() effect(fs.read 'app.conf') end) end
    step('check', verify)`);
  p.write('app.conf', 'two');
  const stop = await p.exits(11, 'resume');
  assert.match(stop, /app\.conf has changed since "validate inputs", "configure" used it/);
  assert.match(stop, /"validate inputs" is outdated[^]*"configure" is outdated/);

  const server = await serve(p);
  const { run } = await p.json('status');
  const { html: page } = await server.get('page', { run });
  assert.match(page, /Stopped at outdated work[^]*needs a decision/);
  assert.doesNotMatch(page, /replay conflict/);
  const { html: dialog } = await server.form(run, 'resume');
  assert.match(dialog, /&quot;validate inputs&quot; is outdated.*2 finished steps<div class="muted">Repeated only if your answer says so/);
  assert.doesNotMatch(dialog, /will not run again/);
});

test('the web UI shows an open gate above a failure', async (t) => {
  const p = project(t, "each('hosts', { 'a', 'b' }, { max_failures = 1 }, function(x) if x == 'b' then verify() end end) gate 'go'");
  await p.exits(10, 'run', 'r.lua');
  const { html } = await (await serve(p)).get('page', { run: (await p.json('status')).run });
  assert.match(html, /class="alert waiting"[^]*class="alert tolerated"/);
});

test('for another commit, starting again comes first and the override last', async (t) => {
  const p = project(t, "step('bill', function() effect 'billed' end) step('upload', verify)");
  await p.commit();
  await p.exits(1, 'run', 'r.lua', '--continue');
  await p.commit();
  const stop = await p.exits(12, 'run', 'r.lua', '--continue');
  assert.deepEqual(commandsOf(stop), ['cancel RUN', 'resume RUN --accept-changes']);
  assert.match(stop, /a new run may repeat "\w+" \(not idempotent\)/);
});

test('--fresh is suggested with the calls that it repeats', async (t) => {
  const p = project(t, "step('bill', function() effect 'billed' end) step('upload', verify)");
  const night = ['run', 'r.lua', '--cancel-on-failure', '--once-for', '04', '--continue'];
  await p.exits(1, ...night);
  assert.match(await p.exits(12, ...night), /RB0123[^]*--fresh.*a new run may repeat "\w+" \(not idempotent\)/);
  await p.exits(1, 'run', 'r.lua');
  assert.match(await p.exits(12, 'run', 'r.lua'), /RB0106[^]*a new run may repeat "\w+" \(not idempotent\)[^]*--fresh/);
});

test('a changed variable stops a run without finished steps, and the hint says so', async (t) => {
  const p = project(t, '');
  await p.fails("step('a', verify)");
  p.env.AWS_PROFILE = 'dev';
  assert.match(await p.exits(12, 'resume'), /RB1233[^]*Set the value with which the run started/);
});

test('cancel checks variables only if it has a handler to run', async (t) => {
  for (const [handler, code] of [['', 0], ["finally(function() effect 'cleaned' end)", 12]]) {
    const p = project(t, '');
    await p.fails(`${handler} step('a', function() end) step('b', verify)`);
    p.env.DOCKER_HOST = 'unix:///other.sock';
    await p.exits(code, 'cancel', '@last');
    assert.equal((await p.json('status')).state, code === 0 ? 'cancelled' : 'failed');
    if (code !== 0) {
      assert.deepEqual(p.lines('effects'), []);
      await p.exits(0, 'cancel', '@last', '--may-change', 'DOCKER_HOST');
      assert.deepEqual(p.lines('effects'), ['cleaned']);
    }
  }
});

test('a terminal deploys again after a rollback with one key', async (t) => {
  const p = project(t, '');
  const terminal = new TerminalRun(p, await p.fails(ROLLBACK));
  await terminal.answer(/\[g\]o back +to make the change again/, 'g');
  await terminal.exits(0);
  assert.deepEqual(p.lines('version'), ['v2']);
});

test('a stop before a session keeps a quoted value in its command, and its error line for scripts', async (t) => {
  const p = project(t, '', 'recipe { params = { text = param.string {} } }');
  const flags = ['-p', "text=it's; a (b),  # c: git d"];
  await p.fails("step('pay', function() effect 'paid' end) step('check', verify)", ...flags);
  for (const format of ['quiet', 'json']) assert.match(await p.exits(12, 'run', 'r.lua', ...flags, '-o', format), /^error RB0106: .*\nhint: /m);
  const [, command] = /start over\.\n {4}runbook (.*)/.exec(await p.exits(12, 'run', 'r.lua', ...flags));
  await p.sh(`'${p.program}' ${command}`);
  assert.deepEqual((await p.json('runs')).map(({ state }) => state), ['ok', 'cancelled']);
});

const listUsers = (command) => `local users = step('list', function()
    return process.sh { '${command}', decode = 'lines', reads = true }.value
  end)
  if #users < 2 then fail 'too few users' end
  each('add', users, function(user) effect(user) end)`;

for (const [cause, content, message] of [
  ['an invalid key', 'a\r\nb\r\n', /"a\\r" contains a control character/],
  ['a failed validation', 'a\n', /too few users/],
]) {
  test(`a corrected input is read again after ${cause} between steps`, async (t) => {
    const p = project(t, listUsers('cat users'));
    p.write('users', content);
    await p.commit('r.lua users');
    assert.match(await p.exits(1, 'run', 'r.lua'), message);
    assert.doesNotMatch(await p.exits(1, 'resume'), /--rerun list|repeats "list"/);
    p.write('users', 'a\nb\n');
    assert.match(await p.exits(0, 'resume'), /\busers has changed .* so this resume repeats "list"/);
    assert.deepEqual(p.lines('effects'), ['a', 'b']);
  });
}

test('after a failure between steps, a resume repeats a read only if it was edited', async (t) => {
  const p = project(t, listUsers('echo a'));
  await p.exits(1, 'run', 'r.lua');
  assert.deepEqual(next(await p.exits(1, 'resume')), ['cancel RUN', 'resume RUN']);
  p.recipe(listUsers('echo a; echo b'));
  assert.match(await p.exits(0, 'resume'), /so this resume repeats "list"/);
  assert.deepEqual(p.lines('effects'), ['a', 'b']);
});

const MIGRATION = "step('migrate', function() effect 'migrated' end) step('check', verify)";

test('the --restart for an unfinished run works as printed without a terminal', async (t) => {
  const p = project(t, '');
  await p.fails(MIGRATION);
  for (const format of ['quiet', 'json']) assert.doesNotMatch(await p.exits(12, 'run', 'r.lua', '-o', format), /^ +runbook .*--yes/m);
  const [, command] = /may repeat "migrate"[^]*start over\.\n {4}runbook (.*)/.exec(await p.exits(12, 'run', 'r.lua'));
  await p.exits(0, ...command.split(' '));
  assert.deepEqual(p.lines('effects'), ['migrated', 'migrated']);
});

test('Enter does not start a new run that repeats a non-idempotent step', async (t) => {
  const p = project(t, '', "recipe { params = { version = param.string { default = '1' } } }");
  await p.fails(MIGRATION);
  const terminal = new TerminalRun(p, ['run', 'r.lua', '-p', 'version=2']);
  for (const keys of [['Enter'], ['r', 'Enter']]) {
    assert.match(await terminal.expect('sh[o]w:'), /may repeat "migrate" \(not idempotent\)[^]*runbook resume \S+ -p version=2\s+ne\[w\] run/);
    terminal.press(...keys);
  }
  await terminal.exits(0);
  assert.deepEqual(p.lines('effects'), ['migrated']);
});
