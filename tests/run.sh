#!/bin/sh
# Installs missing dependencies, builds, and runs the default tests. Arguments go to CTest.
# The output ends with a report and the line "N passed, N failed, N skipped". The exit status is 0 if nothing failed.
set -u

top=$(CDPATH='' cd -- "$(dirname -- "$0")/.." && pwd)
cd "$top" || exit 1
build=${RUNBOOK_BUILD:-build}
. tests/support/suite.sh

step 'set up' sh examples/setup.sh build node tests hardhat || finish
step 'build' sh tests/support/build.sh "$build" || finish
printf '\n== tests\n'
# Many tests mostly wait, so more of them run at once than there are cores.
run_suite "$build" -j6 "$@"
finish
