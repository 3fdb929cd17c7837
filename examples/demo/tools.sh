#!/bin/sh
# Finds and installs the tools that the demos need: anvil, node, and hardhat (the packages of coophive/package.json).
#   sh tools.sh link TOOL SCRATCH   links the tool into a demo's scratch directory; exits with 1 if it is missing
#   sh tools.sh install TOOL        downloads anvil or hardhat into the user's cache, unless it is already there
set -eu

here=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd)
cache=${XDG_CACHE_HOME:-${HOME:-/nonexistent}/.cache}/runbook
anvil_version=$(sed -n 's/.*"@foundry-rs\/anvil": *"\([0-9.]*\)".*/\1/p' "$here/../package.json")
anvil_cache=$cache/anvil-$anvil_version
hardhat_cache=$cache/hardhat-$(cksum <"$here/coophive/package-lock.json" | cut -d ' ' -f 1)

# Prefers the pinned version. A candidate must start in the demo's empty environment, which the shim of a version
# manager may not.
link_anvil() {
  for program in "$here"/../node_modules/@foundry-rs/anvil-*/bin/anvil \
    "$anvil_cache"/node_modules/@foundry-rs/anvil-*/bin/anvil "$(command -v anvil)"; do
    if [ -x "$program" ] && env -i PATH="$PATH" HOME="$1/home" "$program" --version >/dev/null 2>&1; then
      ln -s "$program" "$1/bin/anvil"
      return
    fi
  done
  exit 1
}

# Links the real executable, because a version manager's shim needs the user's HOME.
link_node() {
  program=$(node -p 'parseInt(process.versions.node) >= 18 ? process.execPath : process.exit(1)' 2>/dev/null) || exit 1
  ln -s "$program" "$1/bin/node"
}

link_hardhat() {
  [ -d "$hardhat_cache/node_modules" ] || exit 1
  ln -s "$hardhat_cache/node_modules" "$1/node_modules"
}

# download DESCRIPTION DIRECTORY FUNCTION: FUNCTION fills a temporary directory, which is renamed when it is complete.
download() {
  [ ! -d "$2/node_modules" ] || return 0
  printf 'Downloading %s with npm into %s\n' "$1" "$2" >&2
  mkdir -p "$cache"
  partial=$(mktemp -d "$2.partial-XXXXXX")
  trap 'rm -rf "$partial"' EXIT
  trap 'exit 130' INT TERM HUP
  cd "$partial"
  "$3" >&2
  # A concurrent download may have finished first.
  [ -d "$2/node_modules" ] || mv -T "$partial" "$2"
}

# Installs the platform's package by name: npm silently omits it as an optional dependency on Node.js 18.
fetch_anvil() {
  case $(uname -m) in
    x86_64) package=@foundry-rs/anvil-linux-amd64 ;;
    aarch64) package=@foundry-rs/anvil-linux-arm64 ;;
    *) echo "npm has no anvil for $(uname -m). Build it from source and put it on PATH." && exit 1 ;;
  esac
  echo '{ "private": true }' >package.json
  npm install --no-audit --no-fund --ignore-scripts --loglevel=error "$package@$anvil_version"
  chmod +x "node_modules/$package/bin/anvil"
  "node_modules/$package/bin/anvil" --version >/dev/null
}

fetch_hardhat() {
  cp "$here/coophive/package.json" "$here/coophive/package-lock.json" .
  npm ci --no-audit --no-fund --ignore-scripts --loglevel=error
}

case "${1:-} ${2:-}" in
  'link anvil' | 'link node' | 'link hardhat') "link_$2" "$3" ;;
  'install anvil') download "anvil $anvil_version" "$anvil_cache" fetch_anvil ;;
  'install hardhat') download 'Hardhat and the Solidity compiler' "$hardhat_cache" fetch_hardhat ;;
  *) echo 'usage: tools.sh link anvil|node|hardhat SCRATCH, or tools.sh install anvil|hardhat' >&2 && exit 2 ;;
esac
