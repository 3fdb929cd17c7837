// The real devspace, from RUNBOOK_DEVSPACE. Run it in a network namespace that has only loopback.
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { cache } from '../../support/paths.mjs';

export const realDevspace = process.env.RUNBOOK_DEVSPACE;

/** Puts devspace and helm 3 into a directory. A build from source would download its UI, unless the home directory has one. */
export function installDevspace(directory) {
  mkdirSync(directory, { recursive: true });
  symlinkSync(join(cache, 'bin/helm3'), join(directory, 'helm'));
  writeFileSync(join(directory, 'devspace'), `#!/bin/sh
export DEVSPACE_SKIP_VERSION_CHECK=true
if [ ! -d "$HOME/.devspace/ui" ]; then
  version=$('${realDevspace}' --version)
  mkdir -p "$HOME/.devspace/ui/v\${version##* }"
  touch "$HOME/.devspace/ui/v\${version##* }/index.html"
fi
exec '${realDevspace}' "$@"
`, { mode: 0o755 });
}
