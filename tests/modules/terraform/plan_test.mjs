// Dry runs with the real terraform and its local provider. Run it in a network namespace with only loopback.
import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { test } from 'node:test';
import { Project, cache, top } from '../../support/project.mjs';

const GATE = ['--approve', 'approve infrastructure'];
const CONFIGURATION = `
variable "servers" { type = number }
resource "local_file" "hosts" {
  filename = "\${abspath(path.module)}/hosts"
  content  = "servers: \${var.servers}\\n"
}
resource "terraform_data" "login" { input = sensitive("hidden-\${var.servers}-value") }
output "address" { value = "192.0.2.7" }
`;

function projectWith(t, configuration, recipe = fs.readFileSync(join(top, 'examples/22_terraform.lua'))) {
  const project = new Project(t, { PATH: `${cache}/bin:${process.env.PATH}`, TF_CLI_CONFIG_FILE: `${cache}/providers/config` });
  for (const name of ['HOME', 'TMPDIR']) project.env[name] = new Project(t).root;
  project.write('infra/main.tf', configuration);
  project.write('r.lua', recipe);
  return project;
}

/** Makes a dry run, and checks that it leaves every file of the project as it was, except SQLite's index for readers. */
async function dryRun(project, code, ...args) {
  const snapshot = () => project.sh("find . -printf '%p %y %m\\n' | sort; find . -type f ! -name state.db-shm -exec sha256sum {} + | sort");
  const before = await snapshot();
  const output = await project.exits(code, ...args, '--exit-code');
  assert.equal(await snapshot(), before);
  return output;
}

test('example 22 is planned before its first run, after it, and after changes', async (t) => {
  const project = projectWith(t, CONFIGURATION);
  const oldPlan = join(project.env.TMPDIR, 'other/until_end/terraform-old');
  await project.sh(`mkdir -p $(dirname ${oldPlan}); touch -d 2001-01-01 ${oldPlan}`);
  assert.match(await dryRun(project, 4, 'plan', 'r.lua', '-p', 'create=true'), /create local_file\.hosts[^]*temporary mirror/);
  assert.ok(fs.existsSync(oldPlan));

  await project.exits(0, 'run', 'r.lua', '-p', 'create=true', ...GATE);
  await dryRun(project, 0, 'plan', 'r.lua');

  const scaled = await dryRun(project, 4, 'plan', 'r.lua', '-p', 'servers=3');
  assert.match(scaled, /replace local_file\.hosts[^]*-content = servers: 2[^]*\+content = servers: 3/);
  assert.match(scaled, /^Replaces:\n {2}.*: local_file\.hosts\n\n/);
  assert.match(scaled, /\+input = \(sensitive value\)/);
  assert.doesNotMatch(scaled, /hidden-/);

  project.write('infra/hosts', 'edited\n');
  const { items } = JSON.parse(await dryRun(project, 4, 'plan', 'r.lua', '-o', 'json'));
  const apply = items.find((item) => item.text === 'cd infra && terraform apply');
  assert.ok(apply.certain);
  assert.match(JSON.stringify(apply), /create local_file\.hosts.*servers: 2/);
});

test('a gate shows the masked diff of the plan', async (t) => {
  const configuration = (days) => `variable "servers" {}
resource "terraform_data" "db" { input = { backup_days = ${days}, password = "hunter-${days}" } }
resource "terraform_data" "login" { input = sensitive("hunter-${days}") }
resource "terraform_data" "large" { input = [for i in range(1000) : format("%070d", i + ${days * 1000})] }
resource "terraform_data" "cache" { triggers_replace = ${days} }`;
  const project = projectWith(t, configuration(35));
  await project.exits(0, 'run', 'r.lua', '-p', 'create=true', ...GATE);
  project.write('infra/main.tf', configuration(0));
  await project.exits(10, 'run', 'r.lua');
  const { output } = await project.runbook('status');
  assert.match(output, /1 to destroy\s+-\/\+ replace terraform_data.cache[^]*1 of these are too long[^]*-.*backup_days.* 35[^]*\+.*backup_days.* 0/);
  assert.doesNotMatch(output + await project.sh('cat .runbook/state.db* | grep -ao "hunter-." || true'), /hunter-/);
  await project.exits(0, 'approve', '@last', GATE[1]);
  await project.exits(0, 'resume');
});

test('a resource that an apply destroys or replaces is listed first, and a second handle is located', async (t) => {
  const db = (version) => `resource "terraform_data" "db" { triggers_replace = ${version} }`;
  const project = projectWith(t, `resource "terraform_data" "old" {}\n${db(1)}`, `local terraform = require 'terraform'
terraform.workspace { cwd = 'infra', create = true }
local infra = terraform.workspace { cwd = 'infra', create = true }
local approved = infra:approve(step('plan', function() return infra:plan() end))
step('apply', function() infra:apply(approved) end)`);
  await project.exits(0, 'run', 'r.lua', '--approve', 'approve infrastructure 2');
  project.write('infra/main.tf', `resource "terraform_data" "new" { input = "a-value" }\n${db(2)}`);
  const output = await dryRun(project, 4, 'plan', 'r.lua');
  assert.match(output, /^Deletes:\n {2}apply: terraform_data\.old\nReplaces:\n {2}apply: terraform_data\.db\n\n[^]*"infrastructure 2" is the handle created at r\.lua:3/);
  assert.doesNotMatch(output, /\+input = a-value/);
  assert.match(await dryRun(project, 4, 'plan', 'r.lua', '--verbose'), /\+input = a-value/);
});

test('a resumed dry run previews the saved plan and keeps it', async (t) => {
  const project = projectWith(t, 'variable "servers" {}\nresource "terraform_data" "web" {}');
  await project.exits(10, 'run', 'r.lua', '-p', 'create=true');
  assert.match(await dryRun(project, 4, 'resume', '--dry-run'), /create terraform_data\.web/);
  await project.exits(0, 'resume', ...GATE);
});

test('a local workspace is not created, losses are checked, and skipped writes make a preview unknown', async (t) => {
  const head = "local infra = require('terraform').workspace { cwd = 'infra', workspace = 'staging', create = true }\n";
  const project = projectWith(t, 'module "web" { source = "../web" }', `${head}step('a', function() infra:apply() end)`);
  project.write('web/main.tf', 'resource "terraform_data" "web" {}');
  project.write('destroy.lua', `${head}step('d', function() infra:destroy { may_lose = { 'module.web.*' } } end)`);
  project.write('refused.lua', `${head}step('d', function() infra:destroy { may_lose = { 'other' } } end)`);
  project.write('written.lua', `${head}step('a', function() require('fs').write('web/more.tf', '') infra:apply() end)`);
  assert.match(await dryRun(project, 4, 'plan', 'r.lua'), /create module\.web\.terraform_data\.web/);
  await project.exits(0, 'run', 'r.lua');
  assert.match(await dryRun(project, 4, 'plan', 'destroy.lua'), /terraform destroy[^]*delete module\.web/);
  assert.match(await dryRun(project, 1, 'plan', 'refused.lua'), /has not been approved/);
  assert.match(await dryRun(project, 4, 'plan', 'written.lua'), /would read web\/more\.tf/);
});

test('a remote state is neither locked nor written', async (t) => {
  const methods = new Set();
  const server = createServer((request, response) => {
    methods.add(request.method);
    response.writeHead(404).end();
  });
  await new Promise((resolve) => server.listen(0, '127.0.0.1', resolve));
  t.after(() => server.close());
  const url = `http://127.0.0.1:${server.address().port}/state`;
  const project = projectWith(t, `
terraform {
  backend "http" {}
}
resource "terraform_data" "web" {}`, `
local backend = { address = '${url}', lock_address = '${url}' }
local infra = require('terraform').workspace { cwd = 'infra', create = true, backend = backend }
step('a', function() infra:apply() end)`);
  assert.match(await dryRun(project, 4, 'plan', 'r.lua'), /create terraform_data\.web/);
  assert.deepEqual([...methods], ['GET']);
});

test('a workspace of a backend is not created', async (t) => {
  const project = projectWith(t, 'terraform {\n  backend "local" { workspace_dir = "states" }\n}', `
local infra = require('terraform').workspace { cwd = 'infra', workspace = 'staging', create = true }
step('a', function() infra:apply() end)`);
  assert.match(await dryRun(project, 5, 'plan', 'r.lua'), /workspace "staging" does not exist yet/);
});

test('the first suggestion after a stale plan makes a new one', async (t) => {
  const configuration = 'variable "servers" {}\nresource "terraform_data" "hosts" { input = var.servers }\noutput "servers" { value = var.servers }';
  const project = projectWith(t, configuration, `local terraform = require 'terraform'
    local infra = terraform.workspace { cwd = 'infra', create = true, vars = { servers = 1 } }
    local plan = step('plan', function() return infra:plan() end)
    gate 'review'
    step('apply', function() infra:apply(plan) end)`);
  await project.exits(10, 'run', 'r.lua');
  await project.sh('terraform -chdir=infra apply -auto-approve -var servers=2');
  const failure = await project.exits(1, 'resume', '--approve', 'review');
  const [, first] = /Next:.*\n.*\n +runbook (resume \S+ --from plan)\n/.exec(failure) ?? assert.fail(failure);
  await project.exits(10, ...first.split(' '));
  await project.exits(0, 'resume', '--approve', 'review');
  assert.equal(await project.sh('terraform -chdir=infra output -raw servers'), '1');
});
