# shellcheck shell=sh
# Sourced by plan.sh and the linters: the files of the change under test, and the files that are not exempt from linting.

# Prints RUNBOOK_BASE, or by default the newest commit that is four hours older than HEAD. Prints nothing if this clone
# does not have that commit.
base_commit() {
  if [ -n "${RUNBOOK_BASE:-}" ]; then
    git rev-parse --verify --quiet "$RUNBOOK_BASE^{commit}" 2>/dev/null && return
    printf 'RUNBOOK_BASE: this clone has no commit %s; using the default\n' "$RUNBOOK_BASE" >&2
  fi
  head_time=$(git log -1 --format=%ct 2>/dev/null) || return 0
  git rev-list -1 --first-parent --min-age=$((head_time - 4 * 3600)) HEAD
}
base=$(base_commit)

describe_base() { if [ -n "$base" ]; then git log -1 --format='%h %s' "$base"; else echo 'no commit, so all files count as changed'; fi; }

# changed_files PATHSPEC…: the files that differ from the base, committed or not. Without a base, all files.
changed_files() {
  if [ -n "$base" ]; then
    git diff --name-only --no-renames "$base" -- "$@" || return
  else
    git ls-files -- "$@" || return
  fi
  git ls-files --others --exclude-standard -- "$@"
}

# only_existing, only_new: filter a list of paths. grep exits with 1 if no line is left.
only_existing() { while IFS= read -r file; do [ ! -f "$file" ] || printf '%s\n' "$file"; done; }
only_new() { grep -vxF -f tests/real/lint-exempt.txt || [ $? = 1 ]; }

# new_files PATHSPEC…
new_files() {
  all=$(git ls-files --cached --others --exclude-standard -- "$@") || return
  printf '%s\n' "$all" | only_existing | only_new
}

# Hashes the C++ code on stdin, without its #include lines and the empty lines that group them.
code_digest() { sed '/^#include/d; /^$/d' | sha256sum; }

# The changed C++ files, except those that only moved or differ only in #include lines.
edited_cpp_files() {
  candidates=$(changed_files '*.cc' '*.h') || return
  # The base lacks the added files.
  before=$(for file in ${base:+$candidates}; do git show "$base:$file" 2>/dev/null | code_digest; done)
  for file in $(printf '%s\n' "$candidates" | only_existing); do
    case $before in *"$(code_digest <"$file")"*) ;; *) printf '%s\n' "$file" ;; esac
  done
}
