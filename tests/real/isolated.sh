#!/bin/sh
# Runs a command in private namespaces and cgroups, with no route to any other host. Everything that it starts ends with it.
#   sh tests/real/isolated.sh COMMAND…
# Needs root, cgroup v1, and tini on PATH. RUNBOOK_TEST_CLUSTER names a temporary directory for the command.
set -eu

if [ "${1:-}" = --inside ] && [ "$PPID" = 1 ]; then
  shift
  ip link set lo up
  mount -t tmpfs run /run
  umount --recursive /sys/fs/cgroup
  mount -t tmpfs cgroups /sys/fs/cgroup
  cut -d : -f 2 /proc/self/cgroup | grep . | while read -r controllers; do
    case $controllers in name=*) options=none,$controllers ;; *) options=$controllers ;; esac
    mount --mkdir -t cgroup -o "$options" cgroup "/sys/fs/cgroup/${controllers#name=}"
  done
  unset http_proxy https_proxy HTTP_PROXY HTTPS_PROXY
  exec "$@"
fi

[ -d /sys/fs/cgroup/memory ] || { echo 'the test cluster needs cgroup v1' >&2; exit 1; }
RUNBOOK_TEST_CLUSTER=$(mktemp -d /tmp/rb-cluster-XXXXXX)
export RUNBOOK_TEST_CLUSTER
name=${RUNBOOK_TEST_CLUSTER##*/}

# The cluster gets a child of this process's cgroup in each hierarchy, so its containers keep the caller's limits.
cgroups=$(sed -n 's|^[1-9][0-9]*:\(name=\)\?\([^:]*\):|/sys/fs/cgroup/\2|p' /proc/self/cgroup)

cluster=
finish() {
  # The end of the first process in the namespace ends all others.
  if first=$(cat "/proc/$cluster/task/$cluster/children" 2>/dev/null); then kill -9 "${first% }" || :; fi
  wait
  for cgroup in $cgroups; do
    echo $$ >"$cgroup/cgroup.procs"
    find "$cgroup/$name" -depth -type d -exec rmdir {} +
  done
  rm -rf "$RUNBOOK_TEST_CLUSTER"
}
trap finish EXIT
trap 'exit 143' INT TERM HUP

for cgroup in $cgroups; do
  mkdir "$cgroup/$name"
  for file in cpuset.cpus cpuset.mems; do
    if [ -f "$cgroup/$file" ]; then cat "$cgroup/$file" >"$cgroup/$name/$file"; fi
  done
  echo $$ >"$cgroup/$name/cgroup.procs"
done

# A background command would otherwise lose its standard input and ignore Ctrl-C.
exec 3<&0
env --default-signal setpriv --pdeathsig KILL unshare --cgroup --mount --net --uts --pid --fork --kill-child --mount-proc \
  tini -s -- sh "$0" --inside "$@" <&3 3<&- &
cluster=$!
wait "$cluster"
