#!/bin/sh
# Configures a build directory for the README's commands: sh examples/configure.sh DIRECTORY [CMAKE_OPTION]…
# A new directory gets a unity build with the compiler that CXX names, or else with Clang, which is the fastest.
# An existing one keeps its compiler and settings, because changing them compiles everything again.
set -eu

top=$(CDPATH='' cd -- "$(dirname -- "$0")/.." && pwd)
directory=$1
shift
if [ ! -f "$directory/CMakeCache.txt" ]; then
  if [ -z "${CXX:-}" ] && command -v clang++ >/dev/null 2>&1; then export CXX=clang++; fi
  set -- -G Ninja -DCMAKE_BUILD_TYPE=RelWithDebInfo -DRUNBOOK_UNITY=ON "$@"
fi

# Clang rejects a precompiled header after an upgrade of a system header, which Ninja misses because apt keeps its old time.
for header in "$directory"/CMakeFiles/*.dir/*.pch "$directory"/tests/CMakeFiles/*.dir/*.pch; do
  [ -f "$header" ] && [ -f "$directory/build.ninja" ] || continue
  inputs=$(ninja -C "$directory" -t deps "${header#"$directory"/}" | grep '^ */usr/') || continue
  # shellcheck disable=SC2086  # one word per file
  upgraded=$(find $inputs -maxdepth 0 -cnewer "$header" 2>&1) || :
  [ -z "$upgraded" ] || rm "$header"
done
exec cmake -S "$top" -B "$directory" "$@"
