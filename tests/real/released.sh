# shellcheck shell=sh disable=SC2154  # setup.sh defines top and cache
# The tools "released", "last_release" and "older_release" of setup.sh: released programs and their recipes, built from history
# into CACHE/released/COMMIT. RUNBOOK_RELEASED replaces all commits. tests/support/released.mjs reads the defaults from this file.
# The newest release comes first.
recent_releases='c58099b8'
# The first release with a shared store. Its schedules and images stay in use after an upgrade.
older_release=7fbe7c6

have_released() {
  for commit in ${RUNBOOK_RELEASED:-$recent_releases}; do have_release "$commit" || return; done
}
fetch_released() {
  for commit in ${RUNBOOK_RELEASED:-$recent_releases}; do have_release "$commit" || build_release "$commit"; done
}

have_last_release() { have_release "${RUNBOOK_RELEASED:-${recent_releases%% *}}"; }
fetch_last_release() { build_release "${RUNBOOK_RELEASED:-${recent_releases%% *}}"; }

have_older_release() { have_release "${RUNBOOK_RELEASED:-$older_release}"; }
fetch_older_release() { build_release "${RUNBOOK_RELEASED:-$older_release}"; }

have_release() { [ -f "$cache/released/$1/complete" ]; }

# build_release COMMIT: the program is not optimized, which shortens the build.
build_release() {
  there=$cache/released/$1
  git -C "$top" cat-file -e "$1^{commit}" 2>/dev/null || lack released "this clone lacks commit $1"
  rm -rf "$there"
  mkdir -p "$there/source"
  git -C "$top" archive "$1" | tar -x -C "$there/source"
  {
    cmake -S "$there/source" -B "$there/build" -G Ninja -DRUNBOOK_UNITY=ON -DRUNBOOK_WERROR=OFF \
      -DCMAKE_CXX_FLAGS_RELWITHDEBINFO='-O0 -DNDEBUG' &&
      cmake --build "$there/build" --target runbook && strip -o "$there/runbook" "$there/build/runbook"
  } >&2 || lack released 'the build failed'
  mv "$there/source/recipes" "$there"
  rm -r "$there/source" "$there/build"
  : >"$there/complete"
}
