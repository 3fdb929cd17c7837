// `resume --from`, and its --yes.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Project, runbook } from '../../support/project.mjs';
import { TerminalRun } from '../../support/terminal_run.mjs';
import { waitUntil } from '../../support/wait.mjs';

const FROM = ['resume', '--from', 'build'];
const FIRST_RUN = ['order', 'build', 'pay', 'install'];
const REPEATED = [...FIRST_RUN, 'build', 'pay', 'install'];

async function failed(t, { header = '', flags = [], last = '' } = {}) {
  const project = new Project(t);
  project.write('r.lua', `local sh = require('process').sh
    local p = recipe { ${header} }
    step('order', function() sh 'echo order >>effects' end)
    step('build', function() sh { 'echo build$V >>effects', env = { V = ${header.includes('version') ? 'p.version' : "''"} }, idempotent = true } end)
    step('pay', function() sh 'echo pay >>effects' end)
    step('install', function() sh { 'echo install >>effects', idempotent = true } end)
    step('check', function() sh { 'test -e online', reads = true } end)
    ${last}\n`);
  assert.match(await project.exits(1, 'run', 'r.lua', ...flags), /FAIL +check/);
  project.write('online', '');
  return project;
}

const journal = (project) => project.exits(0, 'show', '@last', '-o', 'json');

/** Runs a command that must leave the journal as it is, and returns its output. */
async function changesNothing(project, code, ...args) {
  const before = await journal(project);
  const output = await project.exits(code, ...args);
  assert.equal(await journal(project), before);
  return output;
}

test('it repeats the step and all later steps, after a confirmation', async (t) => {
  const project = await failed(t);
  assert.match(await changesNothing(project, 2, ...FROM), /will be repeated:[^]*echo pay[^]*--from build --yes[^]*remove --from/);
  assert.match(await project.exits(0, ...FROM, '--yes'), /rewound to build/);
  assert.match(await changesNothing(project, 2, ...FROM, '--yes'), /has already ended[^]*runbook run r.lua[^]*--rerun/);
  assert.deepEqual(project.lines('effects'), REPEATED);
});

test('unattended, idempotent steps need no confirmation', async (t) => {
  const project = await failed(t);
  await project.exits(0, 'resume', '--from', 'install');
  assert.deepEqual(project.lines('effects'), [...FIRST_RUN, 'install']);
});

test('a terminal asks, and holds the run meanwhile', async (t) => {
  const project = await failed(t);
  for (const [key, code, effects] of [['Enter', 12, FIRST_RUN], ['y', 0, REPEATED]]) {
    const terminal = new TerminalRun(project, FROM);
    assert.match(await terminal.expect('[y/N]:'), /echo pay[^]*resume without --from/);
    await changesNothing(project, 20, ...FROM, '--yes');
    terminal.press(key);
    await terminal.exits(code);
    assert.deepEqual(project.lines('effects'), effects);
  }
});

test('a dry run plans the repeated steps', async (t) => {
  const project = await failed(t);
  const plan = await changesNothing(project, 0, ...FROM, '--dry-run');
  assert.match(plan, /echo build[^]*echo pay[^]*echo install/);
  assert.doesNotMatch(plan, /echo order/);
  assert.deepEqual(project.lines('effects'), FIRST_RUN);
});

test('wrong flags, parameters and secrets are rejected before the rewind', async (t) => {
  const token = ['-p', 'token=hunter2hunter2'];
  const header = "params = { version = param.string { default = '1' }, token = param.secret {} }";
  const project = await failed(t, { header, flags: token });
  const from = [...FROM, '--yes'];
  assert.match(await changesNothing(project, 2, ...from), /token/);
  for (const flags of [['--until', 'chek'], ['--detach'], ['-p', 'verson=2'], ['-o', 'xml'], ['--rerun', 'none']]) {
    await changesNothing(project, 2, ...from, ...token, ...flags);
  }
  assert.match(await changesNothing(project, 12, ...from, ...token, '-p', 'version=2'), /runbook resume \S+ .*--from build/);
  await project.exits(0, ...from, ...token, '-p', 'version=2', '--may-change', 'version');
  assert.deepEqual(project.lines('effects').slice(4), ['build2', 'pay', 'install']);
});

test('with the --until of a finished step, --rerun repeats an earlier step but no later one', async (t) => {
  const project = await failed(t);
  await project.exits(0, 'resume', '--rerun', 'build', '--rerun', 'install', '--until', 'pay');
  assert.deepEqual(project.lines('effects'), [...FIRST_RUN, 'build']);
});

test('after a later stop the rewind stands, and suggestions omit both flags', async (t) => {
  const project = await failed(t, { last: "gate 'go'" });
  assert.doesNotMatch(await project.exits(10, ...FROM, '--yes'), /runbook .*--(from|yes)/);
  await project.exits(0, 'resume', '--approve', 'go');
  assert.deepEqual(project.lines('effects'), REPEATED);
});

test('it never skips ahead', async (t) => {
  const project = await failed(t, { last: "step('announce', function() end)" });
  for (const flag of ['--yes', '--dry-run']) {
    assert.match(await changesNothing(project, 2, 'resume', '--from', 'announce', flag), /runbook skip \S+ check/);
  }
  assert.match(await changesNothing(project, 2, 'resume', '--from', 'biuld'), /did you mean build/);
  await changesNothing(project, 2, 'resume', '--from', '');
  assert.match(await changesNothing(project, 2, 'run', 'r.lua', '--from', 'pay'), /runbook resume r.lua --from pay/);
  await project.exits(0, 'rewind', '@last', '--to', 'build', '--yes');
  assert.match(await changesNothing(project, 2, 'resume', '--from', 'install'), /runbook skip \S+ build/);
  await project.exits(0, ...FROM);
  assert.deepEqual(project.lines('effects'), REPEATED);
});

test('it does not repeat a call whose outcome is unknown', async (t) => {
  const project = await failed(t, { last: "step('send', function() sh 'touch started; sleep 60' end)" });
  const resumed = project.start(runbook, 'resume');
  await waitUntil(() => project.exists('started'), { process: resumed });
  resumed.child.kill('SIGKILL');
  await resumed.ended;
  assert.match(await changesNothing(project, 11, ...FROM, '--yes'), /runbook mark/);
});

test('the flag --yes answers nothing else', async (t) => {
  const project = await failed(t);
  assert.match(await changesNothing(project, 2, 'resume', '--yes'), /only confirms --from[^]*--approve/);
  assert.match(await changesNothing(project, 2, 'run', 'r.lua', '--yes'), /only confirms --restart/);
  const declines = async (question, ...args) => {
    const terminal = new TerminalRun(project, ['resume', '@failed', '--from', 'build', '--yes', ...args]);
    await terminal.expect(`${question} [y/N]:`);
    terminal.press('n');
    await terminal.exits(12);
  };
  await declines('Repeat these calls?', '--rerun', 'order');
  await project.exits(0, 'run', 'r.lua', '--fresh');
  const older = new TerminalRun(project, ['resume', '@failed', '--from', 'build', '--yes']);
  await older.answer(/Resume the older run\?/, 'x');
  await older.exits(12);
  assert.doesNotMatch(await project.exits(0, 'show', '@failed', '-o', 'json'), /run\.rewound/);
});
