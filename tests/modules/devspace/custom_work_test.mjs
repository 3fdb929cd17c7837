// The context, variables and repetition of the programs that devspace starts. devspace is a mock; real_test.mjs uses the real one.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Project } from '../../support/project.mjs';

const KUBECONFIG = `current-context: other
contexts: [{ name: stage, context: { cluster: one, user: me, namespace: old } }]
users: [{ name: me, user: { token: a-private-token } }]`;

function mockProject(t, deploy = '') {
  const project = new Project(t, { HELM_KUBECONTEXT: 'other', TOKEN: 'a-secret-value' });
  project.write('.kube/config', KUBECONFIG);
  project.write('printed', 'Loaded path: devspace.yaml\n\n-------------------\n\ndependencies: { db: { path: db } }\n');
  project.install('kubectl', '');
  project.install('devspace', `case $* in *print) exec cat printed ;; esac
    echo "$KUBECONFIG,$HELM_KUBECONTEXT" >>deploys
    ${deploy}`);
  return project;
}

function writeRecipe(project, { options = '' } = {}) {
  project.write('recipe.lua', `recipe { name = 'shop' }
    local env = { URL = 'https://' .. secret('token', { env = 'TOKEN' }) }
    step('deploy', function()
      require('devspace').deploy { context = 'stage', namespace = 'shop', cwd = '.', env = env, ${options} }
    end)`);
}

test('a kubeconfig without credentials comes first', async (t) => {
  const project = mockProject(t, 'cp "${KUBECONFIG%%:*}" first');
  writeRecipe(project);
  await project.exits(0, 'run', 'recipe.lua');
  assert.ok(project.read('deploys').endsWith(`:${project.path('.kube/config')},\n`));
  const contexts = [{ name: 'stage', context: { cluster: 'one', user: 'me', namespace: 'shop' } }];
  assert.deepEqual(JSON.parse(project.read('first')), { apiVersion: 'v1', kind: 'Config', 'current-context': 'stage', contexts });
});

test('bind_context = false changes nothing, and does not warn', async (t) => {
  const project = mockProject(t);
  writeRecipe(project, { options: 'bind_context = false' });
  assert.doesNotMatch(await project.exits(0, 'run', 'recipe.lua'), /warning/);
  assert.equal(project.read('deploys'), ',other\n');
});

test('the resume of a killed deploy with a dependency asks', async (t) => {
  const project = mockProject(t, '[ -e killed ] || { touch killed; kill -9 $PPID; }');
  writeRecipe(project);
  await project.runbook('run', 'recipe.lua');
  assert.match(await project.exits(11, 'resume'), /its\s+dependency\s+db/);
  assert.equal(project.lines('deploys').length, 1);
});

test('status 0 after Ctrl-C is an interruption, because devspace reports a cancelled pipeline as a success', async (t) => {
  const project = mockProject(t, "trap 'exit 0' INT; kill -INT $PPID; for i in $(seq 600); do sleep 0.1; done");
  writeRecipe(project);
  await project.exits(130, 'run', 'recipe.lua', '--grace', '0s');
  assert.match(await project.exits(11, 'resume'), /its\s+dependency\s+db/);
});

test('no call starts devspace with a secret that it would ignore', async (t) => {
  const project = mockProject(t);
  const print = (value) => project.write('printed', ` Name | Value\n------+------\n WORD | ${value}\n\nLoaded path: devspace.yaml\n`);
  for (const call of [`run { 'seed',`, `enter { 'true',`, `command { 'build',`, 'purge {']) {
    project.write('recipe.lua', `local vars = { WORD = secret('token', { env = 'TOKEN' }) }
      step('call', function() require('devspace').${call} context = 'stage', namespace = 'shop', vars = vars } end)`);
    project.write('deploys', '');
    print('fixed');
    assert.match(await project.exits(1, 'run', 'recipe.lua', '--fresh'), /RB0306.*vars.WORD/s);
    assert.deepEqual(project.lines('deploys'), []);
    print(project.env.TOKEN);
    assert.doesNotMatch(await project.exits(0, 'resume', '@last'), /warning/);
    assert.equal(project.lines('deploys').length, 1);
  }
});
