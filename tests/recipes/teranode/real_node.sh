#!/bin/sh
# Runs real_node_test.mjs in a network namespace without an outside route. Arguments are passed to node.
set -eu

if [ $$ != 1 ]; then
  exec unshare --net --pid --fork --mount-proc --kill-child sh "$0" "$@"
fi
ip link set lo up
# Teranode does not fetch blocks from a loopback address.
ip link add teranode type bridge
ip address add 10.99.0.1/32 dev teranode
ip link set teranode up
TERANODE_ISOLATED=1 node "$@" "$(dirname "$0")/real_node_test.mjs"
