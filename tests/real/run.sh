#!/bin/sh
# Runs the integration tests that tests/real/parts.txt lists. See docs/development.md.
#
#   sh tests/real/run.sh [OPTION]…             the campaign: all parts, with a sample of each long one
#   sh tests/real/run.sh [OPTION]… --changed   the parts that the change since RUNBOOK_BASE touches
#   sh tests/real/run.sh [OPTION]… PART…       these parts in full
#   sh tests/real/run.sh [OPTION]… --ci        the parts of CI, with seed 1; implies --no-skips
#
# Except with --ci, each run takes a new seed. RUNBOOK_SEED overrides either.
#
#   --shard K/N      run only the Kth of N shards
#   --except A,B     leave out these parts
#   --no-skips       fail if a part or one of its cases cannot run on this machine
#   --plan           list the parts without running them
set -u

top=$(CDPATH='' cd -- "$(dirname -- "$0")/../.." && pwd)
cd "$top" || exit 1
given_seed=${RUNBOOK_SEED:-}
. tests/support/suite.sh
. tests/real/plan.sh
. tests/real/attempts.sh

usage_error() {
  printf '%s See: sh tests/real/run.sh --help\n' "$1" >&2
  exit 2
}

require_part() { row_of "$1" >/dev/null || usage_error "tests/real/parts.txt has no part \"$1\"."; }

select_by() {
  [ "${selection:-$1}" = "$1" ] || usage_error 'Use only one of --ci, --changed and a list of parts.'
  selection=$1
}

selected_parts() {
  case $selection in
    --ci) rows ci | as_plan "${RUNBOOK_SHARE:-}" ;;
    --changed) rows 'ci|campaign' | only_changed | as_plan "${RUNBOOK_SHARE:-}" ;;
    names) for name in $names; do row_of "$name"; done | as_plan "${RUNBOOK_SHARE:-100}" ;;
    *) rows 'ci|campaign' | as_plan "${RUNBOOK_SHARE:-}" ;;
  esac
}

# shellcheck disable=SC2329  # step calls it
build() { sh examples/setup.sh build gcc node && sh tests/support/build.sh build; }

if malformed_rows >&2; then
  echo 'These lines do not have the format that the file describes.' >&2
  exit 2
fi

selection='' names='' excluded='' shard=1/1 may_skip=true only_plan=false
while [ $# -gt 0 ]; do
  case $1 in
    -h | --help)
      sed -n '2,/^set/s/^# \?//p' tests/real/run.sh
      exit
      ;;
    --ci | --changed) select_by "$1" ;;
    --no-skips) may_skip=false ;;
    --plan) only_plan=true ;;
    --shard)
      case ${2:-} in */*) shard=$2 ;; *) usage_error '--shard needs a value such as 2/8.' ;; esac
      shift
      ;;
    --except)
      [ $# -gt 1 ] || usage_error '--except needs the names of parts.'
      for name in $(printf '%s' "$2" | tr , ' '); do require_part "$name" && excluded="$excluded $name"; done
      shift
      ;;
    --shard=* | --except=*) usage_error "Write: ${1%%=*} ${1#*=}." ;;
    -*) usage_error "There is no option $1." ;;
    *) require_part "$1" && select_by names && names="$names $1" ;;
  esac
  shift
done
require_number 'The number of shards' "${shard#*/}" 1 1000
require_number 'The shard' "${shard%%/*}" 1 "${shard#*/}"
require_number RUNBOOK_PART_TIMEOUT "${RUNBOOK_PART_TIMEOUT:-0}" 0 1000000
require_number RUNBOOK_SHARE "${RUNBOOK_SHARE:-100}" 1 100

if [ "$selection" = --ci ]; then
  may_skip=false
elif [ -z "$given_seed" ]; then
  RUNBOOK_SEED=$(shuf -i 2-999999 -n 1)
fi

if [ "$selection" = names ] && [ -n "$excluded" ]; then
  usage_error '--except cannot be combined with a list of parts. Separate its names with commas.'
fi
if [ "$selection" = --changed ]; then printf 'The change is compared with: %s\n' "$(describe_base)" >&2; fi
selected_parts | without "$excluded" | only_shard "${shard%%/*}" "${shard#*/}" >"$scratch/plan"
show_plan <"$scratch/plan"
if $only_plan || [ ! -s "$scratch/plan" ]; then exit 0; fi

printf 'RUNBOOK_SEED=%s\n' "$RUNBOOK_SEED"
step build build || finish

: >"$scratch/summary"
while read -r name seconds share tools <&3; do
  start=$(date +%s)
  run_part
  printf '%-8s %-26s %3s %% %5s s\n' "$result" "$name" "$share" $(($(date +%s) - start)) >>"$scratch/summary"
done 3<"$scratch/plan"

cat "$scratch/summary" >>"$scratch/report"
if [ -n "$excluded" ]; then printf 'left out by --except:%s\n' "$excluded" | fold -s -w 120 >>"$scratch/report"; fi
finish
