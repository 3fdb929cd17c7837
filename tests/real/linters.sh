#!/bin/sh
# Runs the linters that need a build: sh tests/real/linters.sh
# The C++ checks are slow, so they cover only the change (change.sh).
set -eu

top=$(CDPATH='' cd -- "$(dirname -- "$0")/../.." && pwd)
cache=${RUNBOOK_REAL_CACHE:-${HOME:?}/.cache/runbook-real}
cd "$top"
. tests/real/change.sh

# The files of this commit are exempt from clang-tidy and the type check.
before_checks=b798ade3c

check_cpp() {
  files=$(edited_cpp_files) || return
  [ -n "$files" ] || return 0
  new=$(new_files "$before_checks" '*.cc' '*.h') || return
  cmake -S . -B build/separate -G Ninja -DRUNBOOK_WERROR=ON >/dev/null || return
  # shellcheck disable=SC2046,SC2086  # one word per file
  node tests/real/compile_alone.mjs build/separate "$cache/compiled" $files &&
    node tests/real/clang_tidy.mjs build/separate "$cache/tidy" $(printf '%s\n' "$files" "$new" | sort | uniq -d)
}

# check_lua PATHSPEC…
# The workspace has the directories of the new files, and the definitions of `runbook meta`. The whole tree takes minutes.
check_lua() {
  files=$(new_files "$before_checks" "$@") || return
  # With an excluding pathspec, git 2.39 lists nothing below a long common prefix.
  files=$(printf '%s\n' "$files" | sed '\|/examples/|d; /_test\.lua$/d')
  [ -n "$files" ] || return 0
  workspace=$top/build/lua-types
  report=$workspace/report.json
  rm -rf "$workspace"
  build/runbook meta --write "$workspace/build/meta" >/dev/null
  cp .luarc.json "$workspace"
  for file in $files; do cp --parents "${file%/*}"/*.lua "$workspace"; done
  # Its exit status also counts findings in old files, so the report decides.
  "$cache/bin/lua-language-server" --check "$workspace" --checklevel=Warning --check_format=json \
    --check_out_path="$report" --logpath="$workspace/build/log" >/dev/null || :
  # shellcheck disable=SC2016,SC2086  # JavaScript; one word per file
  node -e '
    const [report, ...files] = process.argv.slice(1);
    for (const [uri, findings] of Object.entries(JSON.parse(require("fs").readFileSync(report)))) {
      const file = files.find((name) => uri.endsWith("/" + name));
      for (const { range, message, code } of file ? findings : []) {
        console.log(`${file}:${range.start.line + 1}: ${message} [${code}]`);
        process.exitCode = 1;
      }
    }' "$report" $files
}

status=0
fail() {
  printf '!! FAILED: %s\n' "$1"
  status=1
}

check_lua 'modules/*.lua' 'stdlib/*.lua' 'engine/*.lua' || fail 'Lua types'
# One workspace for each project, because their libraries share names.
for libraries in recipes/*/lib; do check_lua "$libraries/*.lua" || fail "Lua types of $libraries"; done
node tests/docs/editor_types.mjs || fail 'Lua types of the definitions and the manual'
check_cpp || fail 'C++ checks'
exit "$status"
