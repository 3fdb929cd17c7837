// A run with the real Terraform, resumed in a copy of its project.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { Project, cache, runbook } from '../../support/project.mjs';

test('a saved plan is applied in a copy of the project', async (t) => {
  const project = new Project(t, { CHECKPOINT_DISABLE: '1' });
  project.install('runbook', `exec '${runbook}' "$@"`);
  project.install('terraform', `exec '${join(cache, 'bin/terraform')}' "$@"`);
  project.write('old/main.tf', 'resource "terraform_data" "a" { input = "x" }');
  project.write('old/r.lua', `
    local infra = require('terraform').workspace { create = true }
    local planned = step('make plan', function() return infra:plan() end)
    gate 'go'
    step('apply', function() return infra:apply(planned) end)`);
  const waiting = await project.start('sh', '-c', 'cd old && runbook run r.lua').ended;
  assert.equal(waiting.code, 10, waiting.output);
  await project.sh('cp -a old new; cd new; runbook resume --approve go');
  assert.match(project.read('new/terraform.tfstate'), /terraform_data/);
  assert.doesNotMatch(project.read('old/terraform.tfstate'), /terraform_data/);
});
