#!/bin/sh
# Runs a command beside a Kubernetes cluster whose pods really execute, and then removes the cluster.
#   sh tests/real/setup.sh pods && sh tests/real/kubelet/cluster.sh COMMAND…
# Needs root and cgroup v1. The cluster and the command share private namespaces, with no route to any other host.
# README.md describes what the command can use.
set -eu

[ $# -ge 1 ] || { printf 'usage: sh %s COMMAND…\n' "$0" >&2; exit 2; }
[ -d /sys/fs/cgroup/memory ] || { echo 'the test cluster needs cgroup v1' >&2; exit 1; }

here=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd)
RUNBOOK_REAL_CACHE=${RUNBOOK_REAL_CACHE:-${HOME:?}/.cache/runbook-real}
RUNBOOK_TEST_CLUSTER=$(mktemp -d /tmp/rb-kube-XXXXXX)
PATH=$RUNBOOK_REAL_CACHE/bin:$RUNBOOK_REAL_CACHE/debian/containerd/usr/bin:$RUNBOOK_REAL_CACHE/debian/containerd/usr/sbin:$PATH
export RUNBOOK_REAL_CACHE RUNBOOK_TEST_CLUSTER PATH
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
  tini -s -- sh "$here/start.sh" "$@" <&3 3<&- &
cluster=$!
wait "$cluster"
