#!/bin/sh
# Runs clang-tidy on new C++ files, and the type checks of lua-language-server on new Lua libraries.
#   sh tests/real/linters.sh
# A file is new if it was added after BASE, the last commit before these checks; a moved file is not.
# luacheck runs on all Lua files in tests/run.sh.
set -eu

BASE=b798ade3
top=$(CDPATH='' cd -- "$(dirname -- "$0")/../.." && pwd)
cache=${RUNBOOK_REAL_CACHE:-${HOME:?}/.cache/runbook-real}
cd "$top"

if ! git cat-file -e "$BASE^{commit}" 2>/dev/null; then
  printf 'linters: commit %s is needed to tell which files are new. In a shallow clone: git fetch --unshallow\n' "$BASE" >&2
  exit 1
fi

# new_files PATHSPEC…
new_files() { git diff --name-only --find-renames --diff-filter=A -l0 "$BASE" -- "$@"; }

check_cpp() {
  cmake -S . -B build/clang -G Ninja -DCMAKE_CXX_COMPILER=clang++-14 -DCMAKE_C_COMPILER=clang-14 >/dev/null
  # shellcheck disable=SC2046  # one word per file
  node tests/real/clang_tidy.mjs build/clang "$cache/tidy" $(new_files '*.cc' '*.h')
}

# The workspace has the directories of the new files, and the definitions of `runbook meta`. The whole tree takes minutes.
check_lua() {
  files=$(new_files 'modules/*.lua' 'stdlib/*.lua' 'engine/*.lua' 'recipes/*/lib/*.lua' ':!*/examples/*' ':!*_test.lua')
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
check_lua || status=1
check_cpp || status=1
exit "$status"
