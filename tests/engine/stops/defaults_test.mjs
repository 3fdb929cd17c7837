// The stops of a recipe that sets no option, and the answers that are given in advance.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { TerminalRun } from '../../support/terminal_run.mjs';
import { cases, StopProject } from './cases.mjs';

const CHECK = "step('check', verify)";

const READS = {
  'fs.copy': "fs.copy('app.conf', 'staged')",
  'a command': "process.sh { 'cp app.conf staged', idempotent = true }",
};

/** Fails a recipe without a header in a Git checkout, and commits a correction of the file that `read` has staged. */
async function correctedCheckout(t, read) {
  const project = new StopProject(t, '');
  project.write('app.conf', 'old');
  await project.commit('app.conf');
  await project.fails(`step('stage', function() ${read} end) step('deploy', function() verify() fs.copy('staged', 'live') end)`);
  project.write('app.conf', 'corrected');
  await project.commit('app.conf');
  return project;
}

for (const [name, read] of Object.entries(READS)) {
  test(`without a header, an unattended resume stops after the correction of a file that ${name} has read`, async (t) => {
    const project = await correctedCheckout(t, read);
    assert.match(await project.exits(11, 'resume'), /RB1227[^]*app\.conf has changed/);
    assert.ok(!project.exists('live'));
    await project.exits(0, 'resume', '--from', 'stage');
    assert.equal(project.read('live'), 'corrected');
  });

  test(`without a header, a terminal asks about the correction of a file that ${name} has read`, async (t) => {
    const project = await correctedCheckout(t, read);
    const terminal = new TerminalRun(project, ['resume']);
    await terminal.answer(/app\.conf has changed/, 'e');
    await terminal.exits(0);
    assert.equal(project.read('live'), 'corrected');
  });
}

test('without a header, a nightly run --continue does not repeat a charge', async (t) => {
  const project = new StopProject(t, '');
  await project.fails("step('charge', function() process.sh 'echo charged >>effects; test -e online' end)", '--continue');
  for (let night = 0; night < 2; night++) assert.match(await project.exits(12, 'run', 'r.lua', '--continue'), /RB1234/);
  assert.deepEqual(project.lines('effects'), ['charged']);
});

test('an explicit on_replay wins', async (t) => {
  const project = new StopProject(t, "recipe { on_replay = 'repeat' }");
  await project.exits(0, ...await cases.changed_read.prepare(project, true));
});

for (const [name, header, code] of [['with a header does not inherit', 'recipe {}', 11], ['without a header inherits', '', 0]]) {
  test(`a called recipe ${name} its caller's 'reuse'`, async (t) => {
    const project = new StopProject(t, "recipe { on_replay = 'reuse' }");
    project.write('load.lua', `${header} local sh = require('process').sh
      step('load', function() sh { ': >effects', idempotent = true } sh 'echo row >>effects' sh { 'test -e online', reads = true } end)`);
    await project.exits(code, ...await project.fails("run_recipe 'load.lua'"));
    assert.deepEqual(project.lines('effects'), ['row']);
  });
}

test('a retry does not ask again about an alert that follows a reused failure', async (t) => {
  const project = new StopProject(t);
  project.recipe(`step('s', { retry = { attempts = 3, initial = '1ms' } }, function()
    effect 'pay'
    if not pcall(process.sh, 'false') then fs.write('logs', 'collected') fail { 'unhealthy', transient = true } end
  end)`);
  assert.match(await project.exits(11, 'run', 'r.lua'), /rolled back/);
  await project.exits(11, 'resume', '--reuse', 's');
  await project.exits(1, 'resume', '--reuse', 's');
});

test('on_fail rejects an unknown option', async (t) => {
  const project = new StopProject(t);
  project.recipe('on_fail({ revert = false }, verify) -- runbook: ignore');
  assert.match(await project.exits(3, 'run', 'r.lua'), /the only option is reverts/);
});

test('run --may-change accepts a variable in advance', async (t) => {
  const project = new StopProject(t);
  await project.fails(CHECK, '--may-change', 'PGHOST');
  project.env.PGHOST = 'replica';
  await project.exits(0, 'resume');
});

test('a changed variable blocks the next value without cancelling the run, and stops a cancel that runs a handler', async (t) => {
  const project = new StopProject(t, 'finally(function() end)');
  await cases.changed_variable.prepare(project, true);
  assert.match(await project.exits(12, 'run', 'r.lua', '--continue', '--once-for', 'tuesday'), /new run was not started/);
  const [, answer] = /runbook (cancel .*)/.exec(await project.exits(12, 'cancel', '@last'));
  await project.exits(0, ...answer.split(' '));
});

test('a run that an operator has moved to another commit continues there', async (t) => {
  const project = new StopProject(t);
  const args = await cases.other_commit.prepare(project, true);
  assert.match(await project.exits(12, ...args), /RB1235/);
  await project.sh('mv online offline');
  await project.exits(1, 'resume');
  await project.sh('mv offline online');
  await project.exits(0, ...args);
});

test('--cancel-on-failure replaces the failed run of another commit', async (t) => {
  const project = new StopProject(t);
  await project.exits(0, ...await cases.other_commit.prepare(project, true), '--cancel-on-failure');
  assert.deepEqual(project.lines('effects'), ['build', 'build', 'deploy']);
});

const kubeconfig = (server, namespace = 'shop') => `current-context: c
contexts: [{ name: c, context: { cluster: k, namespace: ${namespace} } }]
clusters: [{ name: k, cluster: { server: 'https://${server}' } }]\n`;

for (const [name, path, content, code] of [
  ['another path to the same target', 'second', kubeconfig('staging'), 0],
  ['another server at the same path', 'first', kubeconfig('production'), 12],
  ['another namespace', 'second', kubeconfig('staging', 'billing'), 12],
  ['another path that cannot be parsed', 'second', '{', 12],
]) {
  test(`KUBECONFIG with ${name} exits with ${code}`, async (t) => {
    const project = new StopProject(t);
    project.write('first', kubeconfig('staging'));
    project.env.KUBECONFIG = project.path('first');
    await project.fails(CHECK);
    project.write(path, content);
    project.env.KUBECONFIG = project.path(path);
    await project.exits(code, 'resume');
  });
}

test('the run may change its own kubeconfig', async (t) => {
  const project = new StopProject(t);
  project.write('config', kubeconfig('old'));
  project.env.KUBECONFIG = project.path('config');
  await project.exits(0, ...await project.fails(`step('log in', function() process.sh 'sed -i s/old/new/ config' end)\n${CHECK}`));
});

test('setup returns nil and false unchanged', async (t) => {
  const project = new StopProject(t);
  project.recipe('assert(setup(function() return nil end) == nil) assert(setup(function() return false end) == false)');
  await project.exits(0, 'run', 'r.lua');
});
