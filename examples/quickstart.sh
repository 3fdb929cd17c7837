#!/bin/sh
# Installs missing packages, builds runbook, and runs `runbook demo`. Arguments are passed to `runbook demo`.
set -eu

# An existing build directory keeps its settings, because changing them compiles everything again.
configure() {
  [ -f build/CMakeCache.txt ] || set -- -G Ninja -DCMAKE_BUILD_TYPE=RelWithDebInfo -DRUNBOOK_UNITY=ON
  cmake -S . -B build "$@"
}

top=$(CDPATH='' cd -- "$(dirname -- "$0")/.." && pwd)
cd "$top"
sh examples/setup.sh build node

echo 'quickstart: building build/runbook (the first build takes 5 to 20 minutes)' >&2
mkdir -p build
configure >build/configure.log 2>&1 || {
  cat build/configure.log >&2
  exit 1
}
cmake --build build --target runbook >&2

echo >&2
build/runbook demo --install "$@"
printf '\nThe program is build/runbook. To put it on your PATH, run: sh engine/packages/install.sh\n' >&2
