#!/bin/sh
# Creates a minimal Debian system in a directory, and runs commands in it. Needs root and a Debian host.
#   sh tests/real/debian_root.sh create 12|13 DIRECTORY     uses the host's apt mirror; DIRECTORY must not exist
#   sh tests/real/debian_root.sh run DIRECTORY COMMAND…     as root, with a clean environment and the host's network
# Mounts and processes are confined to namespaces that end with this script. No directory of the host is mounted in
# the system, so removing DIRECTORY cannot remove anything else.
set -eu

fail() {
  printf 'debian_root: %s\n' "$*" >&2
  exit 1
}

# Replaces this process, so that the command and all its descendants are killed when the caller exits.
exec_in_namespaces() {
  exec setpriv --pdeathsig KILL unshare --mount --propagation private --pid --fork --kill-child --mount-proc "$@"
}

apt_mirror() {
  # shellcheck disable=SC2016  # apt expands it
  apt-get indextargets --format '$(REPO_URI)' 'Created-By: Packages' 'Label: Debian' | head -n 1
}

create() {
  case $1 in
    12) codename=bookworm ;;
    13) codename=trixie ;;
    *) fail "unsupported Debian release: $1" ;;
  esac
  [ ! -e "$2" ] || fail "$2 already exists"
  sh "$(dirname -- "$0")/../../examples/setup.sh" debootstrap
  [ -n "$(apt_mirror)" ] || apt-get update -qq
  mirror=$(apt_mirror)
  [ -n "$mirror" ] || fail 'apt has no Debian mirror'
  rm -rf --one-file-system "$2.partial"
  mkdir -p "$2.partial"
  # shellcheck disable=SC2016  # the inner shell expands them
  exec_in_namespaces sh -ec 'debootstrap --variant=minbase "$1" "$2.partial" "$3" >&2; mv -T "$2.partial" "$2"' \
    sh "$codename" "$2" "$mirror"
}

mount_devices() {
  mount -t tmpfs -o mode=755 tmpfs dev
  cp -a /dev/null /dev/zero /dev/full /dev/random /dev/urandom /dev/tty /dev/fd /dev/stdin /dev/stdout /dev/stderr dev
  mkdir dev/pts dev/shm
  mount -t devpts -o newinstance,gid=5,mode=620,ptmxmode=666 devpts dev/pts
  ln -s pts/ptmx dev/ptmx
  mount -t tmpfs tmpfs dev/shm
}

# Uses pivot_root, because a process in a chroot cannot create the user namespaces that some tests need.
enter() {
  [ $$ = 1 ] || fail '"enter" is internal; use "run"'
  root=$(realpath -e -- "$1")
  shift
  mount --bind "$root" "$root"
  cd "$root"
  mount -t proc proc proc
  mount -t sysfs -o ro sysfs sys
  mount_devices
  pivot_root . .
  umount --lazy .
  cd /
  # The shell remains process 1, which must reap orphaned processes. A background job starts with SIGINT ignored.
  exec env -i --default-signal HOME=/root PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin \
    sh -c '"$@"; exit' sh "$@"
}

usage='usage: debian_root.sh create 12|13 DIRECTORY, or debian_root.sh run DIRECTORY COMMAND…'
[ $# -ge 3 ] || fail "$usage"
[ "$(id -u)" = 0 ] || fail 'this script needs root'
umask 022
action=$1
shift
case $action in
  create) create "$@" ;;
  run) exec_in_namespaces sh "$0" enter "$@" ;;
  enter) enter "$@" ;;
  *) fail "$usage" ;;
esac
