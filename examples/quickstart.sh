#!/bin/sh
# Installs missing packages, builds runbook, and runs `runbook demo`. Arguments are passed to `runbook demo`.
set -eu

top=$(CDPATH='' cd -- "$(dirname -- "$0")/.." && pwd)
cd "$top"
sh examples/setup.sh build node

echo 'quickstart: building build/runbook (the first build takes 5 to 8 minutes on two cores)' >&2
mkdir -p build
sh examples/configure.sh build >build/configure.log 2>&1 || {
  cat build/configure.log >&2
  exit 1
}
sed -n 's/^-- The available memory/quickstart: the available memory/p' build/configure.log >&2
cmake --build build --target runbook >&2

echo >&2
build/runbook demo --install "$@"
printf '\nThe program is build/runbook. To call it runbook, as above, run: export PATH="%s/build:%s"\n' "$top" "\$PATH" >&2
