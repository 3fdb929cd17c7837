#!/bin/sh
# Packages the runbook that was built in this checkout, builds a container image from it, and pushes the image.
# Options are passed to docker build.
#   sh engine/packages/image.sh IMAGE [OPTION]…
set -eu

[ $# -ge 1 ] || { printf 'usage: sh %s IMAGE [OPTION]…\n' "$0" >&2; exit 2; }
image=$1
shift
top=$(CDPATH='' cd -- "$(dirname -- "$0")/../.." && pwd)
[ -f "$top/build/CPackConfig.cmake" ] || { echo "build runbook first: sh $top/engine/packages/install.sh" >&2; exit 1; }
packages=$(mktemp -d)
trap 'rm -rf "$packages"' EXIT
trap 'exit 143' INT TERM HUP

sh "$top/examples/setup.sh" packages
cpack --config "$top/build/CPackConfig.cmake" -G DEB -B "$packages"
rm -r "$packages/_CPack_Packages"
# A package needs at least the Debian release that it was built on.
case $(cat /etc/debian_version) in
  12* | bookworm*) release=12 ;;
  *) release=13 ;;
esac
docker build -t "$image" -f "$top/engine/packages/Dockerfile" --build-arg "DEBIAN_RELEASE=$release" "$@" "$packages"
docker push "$image"
