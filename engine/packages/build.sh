#!/bin/sh
# Builds the program of the packages in build/gcc. g++ takes longer than the quick start's Clang, but also optimises cold code.
set -eu

top=$(CDPATH='' cd -- "$(dirname -- "$0")/../.." && pwd)
sh "$top/examples/setup.sh" build gcc packages
CXX=g++ sh "$top/examples/configure.sh" "$top/build/gcc" >/dev/null
cmake --build "$top/build/gcc" --target runbook
