// The header field `edition`, and the answers that are given in advance.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { cases, StopProject } from './cases.mjs';

const CHECK = "step('check', verify)";

for (const [fields, hint] of [['edition = 5, future = true', /upgrade runbook/], ["edition = '2'", /edition = 4/], ['edition = 0', /edition = 4/]]) {
  test(`${fields} is rejected`, async (t) => {
    const project = new StopProject(t, `recipe { ${fields} }`);
    project.recipe(CHECK);
    const output = await project.exits(3, 'run', 'r.lua');
    assert.match(output, /supports editions 1 to 4/);
    assert.match(output, hint);
  });
}

test('an explicit on_replay wins', async (t) => {
  const project = new StopProject(t, "recipe { edition = 2, on_replay = 'repeat' }");
  await project.exits(0, ...await cases.changed_read.prepare(project, true));
});

for (const [main, called, code] of [[2, 1, 12], [1, 2, 0]]) {
  test(`edition ${main} of the main recipe governs a called recipe of edition ${called}`, async (t) => {
    const project = new StopProject(t, `recipe { edition = ${main} }`);
    project.write('pay.lua', `recipe { edition = ${called} }\nstep('pay', function() require('process').sh 'test -e online' end)`);
    await project.fails("run_recipe 'pay.lua'");
    await project.exits(code, 'run', 'r.lua', '--continue');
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
  project.recipe('on_fail({ revert = false }, verify)');
  assert.match(await project.exits(3, 'run', 'r.lua'), /the only option is reverts/);
});

test('run --may-change accepts a variable in advance', async (t) => {
  const project = new StopProject(t);
  await project.fails(CHECK, '--may-change', 'PGHOST');
  project.env.PGHOST = 'replica';
  await project.exits(0, 'resume');
});

test('a changed variable blocks the next value without cancelling the run, and stops a cancel that runs a handler', async (t) => {
  const project = new StopProject(t, 'recipe { edition = 2 } finally(function() end)');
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

for (const [edition, result] of [[2, 'null'], [3, 'nil'], [4, 'nil']]) {
  test(`setup returns ${result} for nil in edition ${edition}`, async (t) => {
    const project = new StopProject(t, `recipe { edition = ${edition} }`);
    project.recipe(`assert(tostring(setup(function() return nil end)) == '${result}')
      assert(setup(function() return false end) == false)`);
    await project.exits(0, 'run', 'r.lua');
  });
}
