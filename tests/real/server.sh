# shellcheck shell=sh
# Sourced by the scripts that run one server for tests: nomad_agent.sh, ssh_server.sh and the like, with FOLDER. Each
# writes into FOLDER alone, its server's words into FOLDER/log, makes FOLDER/ready when the server answers, and runs until
# it is told to end (INT, TERM); then what it started has ended too.

[ $# = 1 ] || { printf 'usage: sh %s FOLDER\n' "$0" >&2; exit 2; }
mkdir -p "$1"
folder=$(CDPATH='' cd -- "$1" && pwd)
# shellcheck disable=SC2034  # used by the scripts
cache=${RUNBOOK_REAL_CACHE:-${HOME:?}/.cache/runbook-real}
cd "$folder" || exit
umask 077
rm -f ready

server=
signal=TERM
stop() { kill "-$signal" "$server"; }
finish() {
  [ -z "$server" ] || { stop 2>/dev/null && wait "$server"; } || :
  rm -f ready
}
trap finish EXIT
trap 'exit 143' INT TERM HUP

# serve COMMAND…: in the background; the kernel sends it $signal if this script is killed.
serve() {
  setpriv --pdeathsig "$signal" "$@" >log 2>&1 &
  server=$!
}

# free_ports COUNT: of 127.0.0.1, below those that the kernel and nomad give away.
free_ports() {
  shuf -i 10000-19999 | while read -r port; do
    grep -qs "$(printf ':%04X ' "$port")" /proc/net/tcp /proc/net/tcp6 || printf '%s\n' "$port"
  done | head -n "$1"
}

# ready_when COMMAND…: asks twenty times a second, for a minute at most, while the server is alive; then waits for its end.
ready_when() {
  tries=1200
  until "$@" >/dev/null 2>&1; do
    tries=$((tries - 1))
    if [ "$tries" = 0 ] || ! kill -0 "$server" 2>/dev/null; then
      printf 'SET-UP FAILED: the server did not start (sh tests/real/setup.sh installs what it needs):\n' >&2
      tail -n 5 log >&2
      exit 1
    fi
    sleep 0.05
  done
  : >ready
  wait "$server"
}
