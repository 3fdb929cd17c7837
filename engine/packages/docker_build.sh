#!/bin/sh
# Builds the tarball and the .deb in build/packages, and the image `runbook`, on any system that has Docker.
# It mounts nothing and needs no BuildKit, so that SELinux, file owners and remote daemons make no difference.
set -eu

[ $# = 0 ] || { printf 'usage: sh %s\n' "$0" >&2; exit 2; }
CDPATH='' cd -- "$(dirname -- "$0")/../.."
container=$(docker create --interactive --workdir /usr/src debian:12 sh -ec '
  tar -x --no-same-owner
  sh engine/packages/build.sh
  cpack --config build/gcc/CPackConfig.cmake -B /packages
  rm -r /packages/_CPack_Packages')
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"; docker rm --force "$container" >/dev/null' EXIT
trap 'exit 143' INT TERM HUP

# COPYFILE_DISABLE omits the metadata files of macOS.
COPYFILE_DISABLE=1 tar -cf "$scratch/source.tar" --no-xattrs --exclude .runbook --exclude node_modules \
  .github CMakeLists.txt LICENSE README.md debian-packages.txt docs engine examples modules recipes stdlib tests
# The container's first process ignores Ctrl-C, but `wait` does not.
docker start --interactive "$container" <"$scratch/source.tar" &
wait $!

docker cp "$container:/packages" "$scratch/packages"
mkdir -p build/packages
cp "$scratch"/packages/* build/packages
docker build -t runbook -f engine/packages/Dockerfile "$scratch/packages"
printf 'Built the image "runbook", and these Linux packages in %s/build/packages:\n' "$PWD"
ls "$scratch/packages"
