#!/bin/sh
# The stages of a release. README.md describes them.
#   sh engine/packages/release.sh package TAG DIRECTORY
#   sh engine/packages/release.sh verify TAG DIRECTORY [BASE_IMAGE]…
#   sh engine/packages/release.sh publish TAG DIRECTORY IMAGE DESTINATION
set -eu

here=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd)
build=$here/../../build/gcc
oldest_glibc=2.34

fail() {
  printf 'error: %s\n' "$*" >&2
  exit 1
}

usage() {
  sed -n 's/^#   /usage: /p' "$0" >&2
  exit 2
}

# Fails if a program in the directory needs a later glibc. A name such as GLIBC_ABI_DT_RELR sorts after all numbers.
check_glibc() {
  programs=$(find "$1" -type f -perm -u+x -exec sh -c 'readelf -h "$1" >/dev/null 2>&1' sh {} \; -print)
  [ -n "$programs" ] || fail 'readelf finds no program in the packages'
  while IFS= read -r program; do
    needed=$({ echo "$oldest_glibc" && readelf -V "$program" | sed -n 's/.*Name: GLIBC_\([^ ]*\).*/\1/p'; } | sort -V | tail -n 1)
    [ "$needed" = "$oldest_glibc" ] || fail "${program##*/} needs GLIBC_$needed, which glibc $oldest_glibc lacks. Build on Debian 12."
  done <<EOF
$programs
EOF
}

package() {
  [ -x "$build/runbook" ] || fail "build the program first: sh $here/build.sh"
  built=$("$build/runbook" version 2>/dev/null)
  [ "$built" = "runbook $version" ] || fail "the tag is $tag, but the program is $built"
  scratch=$(mktemp -d)
  trap 'rm -rf "$scratch"' EXIT
  cpack --config "$build/CPackConfig.cmake" -B "$scratch" >/dev/null
  check_glibc "$scratch/_CPack_Packages"
  mkdir "$directory"
  mv "$scratch"/*.deb "$scratch"/*.tar.gz "$directory"
  cd "$directory"
  sha256sum -- *.deb *.tar.gz >"$(dpkg --print-architecture).sha256"
}

enter_packages() {
  cd "$directory"
  sha256sum --check --quiet -- *.sha256
  architectures=$(basename -s .sha256 -- *.sha256)
  for architecture in $architectures; do
    grep -qF " runbook_${version}_$architecture.deb" "$architecture.sha256" ||
      fail "$directory does not contain version $version for $architecture"
  done
}

# smoke_test IMAGE INSTALL_COMMAND [OWNER]
smoke_test() {
  docker run --rm -i --network none -v "$PWD:/packages:ro" --entrypoint sh "$1" -ec "$2; sh -s $version ${3:-}" <"$here/smoke_test.sh"
}

# The image is saved only after every test has passed, so that `publish` cannot push an untested one.
verify() {
  enter_packages
  native=$(docker version --format '{{.Server.Arch}}')
  [ "$architectures" = "$native" ] || fail "Docker runs on $native, so $directory must contain only the packages for $native"
  # An image with attestations is itself a manifest list, which cannot become part of another.
  candidate=$(BUILDX_NO_DEFAULT_ATTESTATIONS=1 docker build -q -f "$here/Dockerfile" .)
  smoke_test "$candidate" 'git --version' 1000
  for base in "$@"; do
    smoke_test "$base" 'tar -xzf /packages/*.tar.gz -C /usr/local --strip-components=1'
  done
  docker tag "$candidate" "runbook-verified:$version-$native"
  docker save -o "$native.image" "runbook-verified:$version-$native"
}

# Pushes each architecture's image as IMAGE:VERSION-ARCHITECTURE, and their manifest list as IMAGE:VERSION.
push_images() {
  set --
  for architecture in $architectures; do
    [ -f "$architecture.image" ] || fail "the packages for $architecture have not passed the stage verify"
    docker load -q -i "$architecture.image"
    docker tag "runbook-verified:$version-$architecture" "$image-$architecture"
    set -- "$@" "$image-$architecture"
  done
  for member in "$@"; do docker push -q "$member"; done
  # Unlike `docker push`, these commands need an option for a loopback registry without TLS.
  case $image in
    127.0.0.1:*) insecure=true ;;
    *) insecure=false ;;
  esac
  docker manifest create --insecure=$insecure --amend "$image" "$@"
  docker manifest push --insecure=$insecure --purge "$image"
}

is_published() {
  case $1 in
    github:*) gh release view "$tag" --repo "${1#github:}" >/dev/null 2>&1 ;;
    /*) [ -e "$1/$tag" ] ;;
    *) fail "the destination must be github:OWNER/REPOSITORY or an absolute path, not $1" ;;
  esac
}

# The files come last, so a failed attempt can be repeated.
publish() {
  image=$1:$version
  enter_packages
  if is_published "$2"; then fail "$tag is already published"; fi
  push_images
  cat -- *.sha256 >SHA256SUMS
  case $2 in
    github:*) gh release create "$tag" --repo "${2#github:}" --verify-tag --notes "Container image: $image" ./*.deb ./*.tar.gz SHA256SUMS ;;
    *)
      mkdir -p "$2/$tag.partial"
      cp ./*.deb ./*.tar.gz SHA256SUMS "$2/$tag.partial"
      mv "$2/$tag.partial" "$2/$tag"
      ;;
  esac
}

[ $# -ge 3 ] || usage
stage=$1 tag=$2 version=${2#v} directory=$3
shift 3
case $stage:$# in
  package:0) package ;;
  verify:*) verify "$@" ;;
  publish:2) publish "$@" ;;
  *) usage ;;
esac
