// Corrections of the files that the real Terraform has loaded. Run in a network namespace that has only loopback.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { COMMIT } from '../../engine/files/inputs/checkout.mjs';
import { applying } from '../../support/advice.mjs';
import { RecipeProject } from '../../support/recipe_project.mjs';

const FILES = {
  '.gitignore': '*.tfvars\n*.tfstate*\n.terraform\nbin\nonline\n',
  'infra/main.tf': `variable "word" {}
    module "shared" { source = "../shared" }
    resource "terraform_data" "a" { input = join(" ", ["old", var.word, module.shared.word]) }
    output "words" { value = terraform_data.a.output }`,
  'infra/terraform.tfvars': 'word = "old"',
  'shared/main.tf': 'output "word" { value = "old" }',
  'other/main.tf': '# old',
};
const APPLY = "step('apply', function() infra:apply() end)";
const SAVED_PLAN = `local planned = step('plan', function() return infra:plan() end)
  local approved = infra:approve(planned)
  step('apply', function() infra:apply(approved) end)`;

/** The recipe's last step fails until `correct` is called. */
async function checkout(t, steps) {
  const project = new RecipeProject(t, { CHECKPOINT_DISABLE: '1' });
  for (const [name, content] of Object.entries(FILES)) project.write(name, content);
  project.write('r.lua', `local infra = require('terraform').workspace { cwd = 'infra', create = true }
    ${steps}
    step('check', function() assert(require('fs').exists 'online') end)`);
  await project.sh(`git init -q; git add -A; ${COMMIT}`);
  return project;
}

const correct = (project, file) => project.sh(`touch online; sed -i s/old/new/ ${file}`);
const deployed = (project) => JSON.parse(project.read('infra/terraform.tfstate')).outputs.words.value;

for (const [file, words] of [['infra/main.tf', 'new old old'], ['infra/terraform.tfvars', 'old new old'], ['shared/main.tf', 'old old new']]) {
  test(`a correction of ${file} after an apply stops the resume`, async (t) => {
    const project = await checkout(t, APPLY);
    await project.run(1);
    await correct(project, file);
    assert.match(await project.exits(11, 'runbook resume'), new RegExp(`${file} has changed`));
    await project.exits(0, applying(project.output));
    assert.equal(deployed(project), words);
  });
}

test('a correction after an apply with run stops the resume', async (t) => {
  const project = await checkout(t, "step('apply', function() infra:run { 'apply', '-auto-approve' } end)");
  await project.run(1);
  await correct(project, 'infra/main.tf');
  await project.exits(11, 'runbook resume');
});

test('a correction at the gate leads to a new plan', async (t) => {
  const project = await checkout(t, SAVED_PLAN);
  await project.run(10);
  await correct(project, 'infra/main.tf');
  await project.exits(11, 'runbook resume');
  assert.match(await project.exits(10, applying(project.output)), /new old old/);
  await project.exits(0, 'runbook approve @last && runbook resume');
  assert.equal(deployed(project), 'new old old');
});

test('a correction after a saved plan was applied needs a new approval', async (t) => {
  const project = await checkout(t, SAVED_PLAN);
  await project.run(10);
  await project.exits(1, 'runbook approve @last && runbook resume');
  await correct(project, 'infra/main.tf');
  assert.match(await project.exits(11, 'runbook resume'), /"apply" applies the plan of "plan", and needs the same answer/);
  assert.match(await project.exits(10, applying(project.output)), /new old old/);
  assert.equal(deployed(project), 'old old old');
  await project.exits(0, 'runbook approve @last && runbook resume');
  assert.equal(deployed(project), 'new old old');
});

test('a generated file, a newer state and another configuration do not stop a resume', async (t) => {
  const generate = `step('generate', function() require('fs').write('infra/a.auto.tfvars', 'word = "generated"') end)`;
  const project = await checkout(t, `${generate}\n${APPLY}`);
  await project.run(1);
  await project.sh('terraform -chdir=infra apply -auto-approve -var word=other');
  await correct(project, 'other/main.tf');
  await project.exits(0, 'runbook resume');
});

const UNAPPROVED_PLAN = `local planned = step('plan', function() return infra:plan() end)
  step('apply', function() infra:apply(planned) end)`;

/** Fails an apply in a provisioner, which leaves its resource tainted, and corrects the file. */
async function correctPartialApply(t, steps) {
  const project = await checkout(t, steps);
  project.write('infra/vm.tf', `resource "terraform_data" "vm" {
      input = "old"
      provisioner "local-exec" { command = "test \${self.input} = new && echo made >>../ledger" }
    }`);
  await project.sh(`git add -A; ${COMMIT}`);
  assert.match(await project.run(1), /RB3508/);
  await correct(project, 'infra/vm.tf');
  return project;
}

test('a corrected file finishes a partial apply of a saved plan', async (t) => {
  const project = await correctPartialApply(t, UNAPPROVED_PLAN);
  assert.match(await project.exits(11, 'runbook resume'), /"apply" is partly done, and continues from the current files even with --reuse/);
  await project.exits(0, applying(project.output));
  assert.deepEqual(project.lines('ledger'), ['made']);
});

test('a corrected file finishes a partial apply without a saved plan', async (t) => {
  const project = await correctPartialApply(t, APPLY);
  await project.exits(0, 'runbook resume');
  assert.deepEqual(project.lines('ledger'), ['made']);

  await project.sh('terraform -chdir=infra taint terraform_data.vm');
  assert.match(await project.exits(1, 'runbook resume @last --rerun apply'), /RB3505/, 'a finished resource stays protected');
});

test('--reuse after a partial apply warns that the correction is applied', async (t) => {
  const project = await correctPartialApply(t, UNAPPROVED_PLAN);
  await project.exits(11, 'runbook resume');
  assert.match(await project.exits(0, 'runbook resume --reuse plan'), /differs from the saved plan in terraform_data\.vm/);
});

test('a tainted resource that the partial apply never reached stays protected', async (t) => {
  const later = `step('add', function()
    require('fs').write('infra/db.tf', 'resource "terraform_data" "db" { input = terraform_data.vm.id }')
  end)`;
  const project = await correctPartialApply(t, `${later}\n${APPLY}`);
  await project.sh('cd infra; terraform apply -auto-approve; terraform taint terraform_data.db');
  assert.match(await project.exits(1, 'runbook resume'), /RB3505.*terraform_data\.db/);
});

test('the rest of a saved plan does not replace a resource that was imported meanwhile', async (t) => {
  const project = await checkout(t, UNAPPROVED_PLAN);
  project.write('infra/db.tf', `resource "terraform_data" "vm" {
      provisioner "local-exec" { command = "test -e ../online" }
    }
    resource "terraform_data" "db" {
      triggers_replace = "postgres-16"
      depends_on = [terraform_data.vm]
    }`);
  await project.sh(`git add -A; ${COMMIT}`);
  assert.match(await project.run(1), /RB3508/);
  await project.sh('touch online; terraform -chdir=infra import terraform_data.db production-db');
  assert.match(await project.exits(1, 'runbook resume'), /RB3505.*terraform_data\.db/);
  assert.match(project.read('infra/terraform.tfstate'), /production-db/);
});
