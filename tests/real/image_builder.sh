#!/bin/sh
# A Docker daemon that builds and pushes images beside a test cluster (server.sh). It has the image debian:12 of setup.sh.
#   unshare --mount sh tests/real/image_builder.sh FOLDER
# Clients need DOCKER_HOST=unix://FOLDER/socket. Unlike docker_daemon.sh, it shares the caller's network.
set -eu
: "${RUNBOOK_TEST_CLUSTER:?run this script inside isolated.sh}"
# shellcheck source-path=SCRIPTDIR
. "$(dirname -- "$0")/server.sh"

root=$cache/debian/docker
LD_LIBRARY_PATH=$(printf '%s:' "$root"/usr/lib/*-linux-gnu "$root"/lib/*-linux-gnu)
export LD_LIBRARY_PATH PATH="$root/usr/sbin:$root/usr/bin:$PATH" DOCKER_HOST="unix://$folder/socket"
mount -t tmpfs run /run
printf '{"deprecated-key-path": "/run/key.json"}\n' >daemon.json

serve dockerd --host "$DOCKER_HOST" --config-file daemon.json --data-root /run/images --storage-driver overlay2 \
  --bridge none --iptables=false --default-ulimit nofile=20000:20000
ready_when docker import --change 'ENV PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin' "$cache/debian/image.tar" debian:12
