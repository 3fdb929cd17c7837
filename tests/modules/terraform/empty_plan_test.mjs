// The apply of an empty plan, with the real Terraform and OpenTofu. Run in a network namespace that has only loopback.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { RecipeProject } from '../../support/recipe_project.mjs';

const RESOURCE = 'resource "terraform_data" "a" { input = "a plain value" }\n';
const SAVED = `local planned = step('plan', function() return infra:plan() end)
  local approved = infra:approve(planned)
  step('apply', function() infra:apply(approved) end)`;
const FRESH = `step('apply', function() infra:apply {} end)`;

const key = (name) => `key_provider "pbkdf2" "${name}" {
    passphrase = "the ${name} passphrase of the state"
    iterations = 200000
  }
  method "aes_gcm" "${name}" { keys = key_provider.pbkdf2.${name} }\n`;
const state = (method, fallback) => `state {
    method = method.${method}
    ${fallback ? `fallback { method = method.${fallback} }` : ''}
  }\n`;
const ENCRYPT = `${key('old')}method "unencrypted" "plain" {}\n${state('aes_gcm.old', 'unencrypted.plain')}`;
const block = (encryption) => `terraform {\n encryption {\n${encryption}}\n}\n`;

async function appliedProject(t, program) {
  const project = new RecipeProject(t, { CHECKPOINT_DISABLE: '1' });
  project.recipe = (steps, options = '') => project.write('r.lua', `local infra = require('terraform').workspace { program = '${program}', create = true, ${options} }
    ${steps}`);
  project.write('main.tf', RESOURCE);
  project.recipe(FRESH);
  await project.run(0);
  assert.match(project.read('terraform.tfstate'), /a plain value/);
  return project;
}

function assertEncrypted(project) {
  assert.match(project.read('terraform.tfstate'), /encrypted_data/);
  assert.doesNotMatch(project.read('terraform.tfstate'), /a plain value/);
}

test('an empty plan encrypts the state, and rotates its key', async (t) => {
  const project = await appliedProject(t, 'tofu');
  project.write('encryption.tf', block(ENCRYPT));
  await project.run(0);
  assertEncrypted(project);

  project.write('encryption.tf', block(key('old') + key('new') + state('aes_gcm.new', 'aes_gcm.old')));
  project.recipe(SAVED);
  await project.run(0);
  project.write('encryption.tf', block(key('new') + state('aes_gcm.new')));
  await project.run(0);
});

for (const source of ['the environment', 'the option env']) {
  test(`TF_ENCRYPTION in ${source} encrypts the state`, async (t) => {
    const project = await appliedProject(t, 'tofu');
    if (source === 'the environment') project.env.TF_ENCRYPTION = ENCRYPT;
    else project.recipe(FRESH, `env = { TF_ENCRYPTION = [[${ENCRYPT}]] }`);
    await project.run(0);
    assertEncrypted(project);
  });
}

for (const program of ['terraform', 'tofu']) {
  test(`an empty plan saves a new dependency, and a dry run shows no change: ${program}`, async (t) => {
    const project = await appliedProject(t, program);
    project.write('b.tf', 'resource "terraform_data" "b" {}\n');
    await project.run(0);
    project.write('b.tf', 'resource "terraform_data" "b" { depends_on = [terraform_data.a] }\n');
    project.recipe(SAVED);
    await project.exits(0, 'runbook plan r.lua --exit-code');
    assert.doesNotMatch(project.read('terraform.tfstate'), /dependencies/);
    await project.run(0);
    assert.match(project.read('terraform.tfstate'), /dependencies/);
  });
}

test('a workspace can be destroyed twice', async (t) => {
  const project = await appliedProject(t, 'terraform');
  project.recipe(`each('destroy', { 1, 2 }, { jobs = 1 }, function() infra:destroy { may_lose = { '*' } } end)`);
  await project.run(0);
});
