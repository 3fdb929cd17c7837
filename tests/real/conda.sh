# Sourced by setup.sh: installs the tools of conda-packages.txt with micromamba.

conda_list=$top/tests/real/conda-packages.txt

# conda_row TOOL: its line of the list; fails if it has none.
conda_row() { grep "^$1 | " "$conda_list"; }

have_conda_tool() { [ "$(cat "$cache/conda/$1/complete" 2>/dev/null)" = "$(conda_row "$1")" ]; }

fetch_conda_tool() {
  command -v micromamba >/dev/null 2>&1 ||
    lack "$1" 'it comes from conda-forge, and micromamba is not on PATH. Install it: https://mamba.readthedocs.io/en/latest/installation/micromamba-installation.html'
  prefix=$cache/conda/$1
  packages=$(conda_row "$1" | cut -d '|' -f 2)
  rm -rf "$prefix"
  # shellcheck disable=SC2086  # one word per package
  micromamba create --yes --quiet --prefix "$prefix" --override-channels --channel conda-forge $packages >&2 ||
    lack "$1" "micromamba could not install$packages"
  for program in $(conda_row "$1" | cut -d '|' -f 3); do
    [ -x "$prefix/bin/${program%=*}" ] || lack "$1" "its package has no program ${program%=*}"
    ln -sf "../conda/$1/bin/${program%=*}" "$cache/bin/${program#*=}"
  done
  conda_row "$1" >"$prefix/complete"
}
