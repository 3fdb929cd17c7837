#!/bin/sh
# Runs one fuzz target of build/sanitized for RUNBOOK_FUZZ_SECONDS (30); fails if it found anything.
set -u
build=build/sanitized
found=$build/found/$1
rm -rf "$found"
mkdir -p "$found" "$build/corpus/$1"
printf '%s\n' "-- $1"
"$build/tests/fuzz/$1" -max_total_time="${RUNBOOK_FUZZ_SECONDS:-30}" -seed="${RUNBOOK_SEED:-0}" -rss_limit_mb=2048 -print_final_stats=1 \
  -artifact_prefix="$found/" "$build/corpus/$1" >"$found.log" 2>&1
status=$?
tail -n 15 "$found.log"
if [ "$status" != 0 ]; then
  printf '!! FAILED: %s exited with %s; see %s\n' "$1" "$status" "$found"
  exit 1
fi
