#!/bin/sh
# Called by cluster.sh in a mount namespace of its own: runs containerd and kubelet as node-NUMBER.
set -eu

number=$1
node=${RUNBOOK_TEST_CLUSTER:?}/node-$number
mkdir -p "$node/cni"
cd "$node"
for path in /run /var/lib /var/log; do mount -t tmpfs node "$path"; done

# kubelet would change these settings for the whole machine. With protectKernelDefaults it only reads them, here from files.
for setting in vm/overcommit_memory=1 kernel/panic=10 kernel/panic_on_oops=1; do
  echo "${setting#*=}" >"${setting#*/}"
  mount --bind "${setting#*/}" "/proc/sys/${setting%=*}"
done

cat >cni/10.conflist <<EOF
{"cniVersion": "0.4.0", "name": "pods", "plugins": [{"type": "bridge", "bridge": "cni$number", "isDefaultGateway": true,
  "ipam": {"type": "host-local", "subnet": "10.88.$number.0/24", "dataDir": "$node/ipam"}}]}
EOF

cat >containerd.toml <<EOF
version = 2
root = "$node/containerd"
disabled_plugins = ["io.containerd.internal.v1.opt"]
grpc.address = "$node/containerd.sock"
[plugins."io.containerd.grpc.v1.cri"]
  sandbox_image = "localhost/pause:1"
  restrict_oom_score_adj = true
  disable_apparmor = true
  cni.conf_dir = "$node/cni"
  cni.bin_dir = "${RUNBOOK_REAL_CACHE:?}/debian/containerd/usr/lib/cni"
EOF

cat >kubelet.yaml <<EOF
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
address: 10.99.0.$number
healthzPort: 0
authentication: {anonymous: {enabled: true}, webhook: {enabled: false}}
authorization: {mode: AlwaysAllow}
containerRuntimeEndpoint: unix://$node/containerd.sock
volumePluginDir: $node/plugins
cgroupDriver: cgroupfs
cgroupsPerQOS: false
enforceNodeAllocatable: []
protectKernelDefaults: true
oomScoreAdj: 0
maxOpenFiles: 20000
failSwapOn: false
makeIPTablesUtilChains: false
localStorageCapacityIsolation: false
imageGCHighThresholdPercent: 100
evictionHard: {memory.available: 10Mi}
resolvConf: ""
EOF

containerd --config containerd.toml &
until ctr --address containerd.sock plugins list >/dev/null 2>&1; do sleep 0.2; done
echo $$ >kubelet.pid
exec kubelet --config kubelet.yaml --kubeconfig "${KUBECONFIG:?}" --root-dir "$node/kubelet" --cert-dir "$node/certificates" \
  --hostname-override "node-$number" --node-ip "10.99.0.$number"
