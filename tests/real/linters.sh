#!/bin/sh
# Runs clang-tidy on new C++ files, and the type checks of lua-language-server on new Lua libraries.
#   sh tests/real/linters.sh
# A file is new unless lint-exempt.txt lists it. With RUNBOOK_LINT_BASE=COMMIT, only files that differ from that commit
# are checked. clang_tidy.mjs also skips files that have not changed since they passed on this machine.
# luacheck runs on all Lua files in tests/run.sh.
set -eu

top=$(CDPATH='' cd -- "$(dirname -- "$0")/../.." && pwd)
cache=${RUNBOOK_REAL_CACHE:-${HOME:?}/.cache/runbook-real}
cd "$top"

# new_files PATHSPEC…
new_files() {
  if [ -n "${RUNBOOK_LINT_BASE:-}" ]; then
    tracked=$(git diff --name-only --diff-filter=d "$RUNBOOK_LINT_BASE" -- "$@") || return
  else
    tracked=$(git ls-files -- "$@") || return
  fi
  untracked=$(git ls-files --others --exclude-standard -- "$@") || return
  # grep exits with 1 if no file is left.
  printf '%s\n' "$tracked" "$untracked" | grep -vxF -e '' -f tests/real/lint-exempt.txt || [ $? = 1 ]
}

check_cpp() {
  files=$(new_files '*.cc' '*.h') || return
  [ -n "$files" ] || return 0
  cmake -S . -B build/clang -G Ninja -DCMAKE_CXX_COMPILER=clang++-14 -DCMAKE_C_COMPILER=clang-14 >/dev/null || return
  # shellcheck disable=SC2046  # one word per file
  node tests/real/clang_tidy.mjs build/clang "$cache/tidy" $files
}

# check_lua PATHSPEC…
# The workspace has the directories of the new files, and the definitions of `runbook meta`. The whole tree takes minutes.
check_lua() {
  files=$(new_files "$@" ':!*/examples/*' ':!*_test.lua') || return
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
  # shellcheck disable=SC2086  # one word per file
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
check_lua 'modules/*.lua' 'stdlib/*.lua' 'engine/*.lua' || status=1
# One workspace for each project, because their libraries share names.
for libraries in recipes/*/lib; do check_lua "$libraries/*.lua" || status=1; done
check_cpp || status=1
exit "$status"
