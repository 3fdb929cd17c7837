# shellcheck shell=sh disable=SC2154  # setup.sh sets top and cache
# Sourced by setup.sh: Debian's arm64 libraries and kernel, and QEMU. Nothing is installed, and dpkg gets no architecture.

# unpack_with_dependencies DIRECTORY PACKAGE_OR_APT_OPTION…
unpack_with_dependencies() (
  root=$1
  shift
  mkdir -p "$root/packages/partial"
  apt-get install -qq --download-only --no-install-recommends -o Debug::NoLocking=1 -o "Dir::Cache::archives=$root/packages" "$@" >&2 ||
    lack arm64_machine 'apt-get cannot download its packages'
  find "$root/packages" -name '*.deb' | while read -r package; do dpkg-deb -x "$package" "$root"; done
  rm -r "$root/packages"
)

arm64_libraries() { sed -n '/^\[build\]/,/^$/s/^\(z\?lib[^ ]*\|nlohmann[^ ]*\).*/\1/p' "$top/debian-packages.txt" | grep -v catch2; }

have_arm64_machine() { arm64_libraries | cmp -s - "$cache/debian/arm64_machine/complete"; }
fetch_arm64_machine() {
  unpack arm64_machine qemu-user-static busybox-static
  mkdir -p "$there/apt/lists/partial"
  : >"$there/apt/status"
  set -- -o APT::Architecture=arm64 -o APT::Architectures=arm64 -o "Dir::State::lists=$there/apt/lists" \
    -o "Dir::State::status=$there/apt/status" -o "Dir::Cache=$there/apt"
  apt-get update -qq "$@" >&2 || lack arm64_machine 'apt-get cannot read the list of arm64 packages'
  # shellcheck disable=SC2046  # one word per package
  unpack_with_dependencies "$there/sysroot" "$@" libstdc++-12-dev catch2 $(arm64_libraries)
  find "$there/sysroot" -lname '/*' | while read -r link; do ln -sfnr "$there/sysroot$(readlink "$link")" "$link"; done
  unpack_with_dependencies "$there/guest" "$@" busybox-static dash libcurl4
  kernel=$(apt-cache depends "$@" linux-image-cloud-arm64 | awk '$1 == "Depends:" { print $2 }')
  (cd "$there/apt" && apt-get download "$@" "$kernel" >&2 && dpkg-deb -x ./*.deb ../kernel) || lack arm64_machine 'apt-get cannot download the kernel'
  unpack_with_dependencies "$there" --reinstall qemu-system-arm
  rm -r "$there/apt"
  arm64_libraries >"$there/complete"
}
