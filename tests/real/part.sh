#!/bin/sh
# Runs one integration part for run.sh, as a process of its own so that it can be given a time limit:
#   RUNBOOK_SHARE=PERCENT sh tests/real/part.sh NAME
set -u
# runbook behaves differently in a CI job. A part must give the same result there as by hand, so tests set CI themselves.
unset CI

top=$(CDPATH='' cd -- "$(dirname -- "$0")/../.." && pwd)
cd "$top" || exit 1
cache=${RUNBOOK_REAL_CACHE:-${HOME:-}/.cache/runbook-real}
. tests/support/suite.sh
. tests/real/parts.sh

"prove_$1"
status=$?
if [ -s "$scratch/report" ]; then print_report; fi
exit "$status"
