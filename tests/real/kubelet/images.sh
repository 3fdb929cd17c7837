#!/bin/sh
# Builds the test images from this machine's files, and loads them into the nodes of cluster.sh.
#   sh tests/real/kubelet/images.sh [PROGRAM…]     adds these programs to the runbook image
set -eu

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

install -D "$busybox" "$root/bin/sleep"
load localhost/pause:1

sh "$(dirname -- "$0")/../image_root.sh" "$root" "$busybox" "$RUNBOOK_REAL_CACHE/bin/kubectl" "$@"
load localhost/runbook:1
rm -r "$work"
