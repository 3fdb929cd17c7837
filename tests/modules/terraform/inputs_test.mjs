// Variables, backend files and outputs, with the real Terraform. Run in a network namespace that has only loopback.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { cache } from '../../support/project.mjs';
import { RecipeProject } from '../../support/recipe_project.mjs';
import { releasedProgram } from '../../support/released.mjs';

const VARIABLES = `variable "size" { default = 1 }
variable "tag" { default = "v1" }
output "both" { value = "\${var.size} \${var.tag}" }\n`;

function projectWith(t, configuration) {
  const project = new RecipeProject(t, { CHECKPOINT_DISABLE: '1' });
  project.write('infra/main.tf', configuration);
  project.recipe = (options, steps) => project.write('r.lua', `local fs = require 'fs'
    local infra = require('terraform').workspace { cwd = 'infra', create = true, ${options} }
    ${steps}`);
  project.applied = (file = 'terraform.tfstate') => JSON.parse(project.read(`infra/${file}`)).outputs.both.value;
  return project;
}

const saved = (ofPlan, ofApply) => `local planned = step('plan', function() return infra:plan { ${ofPlan} } end)
  step('apply', function() infra:apply(planned, { ${ofApply} }) end)`;

test("a call's variables are added to the handle's, and a saved plan keeps them", async (t) => {
  const project = projectWith(t, VARIABLES);
  project.recipe(`vars = { size = 8, tag = 'handle' }`, saved(`vars = { tag = 'v2' }`, ''));
  assert.doesNotMatch(await project.run(0), /warning/);
  assert.equal(project.applied(), '8 v2');
});

test('the apply of a saved plan rejects inputs that the plan lacks', async (t) => {
  const project = projectWith(t, VARIABLES);
  project.write('infra/a.tfvars', 'tag = "a"\n');
  for (const [ofApply, message] of [
    ['vars = { size = 5 }', /RB0306.*vars\.size/],
    ['vars = { sise = 4 }', /RB0306.*vars\.sise/],
    [`var_files = { 'a.tfvars' }`, /RB0306.*"a.tfvars" in var_files/],
    [`args = { '-target=a.b' }`, /RB0306.*"-target=a.b" in args/],
  ]) {
    project.recipe('vars = { size = 5 }', saved('vars = { size = 4 }', ofApply));
    assert.match(await project.run(1, '--fresh'), message);
    assert.equal(project.exists('infra/terraform.tfstate'), false);
  }
  const inputs = `vars = { size = 5 }, var_files = { 'a.tfvars' }, args = { '-refresh=false' }`;
  project.recipe('vars = { size = 5 }', saved(inputs, inputs));
  assert.doesNotMatch(await project.exits(0, 'runbook resume @last --rerun plan --accept-changes'), /warning/);
  assert.equal(project.applied(), '5 a');
});

const BACKEND = `terraform {\n  backend "local" {}\n}\n${VARIABLES}`;
const APPLY = `step('apply', function() infra:apply {} end)`;

test('backend files select the state, and the backend option overrides them', async (t) => {
  const project = projectWith(t, BACKEND);
  for (const name of ['a', 'b']) {
    project.write(`infra/${name}.cfg`, `path = "${name}.tfstate"\n`);
    project.recipe(`backend_files = { '${name}.cfg' }, vars = { tag = '${name}' }`, APPLY);
    await project.exits(4, 'runbook plan r.lua --exit-code');
    assert.doesNotMatch(await project.run(0), /warning/);
  }
  project.recipe(`backend_files = { 'a.cfg' }, backend = { path = 'c.tfstate' }, vars = { tag = 'c' }`, APPLY);
  await project.run(0);
  assert.deepEqual(['a', 'b', 'c'].map((name) => project.applied(`${name}.tfstate`)), ['1 a', '1 b', '1 c']);
});

test('a resume stops after a backend file has changed', async (t) => {
  const project = projectWith(t, BACKEND);
  project.write('infra/a.cfg', 'path = "a.tfstate"\n');
  project.recipe(`backend_files = { 'a.cfg' }`, `${APPLY} gate 'go' step('again', function() infra:apply { vars = { size = 2 } } end)`);
  await project.run(10);
  project.write('infra/a.cfg', 'path = "b.tfstate"\n');
  const resume = () => project.runbook('resume', '--approve', 'go');
  const { code, output } = await resume();
  assert.notEqual(code, 0, output);
  assert.equal(project.exists('infra/b.tfstate'), false);

  const command = /run: (cd infra .*? -migrate-state -backend-config=a\.cfg)/.exec(await project.run(2, '--fresh'));
  assert.ok(command, project.output);
  await project.sh(`${command[1]} -force-copy`);
  assert.equal(project.applied('b.tfstate'), '1 v1');
  await project.run(10, '--fresh');
});

for (const [edit, code] of [['path = "b.tfstate"', 12], ['path = "a.tfstate" # the same place', 0]]) {
  test(`a resume exits with ${code} after the run's edit of a backend file was reverted: ${edit}`, async (t) => {
    const project = projectWith(t, BACKEND);
    project.write('infra/a.cfg', 'path = "a.tfstate"\n');
    project.recipe(`backend_files = { 'a.cfg' }`, `step('move', function()
        fs.write('infra/a.cfg', '${edit}')
        infra:run { 'init', '-reconfigure' }
        infra:apply {}
      end)
      gate 'go'
      step('read', function() infra:output() end)`);
    await project.run(10);
    await project.sh(`echo 'path = "a.tfstate"' >infra/a.cfg; rm -r infra/.terraform`);
    const output = await project.exits(code, 'runbook resume --approve go --reuse move');
    if (code === 0) {
      assert.doesNotMatch(output, /warning/);
    } else {
      assert.match(output, /RB1233.*that edit is gone/);
      project.write('infra/a.cfg', edit);
      await project.exits(0, 'runbook resume --approve go --reuse move');
    }
  });
}

test('a backend file needs a backend block, and must exist', async (t) => {
  const project = projectWith(t, VARIABLES);
  project.recipe(`backend_files = { 'a.cfg' }`, APPLY);
  assert.match(await project.run(2), /RB3501.*infra\/a\.cfg does not exist/);
  project.write('infra/a.cfg', 'path = "a.tfstate"\n');
  assert.match(await project.run(2, '--fresh'), /RB3511.*backend_files option/);
  assert.equal(project.exists('infra/terraform.tfstate'), false);
});

test('the refusal of an empty remote plan is a success, and no other is', async (t) => {
  const project = projectWith(t, VARIABLES);
  // The summaries are those of Terraform's internal/cloud/backend_apply.go.
  const refuse = (summary) => project.install('terraform', `[ "$1" = apply ] || exec ${cache}/bin/terraform "$@"
    printf '\\nError: ${summary}\\n\\nThe given plan file cannot be applied.\\n' >&2; exit 1`);
  project.recipe('', saved('', ''));
  await project.run(0);
  refuse('Saved plan has no changes');
  assert.doesNotMatch(await project.run(0), /warning/);
  refuse('Saved plan is discarded');
  await project.run(1);
  refuse('Saved plan has no changes');
  project.recipe('vars = { size = 2 }', saved('', ''));
  await project.run(1, '--fresh');
});

test('a sensitive output that cannot be masked is an error only where it is used', async (t) => {
  const project = projectWith(t, '');
  const outputs = { address: '10.0.0.1', pin: '4711', db: { 'tls.on': true, user: 'app', password: 'hunter2-hunter2', hosts: ['db-primary', 'db2'] }, users: [{ name: 'ada' }] };
  project.install('terraform', `[ "$1" != output ] || echo '${JSON.stringify(Object.fromEntries(
    Object.entries(outputs).map(([name, value]) => [name, { value, sensitive: name !== 'address' }])))}'`);
  const use = (code, plain = '') => project.recipe('', `step('use', function() local out = infra:output { plain = { ${plain} } }; ${code} end)`);
  for (const [code, name] of [
    ['return { pin = out.pin }', 'pin'],
    ['return out.db.user', 'db.user'],
    ['for _ in ipairs(out.db.hosts) do end', 'hosts'],
    ['return out.users[1].name', 'users.0.name'],
    ['for _ in pairs(out) do end', 'pin'],
    [`fs.write('out.json', require('json').encode(out))`, 'pin'],
    ['return out.users', 'users.0.name'],
  ]) {
    use(code);
    const output = await project.run(1, '--fresh');
    assert.match(output, new RegExp(`RB0617.*plain = { "${name}" }`));
    assert.doesNotMatch(output, /4711"|hunter2/);
  }
  use(`local db = out.db
    step('inner', function() assert(out.address == '10.0.0.1' and db.password and db['tls.on'] and out.absent == nil) end)`);
  await project.exits(0, 'runbook plan r.lua');
  assert.doesNotMatch(await project.run(0, '--fresh'), /warning/);
  use(`local _, problem = pcall(function() return out.pin end); log('caught ' .. problem)`);
  assert.match(await project.run(0, '--fresh'), /caught RB0617: the sensitive output pin/);
  use(`assert(out.pin == '4711' and out.db.hosts[2] == 'db2'); return out`, `'pin', 'db.user', 'hosts', 'users.0.name'`);
  await project.run(0, '--fresh');
});

test('a workspace command that terraform would reject names the alternative', async (t) => {
  const project = projectWith(t, VARIABLES);
  project.recipe('', `step('new', function() infra:run { 'workspace', 'new', 'staging', check = false } end)`);
  assert.match(await project.run(1), /RB0306.*create another handle/);
});

// The last release replaced the handle's `env`, so its record of the call has other arguments.
for (const isKilled of [false, true]) {
  test(`a call that the last release ${isKilled ? 'was killed in' : 'has finished'} is not repeated with merged options`, async (t) => {
    const project = projectWith(t, '');
    project.install('terraform', `[ "$1" = import ] || exit 0; echo "$A$B" >>../ledger; ${isKilled ? 'kill -9 $PPID' : ''}`);
    project.recipe(`env = { A = 'a' }`, `step('import', function() infra:run { 'import', env = { B = 'b' } }; fs.read 'ready' end)`);
    await project.start(releasedProgram, 'run', 'r.lua').ended;
    project.write('ready', '');
    if (isKilled) {
      await project.exits(11, 'runbook resume');
      await project.exits(0, 'runbook mark @last import call-done --reason checked');
    }
    await project.exits(11, 'runbook resume');
    await project.follow(0, '--reuse');
    assert.deepEqual(project.lines('ledger'), ['b']);
  });
}
