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

part=$1

# Runs the part's Node.js files of tiers.txt one at a time, each with the command of its row, until one fails.
run_files() {
  awk -F ' [|] ' -v part="$part" '$2 == part && $1 ~ /^[^#].*[.]mjs$/ { print ($3 ? $3 : "node --test"), $1 }' \
    tests/support/tiers.txt >"$scratch/commands" || return
  if [ ! -s "$scratch/commands" ]; then
    printf 'tests/support/tiers.txt has no Node.js file for the part %s\n' "$part" >&2
    return 1
  fi
  while IFS= read -r row_command <&4; do
    printf 'file: %s\n' "${row_command##* }"
    $row_command 4<&- || return
  done 4<"$scratch/commands"
}

if command -v "prove_$part" >/dev/null; then "prove_$part"; else run_files; fi
status=$?
if [ -s "$scratch/report" ]; then print_report; fi
exit "$status"
