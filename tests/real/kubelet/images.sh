#!/bin/sh
# Builds the test images from this machine's files, and loads them into the nodes of cluster.sh.
#   sh tests/real/kubelet/images.sh [PROGRAM…]     adds these programs to the runbook image
set -eu

top=$(CDPATH='' cd -- "$(dirname -- "$0")/../../.." && pwd)
runbook=${RUNBOOK_BINARY:-$top/build/runbook}
busybox=${RUNBOOK_REAL_CACHE:?}/debian/containerd/bin/busybox
work=$(mktemp -d "${RUNBOOK_TEST_CLUSTER:?}/image-XXXXXX")
root=$work/root
umask 022

# load NAME: the root directory, in the format of `docker save`.
load() {
  tar -C "$root" -cf "$work/layer.tar" .
  cat >"$work/config.json" <<EOF
{"architecture": "$(dpkg --print-architecture)", "os": "linux",
 "config": {"Env": ["PATH=/usr/bin:/bin"], "Cmd": ["sleep", "2147483647"]},
 "rootfs": {"type": "layers", "diff_ids": ["sha256:$(sha256sum <"$work/layer.tar" | cut -d ' ' -f 1)"]}}
EOF
  printf '[{"Config": "config.json", "RepoTags": ["%s"], "Layers": ["layer.tar"]}]' "$1" >"$work/manifest.json"
  for socket in "$RUNBOOK_TEST_CLUSTER"/node-*/containerd.sock; do
    tar -C "$work" -c layer.tar config.json manifest.json | ctr --address "$socket" -n k8s.io images import - >/dev/null
  done
}

# add_dependencies FILE…
add_dependencies() {
  ldd "$@" 2>/dev/null | sed -n 's|^[^/]*\(/.*\) (0x.*|\1|p' | sort -u | xargs cp --dereference --parents -t "$root"
}

mkdir -p "$root/bin" "$root/usr/bin" "$root/usr/lib" "$root/etc"
for name in $("$busybox" --list); do ln -s busybox "$root/bin/$name"; done
install "$busybox" "$root/bin"
load localhost/pause:1

strip -o "$root/usr/bin/runbook" "$runbook"
install /bin/bash /usr/bin/env "$RUNBOOK_REAL_CACHE/bin/kubectl" "$@" "$root/usr/bin"
cp /usr/lib/*-linux-gnu/libcurl.so.4 "$RUNBOOK_REAL_CACHE"/debian/postgres/usr/lib/*-linux-gnu/libpq.so.5 "$root/usr/lib"
add_dependencies "$root"/usr/bin/* "$root"/usr/lib/*.so.*
echo 'runbook:x:65532:65532::/home/runbook:/bin/sh' >"$root/etc/passwd"
load localhost/runbook:1
rm -r "$work"
