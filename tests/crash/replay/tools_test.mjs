// Conflicts with a real Kubernetes API server, git and anvil.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';

import { Project, cache, top } from '../../support/project.mjs';
import { fundAccount, rpc, start as startAnvil } from '../../conformance/systems/eth.mjs';
import { asks, assertFiles, create, exits, failAndRepair, prepare, reuseAll } from './session.mjs';

test('on an API server', async (suite) => {
  const plane = new Project(suite, { CONTROL_PLANE: 'api' });
  await plane.serve(['sh', join(top, 'tests/real/control_plane.sh'), plane.root], () => plane.exists('ready'));
  const env = { KUBECONFIG: plane.path('kubeconfig'), PATH: `${join(cache, 'bin')}:${process.env.PATH}` };
  const withCluster = (t, body) => {
    const recipe = `local cluster = require('kubectl').cluster { context = 'admin', namespace = 'default' }
      step('s', function() ${body} end)`;
    return prepare(new Project(t, env), { recipe });
  };

  await suite.test('a Deployment is scaled back to its earlier size after a failed migration', async (t) => {
    const project = withCluster(t, `local replicas = cluster:get('deployment/shop').spec.replicas
      cluster:scale('deployment/shop', 0)
      once 'test -e online; echo x >>migrations'
      cluster:scale('deployment/shop', replicas)`);
    const replicas = () => project.sh('kubectl --context admin get deployment shop -o jsonpath={.spec.replicas}');
    await project.sh('kubectl --context admin create deployment shop --image shop --replicas 3');
    await failAndRepair(project);
    assert.equal(await replicas(), '0');
    const { report } = await asks(project, 'changed_read');
    await exits(project, 0, 'resume --reuse s');
    assert.equal(await replicas(), '3');
    assertFiles(project, { migrations: 'x' });
    assert.match(report, /replicas\W+3/);
  });

  await suite.test('an object that was deleted and created is not deleted again', async (t) => {
    const body = `cluster:delete 'configmap/settings' once 'kubectl --context admin create configmap settings' verify()`;
    const project = withCluster(t, body);
    await failAndRepair(project);
    await reuseAll(project, await asks(project, 'repeated_change'));
    assert.equal(await project.sh('kubectl --context admin get configmap settings -o name'), 'configmap/settings');
  });
});

/** Runs a step that clones and commits, and whose push is rejected. */
async function rejectPush(t) {
  const body = `local git = require 'git'
    fs.remove('work', { recursive = true })
    git.clone('origin.git', 'work')
    fs.write('work/VERSION', '2')
    git.commit('Release 2', { folder = 'work' })
    git.push { folder = 'work' }`;
  const project = create(t, { body, files: { '.gitconfig': '[user]\nname = Test\nemail = test@example.org\n' } });
  await project.sh('git init -b main seed; git -C seed commit --allow-empty -m Start; git clone --bare seed origin.git');
  await project.sh('ln -s /bin/false origin.git/hooks/pre-receive');
  assert.match((await failAndRepair(project, { repair: 'rm origin.git/hooks/pre-receive' })).report, /declined/);
  return project;
}

const history = (project) => project.sh('git -C origin.git log --format=%s main');

test('a commit is pushed after its first push was rejected', async (t) => {
  const project = await rejectPush(t);
  await reuseAll(project, await asks(project, 'repeated_change'));
  assert.equal(await history(project), 'Release 2\nStart');
});

test('two equal payments from a shrinking list are both made', async (t) => {
  const project = new Project(t);
  const { url } = await startAnvil(project);
  const nonce = await fundAccount(project, url);
  const landlord = `0x${'12'.repeat(20)}`;
  const recipe = `local chain = require('eth').chain { url = '${url}', key = secret('key', { env = 'KEY' }) }
    step('s', function()
      for _, invoice in ipairs(fs.list 'due') do
        if invoice == 'mar' then verify() end
        chain:transfer { to = '${landlord}', value = 1000 }
        fs.remove('due/' .. invoice)
      end
    end)`;
  prepare(project, { recipe, files: { 'due/jan': '', 'due/mar': '' } });
  await failAndRepair(project);
  assert.equal(await nonce(), 1);
  await reuseAll(project, await asks(project, 'changed_read'));
  assert.equal(await nonce(), 2);
  assert.equal(Number(await rpc(url, 'eth_getBalance', landlord, 'latest')), 2000);
  assertFiles(project, { 'due/jan': null, 'due/mar': null });
});
