#!/bin/sh
# Runs a command beside a Kubernetes cluster whose pods really execute, and then removes the cluster. See README.md.
#   sh tests/real/kubelet/cluster.sh COMMAND…
set -eu

[ $# -ge 1 ] || { printf 'usage: sh %s COMMAND…\n' "$0" >&2; exit 2; }
here=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd)
if [ "$1" != --isolated ]; then
  export RUNBOOK_REAL_CACHE="${RUNBOOK_REAL_CACHE:-${HOME:?}/.cache/runbook-real}"
  runtime=$RUNBOOK_REAL_CACHE/debian/containerd
  [ -d "$runtime" ] || { echo 'the tools are missing: sh tests/real/setup.sh pods' >&2; exit 1; }
  PATH=$RUNBOOK_REAL_CACHE/bin:$runtime/usr/bin:$runtime/usr/sbin:$PATH
  exec sh "$here/../isolated.sh" sh "$0" --isolated "$@"
fi
shift

directory=${RUNBOOK_TEST_CLUSTER:?}
# There is no kube-proxy, so the API server listens on the address of its Service.
api=10.96.0.1
export KUBECONFIG="$directory/kubeconfig" KUBECACHEDIR="$directory/discovery"

# start NAME COMMAND…
start() {
  log=$1.log
  shift
  setsid "$@" >"$log" 2>&1 &
}

wait_for() {
  deadline=$(($(date +%s) + 240))
  until "$@" >wait.log 2>&1; do
    if [ "$(date +%s)" -gt "$deadline" ]; then
      printf 'SET-UP FAILED: the cluster did not start: %s\n' "$*" >&2
      tail -n 5 ./*.log >&2
      exit 1
    fi
    sleep 1
  done
}

start_control_plane() {
  openssl req -x509 -newkey rsa:2048 -nodes -days 2 -subj /CN=runbook-test -addext "subjectAltName=IP:$api" \
    -keyout key.pem -out certificate.pem 2>openssl.log
  token=$(openssl rand -hex 16)
  echo "$token,admin,admin,system:masters" >tokens.csv
  cat >kubeconfig <<EOF
apiVersion: v1
kind: Config
current-context: prod
clusters: [{name: test, cluster: {server: "https://$api", certificate-authority: $directory/certificate.pem}}]
contexts: [{name: prod, context: {cluster: test, user: admin}}]
users: [{name: admin, user: {token: "$token"}}]
EOF
  start etcd etcd --data-dir etcd --unsafe-no-fsync --log-level warn
  start apiserver kube-apiserver --etcd-servers http://127.0.0.1:2379 --bind-address $api --secure-port 443 \
    --advertise-address $api --endpoint-reconciler-type none --service-cluster-ip-range 10.96.0.0/16 \
    --tls-cert-file certificate.pem --tls-private-key-file key.pem --cert-dir certificates \
    --token-auth-file tokens.csv --authorization-mode RBAC --kubelet-preferred-address-types InternalIP \
    --service-account-issuer "https://$api" --service-account-key-file key.pem --service-account-signing-key-file key.pem
  wait_for kubectl get --raw /readyz
  start controllers kube-controller-manager --kubeconfig kubeconfig --secure-port 0 --leader-elect=false \
    --service-account-private-key-file key.pem --root-ca-file certificate.pem --flex-volume-plugin-dir "$directory/plugins"
  start scheduler kube-scheduler --kubeconfig kubeconfig --secure-port 0 --leader-elect=false
}

# Like a new cloud disk, a volume belongs to root and is available on both nodes.
volumes() {
  cat <<EOF
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: standard, annotations: {storageclass.kubernetes.io/is-default-class: "true"}}
provisioner: kubernetes.io/no-provisioner
volumeBindingMode: WaitForFirstConsumer
EOF
  for number in $(seq 150); do
    mkdir -p "volumes/volume-$number"
    cat <<EOF
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: volume-$number}
spec:
  storageClassName: standard
  capacity: {storage: 100Gi}
  accessModes: [ReadWriteOnce]
  local: {path: $directory/volumes/volume-$number}
  nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/os, operator: Exists}]}]}}
EOF
  done
}

for address in $api 10.99.0.1 10.99.0.2; do ip address add "$address/32" dev lo; done
(
  cd "$directory"
  start_control_plane
  for number in 1 2; do start "node-$number" unshare --mount sh "$here/node.sh" "$number"; done
  volumes | kubectl create --validate=false -f - >/dev/null
  wait_for kubectl wait --for condition=Ready node/node-1 node/node-2
  wait_for kubectl get serviceaccount default
)
sh "$here/images.sh"
exec "$@"
