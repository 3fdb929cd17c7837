// Redaction and diagnosis of devspace's output. devspace is a mock.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Project } from '../../support/project.mjs';

function runWithOutput(t, call, stdout, ending = '') {
  const project = new Project(t);
  project.write('stdout', stdout);
  project.install('devspace', `cat stdout\n${ending}`);
  project.write('recipe.lua', `output { result = step('call', function() return require('devspace').${call} end) }`);
  return project.runbook('run', 'recipe.lua');
}

test('print redacts secret variables inside other values', async (t) => {
  const { code, output } = await runWithOutput(t, 'print {}', `Vars:
       NAME      |   VALUE
  ---------------+-----------
    API_TOKEN    | a value that is long enough to
                 | wrap
    DB_PASSWORD  | hunter|2
    MQ_PASSWORD  | app
    TAG          | v1.2.3

Loaded path: /project/devspace.yaml

-------------------

values: ['postgres://me:hunter|2@db', 'amqp://me:app@mq', 'app:v1.2.3', '<a value that is long enough to wrap>']
`);
  assert.equal(code, 0, output);
  assert.match(output, /me:\(redacted\)@db[^]*me:\(redacted\)@mq[^]*app:v1\.2\.3[^]*<\(redacted\)>/);
});

test('list_vars redacts secret variables inside other variables', async (t) => {
  const { output } = await runWithOutput(t, 'list_vars {}', '{"DB_PASSWORD":"hunter2","ARGS":"-p hunter2"}');
  assert.match(output, /-p \(redacted\)/);
});

test('a failed download of helm names the version that devspace needs', async (t) => {
  const { code, output } = await runWithOutput(t, `command { 'deploy', context = 'test', namespace = 'app' }`,
    'create_deployments: error deploying app: fork/exec /project/.devspace/bin/helm: no such file or directory\n',
    'echo fatal exit status 1 >&2; exit 1');
  assert.equal(code, 1, output);
  assert.match(output, /put helm 3 first in PATH/);
});
