// A backend's warnings, with the real Terraform. Run in a network namespace that has only loopback.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { buffer } from 'node:stream/consumers';
import { test } from 'node:test';

import { cache } from '../../support/project.mjs';
import { RecipeProject } from '../../support/recipe_project.mjs';

/** Starts an S3 bucket that holds one object, and returns its URL. */
async function startBucket(project) {
  let state;
  const server = createServer(async (request, response) => {
    if (request.url.includes('list-type')) return response.end('<ListBucketResult/>');
    if (request.method === 'PUT') state = await buffer(request);
    const body = request.method === 'PUT' ? '' : state ?? '<Error><Code>NoSuchKey</Code></Error>';
    return response.writeHead(state ? 200 : 404, { 'content-length': body.length }).end(body);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  project.defer(() => server.close());
  return `http://127.0.0.1:${server.address().port}`;
}

function workspace(t, configuration, call) {
  const project = new RecipeProject(t, { CHECKPOINT_DISABLE: '1', AWS_EC2_METADATA_DISABLED: 'true' });
  project.write('main.tf', configuration);
  project.write('r.lua', `local infra = require('terraform').workspace { create = true }
    step('act', function() ${call} end)`);
  return project;
}

test("a backend's warning is printed once, without the progress that follows it", async (t) => {
  const project = workspace(t, `resource "terraform_data" "a" {
    input = timestamp()
    provisioner "local-exec" { command = "echo provisioned" }
  }`, 'infra:apply() infra:output()');
  const s3 = {
    bucket: 'states', key: 'a', region: 'us-east-1', access_key: 'test', secret_key: 'test', endpoints: { s3: await startBucket(project) },
    skip_credentials_validation: true, skip_requesting_account_id: true, skip_metadata_api_check: true, skip_s3_checksum: true,
    force_path_style: true,
  };
  project.write('backend.tf.json', JSON.stringify({ terraform: { backend: { s3 } } }));
  for (const action of ['create', 'update']) {
    await project.run(0);
    const warnings = project.output.match(/warning: .*/g) ?? [];
    assert.equal(warnings.length, 1, `${action}\n${project.output}`);
    assert.match(warnings[0], /"force_path_style" is deprecated.* instead\.$/);
  }
});

test('a failed check keeps a message that resembles progress', async (t) => {
  const project = workspace(t, `check "ready" {
    assert {
      condition     = terraform.workspace == "ready"
      error_message = "database status: Creating..."
    }
  }`, 'infra:plan()');
  assert.match(await project.run(0), /failed check.ready: database status: Creating/);
});

test('a warning may follow the outputs, but other text may not', async (t) => {
  const project = workspace(t, 'output "motd" { value = "a\\nWarning: b" }', "assert(infra:output().motd == 'a\\nWarning: b')");
  await project.sh('terraform apply -auto-approve');
  project.install('terraform', `'${cache}/bin/terraform' "$@" || exit; case "$*" in *output*) cat '${project.path('trailer')}' ;; esac`);
  for (const warning of ['\nWarning: Deprecated\n\nUse {}.\n', '\x1b[33m╷\x1b[0m\n\x1b[33m│\x1b[0m Warning: Deprecated\n╵\n']) {
    project.write('trailer', warning);
    await project.run(0);
  }
  project.write('trailer', '{}\n');
  assert.match(await project.run(1), /RB1403/);
});
