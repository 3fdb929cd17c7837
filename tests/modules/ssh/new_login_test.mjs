// A shared connection must not hide that the host rejects new logins. Needs root, for a real sshd.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Project } from '../../support/project.mjs';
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
