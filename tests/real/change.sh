# shellcheck shell=sh
# Sourced by plan.sh and linters.sh: the files of the change under test.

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

# changed_files PATHSPEC…: the files that differ from the base, committed or not. Without a base, all files.
changed_files() {
  if [ -n "$base" ]; then
    git diff --name-only --no-renames "$base" -- "$@" || return
  else
    git ls-files -- "$@" || return
  fi
  git ls-files --others --exclude-standard -- "$@"
}
