// `run --restart`, and the messages that suggest it.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Project, runbook } from '../../support/project.mjs';
import { TerminalRun } from '../../support/terminal_run.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { CiJobs } from './ci_jobs.mjs';

const RUN = ['run', 'r.lua'];
const RESTART = [...RUN, '--restart'];
const BUILD = "step('build', function() effect 'build' end)";
const PAY = "step('pay', function() process.sh 'echo pay >>effects' end)";
const CHECK = "step('check', function() if not fs.exists 'online' then fail 'offline' end end)";
const CLEAN = "finally(function() effect 'clean' end)";

function writeRecipe(project, steps, header = '', file = 'r.lua') {
  project.write(file, `local fs, process = require 'fs', require 'process'
    local p = recipe { ${header} }
    local function effect(name) process.sh { 'echo ' .. name .. ' >>effects', idempotent = true } end
    ${steps}\n`);
}

function projectWith(t, steps, header) {
  const project = new Project(t);
  writeRecipe(project, steps, header);
  return project;
}

/** Returns a project whose run has failed after these steps, and whose next run can succeed. */
async function failed(t, steps, header, ...flags) {
  const project = projectWith(t, `${steps} ${CHECK}`, header);
  await project.exits(1, ...RUN, ...flags);
  project.write('online', '');
  return project;
}

/** The states of all runs, the newest first. */
async function states(project) {
  return JSON.parse((await project.runbook('runs', '-o', 'json')).stdout).map(({ state }) => state);
}

const commit = (project) => project.sh('git init -q; git -c user.name=a -c user.email=a@b commit -q --allow-empty -m change');

test('it runs the finally handlers, and then a new run', async (t) => {
  const project = await failed(t, `${CLEAN} ${BUILD}`);
  await project.exits(0, ...RESTART);
  assert.deepEqual(project.lines('effects'), ['build', 'clean', 'build', 'clean']);
  assert.deepEqual(await states(project), ['ok', 'cancelled']);
  assert.doesNotMatch(await project.exits(0, ...RESTART), /Cancelling/);
});

test('it cancels all runs that --fresh has left, and prints only events as JSON', async (t) => {
  const project = projectWith(t, `${BUILD} ${CHECK}`);
  for (let i = 0; i < 3; i++) await project.exits(1, ...RUN, '--fresh');
  project.write('online', '');
  await project.exits(0, ...RUN, '--fresh');
  const { code, stdout, output } = await project.runbook(...RESTART, '-o', 'json');
  assert.equal(code, 0, output);
  assert.equal(new Set(stdout.trim().split('\n').map((line) => JSON.parse(line).run).filter(Boolean)).size, 4);
  assert.deepEqual(await states(project), ['ok', 'ok', 'cancelled', 'cancelled', 'cancelled']);
});

test('a new run that would be rejected cancels nothing', async (t) => {
  const params = 'params = { size = param.integer { default = 1 } }';
  const project = await failed(t, `${CLEAN} ${BUILD}`, params);
  for (const [steps, header, flags] of [
    [BUILD, params, ['-p', 'size=large']],
    [BUILD, params, ['--detach']],
    ['step(', params, []],
    [BUILD, "needs = { 'no-such-program' }", []],
    [BUILD, "lock = function() error 'no' end", []],
  ]) {
    writeRecipe(project, steps, header);
    const expected = await project.runbook(...RUN, '--fresh', ...flags);
    assert.notEqual(expected.code, 0);
    assert.ok((await project.exits(expected.code, ...RESTART, ...flags)).includes(/RB\d+/.exec(expected.output)[0]));
    assert.deepEqual(await states(project), ['failed']);
  }
  assert.deepEqual(project.lines('effects'), ['build']);
});

test('the finally handlers keep their parameters, and get the secrets', async (t) => {
  const params = 'site = param.string { may_change = true }, token = param.secret {}';
  const steps = "finally(function() effect('clean-' .. p.site) end)";
  const token = ['-p', 'token=hunter2hunter2'];
  const project = await failed(t, steps, `params = { ${params} }`, '-p', 'site=a', ...token);
  writeRecipe(project, `${steps} ${CHECK}`, `params = { ${params}, added = param.string {} }`);
  await project.exits(0, ...RESTART, '-p', 'site=b', '-p', 'added=x', ...token);
  assert.deepEqual(project.lines('effects'), ['clean-a', 'clean-b']);
});

test('no run starts if the cancel fails', async (t) => {
  const project = await failed(t, `finally(function() fail 'stuck' end) ${BUILD}`);
  assert.match(await project.exits(1, ...RESTART), /The new run was not started/);
  assert.equal((await states(project)).length, 1);
});

test('it rejects a run that is waiting, and then cancels no other run', async (t) => {
  const project = projectWith(t, "gate 'go'");
  await project.exits(10, ...RUN);
  writeRecipe(project, CHECK);
  await project.exits(1, ...RUN, '--fresh');
  const [, cancel] = /RB\d+.*is waiting[^]*?runbook (cancel \S+)/.exec(await project.exits(10, ...RESTART));
  assert.deepEqual(await states(project), ['failed', 'waiting']);
  await project.exits(0, ...cancel.split(' '));
  project.write('online', '');
  await project.exits(0, ...RESTART);
});

test('it rejects a run that is executing, and one with an unknown outcome', async (t) => {
  const project = projectWith(t, "step('pay', function() process.sh 'touch started; sleep 60' end)");
  const first = project.start(runbook, ...RUN);
  await waitUntil(() => project.exists('started'), { process: first });
  assert.match(await project.exits(20, ...RESTART), /already running[^]*runbook logs/);
  first.child.kill('SIGKILL');
  await first.ended;
  assert.match(await project.exits(11, ...RESTART), /is unknown[^]*runbook resume/);
  assert.equal((await states(project)).length, 1);
});

test('it replaces a run that has stopped for a replay conflict', async (t) => {
  const project = projectWith(t, `step('copy', function() fs.copy('input', 'output') end) ${CHECK}`);
  project.write('input', 'one');
  await project.exits(1, ...RUN);
  project.write('input', 'two');
  project.write('online', '');
  await project.exits(11, 'resume');
  await project.exits(0, ...RESTART);
  assert.equal(project.read('output'), 'two');
});

test('without a terminal, it does not repeat a non-idempotent call', async (t) => {
  const project = await failed(t, PAY);
  const output = await project.exits(12, ...RESTART);
  assert.match(output, /may be repeated unless the recipe checks for them:[^]*echo pay[^]*RB0106/);
  assert.deepEqual(await states(project), ['failed']);
  await project.exits(0, .../runbook (cancel \S+)/.exec(output)[1].split(' '));
  await project.exits(0, ...RESTART);
});

test('with --yes, it lists the repeated calls and continues', async (t) => {
  const project = await failed(t, PAY);
  assert.match(await project.exits(0, ...RESTART, '--yes'), /may be repeated unless the recipe checks for them:[^]*echo pay/);
  assert.deepEqual(project.lines('effects'), ['pay', 'pay']);
});

test('it repeats a failed command, which the advice names without leading with --restart', async (t) => {
  const project = projectWith(t, "step('pay', function() process.sh 'echo pay >>effects; test -e online' end)");
  await commit(project);
  await project.exits(1, ...RUN);
  await commit(project);
  const output = await project.exits(12, ...RUN, '--continue');
  assert.match(output, /RB1235[^]*may repeat the failed command of "/);
  assert.doesNotMatch(output, /--restart/);
  project.write('online', '');
  await project.exits(0, ...RESTART);
  assert.deepEqual(project.lines('effects'), ['pay', 'pay']);
});

test('it never cancels a run with another profile, and is not suggested for one', async (t) => {
  const project = projectWith(t, `${CLEAN} ${BUILD} ${CHECK}`);
  project.write('runbook.yaml', 'version: 1\nprofiles: { prod: {}, test: {} }\n');
  await project.exits(1, ...RUN, '--profile', 'prod');
  for (const flags of [[], ['--profile', 'test']]) {
    assert.match(await project.exits(12, ...RESTART, ...flags), /RB0108.*uses --profile prod[^]*--fresh/);
    assert.doesNotMatch(await project.exits(12, ...RUN, ...flags), /--restart/);
  }
  assert.deepEqual(project.lines('effects'), ['build']);
  assert.match(await project.exits(12, ...RUN, '--profile', 'prod'), /--restart/);
  await project.exits(1, ...RESTART, '--profile', 'prod');
  assert.deepEqual(await states(project), ['failed', 'cancelled']);
});

test('a terminal confirms repeated calls, after the flag or the prompt', async (t) => {
  const project = await failed(t, PAY);
  const declined = new TerminalRun(project, RESTART);
  assert.match(await declined.expect('[y/N]:'), /echo pay/);
  declined.press('Enter');
  await declined.exits(12);
  assert.deepEqual(await states(project), ['failed']);

  const confirmed = new TerminalRun(project, RUN);
  await confirmed.expect('cancel and [b]egin again');
  confirmed.press('b', 'Enter');
  assert.match(await confirmed.expect('[y/N]:'), /echo pay/);
  confirmed.press('y');
  await confirmed.exits(0);
  assert.deepEqual(await states(project), ['ok', 'cancelled']);
});

test('it never cancels the run of another recipe that holds the lock', async (t) => {
  const project = projectWith(t, `${BUILD} ${CHECK}`);
  writeRecipe(project, CHECK, "lock = 'site'", 'other.lua');
  await project.exits(1, ...RUN);
  await project.exits(1, 'run', 'other.lua');
  writeRecipe(project, BUILD, "lock = 'site'");
  assert.match(await project.exits(12, ...RESTART), /holds the lock "site"/);
  assert.deepEqual(await states(project), ['failed', 'failed']);
});

test('it never cancels a run with another lock', async (t) => {
  const header = 'params = { site = param.string {} }, lock = function(p) return p.site end';
  const project = await failed(t, BUILD, header, '-p', 'site=prod');
  assert.match(await project.exits(12, ...RESTART, '-p', 'site=dev'), /RB0106[^]*--fresh/);
  assert.deepEqual(await states(project), ['failed']);
  await project.exits(0, ...RESTART, '-p', 'site=prod');
});

test('it never cancels the run of another clone', async (t) => {
  const project = projectWith(t, CHECK);
  project.env.RUNBOOK_STATE = project.path('store/shared');
  await project.sh('mkdir store; git init -q; git add r.lua');
  await commit(project);
  await project.sh(`git clone -q . first; cd first; '${runbook}' run r.lua || test $? = 1`);
  assert.match(await project.exits(12, ...RESTART), /another clone/);
  assert.deepEqual(await states(project), ['failed']);
});

test('it excludes other ways to start', async (t) => {
  const project = projectWith(t, BUILD);
  for (const flags of ['--continue', '--fresh', '--dry-run', '--once-for a', '--rerun build', '--schedule @daily']) {
    assert.match(await project.exits(2, ...RESTART, ...flags.split(' ')), /--restart and --\S+ cannot be used together/);
  }
});

test('a blocked start and a changed parameter suggest it', async (t) => {
  const params = (site) => `params = { site = param.string { default = '${site}' } }`;
  const project = projectWith(t, `${BUILD} ${CHECK}`, params('a'));
  await project.exits(1, ...RUN);
  assert.match(await project.exits(12, ...RUN), /Or cancel it and start over\.\s+runbook run r.lua --restart\n/);
  assert.doesNotMatch(await project.exits(12, ...RUN, '--once-for', 'monday'), /--restart/);
  writeRecipe(project, `${BUILD} ${CHECK}`, params('b'));
  assert.match(await project.exits(12, 'resume'), /--may-change site[^]*--restart/);
  const [, command] = /--may-change site[^]*Start over.*\.\s+runbook (.*--restart)/.exec(await project.exits(12, 'resume', '-p', 'site=c'));
  project.write('online', '');
  await project.exits(0, ...command.split(' '));
  assert.deepEqual(await states(project), ['ok', 'cancelled']);
});

test('for another commit it comes first, unless it would repeat a non-idempotent call', async (t) => {
  for (const steps of [BUILD, PAY]) {
    const project = projectWith(t, `${steps} ${CHECK}`);
    await commit(project);
    await project.exits(1, ...RUN, '--continue');
    await commit(project);
    const [, hint] = /RB1235[^]*Next:([^]*)/.exec(await project.exits(12, ...RUN, '--continue'));
    const lines = hint.match(/runbook .*/g);
    assert.match(lines[0], steps === BUILD ? /runbook run r.lua --restart$/ : /runbook cancel /);
    assert.match(lines.at(-1), /--accept-changes$/);
  }
});

test('--continue says when it has only finished an earlier run', async (t) => {
  const project = await failed(t, BUILD);
  assert.match(await project.exits(0, ...RUN, '--continue', '-o', 'quiet'), /only finished the earlier run/);
  assert.doesNotMatch(await project.exits(0, ...RUN, '--continue'), /only finished/);
});

test('the suggestion keeps --until, and a value that contains options', async (t) => {
  const project = await failed(t, BUILD, "params = { flags = param.string { default = 'none' } }");
  assert.match(await project.exits(12, ...RUN, '--until', 'build'), /r.lua --restart --until build\n/);
  for (const value of ['migrate --fresh', 'test -- unit', "it's --once-for now"]) {
    const [, command] = /Start over.*\.\s+(.*)/.exec(await project.exits(12, 'resume', '-p', `flags=${value}`));
    assert.equal(await project.sh(`printf '%s|' ${command}`), `runbook|run|r.lua|-p|flags=${value}|--restart|`);
  }
});

for (const [script, result] of [['sed -i s/shop/my-shop/ app.yaml', 'my-shop:1'], [':', 'shop:1']]) {
  test(`in a fresh checkout, the new run does not build on restored edits: ${script}`, async (t) => {
    const ci = await CiJobs.create(t, `step('edit', function() sh { '${script}', idempotent = true } end)
      shell('apply', 'test -e $OUTSIDE/online && cat app.yaml >>$DONE')`);
    await ci.job(1, ...RUN);
    ci.write('online', '');
    if (script !== ':') assert.match(await ci.job(12, ...RESTART, '--yes'), /git restore .*RB1225 the new run was not started/);
    await ci.job(0, ...RESTART, '--yes');
    assert.deepEqual(ci.done(), [result]);
  });
}

test('the suggestion omits a default path, and a password from the environment', async (t) => {
  const project = projectWith(t, `${BUILD} ${CHECK}`, "params = { conf = param.path { default = 'r.lua' }, db = param.string { env = 'DB' } }");
  project.env.DB = 'postgres://app:hunter2pw@db/shop';
  assert.match(await project.exits(1, ...RUN), /runbook run r\.lua --restart$/m);
});

test('the suggestion does not start a namesake in the current directory', async (t) => {
  const project = projectWith(t, `${BUILD} ${CHECK}`);
  writeRecipe(project, PAY, '', 'sub/r.lua');
  const [restart] = (await project.sh(`git init -q; cd sub; '${runbook}' run ../r.lua 2>&1 || :`)).match(/(?<=runbook )run .*--restart/);
  await project.sh(`touch online; cd sub; '${runbook}' ${restart}`);
  assert.deepEqual([project.read('effects'), await states(project)], ['build\nbuild\n', ['ok', 'cancelled']]);
});

test('after a declined restart, the printed resume corrects the parameter', async (t) => {
  const project = await failed(t, `${PAY} step('use', function() assert(p.v == 'right') end)`, 'params = { v = param.string {} }', '-p', 'v=wrong');
  const declined = new TerminalRun(project, [...RESTART, '-p', 'v=right']);
  await declined.expect('[y/N]:');
  declined.press('Enter');
  await declined.exits(12);
  const resumed = new TerminalRun(project, declined.screen.match(/runbook (resume .*right)/)[1].split(' '));
  await resumed.exits(0);
  assert.equal(project.read('effects'), 'pay\n');
});

test('the suggestion names its second non-idempotent step, however long', async (t) => {
  const step = (name) => `step('${name}', function() process.sh ':' end)`;
  const project = projectWith(t, `${step('back up the certificates')} ${step('issue the certificate')} ${CHECK}`);
  assert.match(await project.exits(1, ...RUN), /"back up the certificates", "issue\s+the\s+certificate"/);
});
