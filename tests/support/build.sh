#!/bin/sh
# Builds runbook and its tests, or only these targets: sh tests/support/build.sh DIRECTORY [TARGET]…
# Warnings are errors in CI and in a new directory. An existing one, such as the quick start's, keeps its setting,
# because changing it compiles everything again.
set -eu

directory=$1
shift
targets=${*:-all}
cache=$directory/CMakeCache.txt

# Uncommitted sources are compiled separately. The list only grows, because each change of it recompiles a unit.
known=
[ ! -f "$cache" ] || known=$(sed -n 's/^RUNBOOK_EDITING:STRING=//p' "$cache")
editing=$({
  printf '%s\n' "$known" | tr ';' '\n'
  [ ! -e .git ] || { git diff --name-only HEAD -- '*.cc' && git ls-files --others --exclude-standard -- '*.cc'; }
} | sed '/^$/d' | sort -u | paste -sd ';' -)

if [ "$targets" = all ] || [ ! -f "$cache" ] || [ "$editing" != "$known" ]; then
  set -- -DCMAKE_BUILD_TYPE=RelWithDebInfo -DRUNBOOK_UNITY=ON -DRUNBOOK_EDITING="$editing"
  if [ -n "${CI:-}" ] || [ ! -f "$cache" ]; then set -- "$@" -DRUNBOOK_WERROR=ON; fi
  sh examples/configure.sh "$directory" "$@"
fi
# shellcheck disable=SC2086  # one word per target
cmake --build "$directory" --target $targets
