// Rollbacks, previews and plans with the real kubectl, helm, Nomad and Terraform. Run it in a network namespace that has only loopback.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';

import { Project, cache, top } from '../../support/project.mjs';
import { asks, assertFiles, exits, failAndRepair, prepare, reuseAll, startOver } from './session.mjs';

const PATH = `${join(cache, 'bin')}:${process.env.PATH}`;
const step = (name, body) => `step('${name}', function() ${body} end)`;
const rolledBack = (undo) => `local ok, problem = pcall(verify) if not ok then ${undo} error(problem, 0) end`;

/** An unattended resume stops whatever the answer, and starting over finishes the run. */
async function assertStopsAtRollback(project) {
  await failAndRepair(project);
  assert.doesNotMatch((await asks(project, 'rollback')).report, /--reuse|--repeat/);
  await startOver(project, await asks(project, 'rollback', 'resume --reuse s'));
}

/** Makes a tool kill runbook as soon as it has run this subcommand. */
function killAfter(project, tool, subcommand) {
  project.install(tool, `${cache}/bin/${tool} "$@" || exit\ncase " $* " in *' ${subcommand} '*) kill -9 $PPID ;; esac`);
}

test('kubectl and helm', async (suite) => {
  const plane = new Project(suite, { CONTROL_PLANE: 'api', PATH });
  await plane.serve(['sh', join(top, 'tests/real/control_plane.sh'), plane.root], () => plane.exists('ready'));
  const controllers = ['--controllers=deployment,replicaset', '--kubeconfig=kubeconfig', '--secure-port=0', '--leader-elect=false'];
  await plane.serve(['kube-controller-manager', ...controllers], ({ output }) => output.includes('Caches are synced'));
  const files = {
    'chart/Chart.yaml': '{ apiVersion: v2, name: shop, version: 1.0.0 }',
    'chart/templates/map.yaml': 'apiVersion: v1\nkind: ConfigMap\nmetadata: { name: shop }\ndata: { tag: {{ .Values.tag }} }',
  };
  const scenario = (name, steps, onReplay, check) => suite.test(name, async (t) => {
    const project = new Project(t, { KUBECONFIG: plane.path('kubeconfig'), KUBECACHEDIR: plane.path('cache'), PATH });
    const recipe = `local where = { context = 'admin', namespace = '${project.id}' }
      local k, h = require('kubectl').cluster(where), ${steps.includes('h:') ? `require('helm').cluster(where)` : 'nil'}
      local function upgrade(tag) h:upgrade { 'shop', './chart', values = { tag = tag } } end
      local settings = { apiVersion = 'v1', kind = 'ConfigMap', metadata = { name = 'settings' }, data = { a = '1' } }
      local function deploy(image)
        local pod = { metadata = { labels = { app = 'web' } }, spec = { containers = { { name = 'web', image = image } } } }
        local spec = { replicas = 0, selector = { matchLabels = { app = 'web' } }, template = pod }
        k:apply { objects = { { apiVersion = 'apps/v1', kind = 'Deployment', metadata = { name = 'web' }, spec = spec } } }
        k:rollout_status 'deployment/web'
      end
      ${steps}`;
    const kubectl = (args) => project.sh(`kubectl --context admin -n ${project.id} ${args}`);
    await kubectl(`create namespace ${project.id}`);
    await check(prepare(project, { recipe, files }, onReplay), kubectl);
  });

  const TAG = 'get configmap shop -o jsonpath={.data.tag}';
  for (const [where, steps] of Object.entries({
    'in the step': step('s', `upgrade 'v2' ${rolledBack(`h:rollback 'shop'`)}`),
    'in on_fail': `on_fail(function() h:rollback 'shop' end) ${step('new', `upgrade 'v2'`)} ${step('s', 'verify()')}`,
  })) {
    const recipe = `${step('old', `upgrade 'v1'`)} ${steps}`;
    await scenario(`helm.rollback ${where} stops a resume`, recipe, 'repeat', async (project, kubectl) => {
      await assertStopsAtRollback(project);
      assert.equal(await kubectl(TAG), 'v2');
    });
    await scenario(`an interrupted helm.rollback ${where} stops a resume`, recipe, 'repeat', async (project, kubectl) => {
      killAfter(project, 'helm', 'rollback');
      await failAndRepair(project, { exit: null });
      await startOver(project, await asks(project, 'rollback'));
      assert.equal(await kubectl(TAG), 'v2');
    });
    await scenario(`a helm.rollback ${where} that fails after its change stops a resume`, recipe, 'repeat', async (project, kubectl) => {
      const metadata = { name: 'INVALID', annotations: { 'helm.sh/hook': 'post-rollback' } };
      project.write('chart/templates/hook.yaml', JSON.stringify({ apiVersion: 'v1', kind: 'ConfigMap', metadata }));
      await failAndRepair(project);
      assert.equal(await kubectl(TAG), 'v1');
      const question = await asks(project, 'rollback');
      await kubectl('delete secret sh.helm.release.v1.shop.v3'); // helm leaves that revision pending
      await startOver(project, question);
      assert.equal(await kubectl(TAG), 'v2');
    });
  }

  const OLD = step('old', `deploy 'v1'`);
  const UNDO = rolledBack(`k:rollout_undo 'deployment/web'`);
  const IMAGE = 'get deployment web -o jsonpath={..image}';
  await scenario('rollout_undo of a finished step stops a resume', OLD + step('new', `deploy 'v2'`) + step('s', UNDO), null, async (project, kubectl) => {
    await assertStopsAtRollback(project);
    assert.equal(await kubectl(IMAGE), 'v2');
  });
  const UNDO_ON_FAIL = `on_fail(function() k:rollout_undo 'deployment/web' end) ${OLD} ${step('new', `deploy 'v2'`)} ${step('s', 'verify()')}`;
  await scenario('an interrupted rollout_undo in on_fail stops a resume', UNDO_ON_FAIL, null, async (project, kubectl) => {
    killAfter(project, 'kubectl', 'patch');
    await failAndRepair(project, { exit: null });
    await startOver(project, await asks(project, 'rollback'));
    assert.equal(await kubectl(IMAGE), 'v2');
  });
  await scenario('a resume can repeat an apply after its rollout_undo', OLD + step('s', `deploy 'v2' ${UNDO}`), null, async (project, kubectl) => {
    await failAndRepair(project);
    await asks(project, 'rollback');
    await asks(project, 'repeated_change', 'resume --reuse s');
    await asks(project, 'changed_read', 'resume --repeat s');
    await exits(project, 0, 'resume --repeat s');
    assert.equal(await kubectl(IMAGE), 'v2');
  });

  const APPLY = 'local applied = k:apply { objects = { settings } }';
  const RESTART = `if applied[1].outcome ~= 'unchanged' then once 'echo x >>restarts' end`;
  await scenario('an outcome survives a failure', step('s', `${APPLY} verify() ${RESTART}`), null, async (project) => {
    await failAndRepair(project);
    await exits(project, 0, 'resume');
    assertFiles(project, { restarts: 'x' });
  });
  const PARTLY = `k:apply 'both.yaml'`;
  await scenario('an outcome survives a partly rejected apply', step('s', `local applied = ${PARTLY} ${RESTART}`), null, async (project) => {
    project.write('both.yaml', ['good', 'BAD'].map((name) => `apiVersion: v1\nkind: ConfigMap\nmetadata: { name: ${name} }\n`).join('---\n'));
    await failAndRepair(project, { repair: 'sed -i s/BAD/bad/ both.yaml' });
    await exits(project, 0, 'resume');
    assertFiles(project, { restarts: 'x' });
  });
  await scenario('using an outcome after an idempotent command asks', step('s', `${APPLY} idempotent ':' verify() ${RESTART}`), null, async (project) => {
    await failAndRepair(project);
    await reuseAll(project, await asks(project, 'changed_read'));
    assertFiles(project, { restarts: 'x' });
  });

  const PREPARE = step('s', `k:create_namespace(where.namespace) k:create_secret('db', { password = 'longenough' }) ${APPLY} once ':' verify()`);
  await scenario('only a repeated change that would change something asks', PREPARE, null, async (project, kubectl) => {
    await exits(project, 1, 'run a.lua');
    await exits(project, 1, 'resume');
    await kubectl(`patch configmap settings -p '{"data": {"a": "2"}}'`);
    assert.match((await asks(project, 'repeated_change')).error.detail.call, /kubectl.apply/);
    await kubectl(`patch secret db -p '{"stringData": {"password": "different"}}'`);
    assert.match((await asks(project, 'repeated_change')).error.detail.call, /kubectl.create_secret/);
  });
});

test('nomad', async (suite) => {
  const agent = new Project(suite, { PATH });
  await agent.serveReal('nomad_agent.sh');
  const address = agent.read('address').trim();
  function withJobs(t, steps) {
    const project = new Project(t, { PATH });
    for (const tag of ['v1', 'v2']) {
      const TaskGroups = [{ Name: 'work', Tasks: [{ Name: 'work', Driver: 'raw_exec', Config: { command: '/bin/true' } }] }];
      project.write(`${tag}.json`, JSON.stringify({ Job: { ID: project.id, Type: 'batch', ParameterizedJob: {}, Meta: { tag }, TaskGroups } }));
    }
    return prepare(project, { recipe: `local n, id = require('nomad').cluster { address = '${address}' }, '${project.id}' ${steps}` });
  }

  await suite.test('a revert stops a resume', async (t) => {
    const project = withJobs(t, step('old', `n:run_job 'v1.json'`) + step('s', `n:run_job 'v2.json' ${rolledBack('n:revert { id, version = 0 }')}`));
    await assertStopsAtRollback(project);
    assert.equal((await (await fetch(`${address}/v1/job/${project.id}`)).json()).Meta.tag, 'v2');
  });

  await suite.test('a revert whose version fails stops a resume', async (t) => {
    const steps = step('old', `pcall(n.run_job, n, 'v1.json')`) + step('s', `n:run_job 'v2.json' ${rolledBack('n:revert { id, version = 0 }')}`);
    const project = withJobs(t, steps);
    const once = { RestartPolicy: { Attempts: 0, Mode: 'fail' }, ReschedulePolicy: { Attempts: 0, Unlimited: false } };
    for (const [tag, command] of [['v1', '/bin/false'], ['v2', '/bin/true']]) {
      const TaskGroups = [{ Name: 'work', ...once, Tasks: [{ Name: 'work', Driver: 'raw_exec', Config: { command } }] }];
      project.write(`${tag}.json`, JSON.stringify({ Job: { ID: project.id, Type: 'batch', TaskGroups } }));
    }
    await failAndRepair(project);
    await asks(project, 'changed_read');
    assert.match((await asks(project, 'rollback', 'resume --repeat s')).report, /nomad.*revert .* may have rolled back/);
  });

  await suite.test('a plan whose job was registered is kept', async (t) => {
    const body = `local plan = n:plan 'v1.json' if plan.changed then n:run_job { 'v1.json', check_index = plan.index } verify() once ': >done' end`;
    const project = withJobs(t, step('s', body));
    await failAndRepair(project);
    await exits(project, 0, 'resume');
    assertFiles(project, { done: '' });
  });
});

test('an applied terraform plan is kept only while the configuration asks for nothing more', async (t) => {
  const body = `local plan = infra:plan() if plan.empty then return end infra:apply(plan) verify() assert(infra:plan().empty) once ': >done'`;
  const recipe = `local infra = require('terraform').workspace { create = true } ${step('s', body)}`;
  const files = { 'main.tf': 'resource "terraform_data" "a" { input = "first" }' };
  const project = prepare(new Project(t, { PATH, CHECKPOINT_DISABLE: '1' }), { recipe, files });
  await failAndRepair(project, { repair: 'sed -i s/first/second/ main.tf' });
  await asks(project, 'changed_call');
  await project.sh('sed -i s/second/first/ main.tf');
  await exits(project, 0, 'resume');
  assertFiles(project, { done: '' });
});
