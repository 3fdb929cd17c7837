// Compares terraform.apply with `terraform apply`. Run in a network namespace that has only loopback.
import test from 'node:test';

import { Project, cache } from '../../support/project.mjs';
import { compareEdits } from './driver.mjs';

const INPUT = {
  resource: {
    local_file: { main: { filename: 'out/file', content: 'text' } },
    terraform_data: { main: { input: 'a' }, moved: {}, forgotten: {}, deleted: {}, counted: {} },
  },
  output: { changed: { value: 'a' }, deleted: { value: 'a' }, hidden: { value: 'long enough' } },
};

/** Values by attribute type. The string is also a valid file mode and base64. */
const VALUES = { string: ['0750'], dynamic: ['1', 1, [], {}, { list: [null, true] }] };

/** Returns edits that set and unset each argument in the providers' schemas. */
function schemaEdits(schema) {
  const resources = Object.values(schema.provider_schemas).flatMap((provider) => Object.entries(provider.resource_schemas));
  return resources.flatMap(([type, { block }]) => Object.entries(block.attributes)
    .filter(([, attribute]) => !attribute.computed)
    .flatMap(([name, attribute]) => [...VALUES[attribute.type], null].map((value) => ({
      name: `${type}.${name} = ${JSON.stringify(value)}`,
      apply: (input) => (input.resource[type].main[name] = value),
    }))));
}

/** Edits of the language's own blocks, which no schema describes. Most add, change and destroy no resource. */
const LANGUAGE_EDITS = {
  'change an output': ({ output }) => (output.changed.value = 'b'),
  'delete an output': ({ output }) => delete output.deleted,
  'make an output sensitive': ({ output }) => (output.hidden.sensitive = true),
  'make an argument sensitive': (_, resources) => (resources.main.input = '${sensitive("a")}'),
  'add count': (_, resources) => (resources.counted.count = 1),
  'delete a resource': (_, resources) => delete resources.deleted,
  'move a resource'(input, resources) {
    delete resources.moved;
    resources.renamed = {};
    input.moved = [{ from: 'terraform_data.moved', to: 'terraform_data.renamed' }];
  },
  'forget a resource'(input, resources) {
    delete resources.forgotten;
    input.removed = [{ from: 'terraform_data.forgotten', lifecycle: { destroy: false } }];
  },
  'import a resource'(input, resources) {
    resources.imported = {};
    input.import = [{ id: 'existing', to: 'terraform_data.imported' }];
  },
};

function state(project) {
  const { outputs, resources = [] } = JSON.parse(project.read('terraform.tfstate') || '{}', (key, value) => (key === 'id' ? undefined : value));
  const files = resources.filter(({ type }) => type === 'local_file').map(({ instances }) => project.read(instances[0].attributes.filename));
  return { outputs, resources, files };
}

test('terraform: a configuration', async (t) => {
  const env = { PATH: `${cache}/bin:${process.env.PATH}`, TF_CLI_CONFIG_FILE: `${cache}/providers/config`, CHECKPOINT_DISABLE: '1' };
  const [plain, module] = [new Project(t, env), new Project(t, env)];
  const write = (project, input) => project.write('main.tf.json', JSON.stringify(input));
  write(plain, INPUT);
  const schema = JSON.parse(await plain.sh('terraform init >&2; terraform providers schema -json'));
  await compareEdits(t, {
    plain,
    module,
    input: INPUT,
    edits: [
      ...schemaEdits(schema),
      ...Object.entries(LANGUAGE_EDITS).map(([name, edit]) => ({ name, apply: (input) => edit(input, input.resource.terraform_data) })),
    ],
    failure: {
      name: 'a provisioner that fails',
      apply: ({ resource }) => (resource.terraform_data.failing = { provisioner: [{ 'local-exec': { command: 'false' } }] }),
    },
    write,
    direct: 'terraform apply -auto-approve',
    recipe: `local infra = require('terraform').workspace { create = true }
      local planned = step('plan', function() return infra:plan() end)
      step('apply', function() infra:apply(planned, { may_lose = { '*' } }) end)
      output { changed = not planned.empty }`,
    state,
  });
});
