// A dry run starts devspace only for calls with `reads = true`. devspace is a mock that records its arguments.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { KUBECONFIG, Project } from '../../support/project.mjs';

test('a plan lists the commands, and abandons the reads that load devspace.yaml', async (t) => {
  const project = new Project(t);
  project.install('kubectl', `echo '${KUBECONFIG}'`);
  project.install('devspace', 'echo "$*" >>started');
  project.write(
    'recipe.lua',
    `local app = require('devspace').project { context = 'test', namespace = 'app', vars = { WORD = 'not-shown' } }
     step('hosts', function() app:run { 'hosts', reads = true } end)
     for _, read in ipairs { 'print', 'list_vars', 'list_profiles', 'list_deployments' } do
       step(read, function() app[read](app) end)
     end
     step('change', function()
       app:deploy { clean = true, flags = { ['skip-build'] = true } }
       app:run { 'ttl', args = { '7d' } }
       app:enter { 'date', pod = 'web' }
       app:command { 'build' }
       app:use_namespace()
       app:purge()
     end)`,
  );
  const { code, output } = await project.runbook('plan', 'recipe.lua', '--exit-code');
  assert.equal(code, 4, output);
  assert.equal(output.match(/does not start devspace/g).length, 4, output);
  for (const command of ['deploy --clean --skip-build', 'run ttl 7d', '--pod=web -- date', 'build', 'use namespace app', 'purge']) {
    assert.ok(output.includes(command), output);
  }
  assert.doesNotMatch(output, /not-shown/);
  assert.equal(project.lines('started').length, 1);
  assert.match(project.read('started'), /run hosts/);
});
