# shellcheck shell=sh
# Sourced by run.sh: selects parts from parts.txt. A plan has one line for each part: "NAME SECONDS SHARE TOOL…".

. tests/real/change.sh

# A change to one of these files can affect any part.
shared_files='CMakeLists.txt tests/support tests/real/conda-packages.txt tests/real/part.sh tests/real/parts.sh
tests/real/released.sh tests/real/sanitizers.sh tests/real/server.sh tests/real/setup.sh tests/real/tool_sets.sh'

# Prints the malformed lines of parts.txt, which would otherwise drop parts from a plan. Fails if there are none.
malformed_rows() {
  grep -HnvxE '|#.*|\[(ci|campaign|named)\]|[a-z][a-z0-9_]*( \| [1-9][0-9]*){2} \|[a-z0-9_ ]*\|[^|]*' tests/real/parts.txt
}

# rows SECTION: the rows of the sections of parts.txt that match this regular expression.
rows() {
  awk -v section="^.($1).\$" '/^\[/ { inside = $0 ~ section } inside && /^[a-z]/' tests/real/parts.txt | sed 's/ *| */|/g'
}

# row_of PART: fails if there is no such part.
row_of() { rows '.*' | awk -F '|' -v name="$1" '$1 == name { print; found = 1 } END { exit !found }'; }

# Keeps the rows of the parts that the change touches.
only_changed() {
  while IFS= read -r row; do
    # shellcheck disable=SC2086  # one word per path
    if [ -z "$base" ] || [ -n "$(changed_files $shared_files ${row##*|})" ]; then printf '%s\n' "$row"; fi
  done
}

# as_plan SHARE: turns rows into a plan. If SHARE is empty, each part gets its scheduled share.
as_plan() { awk -F '|' -v share="$1" '{ print $1, (share ? ($2 * share > $3 * 100 ? $2 : $3) " " share : $3 " " int(100 * $3 / $2)), $4 }'; }

# without NAMES: removes these parts from a plan.
without() { awk -v names=" $1 " '!index(names, " " $1 " ")'; }

# only_shard NUMBER COUNT: cuts a plan into pieces of similar duration. Neighbours stay together, because they share tools.
only_shard() {
  awk -v number="$1" -v count="$2" '
    { line[NR] = $0; middle[NR] = total + $2 / 2; total += $2 }
    END { for (i = 1; i <= NR; i++) if (int(middle[i] * count / total) + 1 == number) print line[i] }'
}

show_plan() {
  awk '{ printf "%-26s %3s %% %5s s\n", $1, $3, $2; total += $2 }
    END { printf "parts: %d, estimated minutes without installation: %d\n", NR, (total + 59) / 60 }'
}
