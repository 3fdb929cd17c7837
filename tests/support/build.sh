#!/bin/sh
# Builds runbook and its tests: sh tests/support/build.sh DIRECTORY
# Warnings are errors in CI and in a new directory. An existing one, such as the quick start's, keeps its setting,
# because changing it compiles everything again.
set -eu

directory=$1
set -- -DCMAKE_BUILD_TYPE=RelWithDebInfo -DRUNBOOK_UNITY=ON
if [ -n "${CI:-}" ] || [ ! -f "$directory/CMakeCache.txt" ]; then set -- "$@" -DRUNBOOK_WERROR=ON; fi
sh examples/configure.sh "$directory" "$@"
cmake --build "$directory"
