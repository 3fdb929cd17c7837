// The real nix, offline, with a flake whose program writes the ledger.
import { join } from 'node:path';

import { cache } from '../project.mjs';
import { effect } from '../traps.mjs';

export const isReal = true;
export const seconds = 3;

export const rows = {
  'nix.run': async (project) => {
    project.env.PATH += `:${join(cache, 'bin')}`;
    project.install('act', effect(project.root));
    const app = `{ type = "app"; program = "\${self}/act"; }`;
    project.write('flake/flake.nix', `{ outputs = { self }: { apps.\${"${process.arch === 'arm64' ? 'aarch64' : 'x86_64'}-linux"}.act = ${app}; }; }`);
    await project.sh('cp bin/act flake/; git init -q flake; git -C flake add .');
    project.defer(() => project.sh('chmod -R u+w .'));
    return { call: `nix.run { 'act', folder = 'flake', timeout = limit }`, count: () => project.lines('ledger').length };
  },
};
