#!/bin/sh
# Runs a command beside a Nomad cluster with two clients, ACLs and mutual TLS, in the namespaces of ../isolated.sh.
#   sh tests/real/setup.sh nomad_cluster && sh tests/real/nomad/cluster.sh COMMAND…
# The command gets NOMAD_ADDR, a management token and certificates, and has nomad and runbook on its PATH.
# Tasks reach the command's servers at 10.99.0.1. They can use the drivers raw_exec, exec and docker; for docker, use the
# image runbook:1. Containers have addresses in 10.88.0.0/16.
# $RUNBOOK_TEST_CLUSTER has NAME.log and NAME.pid of server, client-1 and client-2.
set -eu

[ $# -ge 1 ] || { printf 'usage: sh %s COMMAND…\n' "$0" >&2; exit 2; }
here=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd)
RUNBOOK_REAL_CACHE=${RUNBOOK_REAL_CACHE:-${HOME:?}/.cache/runbook-real}
PATH=$RUNBOOK_REAL_CACHE/bin:$RUNBOOK_REAL_CACHE/debian/docker/usr/bin:$RUNBOOK_REAL_CACHE/debian/docker/usr/sbin:$PATH
export RUNBOOK_REAL_CACHE PATH
exec sh "$here/../isolated.sh" sh "$here/start.sh" "$@"
