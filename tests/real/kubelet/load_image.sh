#!/bin/sh
# Loads a directory into the nodes of cluster.sh as an image. SETTINGS are JSON fields of the image's configuration.
#   sh tests/real/kubelet/load_image.sh NAME DIRECTORY [SETTINGS]
set -eu

settings=${3:-'"Cmd": ["sleep", "2147483647"]'}
work=$(mktemp -d "${RUNBOOK_TEST_CLUSTER:?}/image-XXXXXX")

# The format is that of `docker save`.
tar -C "$2" -cf "$work/layer.tar" .
cat >"$work/config.json" <<EOF
{"architecture": "$(dpkg --print-architecture)", "os": "linux",
 "config": {"Env": ["PATH=/usr/bin:/bin"], $settings},
 "rootfs": {"type": "layers", "diff_ids": ["sha256:$(sha256sum <"$work/layer.tar" | cut -d ' ' -f 1)"]}}
EOF
printf '[{"Config": "config.json", "RepoTags": ["%s"], "Layers": ["layer.tar"]}]' "$1" >"$work/manifest.json"
for socket in "$RUNBOOK_TEST_CLUSTER"/node-*/containerd.sock; do
  tar -C "$work" -c layer.tar config.json manifest.json | ctr --address "$socket" -n k8s.io images import - >/dev/null
done
rm -r "$work"
