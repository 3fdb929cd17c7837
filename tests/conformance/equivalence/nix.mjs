// The nix module beside nix, with the flakes `here` and `other`.
import { recipeOf } from '../comparison.mjs';

const flake = (name) => `{
  outputs = { self }: {
    packages.x86_64-linux.default = derivation {
      name = "${name}"; system = "x86_64-linux"; builder = "/bin/bash"; args = [ "-c" "echo $CLUSTER >$out" ];
      outputs = [ "out" ]; PATH = "/usr/bin:/bin"; CLUSTER = "${name}";
    };
  };
}`;

export const systems = {
  nix: () => (project) => {
    project.defer(() => project.sh('chmod -R u+w .'));
    for (const name of ['here', 'other']) project.write(`${name}/flake.nix`, flake(name));
  },
};

export const nix = {
  'nix: the dev shell of another flake': (project) => ({
    direct: `nix print-dev-env path:$PWD/other >variables; bash -c '. ./variables; printf %s $CLUSTER >cluster; rmdir $NIX_BUILD_TOP'`,
    recipe: recipeOf('nix', `require('fs').write('cluster', nix.shell({ folder = 'here', flake = 'path:${project.path('other')}' }).CLUSTER)`),
    state: () => project.read('cluster'),
  }),
  'nix: --out-link': (project) => ({
    direct: 'cd here; nix build --out-link kept',
    recipe: recipeOf('nix', `nix.build('', { folder = 'here', flags = { '--out-link', 'kept' } })`),
    state: () => project.read('here/kept'),
  }),
};
