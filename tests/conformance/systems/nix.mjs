// The real nix, offline, with a flake whose program writes the ledger.
import { join } from 'node:path';

import { cache } from '../../support/project.mjs';
import { effect } from '../../support/traps.mjs';

export const isReal = true;
export const seconds = 3;

export const rows = {
  'nix.run': async (project) => {
    project.env.PATH += `:${join(cache, 'bin')}`;
    project.install('act', effect(project.root));
    const system = process.arch === 'arm64' ? 'aarch64-linux' : 'x86_64-linux';
    const build = `/bin/mkdir -p $out/bin; /bin/cp ${project.path('bin/act')} $out/bin/; exit 0`;
    const derivation = `derivation { name = "act"; system = "${system}"; builder = "/bin/bash"; args = [ "-c" "${build}" ]; }`;
    project.write('flake/flake.nix', `{ outputs = { self }: { act = ${derivation}; }; }`);
    await project.sh('git init -q flake; git -C flake add .');
    project.defer(() => project.sh('chmod -R u+w .'));
    return { call: `nix.run { 'act', folder = 'flake', timeout = limit }`, count: () => project.lines('ledger').length };
  },
};
