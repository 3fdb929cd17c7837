#!/bin/sh
# Runs the static checks that need no build: sh tests/lint/run.sh
# shellcheck disable=SC2329  # step calls the functions
set -u

top=$(CDPATH='' cd -- "$(dirname -- "$0")/../.." && pwd)
cache=${RUNBOOK_REAL_CACHE:-${HOME:?}/.cache/runbook-real}
cd "$top" || exit 1
. tests/support/suite.sh
. tests/real/change.sh

# The scripts of this commit are exempt from ShellCheck and ESLint, except for the following ones.
before_checks=7f83dd3a1
checked_old_scripts='.ci/run tests/real/clang_tidy.mjs tests/real/linters.sh tests/real/part.sh tests/real/plan.sh
tests/real/run.sh tests/run.sh tests/support/project.mjs tests/support/suite.sh tests/support/traps.mjs'

# new_scripts EXTENSIONS INTERPRETERS: the new files whose name or first line matches these regular expressions.
new_scripts() {
  files=$(new_files "$before_checks" .) || return
  # shellcheck disable=SC2016,SC2086  # an awk program; one word per file
  printf '%s\n' "$files" $checked_old_scripts | LC_ALL=C xargs -r -d '\n' awk -v name="[.]($1)\$" -v line="^#!.*[/ ]($2)( |\$)" \
    'FNR == 1 && (FILENAME ~ name || $0 ~ line) { print FILENAME }'
}

check_luacheck() { luacheck -q --no-color engine/check stdlib modules recipes examples tests; }

# Other versions format differently.
check_clang_format() {
  sh examples/setup.sh format &&
    find engine modules stdlib tests examples/demo/chainlink \( -name '*.cc' -o -name '*.h' \) \
      -exec clang-format-14 --dry-run -Werror {} +
}

check_shellcheck() {
  sh tests/real/setup.sh shellcheck && files=$(new_scripts sh 'sh|bash') || return
  printf '%s' "$files" | xargs -r -d '\n' "$cache/bin/shellcheck" --external-sources
}

check_eslint() {
  sh tests/real/setup.sh eslint && files=$(new_scripts 'js|cjs|mjs' node) || return
  printf '%s' "$files" | NODE_PATH=$cache/eslint/node_modules xargs -r -d '\n' \
    "$cache/eslint/node_modules/.bin/eslint" --config tests/real/eslint/config.cjs --max-warnings 0
}

check_actionlint() { sh tests/real/setup.sh actionlint shellcheck && "$cache/bin/actionlint" -shellcheck "$cache/bin/shellcheck"; }

step 'set up' sh examples/setup.sh build node || finish
for check in luacheck clang_format shellcheck eslint actionlint; do
  step "$check" "check_$check" && passed=$((passed + 1))
done
finish
