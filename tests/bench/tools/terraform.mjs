// The work of Terraform: each run changes one resource, whose state is in an HTTP backend with locking.
import assert from 'node:assert/strict';
import { text } from 'node:stream/consumers';

async function prepare(project, _owner, meter) {
  let state = '';
  const address = await meter.serve(async (request, response) => {
    const body = await text(request);
    if (request.method === 'POST') state = body;
    if (request.method === 'GET') response.writeHead(state ? 200 : 404).end(state);
    else response.end();
  });
  project.env.CHECKPOINT_DISABLE = '1';
  const terraform = { backend: { http: { address, lock_address: address, unlock_address: address } } };
  return {
    edit: (input) => project.write('main.tf.json', JSON.stringify({ terraform, resource: { terraform_data: { main: { input } } } })),
    verify: (version) => assert.equal(JSON.parse(state).resources[0].instances[0].attributes.output.value, version),
  };
}

// `show` lists what the plan destroys. The two reads of the state tell a stale plan from a partly applied one.
export const TERRAFORM_FLOOR = `terraform init; terraform state pull; terraform plan -out=saved; terraform show -json saved
  terraform state pull; terraform apply saved`;

export const terraformApply = {
  prepare,
  script: 'terraform init; terraform plan -out=saved; terraform apply saved',
  recipe: `local infra = require('terraform').workspace {}
    local planned = step('plan', function() return infra:plan() end)
    step('apply', function() infra:apply(planned) end)`,
};
