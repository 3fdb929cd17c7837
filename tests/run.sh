#!/bin/sh
# Installs missing dependencies, builds, and runs tests: sh tests/run.sh [PATH…] [OPTION OF CTEST…]
# Without a path, it runs the default tests. With test files or directories, it runs all their cases, and names the
# integration parts that run the rest.
# The output ends with a report and the line "N passed, N failed, N skipped". The exit status is 0 if nothing failed.
set -u

top=$(CDPATH='' cd -- "$(dirname -- "$0")/.." && pwd)
build=${RUNBOOK_BUILD:-build}
. "$top/tests/support/suite.sh"
. "$top/tests/support/selection.sh"

while [ $# != 0 ] && [ "${1#-}" = "$1" ]; do
  select_path "$1" || exit 2
  shift
done
cd "$top" || exit 1

step 'set up' sh examples/setup.sh build node tests hardhat || finish
step 'build' sh tests/support/build.sh "$build" || finish
printf '\n== tests\n'
# Many tests mostly wait, so more of them run at once than there are cores.
run_selection "$build" -j6 "$@"
finish
