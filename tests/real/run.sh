#!/bin/sh
# The second tier, slower than tests/run.sh: payments through bad luck, kills at random instants, real chains, a real
# Kubernetes, the suite under sanitizers, fuzzing, benchmarks (parts.sh). What a change touches runs first and always;
# the others take turns in the time that is left (plan.sh): RUNBOOK_SECOND_TIER_MINUTES (35).
#   sh tests/real/run.sh [--plan | PART…]
# --plan prints what would run. The last lines say what ran, what did not, and since when; the last of all is "N passed,
# N failed, N skipped". A part has failed if it fails a second time too.
# With RUNBOOK_SECOND_TIER_END (minutes from the start), a part is stopped at that time, or after three times its estimate
# plus two minutes. A stopped part is reported with its output and counts as skipped, because timings never fail a run.
set -u

top=$(CDPATH='' cd -- "$(dirname -- "$0")/../.." && pwd)
cd "$top" || exit 1
cache=${RUNBOOK_REAL_CACHE:-${HOME:-}/.cache/runbook-real}
minutes=${RUNBOOK_SECOND_TIER_MINUTES:-35}
passed=0
failed=0
skipped=0
. tests/support/suite.sh
. tests/real/parts.sh
. tests/real/plan.sh
here=$(commit_here)

if [ "${1:-}" = --plan ]; then
  show_plan "$minutes"
  exit
fi

# Those that were named, as lines of a plan.
chosen=$(for name in "$@"; do
  { parts; named_parts; } | sed -n "s/^$name |[^|]*|[^|]*|  *\([a-z0-9_]*\).*/touched $name 0 100 \1/p" | grep . ||
    printf 'there is no part %s; tests/real/parts.sh lists them\n' "$name" >&2
done)
if [ "$(printf '%s' "$chosen" | grep -c .)" != $# ]; then exit 2; fi

begun=$(date +%s)
summary=$(mktemp)
trap 'rm -f "$missed" "$missed".* "$summary"' EXIT

note() { printf '\n== %s (%s)\n' "$1" "$(date -u +%H:%M:%S)"; }
say() { printf '%-8s %-24s %s\n' "$@" >>"$summary"; }
skip() {
  printf '!! SKIPPED: %s: %s\n' "$1" "$2"
  say 'not run' "$1" "$2; $(since "$1")"
  skipped=$((skipped + 1))
}

# time_limit SECONDS: how long a part with this estimate may run. Without RUNBOOK_SECOND_TIER_END it is 0, for no limit.
time_limit() {
  if [ -z "${RUNBOOK_SECOND_TIER_END:-}" ]; then
    echo 0
    return
  fi
  limit=$((3 * $1 + 120))
  left=$((begun + RUNBOOK_SECOND_TIER_END * 60 - $(date +%s)))
  [ "$left" -ge "$limit" ] || limit=$left
  [ "$limit" -ge 1 ] || limit=1
  echo "$limit"
}

# attempt NAME SECONDS [again]: runs a part once, and sets outcome to passed, failed or stopped. With a time limit the output
# goes through a file, because a server that a stopped part leaves behind would keep a pipe open.
attempt() {
  limit=$(time_limit "$2")
  deadline=$(($(date +%s) + limit))
  if [ "$limit" = 0 ]; then
    { sh tests/real/part.sh "$1" "${3:-}" 2>&1; printf '%s' "$?" >"$missed.status"; } | tee "$missed.output"
    status=$(cat "$missed.status")
  else
    timeout --kill-after=20 "$limit" sh tests/real/part.sh "$1" "${3:-}" >"$missed.output" 2>&1 </dev/null &
    # timeout has its own process group, which a signal to ours does not reach.
    trap 'kill "$!"; exit 1' INT TERM
    wait "$!"
    status=$?
    trap - INT TERM
    cat "$missed.output"
  fi
  if [ "$status" = 0 ]; then
    outcome=passed
  elif [ "$limit" != 0 ] && [ "$(date +%s)" -ge "$deadline" ]; then
    outcome=stopped
  else
    outcome=failed
  fi
}

# run_part NAME PERCENT SECONDS
run_part() {
  name=$1
  RUNBOOK_SHARE=$2
  export RUNBOOK_SHARE
  note "$name"
  start=$(date +%s)
  attempt "$name" "$3"
  case $outcome in
    passed) result=passed ;;
    stopped)
      note_missed "STOPPED AT ITS TIME LIMIT, RESULT UNKNOWN: $name" <"$missed.output"
      skip "$name" "stopped after $(($(date +%s) - start)) s"
      return
      ;;
    failed)
      cp "$missed.output" "$missed.once"
      note "$name, again and alone"
      attempt "$name" "$3" again
      if [ "$outcome" = passed ]; then
        result=passed
        note_missed "PASSED ONLY WHEN RUN AGAIN, ALONE: $name" <"$missed.once"
      else
        result=FAILED
        note_missed "FAILED: $name" <"$missed.once"
      fi
      ;;
  esac
  took=$(($(date +%s) - start))
  before=$(since "$name")
  if [ "$result" = passed ]; then
    passed=$((passed + 1))
    remember "$name" "$took"
    say passed "$name" "$took s, $RUNBOOK_SHARE % of it"
  else
    failed=$((failed + 1))
    say FAILED "$name" "$took s; $before"
  fi
}

# begin STATE NAME SECONDS PERCENT TOOL: runs a part of the plan, or says why not. What a change touches is left out only
# where it would be stopped before its end (RUNBOOK_SECOND_TIER_END: minutes from the beginning); it is the next to run.
begin() {
  if [ $(($(date +%s) - begun + $3)) -gt $((${RUNBOOK_SECOND_TIER_END:-1000000} * 60)) ]; then
    skip "$2" 'it would be stopped before its end'
  elif [ "$1" = late ] || { [ "$1" = due ] && [ $(($(date +%s) - begun + $3)) -gt $((minutes * 60)) ]; }; then
    skip "$2" 'no time is left, and nothing it proves has changed'
  elif [ "$5" != - ] && ! sh tests/real/setup.sh "$5"; then
    skip "$2" "$5 is not to be had"
  else
    run_part "$2" "$4" "$3"
  fi
}

note 'normal build'
if ! { sh examples/setup.sh build node && cmake -S . -B build -G Ninja -DRUNBOOK_UNITY=ON >/dev/null && cmake --build build; }; then
  printf '!! FAILED: the build\n0 passed, 1 failed, 0 skipped\n'
  exit 1
fi

if [ $# -gt 0 ]; then
  printf '%s\n' "$chosen" >"$missed.plan"
else
  show_plan "$minutes"
  plan $((minutes * 60)) >"$missed.plan"
fi
while read -r state name seconds percent tool <&3; do
  begin "$state" "$name" "$seconds" "$percent" "${tool:--}"
done 3<"$missed.plan"

say_missed
printf '\n== what ran, and what did not\n'
cat "$summary"
printf '%s passed, %s failed, %s skipped\n' "$passed" "$failed" "$skipped"
[ "$failed" = 0 ]
