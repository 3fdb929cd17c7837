// The recipe infrastructure with the real terraform (the second tier).
import { strict as assert } from 'node:assert';
import { mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import { killCount } from '../../support/share.mjs';
import { Kubernetes } from './kubernetes.mjs';

const modules = `
variable "environment" {}
variable "region" {}
variable "nodes" { default = 1 }
resource "terraform_data" "node" {
  count = var.nodes
  input = "\${var.environment}-\${var.region}-\${count.index}"
  provisioner "local-exec" { command = "echo \${self.input} >>made" }
}
output "kubeconfig" {
  value     = "apiVersion: v1\\nkind: Config\\ncurrent-context: \${terraform_data.node[0].output}\\n"
  sensitive = true
}
`;

test('what somebody approves is made once, through kills, and the kubeconfig is handed on', async (t) => {
  const project = new Kubernetes(t);
  mkdirSync(join(project.folder, 'infra'));
  writeFileSync(join(project.folder, 'infra/main.tf'), modules);
  // Lists the index and the ID of each tainted resource before each terraform command.
  const terraform = project.does('sh', ['-c', 'command -v terraform']).trim();
  const state = join(project.folder, 'infra/terraform.tfstate.d/staging-eu/terraform.tfstate');
  const wrapper = `#!/bin/sh\ngrep -s -B1 -A3 '"tainted"' ${state} >>${project.folder}/tainted\nexec ${terraform} "$@"\n`;
  writeFileSync(join(project.folder, 'terraform'), wrapper, { mode: 0o755 });
  const words = ['-p', 'modules=infra', '-p', 'environment=staging', '-p', 'region=eu', '-p', 'vars={"nodes": 2}'];

  const asked = await project.run(t, 'infrastructure', words);
  assert.equal(asked.code, 10, asked.out);
  assert.match(asked.out, /terraform_data\.node\[1\]/);
  assert.throws(() => readFileSync(join(project.folder, 'infra/made')));

  const kills = killCount(12);
  const made = await project.run(t, 'infrastructure', [...words, '--approve', 'approve infrastructure'], kills, 6);
  assert.equal(made.code, 0, made.out);
  const created = readFileSync(join(project.folder, 'infra/made'), 'utf8').trim().split('\n').sort();
  assert.deepEqual([...new Set(created)], ['staging-eu-0', 'staging-eu-1']);
  // Terraform taints a resource if it is interrupted in a provisioner, and the next apply replaces the resource.
  const tainted = readFileSync(join(project.folder, 'tainted'), 'utf8');
  for (const node of new Set(created)) {
    const times = created.filter((name) => name === node).length;
    const taints = new Set(tainted.match(new RegExp(`"index_key": ${node.at(-1)},[^]*?"id": ".+"`, 'g'))).size;
    assert.ok(times <= 1 + taints, `${node} was created ${times} times, but tainted ${taints} times`);
  }
  const file = join(project.folder, 'teranode/staging-eu.kubeconfig');
  assert.match(readFileSync(file, 'utf8'), /current-context: staging-eu-0/);
  assert.equal(statSync(file).mode & 0o777, 0o600);
  assert.match(made.out, /environment -p kubeconfig=teranode\/staging-eu\.kubeconfig/);
});
