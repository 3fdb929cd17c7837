#!/bin/sh
# Runs first_start_test.mjs in namespaces without an outside route. Arguments are passed to node.
set -eu
: "${RUNBOOK_BITTE_CHECKOUTS:?}" "${RUNBOOK_BITTE_PROGRAMS:?}"

if [ $$ != 1 ]; then
  exec unshare --net --pid --fork --mount-proc --kill-child sh "$0" "$@"
fi
ip link set lo up
ip link add vpc type bridge
ip link set vpc address 02:00:00:00:00:01 up
ip address add 172.16.255.1/16 dev vpc

# Units with DynamicUser cannot execute files in /tmp or in a home directory.
umask 022
mount -t tmpfs -o mode=755 run /run
mkdir -p /run/bitte/programs
for name in consul consul-template dnsmasq haproxy nomad uuidgen vault; do
  touch "/run/bitte/programs/$name"
  mount --bind -o ro "$RUNBOOK_BITTE_PROGRAMS/$name" "/run/bitte/programs/$name"
done
BITTE_ISOLATED=1 node "$@" "$(dirname "$0")/first_start_test.mjs"
