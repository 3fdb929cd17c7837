// A run's services, approvals, files and orphaned commands, when the run is resumed in a second checkout.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { runbook } from '../../../support/project.mjs';
import { waitUntil } from '../../../support/wait.mjs';
import { startPostgres } from '../../../support/postgres.mjs';

const db = await startPostgres({ after });
const SHORT_LEASE = { RUNBOOK_LEASE_DURATION: '2s', RUNBOOK_LEASE_OUTAGE: '500ms', RUNBOOK_LEASE_GRACE: '500ms' };
let projects = 0;

function checkouts(t, recipe) {
  const env = { ...SHORT_LEASE, RUNBOOK_PROJECT: `project-${++projects}` };
  return ['first', 'second'].map(() => {
    const checkout = db.checkout(t, 'alice', env);
    checkout.write('recipe.lua', `local fs, process, service = require 'fs', require 'process', require 'service'\n${recipe}`);
    return checkout;
  });
}

/** The service ends when its checkout is removed. */
const withService = (restart) => `
  step('serve', function()
    service.start { 'sh', '-c', 'touch served; while test -e served; do sleep 0.1; done', name = 'web', restart = '${restart}' }
  end)
  gate 'go'`;

test('a service without a restart rule stops the resume, which names its directory', async (t) => {
  const [first, second] = checkouts(t, withService('never'));
  await first.exits(10, 'run', 'recipe.lua');
  assert.match(await second.exits(0, 'services'), /^web +unknown: started in another working directory\n$/);
  const output = await second.exits(12, 'resume', '--approve', 'go');
  assert.ok(output.includes(`${first.root}), and may still be running there`), output);
  assert.match(await second.exits(0, 'cancel', '@last'), /service web: may still be running in .* runbook services stop/);
  assert.match((await second.runbook('services', 'stop', '@last', 'web')).output, /another working directory/);
  assert.match(await first.exits(0, 'services', 'stop', '@last', 'web'), /service web stopped/);
});

test('a service with a restart rule starts in the new checkout', async (t) => {
  const [first, second] = checkouts(t, withService('on-resume'));
  await first.exits(10, 'run', 'recipe.lua');
  await second.exits(0, 'resume', '--approve', 'go');
  await waitUntil(() => second.exists('served'), { seconds: 10 });
});

test('an approval holds in another checkout, unless more than the location has changed', async (t) => {
  const recipe = (tag) => `local p = recipe { params = { file = param.path { default = 'recipe.lua' } } }
    gate('go', { show = { file = p.file, tag = '${tag}' } })`;
  for (const [tag, exit] of [['v1', 0], ['v2', 10]]) {
    const [first, second] = checkouts(t, recipe('v1'));
    second.write('recipe.lua', first.read('recipe.lua').replace('v1', tag));
    await first.exits(10, 'run', 'recipe.lua');
    await first.exits(0, 'approve', '@last', 'go');
    await second.exits(exit, 'resume', '--accept-changes');
  }
});

test('deleting .runbook during a session loses no stored file or secret', async (t) => {
  const [first, second] = checkouts(t, `
    local kept = step('keep', function()
      local folder = fs.temp {}
      fs.write { path = folder .. '/dump', content = 'rows' }
      return { folder = folder, password = require('crypto').random { 24, keep = 'password' } }
    end)
    step('clean', function() process.sh 'rm -r .runbook' end)
    gate 'go'
    step('use', function()
      process.sh { 'test -n "$PASSWORD"', env = { PASSWORD = kept.password } }
      fs.write { path = 'copy', content = fs.read(kept.folder .. '/dump') }
    end)`);
  await first.exits(10, 'run', 'recipe.lua');
  await second.exits(0, 'resume', '--approve', 'go');
  assert.equal(second.read('copy'), 'rows');
});

test('a temporary directory beyond the limit stops each resume until its absence is accepted', async (t) => {
  const [first, second] = checkouts(t, `
    step('fill', { undo = function() end }, function() process.run { 'truncate', '-s', '65M', fs.temp {} .. '/large' } end)
    gate 'go'`);
  await first.exits(10, 'run', 'recipe.lua');
  for (const attempt of [1, 2]) {
    assert.match(await second.exits(12, 'resume'), /RB1225.*files\/tmp-[^]*--accept-files/, `attempt ${attempt}`);
  }
  assert.match(await second.exits(12, 'undo', '@last', '--yes', '--except', 'fill'), /--except fill --accept-files/);
  await first.exits(10, 'resume');
  await second.exits(0, 'resume', '--accept-files', '--approve', 'go');
});

test('a command that has outlived engine and reaper is not repeated on the same host', async (t) => {
  const [first, second] = checkouts(t, `
    local outside = env 'OUTSIDE'
    step('work', { evidence = 'remote', probe = function() return outcome.not_done() end }, function()
      process.sh { 'echo $$ >>started; while test -e started; do sleep 0.1; done', cwd = outside }
    end)`);
  first.env.OUTSIDE = db.checkout(t, 'alice').root;
  const lines = async () => (await first.sh('cat "$OUTSIDE/started" 2>/dev/null || :')).split('\n').filter(Boolean);
  first.env.RUNBOOK_LEASE_OUTAGE = '8s';
  const engine = first.start(runbook, 'run', 'recipe.lua');
  await waitUntil(async () => (await lines()).length === 1, { seconds: 30, process: engine });
  const reaper = /pid (\d+)/.exec(await first.sh('head -n 1 .runbook/runs/*/children.lock'))[1];
  process.kill(Number(reaper), 'SIGKILL');
  engine.child.kill('SIGKILL');

  const output = await second.exits(11, 'resume', '--until', 'work');
  assert.match(output, /press Ctrl-C and run: runbook resume \S+ --until work --host-gone/);
  assert.match(output, /lost its lease without ending the call[^]*--host-gone/);
  assert.equal((await lines()).length, 1);
});
