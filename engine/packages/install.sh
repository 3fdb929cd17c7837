#!/bin/sh
# Builds runbook from this checkout and installs it in PREFIX (default: /usr/local for root, ~/.local for other users).
# Installs the build dependencies with apt (examples/setup.sh). Options are passed to cmake.
#   sh engine/packages/install.sh [PREFIX [OPTION]…]
set -eu

top=$(CDPATH='' cd -- "$(dirname -- "$0")/../.." && pwd)
if [ "$(id -u)" = 0 ]; then place=/usr/local; else place=${HOME:?}/.local; fi
place=${1:-$place}
[ $# = 0 ] || shift
sh "$top/examples/setup.sh" build
sh "$top/examples/configure.sh" "$top/build" "$@" >/dev/null
cmake --build "$top/build" --target runbook
cmake --install "$top/build" --strip --prefix "$place" >/dev/null
"$place/bin/runbook" version
case :$PATH: in
  *":$place/bin:"*) ;;
  *) printf 'add it to your PATH: export PATH="%s/bin:$PATH"\n' "$place" ;;
esac
