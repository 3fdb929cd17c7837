# shellcheck shell=sh
# Sourced by plan.sh and the linters: the files of the change under test, and the files that are newer than a check.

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

# Filters a list of paths.
only_existing() { while IFS= read -r file; do [ ! -f "$file" ] || printf '%s\n' "$file"; done; }

# old_files COMMIT: the files of that commit, under their present names. It follows each rename, because one comparison with
# COMMIT would take a moved file for a new one once half of it has been edited.
old_files() {
  if ! git merge-base --is-ancestor "$1" HEAD 2>/dev/null; then
    printf 'The linters need the Git history since commit %s to tell which files are new. In a shallow clone, run: git fetch --unshallow\n' "$1" >&2
    return 1
  fi
  history=$(git ls-tree -r --name-only "$1" &&
    git log --topo-order --reverse --format= --name-status -M -l0 --diff-filter=R "$1..HEAD" &&
    git diff --name-status -M -l0 --diff-filter=R HEAD) || return
  printf '%s\n' "$history" | awk -F '\t' '
    NF == 1 { old[$1] }
    NF == 3 && $2 in old { delete old[$2]; old[$3] }
    END { for (path in old) print path }'
}

# new_files COMMIT PATHSPEC…: the files that were added after that commit, committed or not.
new_files() {
  old=$(old_files "$1") || return
  shift
  all=$(git ls-files --cached --others --exclude-standard -- "$@") || return
  printf '%s\n' "$old" // "$all" | awk '$0 == "//" { listing = 1; next } !listing { old[$0] } !($0 in old)' | only_existing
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
