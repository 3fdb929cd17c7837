#!/bin/sh
# The work of fleet.lua for the host $1, with plain ssh over a shared connection.
set -eu
host=$1
on_host() { ssh -F config -S "sockets/$host" -o ControlMaster=auto -o ControlPersist=600 "$host" "$@"; }
on_host "cat >$host.conf" <app.conf
for _ in 1 2 3 4 5; do on_host uname -s </dev/null; done
