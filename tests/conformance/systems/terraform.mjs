// The real terraform with local state. Provisioners write the ledger.
import { join } from 'node:path';

import { cache } from '../../support/project.mjs';
import { trapTool } from '../../support/traps.mjs';

export const isReal = true;
export const seconds = 4;
export const concurrency = 2;

const terraform = join(cache, 'bin/terraform');

function row(when, call, args) {
  return async (project) => {
    project.env.CHECKPOINT_DISABLE = '1';
    const provisioner = `provisioner "local-exec" {\n when = ${when}\n command = "echo done >>ledger"\n}`;
    project.write('main.tf', `resource "terraform_data" "a" {\n${provisioner}\n}\n`);
    if (when === 'destroy') await project.sh(`${terraform} init; ${terraform} apply -auto-approve`);
    trapTool(project, 'terraform', terraform, args);
    return { setup: 'local infra = terraform.workspace { create = true }', call, count: () => project.lines('ledger').length };
  };
}

export const rows = {
  'terraform.apply': row('create', 'infra:apply()', 'apply'),
  'terraform.destroy': row('destroy', `infra:destroy { may_lose = { '*' } }`, 'apply'),
  'terraform.run': row('destroy', `infra:run { 'apply', '-auto-approve', '-replace=terraform_data.a' }`, 'apply'),
};
