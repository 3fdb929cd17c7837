#!/bin/sh
# A Docker daemon of its own, until it is told to end (server.sh), with what setup.sh has unpacked. Needs root.
#   sh tests/real/docker_daemon.sh FOLDER
# Clients need DOCKER_HOST=unix://FOLDER/socket and DOCKER_CONFIG=FOLDER/config, where compose is a plug-in. There is one
# image, `box:1`: busybox, which has httpd and wget. FOLDER has a short path, as those of all sockets.
# Daemon and containers are in a network of their own, without a way out of it. That is where published ports are:
#   nsenter --net --target "$(cat FOLDER/pid)" curl http://127.0.0.1:8080
# The default STORAGE_DRIVER, vfs, works on any file system, but copies the image for each container.
set -eu
# shellcheck source-path=SCRIPTDIR
. "$(dirname -- "$0")/server.sh"

root=$cache/debian/docker
PATH=$root/usr/sbin:$root/usr/bin:$PATH
LD_LIBRARY_PATH=$(printf '%s:' "$root"/usr/lib/*-linux-gnu "$root"/lib/*-linux-gnu)
XTABLES_LIBDIR=$(printf '%s' "$root"/usr/lib/*-linux-gnu/xtables)
DOCKER_HOST=unix://$folder/socket
DOCKER_CONFIG=$folder/config
export PATH LD_LIBRARY_PATH XTABLES_LIBDIR DOCKER_HOST DOCKER_CONFIG
mkdir -p config/cli-plugins
ln -sf "$cache/bin/docker-compose" config/cli-plugins/
printf '{}\n' >daemon.json

# Containers first, or their control groups stay. With the first process of a world of their own all the others end.
signal=KILL
stop() {
  # shellcheck disable=SC2046  # one word per container
  docker rm -f $(docker ps -aq) >/dev/null 2>&1 || :
  kill -9 "$(cat "/proc/$server/task/$server/children")"
}

mkdir -p box/bin
for name in $("$root/bin/busybox" --list); do ln -sf busybox "box/bin/$name"; done
install "$root/bin/busybox" box/bin/
import_box() { tar -C box -c . | docker import - box:1; }

# shellcheck disable=SC2016  # for the inner shell
serve unshare --mount --net --pid --fork --kill-child --mount-proc sh -c \
  '"$0" ip link set lo up && mount -t tmpfs run /run && exec tini -s -- dockerd "$@"' "$root/bin/busybox" \
  --host "$DOCKER_HOST" --config-file daemon.json --data-root "$folder/data" --exec-root "$folder/exec" \
  --pidfile "$folder/dockerd.pid" --storage-driver "${STORAGE_DRIVER:-vfs}" --default-ulimit nofile=20000:20000
printf '%s\n' "$server" >pid
ready_when import_box
