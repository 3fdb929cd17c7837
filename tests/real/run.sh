#!/bin/sh
# Runs the integration tests of parts.txt. docs/development.md describes the selection and the environment variables.
#   sh tests/real/run.sh           the core, then the parts that the change touches, then others while there is time
#   sh tests/real/run.sh --plan    prints that order
#   sh tests/real/run.sh PART…     these parts in full; "core" stands for the parts of the core
set -u

top=$(CDPATH='' cd -- "$(dirname -- "$0")/../.." && pwd)
cd "$top" || exit 1
. tests/support/suite.sh
. tests/real/plan.sh

minutes=${RUNBOOK_TEST_MINUTES:-35}
require_number RUNBOOK_TEST_MINUTES "$minutes" 0 100000
require_number RUNBOOK_PART_TIMEOUT "${RUNBOOK_PART_TIMEOUT:-0}" 0 1000000
require_number RUNBOOK_SHARE "${RUNBOOK_SHARE:-100}" 1 100
if malformed_rows >&2; then
  echo 'These lines do not have the format that the file describes.' >&2
  exit 2
fi

# An optional part starts only if it should end within the budget. The overtime lets a hang reach its time limit twice.
budget_end=$(($(date +%s) + minutes * 60))
overtime_end=$((budget_end + 30 * 60))

announce() { printf '\n== %s (%s)\n' "$1" "$(date -u +%H:%M:%S)"; }
is_optional() { [ "$reason_to_run" = touched ] || [ "$reason_to_run" = rotating ]; }

# end_group ID: gives the processes of a stopped part 20 seconds to clean up, and kills the rest. A deadlocked one ignores TERM.
end_group() {
  for _ in $(seq 100); do
    kill -0 "-$1" 2>/dev/null || return 0
    sleep 0.2
  done
  kill -KILL "-$1"
}

# run_limited SECONDS COMMAND…: shows the output and keeps it in $scratch/output. Sets outcome to passed, failed, hung,
# unavailable (exit status 77) or unfinished (the overtime has ended).
run_limited() {
  limit=$1
  shift
  on_timeout=hung
  left=$((overtime_end - $(date +%s)))
  if is_optional && [ "$left" -lt "$limit" ]; then
    limit=$((left > 1 ? left : 1))
    on_timeout=unfinished
  fi
  # The output goes to a new file: a server that a stopped part leaves behind would keep a pipe open, and keeps writing.
  rm -f "$scratch/output"
  : >"$scratch/output"
  timeout --kill-after=20 "$limit" "$@" >>"$scratch/output" 2>&1 </dev/null 3<&- &
  child=$!
  # timeout has its own process group, which a signal to ours does not reach.
  trap 'kill "$child"; wait; end_group "$child"; exit 130' INT TERM HUP
  tail -n +1 -s 0.05 -f --pid="$child" "$scratch/output" &
  wait "$child"
  status=$?
  wait
  trap - INT TERM HUP
  case $status in
    0) outcome=passed ;;
    77) outcome=unavailable ;;
    124)
      outcome=$on_timeout
      end_group "$child"
      ;;
    *) outcome=failed ;;
  esac
}

attempt() {
  run_limited "${RUNBOOK_PART_TIMEOUT:-$((3 * seconds + 120))}" env RUNBOOK_SHARE="$share" sh tests/real/part.sh "$name"
}

record_pass() {
  passed=$((passed + 1))
  record_skipped_cases "$scratch/output"
  sed -n 's/^!! FLAKY: //p' "$scratch/output" >"$scratch/cases"
  while IFS= read -r line; do record_flaky "$name: $line" </dev/null; done <"$scratch/cases"
}

# fail_part CAUSE FILE
fail_part() {
  result=FAILED
  record_failure "$name: $1. To repeat it: RUNBOOK_SEED=$RUNBOOK_SEED RUNBOOK_SHARE=$share sh tests/real/run.sh $name" <"$2"
}

skip_part() {
  result=skipped
  record_skip "$name: $1"
}

retry_part() {
  first=$outcome
  cp "$scratch/output" "$scratch/first"
  announce "$name $first; retrying with the same seed"
  attempt
  if [ "$outcome" = passed ]; then
    result=flaky
    record_pass
    record_flaky "$name: $first, then passed" <"$scratch/first"
  elif has_failed_check "$scratch/output"; then
    fail_part "$first, then a check failed" "$scratch/output"
  else
    fail_part "$first, then $outcome" "$scratch/first"
  fi
}

install_tools() {
  [ -n "$tools" ] || return 0
  # shellcheck disable=SC2086  # one word per tool
  run_limited $((3 * install_seconds + 600)) sh tests/real/setup.sh $tools
  [ "$outcome" != passed ] || return 0
  if is_optional; then
    skip_part "cannot install its tools: $(tail -n 1 "$scratch/output")"
  else
    fail_part 'cannot install its tools' "$scratch/output"
  fi
  return 1
}

# Sets result to passed, flaky, skipped or FAILED.
run_part() {
  announce "$name"
  install_tools || return
  attempt
  if [ "$outcome" = passed ]; then
    result=passed
    record_pass
  elif has_failed_check "$scratch/output"; then
    fail_part 'a check failed' "$scratch/output"
  elif [ "$outcome" = unavailable ] && [ "$reason_to_run" != core ]; then
    skip_part "$(tail -n 1 "$scratch/output")"
  elif [ "$outcome" = unfinished ]; then
    skip_part 'stopped at the end of the overtime; its result is unknown'
  else
    retry_part
  fi
}

build() { sh examples/setup.sh build node && sh tests/support/build.sh build; }

case $* in
  -h | --help)
    sed -n '2,5s/^# //p' tests/real/run.sh
    exit
    ;;
  --plan)
    show_plan
    exit
    ;;
  '') plan >"$scratch/plan" ;;
  *) named_plan "$@" >"$scratch/plan" || exit 2 ;;
esac

announce build
if ! build; then
  record_failure 'the build' </dev/null
  finish
fi

postponed=
: >"$scratch/summary"
while read -r reason_to_run name seconds share tools <&3; do
  start=$(date +%s)
  install_seconds=0
  if [ -n "$tools" ]; then
    # shellcheck disable=SC2086  # one word per tool
    install_seconds=$(sh tests/real/setup.sh --seconds $tools) || exit 2
  fi
  if is_optional && [ $((start + install_seconds + seconds)) -gt "$budget_end" ]; then
    postponed="$postponed $name"
    skipped=$((skipped + 1))
    continue
  fi
  run_part
  printf '%-8s %-26s %-9s %3s %% %5s s\n' "$result" "$name" "$reason_to_run" "$share" $(($(date +%s) - start)) >>"$scratch/summary"
done 3<"$scratch/plan"

cat "$scratch/summary" >>"$scratch/report"
if [ -n "$postponed" ]; then printf 'skipped for lack of time:%s\n' "$postponed" | fold -s -w 120 >>"$scratch/report"; fi
finish
