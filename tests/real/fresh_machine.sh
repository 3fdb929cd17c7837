#!/bin/sh
# Clones HEAD into a minimal Debian system and runs the README's two commands there: as root on Debian 12, and as an
# ordinary user with sudo on Debian 13. Fails if a command fails, the compiler warns, or a test is flaky. Needs root.
#   sh tests/real/fresh_machine.sh [--keep DIRECTORY] [12|13]…     default: both
# --keep leaves each system in DIRECTORY/RELEASE, with its logs next to it. A system that is already there is reused:
# its checkout is updated to HEAD and built incrementally. debian_root.sh runs other commands in it.
set -eu

top=$(CDPATH='' cd -- "$(dirname -- "$0")/../.." && pwd)
origin=/srv/runbook.git

fail() {
  printf '!! FAILED: %s\n' "$*" >&2
  exit 1
}

# The commands in the first shell block of the README, without their comments.
readme_commands() {
  git -C "$top" show "$commit:README.md" |
    awk '$0 == "```sh" { inside = 1; next } inside && $0 == "```" { exit } inside { sub(/ +# .*/, ""); print }'
}

# Runs in the background, because the shell postpones its traps while a foreground command runs.
debian_root() {
  sh "$top/tests/real/debian_root.sh" "$@" </dev/null &
  child=$!
  status=0
  wait "$child" || status=$?
  child=
  return "$status"
}

as_root() { debian_root run "$root" "$@"; }
as_user() { as_root runuser --login "$user" --command "$1"; }
apt_install() { as_root env DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "$@" >/dev/null; }

copy_network_settings() {
  cp --remove-destination /etc/resolv.conf /etc/hosts "$root/etc"
  if [ -d /usr/local/share/ca-certificates ]; then cp -RL /usr/local/share/ca-certificates "$root/usr/local/share"; fi
  # debootstrap installs it for an HTTPS mirror.
  if [ -x "$root/usr/sbin/update-ca-certificates" ]; then as_root update-ca-certificates; fi
  echo 'cafile=/etc/ssl/certs/ca-certificates.crt' >"$root/etc/npmrc"
  if command -v npm >/dev/null; then
    registry=$(npm config get registry)
    printf 'registry=%s\n' "$registry" >>"$root/etc/npmrc"
  fi
}

prepare_system() {
  [ -d "$root" ] || debian_root create "$release" "$root"
  copy_network_settings
  as_root apt-get update -qq
  apt_install ca-certificates git
  if [ "$user" != root ] && [ ! -d "$root/home/$user" ]; then
    apt_install sudo
    printf '%s ALL=(ALL) NOPASSWD: ALL\n' "$user" >"$root/etc/sudoers.d/$user"
    as_root useradd --create-home --shell /bin/bash "$user"
  fi
}

check_out() {
  rm -rf "${root:?}$origin"
  git init -q --bare --initial-branch main "$root$origin"
  git -C "$root$origin" fetch -q --update-shallow "$top" "$commit:refs/heads/main"
  as_root chown -R "$user:" "$origin"
  as_user "test -d runbook || git clone -q file://$origin runbook"
  as_user "cd runbook && git fetch -q && git reset -q --hard $commit"
}

# Sets cpu_seconds to the CPU time of all finished child processes. In a subshell, `times` would print zeros.
read_cpu_time() {
  times >"$root.times"
  cpu_seconds=$(awk -F '[ms ]+' 'END { print int(($1 + $3) * 60 + $2 + $4) }' "$root.times")
  rm "$root.times"
}

duration() { printf '%d min %d s' $(($1 / 60)) $(($1 % 60)); }

# run_command NUMBER: runs this command of the README, and adds its result to the report.
run_command() {
  command=$(readme_commands | sed -n "$1p")
  log=$root.$1.log
  printf '\n== Debian %s, as %s: %s\n' "$release" "$user" "$command"
  rm -f "$root.pipe"
  mkfifo -m 622 "$root.pipe"  # an ordinary user must be able to open /dev/stderr
  tee "$log" <"$root.pipe" &
  read_cpu_time
  cpu_before=$cpu_seconds
  began=$(date +%s)
  problems=
  as_user "cd runbook && $command" >"$root.pipe" 2>&1 || problems=", exit code $?"
  seconds=$(($(date +%s) - began))
  wait
  rm "$root.pipe"
  read_cpu_time
  if grep -aE '^([^ ]+:[0-9]+|<command-line>|cc1|cc1plus|c\+\+|clang[^ ]*|mold|[^ ]*/ld): warning: ' "$log"; then
    problems="$problems, compiler warnings"
  fi
  if tail -n 1 "$log" | grep -aq flaky; then problems="$problems, flaky tests"; fi
  result=passed
  if [ -n "$problems" ]; then result='!! FAILED' has_failed=1; fi
  report="$report
$result: Debian $release ($age), $command: $(duration "$seconds"), CPU $(duration $((cpu_seconds - cpu_before)))$problems"
}

clean_up() {
  if [ -n "$child" ] && kill -KILL "$child"; then wait; fi
  if [ -z "$keep" ]; then rm -rf --one-file-system "$work"; fi
  printf '%s\n' "$report"
  [ -n "$is_complete" ] || echo '!! FAILED: the set-up failed, or the script was interrupted'
}

usage='usage: fresh_machine.sh [--keep DIRECTORY] [12|13]…'
keep=
if [ "${1:-}" = --keep ]; then
  [ -n "${2:-}" ] || fail "$usage"
  keep=$(realpath -m -- "$2")
  shift 2
fi
[ $# -gt 0 ] || set -- 12 13
for release in "$@"; do
  [ "$release" = 12 ] || [ "$release" = 13 ] || fail "$usage"
done
[ "$(id -u)" = 0 ] || fail 'fresh_machine.sh needs root'
commit=$(git -C "$top" rev-parse HEAD)
[ "$(readme_commands | wc -l)" = 2 ] || fail 'expected two commands in the first shell block of README.md'

# /tmp is often too small, or mounted with nodev and nosuid.
work=${keep:-$(mktemp -d /var/tmp/runbook-fresh.XXXXXX)}
child=
report=
is_complete=
has_failed=
trap clean_up EXIT
trap 'exit 143' INT TERM HUP
umask 022
mkdir -p "$work"

for release in "$@"; do
  root=$work/$release
  if [ "$release" = 12 ]; then user=root; else user=tester; fi
  if [ -d "$root" ]; then age=reused; else age=fresh; fi
  printf '\n== Debian %s (%s) in %s, commit %s\n' "$release" "$age" "$root" "$commit"
  prepare_system
  check_out
  run_command 1
  run_command 2
done
is_complete=1
[ -z "$has_failed" ]
