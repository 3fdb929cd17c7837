// The messages and results after a parameter, a secret or the state of a system has changed.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Project } from '../../support/project.mjs';

function projectWith(t, recipe, env) {
  const project = new Project(t, env);
  project.write('r.lua', `local fs, process = require 'fs', require 'process'\n${recipe}\n`);
  return project;
}

test('"start again" uses a corrected parameter file, and keeps the other parameters', async (t) => {
  const project = projectWith(t, `local p = recipe { params = { version = param.string {}, site = param.string {} } }
    gate 'release'
    step('deploy', function() fs.write(p.site, p.version) end)`);
  project.write('p.yaml', 'version: v1');
  await project.exits(10, 'run', 'r.lua', '-P', 'p.yaml', '-p', 'site=live');
  project.write('p.yaml', 'version: v2');
  const [, command] = /runbook cancel .*\s+Then start over.*\s+runbook (.*)/.exec(await project.exits(12, 'resume', '-P', 'p.yaml'));
  await project.exits(0, 'cancel', '@last');
  await project.exits(0, ...command.split(' '), '--approve', 'release');
  assert.equal(project.read('live'), 'v2');
});

test('a step that skips because its earlier attempt has paid is not shown as skipped', async (t) => {
  const project = projectWith(t, `step('fund', function()
    if fs.exists 'paid' then skip 'it has enough' end
    process.sh 'touch paid'
    fail 'offline'
  end)`);
  const state = async () => JSON.parse(await project.exits(0, 'status', '-o', 'json')).steps[0].state;
  await project.exits(1, 'run', 'r.lua');
  await project.exits(0, 'resume', '--repeat', 'fund');
  assert.equal(await state(), 'ok');
  await project.exits(0, 'run', 'r.lua');
  assert.equal(await state(), 'skipped');
});

test('a crash test keeps the time of a finished sleep', async (t) => {
  const project = projectWith(t, `local cluster = require('kubectl').cluster { namespace = 'default' }
    local template = { metadata = { labels = { app = 'web' } }, spec = { containers = { { name = 'web', image = 'web' } } } }
    local spec = { replicas = 1, selector = { matchLabels = { app = 'web' } }, template = template }
    step('apply', function() cluster:apply { objects = { { apiVersion = 'apps/v1', kind = 'Deployment', metadata = { name = 'web' }, spec = spec } } } end)
    sleep('settle', '1m')
    step('check', function() assert(cluster:get('deployment/web').status.readyReplicas == 1) end)`);
  project.write('r_test.lua', `local test = require 'test'
    test('it deploys', function() test.equal(test.run('r.lua', { calls = { test.cluster { starts = '30s' } } }).status, 'ok') end)`);
  await project.exits(0, 'test', '--crash', '--cuts', 'all');
});

test('a run with another lock is named by its parameters, and --fresh comes first', async (t) => {
  const project = projectWith(t, `recipe {
    params = { env = param.string {}, size = param.string { default = 's' }, token = param.secret { env = 'TOKEN' } },
    lock = function(p) return p.env end }
    gate 'go'`, { TOKEN: 'hunter2hunter2' });
  await project.exits(10, 'run', 'r.lua', '-p', 'env=prod');
  assert.match(await project.exits(0, 'runs'), / {2}env=prod\n/);
  const [, command] = /that run has env=prod\nNext:\n.*\s+runbook (.*--fresh.*)/.exec(await project.exits(12, 'run', 'r.lua', '-p', 'env=dev'));
  await project.exits(10, ...command.split(' '));
});

test('a plan does not trust a preview that cannot see an earlier change', async (t) => {
  const project = projectWith(t, `step('move', function() process.sh 'mv key key.old' end)
    step('generate', function() process.sh { 'touch key', creates = 'key' } end)
    step('copy', function() fs.copy('key.old', 'backup') end)`);
  project.write('key', '');
  const plan = await project.exits(0, 'plan', 'r.lua');
  assert.match(plan, /run +.*touch key.*\n +depends on earlier steps; without them/);
  assert.match(plan, /run +.*backup\n +depends on earlier steps; its preview fails/);
});

for (const declaration of ["recipe { params = { pw = param.secret { env = 'PW' } } }", "secret('pw', { env = 'PW' })"]) {
  test(`a rotation names the results that it would change, with ${declaration}`, async (t) => {
    const project = projectWith(t, `${declaration}
      local text = step('read', function() return fs.read 'c.yml' end)
      gate 'go'
      step('write', function() fs.write('out.yml', text) end)`, { PW: 'postgres' });
    project.write('c.yml', 'image: postgres:16');
    await project.exits(10, 'run', 'r.lua');
    project.env.PW = 'newpassword2';
    assert.match(await project.exits(12, 'resume'), /--rerun read/);
    assert.match(await project.exits(10, 'resume', '--may-change', 'pw'), /warning: .*--rerun read/);
    assert.doesNotMatch(await project.exits(0, 'resume', '--rerun', 'read', '--approve', 'go'), /replaces the old/);
    assert.equal(project.read('out.yml'), 'image: postgres:16');
  });
}

test('a cancel says that it skips on_fail', async (t) => {
  const project = projectWith(t, "on_fail(function() process.sh 'touch removed' end)\ngate 'go'");
  await project.exits(10, 'run', 'r.lua');
  assert.match(await project.exits(0, 'cancel', '@last'), /skips the on_fail handler of r.lua/);
  assert.ok(!project.exists('removed'));
});
