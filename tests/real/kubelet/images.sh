#!/bin/sh
# Builds the test images from this machine's files, and loads them into the nodes of cluster.sh.
#   sh tests/real/kubelet/images.sh [PROGRAM…]     adds these programs to the runbook image
set -eu

busybox=${RUNBOOK_REAL_CACHE:?}/debian/containerd/bin/busybox
work=$(mktemp -d "${RUNBOOK_TEST_CLUSTER:?}/image-XXXXXX")
root=$work/root
umask 022

load() { sh "$(dirname -- "$0")/load_image.sh" "$1" "$root"; }

install -D "$busybox" "$root/bin/sleep"
load localhost/pause:1

sh "$(dirname -- "$0")/../image_root.sh" "$root" "$busybox" "$RUNBOOK_REAL_CACHE/bin/kubectl" "$@"
load localhost/runbook:1
rm -r "$work"
