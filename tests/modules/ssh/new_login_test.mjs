// A shared connection must not hide that the host rejects new logins. Needs root, for a real sshd.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Project, runbook } from '../../support/project.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { startHost } from './planning.mjs';

async function projectWithSteps(t, steps) {
  const project = new Project(t);
  await startHost(project);
  await project.sh('sed -i /IdentityFile/d config');
  project.write('r.lua', `local process = require 'process'
    local host = require('ssh').host { 'server', key = 'key' }
    step('log in', function() host:run { 'ls', reads = true } end)\n${steps}`);
  return project;
}

test('a login test notices a revoked key, and other commands can restore it', async (t) => {
  const project = await projectWithSteps(t, `
    step('revoke', function() host:sh 'mv ../key.pub ../revoked' end)
    step('test', function()
      for _, check in ipairs {
        function() host:run { 'true' } end,
        function() host:run { '/bin/echo', 'ok', reads = true } end,
        function() host:sh 'whoami' end,
      } do
        local has_passed, problem = pcall(check)
        assert(not has_passed and problem.code == 'RB1404' and problem.detail.reason == 'login')
      end
    end)
    step('restore', function() host:sh 'echo restoring; mv ../revoked ../key.pub' end)
    step('test again', function() host:run { 'true' } end)`);
  await project.exits(0, 'run', 'r.lua');
});

test('a key that is replaced in place is used by the next command', async (t) => {
  const project = await projectWithSteps(t, `
    step('replace', function() process.sh 'ssh-keygen -q -t ed25519 -N "" -f other; mv other key' end)
    step('list', function() host:run { 'ls', reads = true } end)`);
  assert.match(await project.exits(1, 'run', 'r.lua'), /server rejected the login/);
});

test('only the run that locked itself out reuses its connection, which closes with the run', async (t) => {
  const project = await projectWithSteps(t, `
    step('revoke', function() host:sh 'mv ../key.pub ../revoked' end)
    gate 'repair'
    step('restore', function() host:sh 'mv ../revoked ../key.pub' end)`);
  project.install('ssh', `exec /usr/bin/ssh -F ${project.path('config')} "$@"`);
  await project.exits(10, 'run', 'r.lua');
  project.write('other.lua', project.read('r.lua'));
  assert.match(await project.exits(1, 'run', 'other.lua'), /server rejected the login/);
  assert.match(await project.exits(0, 'run', 'r.lua', '--continue', '--approve', 'repair'), /warning: .*before it was resumed/);
  const port = /Port (\d+)/.exec(project.read('config'))[1];
  await waitUntil(async () => (await project.sh(`ss -Htn state established dport = :${port}`)) === '');
});

test('a resume fetches the output of an interrupted command with an expected status', async (t) => {
  const project = await projectWithSteps(t, `step('export', function()
    local script = 'echo a; touch begun; until [ -e go ]; do sleep 0.05; done; echo b >/dev/stdout; exit 1'
    assert(host:run { 'sh', '-c', script, stdout_file = 'out', expect = { 0, 1 } }.code == 1)
    assert(require('fs').read 'out' == 'a\\nb\\n') end)`);
  const session = project.start(runbook, 'run', 'r.lua');
  await waitUntil(() => project.exists('home/begun'));
  session.child.kill('SIGKILL');
  await session.ended;
  project.write('home/go', '');
  await project.exits(0, 'resume');
});

test('stdout_file includes the output of a background process', async (t) => {
  const project = await projectWithSteps(t, `step('start', function() host:sh { 'echo a; (sleep 2; echo b) &', stdout_file = 'out' } end)`);
  assert.doesNotMatch(await project.exits(0, 'run', 'r.lua'), /warning/);
  assert.equal(project.read('out'), 'a\nb\n');
});
