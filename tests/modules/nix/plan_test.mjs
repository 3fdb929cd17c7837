// Dry runs with the real nix, offline.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Project, cache } from '../../support/project.mjs';

function projectWith(t, hook, call) {
  const project = new Project(t, { PATH: `${cache}/bin:${process.env.PATH}` });
  project.defer(() => project.sh('chmod -R u+w .'));
  project.write('input/value', '42');
  project.write('ops/flake.nix', `{
  inputs.data = { url = "path:${project.path('input')}"; flake = false; };
  outputs = { self, data }: {
    value = builtins.readFile "\${data}/value";
    devShells.x86_64-linux.default = derivation {
      name = "shell"; system = "x86_64-linux"; builder = "/bin/bash"; outputs = [ "out" ];
      PATH = "/usr/bin:/bin"; CLUSTER = "infra"; shellHook = "${hook}";
    };
  };
}`);
  project.write('r.lua', `local nix, ops = require 'nix', { folder = 'ops' }\nstep('it', function() ${call} end)`);
  return project;
}

async function plan(project, code) {
  const ran = await project.runbook('plan', 'r.lua', '--exit-code');
  assert.equal(ran.code, code, ran.output);
  assert.equal(await project.sh('ls -A ops'), 'flake.nix');
  return ran.output;
}

test('eval and shell execute without writing flake.lock', async (t) => {
  await plan(projectWith(t, '', "assert(nix.eval('value', ops) == '42' and nix.shell(ops).CLUSTER == 'infra')"), 0);
});

test('a shellHook does not run', async (t) => {
  assert.match(await plan(projectWith(t, 'touch hooked', 'nix.shell(ops)'), 5), /shellHook/);
});
