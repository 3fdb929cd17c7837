# shellcheck shell=sh disable=SC2154  # tests/run.sh defines top, and suite.sh defines scratch
# Sourced by tests/run.sh: selects tests by their paths.

# A regular expression for the names of the selected tests, and for their rows in tiers.txt.
selection=

# parts_of PATTERN: the integration parts in the matching rows, on one line.
parts_of() {
  grep -E "$1" "$top/tests/support/tiers.txt" | awk '$3 !~ /^(default|sampled|extended|crash_points)$/ { print $3 }' |
    sort -u | paste -s -d ' ' -
}

# has_test_files PATH
has_test_files() {
  find "$1" -name node_modules -prune -o -print | grep -qE '_test\.(lua|mjs|sh)$' || grep -rq --include='*.cc' '^TEST_CASE' "$1"
}

# select_path PATH: adds a test file or directory to the selection. Fails if it has no tests.
select_path() {
  path=$(realpath -e --relative-to="$top" -- "$1") || return
  start="^$(printf '%s' "$path" | sed 's/[][().*+?^$|]/\\&/g')"
  pattern="${start}[/: ]|$start\$"
  if [ "$path" = . ]; then pattern='^[a-z]'; fi
  if ! grep -qE "$pattern" "$top/tests/support/tiers.txt" && ! has_test_files "$1"; then
    printf '%s has no tests. See tests/README.md.\n' "$1" >&2
    return 1
  fi
  selection=${selection:+$selection|}$pattern
}

# run_selection DIRECTORY OPTION…: runs the selection or else the default tests, and reports what that leaves out.
run_selection() {
  if [ -z "$selection" ]; then
    run_suite "$@"
    echo 'The default tests are a sample. To run all cases of a file or directory: sh tests/run.sh PATH' >>"$scratch/report"
    return
  fi
  parts=$(parts_of "$selection")
  if [ -n "$parts" ] && ctest --test-dir "$1" -C full -R "$selection" -N | grep -qx 'Total Tests: 0'; then
    record_failure "no test ran. These are integration tests: sh tests/real/run.sh $parts" </dev/null
    return
  fi
  run_suite "$@" -C full -R "$selection"
  if [ -n "$parts" ]; then record_skip "the integration tests. To run them: sh tests/real/run.sh $parts"; fi
}
