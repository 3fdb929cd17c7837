# shellcheck shell=sh
# Sourced by the scripts that run tests: the seed, the rule for retries, the report, and running CTest.

passed=0
failed=0
skipped=0
flaky=0
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT

# All random choices of the tests follow this seed, so a retry gets the same cases.
RUNBOOK_SEED=${RUNBOOK_SEED:-1}
export RUNBOOK_SEED

# require_number NAME VALUE MINIMUM MAXIMUM: exits unless the value of this setting is such an integer.
require_number() {
  printf '%s\n' "$2" | grep -qxE '0|[1-9][0-9]{0,8}' && [ "$2" -ge "$3" ] && [ "$2" -le "$4" ] && return
  printf '%s must be an integer from %s to %s, not "%s"\n' "$1" "$3" "$4" "$2" >&2
  exit 2
}
require_number RUNBOOK_SEED "$RUNBOOK_SEED" 1 999999999

# record_failure TITLE, record_flaky TITLE: count a test, and add it to the report with the last 40 lines of stdin.
record_failure() {
  failed=$((failed + 1))
  add_to_report "FAILED: $1"
}
record_flaky() {
  flaky=$((flaky + 1))
  add_to_report "FLAKY: $1"
}
record_skip() {
  skipped=$((skipped + 1))
  add_to_report "SKIPPED: $1" </dev/null
}
add_to_report() {
  printf '!! %s\n' "$1" >>"$scratch/report"
  # The last 40 lines. Passing cases of Node.js are left out, because they would displace an earlier failure.
  sed -E -e '/^ *# Subtest: /d' -e '/^ *ok [0-9]+ - /d' -e '/^ *(---|\.\.\.|duration_ms: .*)$/d' |
    tail -n 40 | awk '{ print "    " $0 }' >>"$scratch/report"
}

# step NAME COMMAND…: shows the output as it comes, and keeps it for the report.
step() {
  name=$1
  shift
  printf '\n== %s\n' "$name"
  { "$@" 2>&1; printf '%s' "$?" >"$scratch/status"; } | tee "$scratch/output"
  [ "$(cat "$scratch/status")" = 0 ] && return
  record_failure "$name" <"$scratch/output"
  return 1
}

# record_skipped_cases FILE: the cases that a test's output reports as skipped, except those that a filter left out.
record_skipped_cases() {
  sed -nE -e '/# SKIP test name does not match/d' -e 's/^(!!|#)? *SKIPPED: //p' \
    -e 's/^ *ok [0-9]+ - (.* # SKIP.*)/\1/p' -e 's/^ *﹣ //p' \
    -e 's/^skipped (.*_test\.lua: .*)/\1/p' "$1" >"$scratch/cases"
  while IFS= read -r reason; do record_skip "$reason"; done <"$scratch/cases"
}

# has_failed_check FILE: whether a test's output shows a wrong result, or a Node.js case that failed outside its set-up.
has_failed_check() {
  grep -qE -e ': FAILED:$' -e '^!! FAILED' -e 'AssertionError|ERR_ASSERTION|ENOENT: no such file' -e '^ *FAIL(ED)?[ :]' \
    -e '(ERROR|WARNING|SUMMARY): ([A-Za-z]+Sanitizer|libFuzzer)' -e ': runtime error: ' "$1" ||
    awk '
      /failureType: .(testCodeFailure|hookFailed|uncaughtException|unhandledRejection)/ { unexplained = 1 }
      /SET-UP FAILED: / { unexplained = 0 }
      unexplained && /^ *\.\.\.$/ { exit }
      END { exit !unexplained }' "$1"
}

# may_retry OUTCOME FILE: whether a test has only hung, or failed in its set-up. Any other failure may be a leaked secret or a
# doubled side effect, and the race that caused it may not occur again.
may_retry() {
  { [ "$1" = hung ] || grep -q 'SET-UP FAILED: ' "$2"; } && ! has_failed_check "$2"
}

print_report() {
  printf '\n== report (RUNBOOK_SEED=%s)\n' "$RUNBOOK_SEED"
  if [ -s "$scratch/report" ]; then cat "$scratch/report"; fi
}

# Prints the report and the totals, and exits.
finish() {
  print_report
  printf '%s passed, %s failed, %s skipped' "$passed" "$failed" "$skipped"
  if [ "$flaky" != 0 ]; then printf ', %s flaky' "$flaky"; fi
  printf '\n'
  [ "$failed" = 0 ]
  exit
}

# output_of TEST FILE: the test's output, from CTest's LastTest.log.
output_of() {
  TEST_NAME=$1 awk '
    inside && sub(/<end of output>$/, "") { inside = 0; if (mine) { if ($0 != "") print; exit } }
    inside && mine { print }
    !inside && /^[0-9]+\/[0-9]+ Test: / { mine = substr($0, index($0, " Test: ") + 7) == ENVIRON["TEST_NAME"] }
    before == "Output:" && /^-+$/ { inside = 1 }
    { before = $0 }' "$2"
}

# retry_failures OPTION…: runs each failed test of run_suite again, alone, if it may be retried. With more than five
# failures the cause is not a passing disturbance, and retrying hangs would take too long.
retry_failures() {
  cp "$logs/LastTestsFailed.log" "$scratch/failures"
  cp "$logs/LastTest.log" "$scratch/first.log"
  while IFS= read -r line <&3; do
    output_of "${line#*:}" "$scratch/first.log" >"$scratch/first"
    printf '%s\n' "$line" >"$logs/LastTestsFailed.log"
    outcome=failed
    if grep -qF "${line%%:*} - ${line#*:} (Timeout)" "$scratch/ctest.log"; then outcome=hung; fi
    if [ "$(wc -l <"$scratch/failures")" -le 5 ] && may_retry "$outcome" "$scratch/first" &&
      ctest --test-dir "$folder" --output-on-failure --no-tests=error "$@" --rerun-failed; then
      passed=$((passed + 1))
      record_flaky "${line#*:}" <"$scratch/first"
    else
      record_failure "${line#*:}" <"$scratch/first"
    fi
  done 3<"$scratch/failures"
  cp "$scratch/failures" "$logs/LastTestsFailed.log"
}

# run_suite DIRECTORY OPTION…: runs CTest with these options, and adds its tests to the totals. Fails if one of them does.
run_suite() {
  folder=$1
  shift
  logs=$folder/Testing/Temporary
  failed_before=$failed
  rm -f "$folder/junit.xml" "$logs/LastTestsFailed.log" "$logs/LastTestsDisabled.log"
  {
    ctest --test-dir "$folder" --output-on-failure --no-tests=error --output-junit junit.xml "$@"
    printf '%s' "$?" >"$scratch/status"
  } | tee "$scratch/ctest.log"
  code=$(cat "$scratch/status")
  if [ -f "$folder/junit.xml" ]; then
    passed=$((passed + $(grep -c '<testcase .* status="run"' "$folder/junit.xml")))
    record_skipped_cases "$logs/LastTest.log"
  fi
  if [ -s "$logs/LastTestsDisabled.log" ]; then
    while IFS= read -r line; do record_skip "${line#*:}"; done <"$logs/LastTestsDisabled.log"
  fi
  if [ -s "$logs/LastTestsFailed.log" ]; then
    retry_failures "$@"
  elif [ "$code" != 0 ]; then
    record_failure "ctest exited with $code" </dev/null
  fi
  [ "$failed" = "$failed_before" ]
}
