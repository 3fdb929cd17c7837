#!/bin/sh
# Builds runbook and its tests, or one target: sh tests/support/build.sh DIRECTORY [TARGET]
# Warnings are errors in CI and in a new directory. An existing one, such as the quick start's, keeps its setting,
# because changing it compiles everything again.
set -eu

directory=$1
target=${2:-all}
cache=$directory/CMakeCache.txt

# Uncommitted sources are compiled separately. The list only grows, because each change of it recompiles a unit.
editing=$({
  [ ! -f "$cache" ] || sed -n 's/^RUNBOOK_EDITING:STRING=//p' "$cache" | tr ';' '\n'
  [ ! -e .git ] || { git diff --name-only HEAD -- '*.cc' && git ls-files --others --exclude-standard -- '*.cc'; }
} | sed '/^$/d' | sort -u | paste -sd ';' -)

set -- -DCMAKE_BUILD_TYPE=RelWithDebInfo -DRUNBOOK_UNITY=ON -DRUNBOOK_EDITING="$editing"
if [ -n "${CI:-}" ] || [ ! -f "$cache" ]; then set -- "$@" -DRUNBOOK_WERROR=ON; fi
sh examples/configure.sh "$directory" "$@"
cmake --build "$directory" --target "$target"
