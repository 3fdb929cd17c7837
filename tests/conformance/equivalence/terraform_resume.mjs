// An apply that fails halfway, and is repeated after the cause is fixed.
import { cache } from '../../support/project.mjs';

const resource = (name, command, after = '') => `resource "local_file" "${name}" {
  filename   = "${name}.txt"
  content    = "${name}"
  depends_on = [${after}]
  provisioner "local-exec" { command = "${command} && echo ${name} >>ledger" }
}\n`;

/** A launcher that repeats its failed command. It resumes runbook, which must leave no saved plan. */
const SECOND_ATTEMPT = ['sh', '-ec', `if "$@"; then exit 99; fi
  touch ready
  if [ "$2" != run ]; then exec "$@"; fi
  "$1" resume
  test -z "$(find .runbook -path '*/until_end/*')"`, 'launcher'];

export const terraform = {
  async 'terraform 0.13: a partial apply over an existing state'(project) {
    project.env.TF_CLI_CONFIG_FILE = `${cache}/providers/config`;
    project.install('terraform', `exec ${cache}/bin/terraform-0.13 "$@"`);
    project.write('terraform.tfstate', JSON.stringify({ version: 4, terraform_version: '0.13.7', serial: 1, lineage: 'first' }));
    project.write('main.tf', resource('a', 'true') + resource('b', 'test -e ready', 'local_file.a'));
    return {
      launcher: SECOND_ATTEMPT,
      direct: 'terraform init; terraform apply -auto-approve',
      recipe: `local infra = require('terraform').workspace {}
        local planned = step('plan', function() return infra:plan() end)
        step('apply', function() infra:apply(planned) end)`,
      state: () => project.lines('ledger'),
    };
  },
};
