#!/bin/sh
# Cross-compiles runbook for arm64 in build/arm64, without optimisation. Needs the tool arm64_machine.
set -eu

top=$(CDPATH='' cd -- "$(dirname -- "$0")/../../.." && pwd)
tools=${RUNBOOK_REAL_CACHE:-${HOME:?}/.cache/runbook-real}/debian/arm64_machine
sysroot=$tools/sysroot

# The build runs two of its own programs, which write the Lua bytecode and the empty store.
CXX=clang++ PKG_CONFIG_LIBDIR=$sysroot/usr/lib/aarch64-linux-gnu/pkgconfig sh "$top/examples/configure.sh" "$top/build/arm64" \
  -DCMAKE_SYSTEM_NAME=Linux -DCMAKE_SYSTEM_PROCESSOR=aarch64 -DCMAKE_CXX_COMPILER_TARGET=aarch64-linux-gnu \
  -DCMAKE_SYSROOT="$sysroot" -DCMAKE_FIND_ROOT_PATH_MODE_PROGRAM=NEVER \
  -DCMAKE_CROSSCOMPILING_EMULATOR="$tools/usr/bin/qemu-aarch64-static;-L;$sysroot" \
  -DCMAKE_EXE_LINKER_FLAGS=-fuse-ld=mold -DCMAKE_CXX_FLAGS_RELWITHDEBINFO='-O0 -DNDEBUG' >/dev/null
cmake --build "$top/build/arm64" --target runbook
