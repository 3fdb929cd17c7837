// A correction after the real Terraform has applied a plan. Needs `sh tests/real/setup.sh terraform`.
import assert from 'node:assert/strict';
import { networkInterfaces } from 'node:os';

import { cache } from '../../../support/project.mjs';
import { playAll } from './operator.mjs';

assert.deepEqual(Object.keys(networkInterfaces()), ['lo'], 'run this test in a network namespace with only loopback');

playAll({
  'a Terraform configuration is fixed after its plan was approved and applied': {
    files: {
      '.gitignore': '.terraform*\n*.tfstate*',
      'infra/main.tf': 'resource "terraform_data" "a" { input = "bad" }\noutput "word" { value = terraform_data.a.output }',
    },
    steps: [`
      local infra = require('terraform').workspace { cwd = 'infra', create = true }
      local planned = step('plan', { @RERUN }, function() return infra:plan() end)
      local approved = infra:approve(planned, { name = 'go' })
      step('apply', function() return infra:apply(approved) end)
      step('smoke', function() if infra:output().word ~= 'good' then fail 'bad value' end end)`],
    variables: { PATH: `${cache}/bin:${process.env.PATH}`, CHECKPOINT_DISABLE: '1' },
    args: '--approve go', change: 'sed -i s/bad/good/ infra/main.tf',
    right: 'has good infra/terraform.tfstate && test -e servers/approved-again', outcomes: '- asks approval',
  },
});
