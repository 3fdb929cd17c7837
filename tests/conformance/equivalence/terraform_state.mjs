// Moving a state, selecting it through the environment, and the recipe's own init.
import { cache } from '../../support/project.mjs';
import { listen } from '../../support/traps.mjs';
import { sessions } from '../sessions.mjs';

const stateOf = (lineage) => ({ version: 4, terraform_version: '0.12.31', serial: 1, lineage, outputs: { size: { value: 'old', type: 'string' } } });
const backend = (address) => `terraform {\n  backend "http" { ${address ? `address = "${address}"` : ''} }\n}\n`;
const OUTPUT = 'output "size" { value = "new" }\n';
const HEAD = `local fs, terraform = require 'fs', require 'terraform'`;
const MIGRATE = `{ 'init', '-migrate-state', '-force-copy' }`;

/** Serves the states /a and /b, and creates others on demand. `state` returns the output of each. */
async function serveStates(project) {
  const states = { '/a': stateOf('a'), '/b': stateOf('b') };
  const url = await listen(project, ({ method, url: path }, body, response) => {
    if (method === 'POST') states[path] = JSON.parse(body);
    response.writeHead(states[path] ? 200 : 404).end(JSON.stringify(states[path]));
  });
  project.write('main.tf', OUTPUT);
  project.write('backend.tf', backend());
  return { url, state: () => Object.entries(states).map(([path, { outputs }]) => [path, outputs.size.value]) };
}

function editedBlock(script) {
  return async (project) => {
    const { url, state } = await serveStates(project);
    project.write('backend.tf', backend(`${url}/a`));
    project.write('next.txt', backend(`${url}/c`));
    return {
      state,
      launcher: sessions(`exits 10 run recipe.lua\n${script}`),
      direct: 'terraform init; cp next.txt backend.tf; terraform init -migrate-state -force-copy',
      recipe: `${HEAD} terraform.workspace {}
        step('edit', function() fs.write('backend.tf', fs.read 'next.txt') end)
        local new = terraform.workspace {}
        gate 'move'
        step('migrate', function() new:run ${MIGRATE} end)`,
    };
  };
}

/** Starts a run with the state `first`, and tries to resume it with /b. */
function otherAddress(first, steps) {
  return async (project) => {
    const { url, state } = await serveStates(project);
    project.env.TF_HTTP_ADDRESS = `${url}/${first}`;
    return {
      state,
      launcher: sessions(`exits 10 run recipe.lua
        (export TF_HTTP_ADDRESS=${url}/b; exits 12 resume --approve go)
        grep -q 'lineage b' session
        exits 0 resume --approve go`),
      direct: 'terraform init; terraform apply -auto-approve',
      recipe: `${HEAD} local infra = terraform.workspace { create = true }
        ${steps} gate 'go'
        step('apply', function() infra:apply() end)`,
    };
  };
}

/** After the command `before`, the configuration requires a newer provider than the lock file has. */
function raisedProvider(before, steps) {
  return async (project) => {
    const { url } = await serveStates(project);
    Object.assign(project.env, { TF_CLI_CONFIG_FILE: `${cache}/providers/config`, URL: `${url}/a` });
    await project.sh(before);
    project.write('main.tf', 'terraform {\n  required_providers { local = "1.4.0" }\n}\n');
    project.write('.terraform.lock.hcl', 'provider "registry.terraform.io/hashicorp/local" { version = "1.3.0" }\n');
    return {
      state: () => project.read('.terraform.lock.hcl'),
      direct: 'terraform init -upgrade -backend-config=address=$URL',
      recipe: `${HEAD} ${steps(project.env.URL)}`,
    };
  };
}

export const terraform = {
  'terraform: a migration after a gate': editedBlock('exits 0 resume --approve move'),
  'terraform: an edit of the backend is lost, and restored': editedBlock(`sed -i 's|/c"|/a"|' backend.tf
    exits 12 resume --approve move
    tr -s '\\n ' ' ' <session | grep -q 'RB1233.*that edit is gone'
    cp next.txt backend.tf
    exits 0 resume --approve move`),
  'terraform: a migration without the data directory of its source': editedBlock(`mv .terraform old
    exits 1 resume --approve move
    grep -q 'did not move the state' session
    mkdir previous; mv old previous/.terraform; sed 's|/c"|/a"|' backend.tf >previous/backend.tf
    terraform -chdir=previous state pull >FILE; terraform state push FILE
    exits 0 resume`),

  async 'terraform: a migration between two values of the backend option'(project) {
    const { url, state } = await serveStates(project);
    return {
      state,
      direct: `terraform init -backend-config=address=${url}/a; terraform init -force-copy -backend-config=address=${url}/c`,
      recipe: `${HEAD} terraform.workspace { backend = { address = '${url}/a' } }
        local new = terraform.workspace { backend = { address = '${url}/c' } }
        step('migrate', function() new:run ${MIGRATE} end)`,
      fails: /did not move the state[^]*state push/,
    };
  },

  async 'terraform: -force-copy for a second state that the recipe creates'(project) {
    const { url, state } = await serveStates(project);
    return {
      state,
      direct: `terraform init -force-copy -backend-config=address=${url}/c; terraform apply -auto-approve`,
      recipe: `${HEAD} terraform.workspace { backend = { address = '${url}/a' } }
        local second = terraform.workspace { backend = { address = '${url}/c' }, create = true }
        step('apply', function() second:run { 'init', '-force-copy' }; second:apply() end)`,
      fails: /did not move the state[^]*separate\s+states/,
    };
  },

  'terraform: -force-copy after a destroy'(project) {
    project.write('terraform.tfstate', JSON.stringify(stateOf('a')));
    project.write('main.tf', OUTPUT);
    return {
      state: () => JSON.parse(project.read('terraform.tfstate')).outputs,
      direct: 'terraform destroy -auto-approve; terraform init -force-copy',
      recipe: `${HEAD} local infra = terraform.workspace {}
        step('destroy', function() infra:destroy { may_lose = { '*' } }; infra:run { 'init', '-force-copy' } end)`,
    };
  },

  'terraform: init -upgrade in a fresh checkout': raisedProvider(':', (url) =>
    `step('upgrade', function() terraform.run { 'init', '-upgrade', backend = { address = '${url}' } } end)`),
  'terraform: init -upgrade through a handle': raisedProvider('terraform init -backend-config=address=$URL', () =>
    `local infra = terraform.workspace {}
    step('upgrade', function() infra:run { 'init', '-upgrade' } end)`),

  'terraform: TF_HTTP_ADDRESS changes at a gate': otherAddress('a', ''),
  'terraform: TF_HTTP_ADDRESS changes after the run has created its state': otherAddress('c', `step('create', function() infra:apply() end)`),

  async 'terraform: two handles select their states with the env option'(project) {
    const { url, state } = await serveStates(project);
    return {
      state,
      launcher: sessions('exits 10 run recipe.lua; exits 0 resume --approve go'),
      direct: `for name in a b; do export TF_HTTP_ADDRESS=${url}/$name; terraform init; terraform apply -auto-approve; done`,
      recipe: `${HEAD} local a = terraform.workspace { env = { TF_HTTP_ADDRESS = '${url}/a' } }
        local b = terraform.workspace { env = { TF_HTTP_ADDRESS = '${url}/b' } }
        local first = step('plan a', function() return a:plan() end)
        local second = step('plan b', function() return b:plan() end)
        gate 'go'
        step('apply', function() a:apply(first); b:apply(second) end)`,
    };
  },

  async 'terraform: TF_DATA_DIR in the env option'(project) {
    const { url, state } = await serveStates(project);
    project.write('backend.tf', backend(`${url}/a`));
    return {
      state,
      direct: 'export TF_DATA_DIR=data; terraform init; terraform apply -auto-approve',
      recipe: `${HEAD} local infra = terraform.workspace { env = { TF_DATA_DIR = 'data' } }
        step('apply', function() assert(infra:connect().backend:find '^http'); infra:apply() end)`,
    };
  },

  'terraform 0.12: only an output changes'(project) {
    project.install('terraform', `exec ${cache}/bin/terraform-0.12 "$@"`);
    project.write('terraform.tfstate', JSON.stringify(stateOf('a')));
    project.write('main.tf', OUTPUT);
    return {
      state: () => JSON.parse(project.read('terraform.tfstate')).outputs,
      direct: 'terraform apply -auto-approve',
      recipe: `step('apply', function() require('terraform').apply {} end)`,
    };
  },
};
