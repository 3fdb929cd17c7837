// runbook acts on the target that the tool would choose, or says so first. equivalence_test.mjs uses the real tools.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import test from 'node:test';

import { TerminalRun } from '../support/terminal_run.mjs';
import { KUBECONFIG, Project } from '../support/project.mjs';
import { fundAccount, start as startAnvil } from './systems/eth.mjs';

/** A project whose kubectl prints `kubeconfig.json`, and whose terraform logs its workspace. */
function projectWith(t, recipe, env = {}) {
  const project = new Project(t, env);
  project.write('r.lua', `local fs, process, kubectl = require 'fs', require 'process', require 'kubectl'\n${recipe}`);
  project.write('kubeconfig.json', KUBECONFIG);
  project.write('main.tf', '');
  project.install('kubectl', 'cat kubeconfig.json');
  project.install('terraform', 'echo "$TF_WORKSPACE" >>ledger; echo "  staging"');
  for (const tool of ['minikube', 'devspace', 'sops']) project.install(tool, 'exit 1');
  return project;
}

/** Starts a server that responds to every request with `body`, and returns its URL. */
async function serve(t, body) {
  const server = createServer((request, response) => response.end(body)).listen(0, '127.0.0.1');
  t.after(() => server.close());
  await once(server, 'listening');
  return `http://127.0.0.1:${server.address().port}`;
}

const targetsOf = async (project) => JSON.parse((await project.runbook('status', '-o', 'json')).stdout).target;

// Each row has a variable, a call that ignores it, and the option that makes the recipe explicit.
const SETTINGS = [
  ['TF_WORKSPACE', 'terraform.connect {', `workspace = 'default'`],
  ['TF_CLI_ARGS', 'terraform.connect {', 'env = { TF_CLI_ARGS = false }'],
  ['TF_CLI_ARGS_plan', 'terraform.apply {', `env = { TF_CLI_ARGS_plan = env 'TF_CLI_ARGS_plan' }`],
  ['TF_CLI_ARGS_state_replace_provider', `terraform.run { 'state', 'replace-provider',`],
  ['HELM_KUBECONTEXT', 'helm.cluster {', `context = 'test'`],
  ['HELM_NAMESPACE', 'helm.cluster {', `namespace = 'shop'`],
  ['HELM_KUBEAPISERVER', 'helm.cluster {'],
  ...['ASUSER', 'ASGROUPS', 'TOKEN', 'CAFILE', 'TLS_SERVER_NAME', 'INSECURE_SKIP_TLS_VERIFY'].map((name) => [`HELM_KUBE${name}`, 'helm.cluster {']),
  ['NOMAD_NAMESPACE', `nomad.job { 'web', address = address,`, `namespace = 'shop'`],
  ['NOMAD_REGION', `nomad.job { 'web', address = address,`, `region = 'eu'`],
  ['VAULT_NAMESPACE', 'vault.server { address = address,', `namespace = 'shop'`],
  ['CONSUL_PARTITION', 'consul.cluster { address = address,'],
  ['MINIKUBE_PROFILE', 'minikube.delete {', `profile = 'minikube'`],
  ['DEVSPACE_CONFIG', 'devspace.project {', `config = 'devspace.yaml'`],
  ['DEVSPACE_FLAGS', 'devspace.project {'],
  ['DEVSPACE_DEPLOY_FLAGS', 'devspace.deploy {', 'env = { DEVSPACE_DEPLOY_FLAGS = false }'],
  ['DEVSPACE_RUN-PIPELINE_FLAGS', `devspace.deploy { pipeline = 'release',`],
  ['DEVSPACE_BUILD_FLAGS', `devspace.command { 'build',`],
  ['HARDHAT_NETWORK', `hardhat.task { 'pay',`, `network = 'localhost'`],
  ['HARDHAT_CONFIG', 'hardhat.compile {', `config = 'hardhat.config.js'`],
  ['SOPS_AGE_RECIPIENTS', `sops.encrypt { 'out.json', '{}',`, `age = 'age1x'`],
  ['SOPS_CONFIG', `sops.encrypt { 'out.json', '{}',`, `recipients = 'file'`],
  ['DOTENV_CONFIG_PATH', 'hardhat.compile {'],
];

test('each ignored setting stops the run, unless the recipe sets the option', async (t) => {
  const address = await serve(t, '["eu","us"]');
  async function reports(code, variable, call) {
    const project = projectWith(t, `local address = '${address}'
      step('call', function()
        for _ = 1, 2 do pcall(function() ${call.replace(/^\w+/, `require('$&')`)} } end) end
      end)`, { [variable]: 'staging' });
    return (await project.exits(code, 'run', 'r.lua', '-o', 'quiet')).split('\n').filter((line) => line.includes(variable));
  }
  for (const [variable, call, option] of SETTINGS) {
    assert.equal((await reports(12, variable, call)).length, 1, variable);
    if (option) assert.deepEqual(await reports(0, variable, `${call} ${option}`), []);
  }
});

test('a setting that would not change the result passes silently', async (t) => {
  const project = projectWith(t, `require('helm').cluster {}
    step('call', function() pcall(require('terraform').plan, {}); pcall(require('devspace').purge, {}) end)`, {
    TF_CLI_ARGS: '-no-color --compact-warnings',
    TF_CLI_ARGS_plan: '-input=false',
    TF_CLI_ARGS_fmt: '-recursive',
    TF_CLI_ARGS_apply: '-parallelism=1',
    HELM_KUBEINSECURE_SKIP_TLS_VERIFY: 'false',
    DEVSPACE_FLAGS: '--no-colors',
    DEVSPACE_DEV_FLAGS: '--skip-build',
    SOPS_AGE_RECIPIENTS: 'age1x',
  });
  assert.doesNotMatch(await project.exits(0, 'run', 'r.lua'), /warning|ignores/);
});

test('the data of sops.encrypt is not taken for its options', async (t) => {
  const project = projectWith(t, `step('call', function() require('sops').encrypt('out.json', { age = '42' }) end)`, { SOPS_AGE_RECIPIENTS: 'age1x' });
  assert.match(await project.exits(12, 'run', 'r.lua'), /RB1233.*SOPS_AGE_RECIPIENTS/);
});

test('a plan names both values, and never prints flags or tokens', async (t) => {
  const env = { TF_CLI_ARGS: '-var=key=hunter2', HELM_KUBETOKEN: 'hunter2', HELM_NAMESPACE: 'staging' };
  const project = projectWith(t, `require('helm').cluster {}; require('terraform').workspace {}
    step('delete', function() require('minikube').delete {} end)`, env);
  project.write('.minikube/config/config.json', '{"profile": "lab"}');
  const plan = (await project.runbook('plan', 'r.lua')).output;
  assert.match(plan, /HELM_NAMESPACE selects the namespace "staging", but runbook uses "default"/);
  assert.match(plan, /ignores HELM_KUBETOKEN[^]*ignores TF_CLI_ARGS[^]*config.json selects the profile "lab"/);
  assert.doesNotMatch(plan, /hunter2/);
});

test('after a refusal nothing has run, and the corrected recipe resumes', async (t) => {
  const project = projectWith(t, `require('terraform').workspace {}`, { TF_WORKSPACE: 'staging' });
  const terminal = new TerminalRun(project, ['run', 'r.lua']);
  await terminal.answer(/TF_WORKSPACE selects the workspace "staging", but runbook uses "default"/, 'n');
  await terminal.exits(12);
  assert.match(terminal.screen, /RB1233/);
  assert.equal(project.exists('ledger'), false);
  project.write('r.lua', `require('terraform').workspace { workspace = env 'TF_WORKSPACE' }`);
  await project.exits(0, 'resume');
  assert.equal((await targetsOf(project)).infrastructure.workspace, 'staging');
});

for (const [key, code] of [['y', 0], ['n', 12]]) {
  test(`concurrent steps wait for one answer, which pcall cannot override: ${key}`, async (t) => {
    const project = projectWith(t, `local function connect() pcall(require('terraform').connect, {}) end
      parallel('both', { a = connect, b = connect })`, { TF_WORKSPACE: 'staging' });
    const terminal = new TerminalRun(project, ['run', 'r.lua']);
    await terminal.answer(/TF_WORKSPACE/, key);
    await terminal.exits(code);
    assert.equal(project.exists('ledger'), key === 'y');
  });
}

test('at a terminal, resume, undo and cancel ask until a changed variable is confirmed', async (t) => {
  const project = projectWith(t, `local function work() process.sh 'echo "$PGDATABASE" >>ledger' end
    finally(work)
    step('export', { undo = work }, work)
    step('delete', function() fs.read 'unlocked'; work() end)`, { PGDATABASE: 'staging' });
  await project.exits(1, 'run', 'r.lua');
  project.write('unlocked', '');
  project.env.PGDATABASE = 'production';
  for (const args of [['resume'], ['undo', '@last', '--yes'], ['cancel', '@last']]) {
    const terminal = new TerminalRun(project, args);
    await terminal.answer(/PGDATABASE was staging and is now production/, 'n');
    await terminal.exits(12);
    assert.deepEqual(project.lines('ledger'), ['staging']);
  }
  const terminal = new TerminalRun(project, ['resume']);
  await terminal.answer(/PGDATABASE/, 'y');
  await terminal.answer(/"export" is outdated/, 'u');
  await terminal.exits(0); // the declined cancel has changed nothing
  assert.deepEqual(project.lines('ledger'), ['staging', 'production', 'production']);
});

test('the question names the original value of a variable that has changed before the first step', async (t) => {
  const steps = `step('export', function() end) step('delete', function() fs.read 'unlocked' end)`;
  const project = projectWith(t, `fail 'a mistake' ${steps}`, { PGDATABASE: 'a' });
  await project.exits(1, 'run', 'r.lua');
  project.write('r.lua', project.read('r.lua').replace(`fail 'a mistake'`, ''));
  project.env.PGDATABASE = 'b';
  await project.exits(1, 'resume');
  project.env.PGDATABASE = 'a';
  assert.match(await project.exits(12, 'resume'), /RB1233.*when\s+the\s+run\s+started:\s+a/s);
  const terminal = new TerminalRun(project, ['resume']);
  await terminal.answer(/When the run started, PGDATABASE was a\./, 'n');
  await terminal.exits(12);
});

test('handles in and after a loop keep their names and targets on resume', async (t) => {
  const project = projectWith(t, `each('tenant', { 'a', 'b', 'c' }, function(name)
      kubectl.cluster { namespace = name }
      fs.read(name)
    end)
    kubectl.cluster { namespace = 'd' }
    step('last', function() fs.read 'd' end)`);
  project.write('a', '');
  await project.exits(1, 'run', 'r.lua');
  project.write('kubeconfig.json', KUBECONFIG.replace(':1', ':2'));
  assert.match(await project.exits(12, 'resume'), /RB1209/);
  project.write('kubeconfig.json', KUBECONFIG);
  for (const name of ['b', 'c', 'd']) {
    project.write(name, '');
    await project.exits(name === 'd' ? 0 : 1, 'resume');
  }
  const names = Object.entries(await targetsOf(project)).map(([name, target]) => `${name}: ${target.namespace}`);
  assert.deepEqual(names, ['cluster: a', 'cluster 2: b', 'cluster 3: c', 'cluster 4: d']);
});

test('an error says where a handle with a numbered name was created', async (t) => {
  const project = projectWith(t, `kubectl.cluster { namespace = 'a' }
    kubectl.cluster { namespace = setup(function() return fs.read 'space' end) }
    step('fail', function() fs.read 'missing' end)`);
  project.write('space', 'b');
  await project.exits(1, 'run', 'r.lua');
  project.write('space', 'c');
  assert.match(await project.exits(12, 'resume'), /"cluster 2" is the handle created at r\.lua:\d/);
});

test('a retry gets the same, usable handle', async (t) => {
  const project = projectWith(t, `local attempts = 0
    step('read', { retry = { attempts = 2, initial = '1ms' } }, function()
      kubectl.cluster {}:get 'pod/web'
      attempts = attempts + 1
      if attempts == 1 then fail { 'not yet', transient = true } end
    end)`);
  await project.exits(0, 'run', 'r.lua');
  assert.deepEqual(Object.keys(await targetsOf(project)), ['cluster']);
});

test('a handle that is created at first use is verified when another step creates it', async (t) => {
  const project = projectWith(t, `local cluster
    local function connect() cluster = cluster or kubectl.cluster {} end
    step('first', connect)
    step('second', function() connect(); fs.read 'missing' end)`);
  await project.exits(1, 'run', 'r.lua');
  project.write('kubeconfig.json', KUBECONFIG.replace(':1', ':2'));
  assert.match(await project.exits(12, 'resume'), /RB1209/);
});

test('a Kubernetes and a Nomad cluster are separate targets', async (t) => {
  const project = projectWith(t, `kubectl.cluster {}
    require('nomad').cluster { address = '${await serve(t, '"leader"')}' }
    step('read', function() fs.read 'ready' end)`);
  await project.exits(1, 'run', 'r.lua');
  project.write('ready', '');
  await project.exits(0, 'resume');
});

test('a loop with one chain handle for each item resumes, and pays once', async (t) => {
  const project = projectWith(t, `each('pay', { 'a', 'b' }, function(name)
    local chain = require('eth').chain { url = env 'URL', key = secret(name, { env = name }) }
    chain:transfer { to = chain.sender, value = 1 }
    fs.read(name)
  end)`);
  const { url } = await startAnvil(project);
  project.env.URL = url;
  const nonces = [];
  for (const name of ['a', 'b']) {
    const sender = new Project(t);
    nonces.push(await fundAccount(sender, url));
    project.env[name] = sender.env.KEY;
  }
  project.write('a', '');
  await project.exits(1, 'run', 'r.lua');
  project.write('b', '');
  await project.exits(0, 'resume');
  for (const nonce of nonces) assert.equal(await nonce(), 1);
});
