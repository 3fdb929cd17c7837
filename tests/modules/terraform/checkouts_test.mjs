// Resumes in other checkouts with the real terraform. Run it in a network namespace with only loopback.
// TERRAFORM_PROGRAM=tofu tests OpenTofu instead.
import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import { createServer } from 'node:http';
import { test } from 'node:test';
import { Project, cache, runbook } from '../../support/project.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { releasedProgram } from '../../support/released.mjs';

const PROGRAM = process.env.TERRAFORM_PROGRAM ?? 'terraform';
const GATE = ['--approve', 'approve infrastructure'];
const HEAD = `local infra = require('terraform').workspace { cwd = 'infra', create = true, program = '${PROGRAM}' }\n`;
const SAVED = `${HEAD}local planned = step('plan', function() return infra:plan() end)
local approved = infra:approve(planned)
step('apply', function() return infra:apply(approved) end)`;
const DIRECT = `${HEAD}step('apply', function() return infra:apply { may_lose = { '*' } } end)`;

/** Checkouts of one project in a scratch directory. Each resource appends its name to the file `ledger` there. */
class Checkouts {
  constructor(t, { recipe = SAVED, backend = () => '', more = '' } = {}) {
    this.top = new Project(t, { PATH: `${cache}/bin:${process.env.PATH}`, TF_CLI_CONFIG_FILE: `${cache}/providers/config` });
    const { root } = this.top;
    for (const name of ['a', 'b']) {
      fs.mkdirSync(this.top.path(`${name}/.git`), { recursive: true });
      this.top.write(`${name}/r.lua`, recipe);
      this.top.write(`${name}/infra/main.tf`, `${backend(root)}
resource "terraform_data" "first" {
  provisioner "local-exec" { command = "echo first >> ${root}/ledger" }
}
resource "terraform_data" "second" {
  depends_on = [terraform_data.first]
  provisioner "local-exec" {
    command = "cd ${root}; test ! -e fail || exit 1; echo $PPID > pid; test ! -e hold || sleep 60; echo second >> ledger"
  }
}
${more}`);
    }
    this.options = ['--state', this.top.path('store')];
  }

  start(name, args, program = runbook) {
    return this.top.start('env', '-C', name, program, ...args, ...this.options);
  }

  async exits(name, code, ...args) {
    // With --state, a run stays in its original directory as long as that exists.
    if (name === 'b' && this.options.length > 0 && this.top.exists('a')) await this.top.sh('mv a unreachable');
    const ran = await this.start(name, args).ended;
    if (process.env.VERBOSE) console.log(`${name}$ runbook ${args.join(' ')}\n${ran.output}`);
    assert.equal(ran.code, code, `${name}: ${args.join(' ')}\n${ran.output}`);
    return ran.output;
  }

  /** Kills the engine in checkout `a` while the second resource is created, and waits until terraform has ended. */
  async interrupt(args, { program = runbook, killsTerraform = false } = {}) {
    this.top.write('hold', '');
    const engine = this.start('a', ['run', 'r.lua', ...args], program);
    await waitUntil(() => this.top.read('pid'), { process: engine });
    assert.ok(!engine.hasEnded, engine.output);
    if (killsTerraform) {
      engine.child.kill('SIGSTOP');
      process.kill(Number(this.top.read('pid')), 'SIGKILL');
    }
    engine.child.kill('SIGKILL');
    await engine.ended;
    await waitUntil(() => this.top.sh('find . -name end -exec tail -n 1 {} +').then((end) => end !== 'begun'), { seconds: 30 });
    fs.rmSync(this.top.path('hold'));
  }

  made(...names) {
    assert.deepEqual(this.top.lines('ledger'), names);
  }
}

const outside = (root) => `terraform {\n  backend "local" { path = "${root}/shared.tfstate" }\n}`;

test('an interrupted apply is not repeated without its local state', async (t) => {
  const site = new Checkouts(t, { recipe: DIRECT });
  await site.interrupt([]);
  assert.match(await site.exits('b', 11, 'resume'), /terraform\.apply/);
  const refusal = await site.exits('b', 1, 'resume', '--rerun', 'apply', '--accept-files');
  assert.match(refusal, /infra\/terraform\.tfstate is missing[^]*\/a\/infra\/terraform\.tfstate/);
  site.made('first');
  await site.top.sh('cp unreachable/infra/terraform.tfstate b/infra');
  await site.exits('b', 0, 'resume');
  site.made('first', 'second');
});

test('an interrupted apply is completed in another checkout that sees its state', async (t) => {
  const site = new Checkouts(t, { backend: outside });
  await site.interrupt(GATE);
  await site.exits('b', 0, 'resume');
  site.made('first', 'second');
});

test('a killed terraform is not run again in another checkout', async (t) => {
  const site = new Checkouts(t, { backend: outside });
  await site.interrupt(GATE, { killsTerraform: true });
  await site.exits('b', 11, 'resume');
  site.made('first');
});

test('the journal alone shows that an apply has begun', async (t) => {
  const site = new Checkouts(t, { recipe: DIRECT });
  await site.interrupt([]);
  await site.top.sh('rm -r store/runs/*/files');
  assert.match(await site.exits('b', 11, 'resume'), /whose records are missing/);
  site.made('first');
});

// A killed tofu has not written its local state yet.
test('the local state of a killed terraform is required', { skip: PROGRAM === 'tofu' }, async (t) => {
  const killed = new Checkouts(t, { recipe: DIRECT });
  await killed.interrupt([], { killsTerraform: true });
  assert.match(await killed.exits('b', 11, 'resume'), /terraform\.tfstate is missing[^]*copy /);
  assert.match(await killed.exits('b', 1, 'resume', '--rerun', 'apply'), /terraform\.tfstate is missing/);
  killed.made('first');
});

test('the local state of a finished apply is required', async (t) => {
  const site = new Checkouts(t, { recipe: `${DIRECT}\ngate 'go'\nstep('again', function() infra:apply() end)` });
  await site.exits('a', 10, 'run', 'r.lua');
  await site.exits('b', 12, 'resume', '--approve', 'go');
  await site.exits('b', 1, 'resume', '--rerun', 'apply');
  site.made('first', 'second');
});

test('a failed apply does not continue with an older state', async (t) => {
  const site = new Checkouts(t, { recipe: DIRECT });
  site.options = [];
  site.top.write('fail', '');
  await site.exits('a', 1, 'run', 'r.lua');
  await site.top.sh('cp a/infra/terraform.tfstate b/infra');
  await site.exits('a', 1, 'resume');
  await site.top.sh('cp -a a/.runbook b; rm fail');
  assert.match(await site.exits('b', 12, 'resume'), /RB1225[^]*infra\/terraform\.tfstate/);
  assert.match(await site.exits('b', 1, 'resume', '--accept-files'), /has serial \d+[^]*last used serial \d+/);
  await site.top.sh('cp a/infra/terraform.tfstate b/infra');
  await site.exits('b', 0, 'resume', '--accept-files');
  site.made('first', 'second');
});

test('a state that another command wrote in a named workspace is required', async (t) => {
  const recipe = `${HEAD.replace('create', "workspace = 'staging', create")}
step('import', function() infra:run { 'import', 'terraform_data.first', 'existing' } end)
gate 'go'
step('apply', function() infra:apply() end)`;
  const site = new Checkouts(t, { recipe });
  await site.exits('a', 10, 'run', 'r.lua');
  assert.match(await site.exits('b', 12, 'resume'), /terraform\.tfstate\.d\/staging\/terraform\.tfstate is missing/);
  await site.exits('b', 1, 'resume', '--accept-files', '--approve', 'go');
  await site.top.sh('cp -a unreachable/infra/terraform.tfstate.d b/infra');
  await site.exits('b', 0, 'resume');
  site.made('second');
});

test('a plan is approved in one checkout and applied in another', async (t) => {
  const site = new Checkouts(t, { backend: outside });
  await site.exits('a', 10, 'run', 'r.lua');
  await site.exits('a', 0, 'approve', '@last', GATE[1]);
  assert.match(await site.exits('b', 4, 'resume', '--dry-run', '--exit-code'), /create terraform_data\.first/);
  await site.exits('b', 0, 'resume');
  site.made('first', 'second');
});

test('a new container has the local state of a killed terraform', { skip: PROGRAM === 'tofu' }, async (t) => {
  const site = new Checkouts(t, { recipe: DIRECT });
  await site.top.sh('touch hold; cd a/infra; terraform init; terraform apply -auto-approve -target terraform_data.first');
  const isolated = ['--uts', '--pid', '--kill-child', '--mount-proc', 'sh', '-ec', 'hostname container; "$@"', 'sh'];
  const container = site.start('a', [...isolated, runbook, 'run', 'r.lua'], 'unshare');
  await waitUntil(() => site.top.read('pid'), { process: container });
  container.child.kill('SIGKILL');
  await container.ended;
  fs.rmSync(site.top.path('hold'));
  await site.exits('a', 11, 'resume');
  await site.exits('a', 0, 'mark', '@last', 'apply', 'not-done', '--reason', 'checked');
  await site.exits('a', 0, 'resume');
  site.made('first', 'second');
});

test('a moved project completes an interrupted apply', async (t) => {
  const site = new Checkouts(t);
  site.options = [];
  await site.interrupt(GATE);
  await site.top.sh('mv a moved');
  await site.exits('moved', 0, 'resume');
  site.made('first', 'second');
});

test('a plan with the old path of a moved project is rejected', async (t) => {
  const site = new Checkouts(t, { more: 'resource "local_file" "page" {\n  filename = abspath("page")\n  content = "x"\n}' });
  site.options = [];
  await site.exits('a', 10, 'run', 'r.lua');
  await site.top.sh('mv a moved');
  assert.match(await site.exits('moved', 1, 'resume', ...GATE), /RB3506[^]*local_file\.page/);
  await site.exits('moved', 0, 'rewind', '@last', '--to', 'plan', '--yes');
  await site.exits('moved', 0, 'resume', ...GATE);
  assert.ok(site.top.exists('moved/infra/page') && !site.top.exists('a'));
});

test('a state that the backend rejected is not left behind', async (t) => {
  let state = '';
  let stores = false;
  const server = createServer(async (request, response) => {
    const body = Buffer.concat(await request.toArray()).toString();
    if (request.method === 'GET') return response.writeHead(state ? 200 : 404).end(state);
    if (stores) state = body;
    return response.writeHead(stores ? 200 : 403).end();
  });
  await new Promise((resolve) => server.listen(0, '127.0.0.1', resolve));
  t.after(() => server.close());
  const address = `http://127.0.0.1:${server.address().port}/state`;
  const site = new Checkouts(t, { backend: () => `terraform {\n  backend "http" { address = "${address}" }\n}` });
  await site.exits('a', 1, 'run', 'r.lua', ...GATE);
  stores = true;
  assert.match(await site.exits('b', 1, 'resume', '--accept-files'), /RB3509[^]*\/a\/infra\/errored\.tfstate/);
  await site.top.sh('cp unreachable/infra/errored.tfstate b/infra');
  await site.exits('b', 0, 'resume', '--accept-files');
  site.made('first', 'second');
});

test('an apply of the released version is completed', { skip: !fs.existsSync(releasedProgram) }, async (t) => {
  const site = new Checkouts(t);
  site.options = [];
  await site.interrupt(GATE, { program: releasedProgram });
  await site.exits('a', 0, 'resume');
  site.made('first', 'second');
});

test('a run that moves its state to another backend resumes with its own edit', async (t) => {
  const recipe = `${DIRECT}
    step('edit', function() require('process').sh 'sed -i s/shared.tfstate/moved.tfstate/ infra/main.tf' end)
    local moved = require('terraform').workspace { cwd = 'infra', create = true, program = '${PROGRAM}' }
    gate 'move'
    step('copy', function() moved:run { 'init', '-force-copy' } end)
    gate 'verify'
    step('plan', function() assert(moved:plan().empty) end)`;
  const checkouts = new Checkouts(t, { recipe, backend: outside });
  await checkouts.exits('a', 10, 'run', 'r.lua');
  await checkouts.exits('a', 10, 'resume', '--approve', 'move');
  await checkouts.exits('a', 0, 'resume', '--approve', 'verify');
  assert.match(checkouts.top.read('moved.tfstate'), /second/);
  checkouts.made('first', 'second');
});

test('a resume neither misses nor recreates a workspace that the run has deleted', async (t) => {
  const recipe = `${HEAD}require('terraform').workspace { cwd = 'infra', workspace = 'old', create = true, program = '${PROGRAM}' }
    step('delete', function() infra:run { 'workspace', 'delete', '-force', 'old' } end)
    gate 'go'
    step('list', function() assert(not infra:run { 'workspace', 'list', reads = true }.text:find 'old') end)`;
  const checkouts = new Checkouts(t, { recipe });
  await checkouts.exits('a', 10, 'run', 'r.lua');
  await checkouts.exits('a', 0, 'resume', '--approve', 'go');
});
