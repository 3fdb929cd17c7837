# shellcheck shell=sh disable=SC2154,SC2034  # suite.sh and run.sh define the other variables, and run.sh reads result
# Sourced by run.sh: runs one part within its time limit, retries it if that is allowed, and records the result.

announce() { printf '\n== %s (%s)\n' "$1" "$(date -u +%H:%M:%S)"; }

report_interruption() {
  print_report
  cat "$scratch/summary"
  printf 'Interrupted in %s. Its result is unknown, and the later parts did not run.\n' "$name"
  exit 130
}

# end_group ID: gives the processes of a stopped part 20 seconds to clean up, and kills the rest. A deadlocked one ignores TERM.
end_group() {
  for _ in $(seq 100); do
    kill -0 "-$1" 2>/dev/null || return 0
    sleep 0.2
  done
  kill -KILL "-$1"
}

# run_limited SECONDS COMMAND…: shows the output and keeps it in $scratch/output. Sets outcome to passed, failed, hung
# or unavailable (exit status 77).
run_limited() {
  limit=$1
  shift
  # The output goes to a new file: a server that a stopped part leaves behind would keep a pipe open, and keeps writing.
  rm -f "$scratch/output"
  : >"$scratch/output"
  timeout --kill-after=20 "$limit" "$@" >>"$scratch/output" 2>&1 </dev/null 3<&- &
  child=$!
  # timeout has its own process group, which a signal to ours does not reach.
  trap 'kill "$child"; wait; end_group "$child"; report_interruption' INT TERM HUP
  tail -n +1 -s 0.05 -f --pid="$child" "$scratch/output" &
  wait "$child"
  status=$?
  wait
  trap report_interruption INT TERM HUP
  case $status in
    0) outcome=passed ;;
    77) outcome=unavailable ;;
    124)
      outcome=hung
      end_group "$child"
      ;;
    *) outcome=failed ;;
  esac
}

attempt() {
  run_limited "${RUNBOOK_PART_TIMEOUT:-$((3 * seconds + 120))}" env RUNBOOK_SHARE="$share" sh tests/real/part.sh "$name"
}

record_pass() {
  skipped_before=$skipped
  record_skipped_cases "$scratch/output"
  if ! $may_skip && [ "$skipped" != "$skipped_before" ]; then
    fail_part 'a case was skipped' /dev/null
    return
  fi
  passed=$((passed + 1))
  sed -n 's/^!! FLAKY: //p' "$scratch/output" >"$scratch/cases"
  while IFS= read -r line; do record_flaky "$name: $line" </dev/null; done <"$scratch/cases"
}

# Prints the caller's other settings as shell assignments, each followed by a space.
other_settings() {
  if [ -n "${RUNBOOK_BASE:-}" ]; then printf 'RUNBOOK_BASE=%s ' "$base"; fi
  env | grep -E '^(RUNBOOK_(KILLS|RELEASED|PART_TIMEOUT|FUZZ_|CAMPAIGN_|BINARY)|CONFORMANCE|REPLAY_|CAMPAIGN_)' | sort |
    sed "s/'/'\\\\''/g; s/=/='/; s/\$/'/" | tr '\n' ' '
}

# fail_part CAUSE FILE
fail_part() {
  result=FAILED
  settings="$(other_settings)RUNBOOK_SEED=$RUNBOOK_SEED RUNBOOK_SHARE=$share"
  failure="$name: $1. To repeat it: $settings sh tests/real/run.sh $name"
  # It is also printed now, because the report may be hours away.
  printf '!! FAILED: %s\n' "$failure"
  record_failure "$failure" <"$2"
}

# The last line of the output is the reason.
skip_part() {
  if $may_skip; then
    result=skipped
    record_skip "$name: $(tail -n 1 "$scratch/output")"
  else
    fail_part 'it cannot run here, and must not be skipped' "$scratch/output"
  fi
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
  install_seconds=$(sh tests/real/setup.sh --seconds $tools) || exit 2
  # shellcheck disable=SC2086
  run_limited $((3 * install_seconds + 600)) sh tests/real/setup.sh $tools
  case $outcome in
    passed) return 0 ;;
    unavailable) skip_part ;;
    *) fail_part 'cannot install its tools' "$scratch/output" ;;
  esac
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
  elif [ "$outcome" = unavailable ] && ! has_failed_check "$scratch/output"; then
    skip_part
  elif may_retry "$outcome" "$scratch/output"; then
    retry_part
  else
    fail_part 'a check failed' "$scratch/output"
  fi
}
