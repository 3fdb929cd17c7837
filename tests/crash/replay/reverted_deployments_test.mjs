// A resume after an operator has reverted a deployment, with the real helm, kubectl and Nomad. Run it in a network
// namespace that has only loopback.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { cache } from '../../support/project.mjs';
import { RecipeProject } from '../../support/recipe_project.mjs';

const selected = new RegExp(process.env.RUNBOOK_CASES ?? '');
const step = (name, body) => `step('${name}', function() ${body} end)\n`;
const VERIFY = `require('process').sh { 'test -e online', reads = true }`;

/**
 * Runs `steps` until a later step fails, and then the operator's command `meanwhile`. If the case has an `answer`, the
 * resume must stop, and that printed command must finish the run with the version `ends`. Otherwise it must finish.
 */
async function check(project, system, { header = '', steps = system.deploy, meanwhile = ':', answer, code = 11, prints, restore = ':', ends = 'v2' }) {
  project.write('r.lua', `recipe { ${header} }\n${system.prelude}\n${steps}${step('verify', VERIFY)}`);
  assert.match(await project.run(1), /test -e online/);
  await project.sh(`${meanwhile}; touch online`);
  const output = await project.exits(answer ? code : 0, 'runbook resume');
  if (prints) assert.match(output, prints);
  else if (answer) assert.match(output, /was reverted to its state before step "deploy"/);
  else assert.doesNotMatch(output, /warning|has changed since|cannot check/);
  if (!answer) return;

  if (answer === '--reuse') await project.sh('rm online'); // the next session must not ask again
  const command = project.suggestions().find((line) => line.includes(answer)) ?? /runbook resume .*--reuse.*/.exec(project.output)[0];
  await project.exits(answer === '--reuse' ? 1 : 0, command);
  if (answer === '--reuse') await project.exits(0, 'touch online; runbook resume');
  await project.sh(restore);
  assert.equal(await project.sh(system.version), ends);
}

async function checkAll(suite, env, prepare, cases) {
  for (const [name, scenario] of Object.entries(cases).filter(([title]) => selected.test(title))) {
    await suite.test(name, async (t) => {
      const project = new RecipeProject(t, env);
      await check(project, await prepare(project), scenario);
    });
  }
}

function deployment(image) {
  const template = { metadata: { labels: { app: 'web' } }, spec: { containers: [{ name: 'web', image }] } };
  const spec = { replicas: 0, selector: { matchLabels: { app: 'web' } }, template };
  return JSON.stringify({ apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'web' }, spec });
}

const upgrade = (tag) => `h():upgrade { 'web', './chart', values = { tag = '${tag}' }, wait = 'no' }`;
const UPGRADE = step('deploy', upgrade('v2'));
const APPLY = step('deploy', `k():apply 'v2.json'`);
const PATCH = step('patch', `k():patch('deployment/web', { spec = { template = { metadata = { labels = { a = 'b' } } } } })`);
const ROLLBACK = 'helm rollback web';
const UNDO = 'kubectl rollout undo deployment/web --to-revision 1';
const REMOVED = /was removed after step/;
const CHANGED = /has changed since step "deploy"/;

const HELM = {
  'helm: rollback, rerun': { meanwhile: ROLLBACK, answer: '--rerun' },
  'helm: rollback, reuse': { meanwhile: ROLLBACK, answer: '--reuse', ends: 'v1' },
  'helm: uninstall, without a handle': {
    steps: step('deploy', `require('helm').upgrade { 'web', './chart', values = { tag = 'v2' }, context = 'admin', namespace = space }`),
    meanwhile: 'helm uninstall web --keep-history', answer: '--rerun', prints: REMOVED,
  },
  'helm: in the failed step': { steps: step('deploy', `${upgrade('v2')} ${VERIFY}`), meanwhile: ROLLBACK, answer: '--rerun' },
  'helm: a fix, reuse': { meanwhile: 'helm upgrade web ./chart --set tag=v3', answer: '--reuse', prints: CHANGED, ends: 'v3' },
  'helm: rolled back and forward': { meanwhile: `${ROLLBACK}; ${ROLLBACK} 2` },
  'helm: an upgrade without a change': { steps: step('deploy', upgrade('v1')), meanwhile: ROLLBACK },
  'helm: an upgrade without a change, uninstalled': {
    steps: step('deploy', upgrade('v1')), meanwhile: 'helm uninstall web', answer: '--rerun', prints: REMOVED, ends: 'v1',
  },
  'helm: patched and uninstalled by the run': { steps: UPGRADE + PATCH + step('remove', `h():uninstall 'web'`) },
  'helm: rolled back by the run': { steps: UPGRADE + step('back', `h():rollback 'web'`) },
};

const KUBECTL = {
  'kubectl: undo, rerun': { meanwhile: UNDO, answer: '--rerun' },
  'kubectl: created and deleted, without a handle': {
    steps: step('remove', `k():delete 'deployment/web'`) +
      step('deploy', `require('kubectl').apply { 'v2.json', all_namespaces = true, server_side = true, context = 'admin' }`),
    meanwhile: 'kubectl delete deployment/web', answer: '--rerun', prints: REMOVED,
  },
  'kubectl: an apply without a change, deleted': {
    steps: step('deploy', `k():apply 'v1.json'`), meanwhile: 'kubectl delete deployment/web', answer: '--rerun', prints: REMOVED, ends: 'v1',
  },
  'kubectl: undo of an apply and a patch': { steps: APPLY + PATCH, meanwhile: UNDO, answer: '--from' },
  'kubectl: undo of a patched image': {
    steps: step('deploy', `k():patch('deployment/web', { spec = { template = { spec = { containers = { { name = 'web', image = 'v2' } } } } } })`),
    meanwhile: UNDO, answer: '--rerun',
  },
  'kubectl: on_replay does not answer': { header: `on_replay = 'reuse'`, meanwhile: UNDO, answer: '--rerun' },
  'kubectl: scaled and restarted': { meanwhile: 'kubectl scale deployment/web --replicas 1; kubectl rollout restart deployment/web' },
  'kubectl: an apply that is repeated': { steps: step('deploy', `k():apply 'v2.json' ${VERIFY}`), meanwhile: UNDO },
  'kubectl: changed back by the run': { steps: APPLY + step('back', `k():apply 'v1.json'`) },
  'kubectl: deleted by the run': { steps: APPLY + step('remove', `k():delete 'deploy/web'`) },
  'kubectl: its namespace deleted by the run': {
    steps: APPLY + step('remove', `k():delete { 'ns/' .. space, wait = false }`), meanwhile: 'kubectl delete deployment/web',
  },
  'kubectl: a failed read stops': {
    meanwhile: 'kubectl config set-context admin --user nobody', code: 12, answer: '--reuse', prints: /cannot check that Deployment web/,
    restore: 'kubectl config set-context admin --user admin',
  },
};

test('kubernetes', async (suite) => {
  const plane = new RecipeProject(suite, { CONTROL_PLANE: 'api' });
  await plane.serveReal('control_plane.sh');
  const controllers = ['--controllers=deployment,replicaset', '--kubeconfig=kubeconfig', '--secure-port=0', '--leader-elect=false'];
  await plane.serve([`${cache}/bin/kube-controller-manager`, ...controllers], ({ output }) => output.includes('Caches are synced'));

  const installedBy = (install, deploy) => async (project) => {
    project.write('.kube/config', plane.read('kubeconfig').replace('user: admin', `user: admin, namespace: ${project.id}`), 0o600);
    project.write('chart/Chart.yaml', '{ apiVersion: v2, name: web, version: 1.0.0 }');
    project.write('chart/templates/web.yaml', deployment('{{ .Values.tag }}'));
    for (const tag of ['v1', 'v2']) project.write(`${tag}.json`, deployment(tag));
    await project.sh(`kubectl create namespace ${project.id}; ${install}`);
    const prelude = `local space = '${project.id}'
      local function k() return require('kubectl').cluster { namespace = space } end
      local function h() return require('helm').cluster { namespace = space } end`;
    return { prelude, deploy, version: 'kubectl get deployment/web -o jsonpath={..image}' };
  };
  const env = { KUBECACHEDIR: plane.path('cache') };
  await checkAll(suite, env, installedBy('helm install web ./chart --set tag=v1', UPGRADE), HELM);
  await checkAll(suite, env, installedBy('kubectl apply -f v1.json; kubectl rollout status deployment/web', APPLY), KUBECTL);
});

function job(id, tag, { type = 'service', canaries = 0 } = {}) {
  const Config = { command: '/bin/sleep', args: [type === 'batch' ? '0' : '900'] };
  const task = { Name: 't', Driver: 'raw_exec', Config, Env: { tag }, Resources: { CPU: 10, MemoryMB: 16 } };
  const Update = type === 'batch' ? null : { Canary: canaries, MaxParallel: 1, MinHealthyTime: 1e8, HealthCheck: 'task_states' };
  return JSON.stringify({ Job: { ID: id, Name: id, Type: type, Meta: { tag }, TaskGroups: [{ Name: 'g', Update, Tasks: [task] }] } });
}

const RUN_JOB = step('deploy', `n:run_job 'v2.json'`);
const REVERT = 'nomad job revert $JOB 0';

const NOMAD = {
  'nomad: revert, reuse': { meanwhile: REVERT, answer: '--reuse', ends: 'v1' },
  'nomad: revert of an approved plan, rerun': {
    steps: `local plan = ${step('plan', `return n:plan 'v2.json'`)}${step('deploy', `n:run_job { 'v2.json', check_index = plan.index }`)}`,
    meanwhile: REVERT, answer: '--rerun',
  },
  'nomad: stop, without a handle': {
    steps: step('deploy', `require('nomad').run_job { 'v2.json', address = address, token = secret('token', { env = 'TOKEN' }) }`),
    meanwhile: 'nomad job stop -detach $JOB; if grep -r "$TOKEN" .runbook; then exit 1; fi', answer: '--rerun', prints: REMOVED,
  },
  'nomad: revert of promoted canaries': {
    steps: step('deploy', `n:run_job 'canary.json'`) + step('promote', 'n:promote(id)'), meanwhile: REVERT, answer: '--from',
  },
  'nomad: an unchanged job, stopped': {
    steps: step('deploy', `n:run_job 'v1.json'`), meanwhile: 'nomad job stop -detach $JOB', answer: '--rerun', prints: REMOVED, ends: 'v1',
  },
  'nomad: scaled': { meanwhile: 'nomad job scale -detach $JOB 0' },
  'nomad: stopped by the run': { steps: RUN_JOB + step('stop', 'n:stop_job(id)') },
  'nomad: a purged batch job': { steps: step('deploy', `n:run_job 'batch.json'`), meanwhile: 'nomad job stop -detach -purge batch' },
};

test('nomad', async (suite) => {
  const agent = new RecipeProject(suite);
  await agent.serveReal('nomad_agent.sh');
  const address = agent.read('address').trim();

  async function prepare(project) {
    project.env.JOB = project.id;
    for (const tag of ['v1', 'v2']) project.write(`${tag}.json`, job(project.id, tag));
    project.write('canary.json', job(project.id, 'v2', { canaries: 1 }));
    project.write('batch.json', job('batch', 'v2', { type: 'batch' }));
    await project.sh('nomad job run -json v1.json');
    project.defer(() => fetch(`${address}/v1/job/${project.id}?purge=true`, { method: 'DELETE' }));
    const prelude = `local id, address = '${project.id}', '${address}' local n = require('nomad').cluster { address = address }`;
    return { prelude, deploy: RUN_JOB, version: `nomad job inspect -t '{{.Meta.tag}}' $JOB` };
  }
  await checkAll(suite, { NOMAD_ADDR: address, TOKEN: '11111111-2222-3333-4444-555555555555' }, prepare, NOMAD);
});
