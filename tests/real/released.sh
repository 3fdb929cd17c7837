# shellcheck shell=sh disable=SC2154  # setup.sh defines top and cache
# The tool "released" of setup.sh: the program and recipes of the last release, built from history into CACHE/released/COMMIT.
# RUNBOOK_RELEASED selects another commit. tests/support/released.mjs reads the next line.
last_release=c58099b8
released_commit=${RUNBOOK_RELEASED:-$last_release}

have_released() { [ -f "$cache/released/$released_commit/complete" ]; }

# The program is not optimized, which shortens the build.
fetch_released() {
  there=$cache/released/$released_commit
  git -C "$top" cat-file -e "$released_commit^{commit}" 2>/dev/null || lack released "this clone lacks commit $released_commit"
  rm -rf "$there"
  mkdir -p "$there/source"
  git -C "$top" archive "$released_commit" | tar -x -C "$there/source"
  {
    cmake -S "$there/source" -B "$there/build" -G Ninja -DRUNBOOK_UNITY=ON -DRUNBOOK_WERROR=OFF \
      -DCMAKE_CXX_FLAGS_RELWITHDEBINFO='-O0 -DNDEBUG' &&
      cmake --build "$there/build" --target runbook && strip -o "$there/runbook" "$there/build/runbook"
  } >&2 || lack released 'the build failed'
  mv "$there/source/recipes" "$there"
  rm -r "$there/source" "$there/build"
  : >"$there/complete"
}
