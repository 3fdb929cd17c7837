# shellcheck shell=sh
# Sourced by run.sh: the order of the parts. It depends only on parts.txt, the change and the seed.
# A line of a plan is "REASON NAME SECONDS SHARE TOOL…". REASON is core, touched, rotating or named.

. tests/real/change.sh

# Prints the malformed lines of parts.txt, which would otherwise drop parts from a plan. Fails if there are none.
malformed_rows() {
  grep -HnvxE '|#.*|\[(core|lint|rotating|named)\]|[a-z][a-z0-9_]*( \| [1-9][0-9]*){2} \|[a-z0-9_ ]*\|[^|]*' tests/real/parts.txt
}

# rows SECTION: the rows of the sections of parts.txt that match this regular expression.
rows() {
  awk -v section="^.($1).\$" '/^\[/ { inside = $0 ~ section } inside && /^[a-z]/' tests/real/parts.txt | sed 's/ *| */|/g'
}

# shortened REASON: turns rows into the lines of a plan. A rotating part becomes touched if one of its paths has changed.
shortened() {
  while IFS='|' read -r name full short tools paths; do
    reason=$1
    # shellcheck disable=SC2086  # one word per path
    if [ "$1" = rotating ] && [ -n "$base" ] && [ -n "$(changed_files $paths)" ]; then reason=touched; fi
    echo "$reason $name $short $((100 * short / full)) $tools"
  done
}

plan() {
  rows core | shortened core
  rows lint | shortened core
  rows rotating | shuffle | shortened rotating | sort --stable --reverse -k 1,1
}

# named_plan PART…: fails if a part does not exist.
named_plan() {
  for wanted in "$@"; do
    if [ "$wanted" = core ]; then
      rows core | shortened core
    elif ! rows '.*' | awk -F '|' -v name="$wanted" -v share="${RUNBOOK_SHARE:-100}" \
      '$1 == name { print "named", name, $2, share, $4; found = 1 } END { exit !found }'; then
      printf 'There is no part "%s". The parts are listed in tests/real/parts.txt.\n' "$wanted" >&2
      return 1
    fi
  done
}

show_plan() {
  printf 'RUNBOOK_SEED=%s RUNBOOK_BASE=%s\n' "$RUNBOOK_SEED" "$base"
  plan | awk '{ printf "%-9s %-26s %3s %% %5s s\n", $1, $2, $4, $3 }'
}
