#!/bin/bash
# The stand-in against the real one's behaviour, as it was measured or described; each part quotes that.
set -u
folder=$(mktemp -d)
trap 'kill $(jobs -p) 2>/dev/null; rm -rf "$folder"' EXIT
cp "$(dirname "$0")/minikube" "$folder"
export HOME=$folder PATH=$folder:$PATH
unset KUBECONFIG
cd "$folder" || exit
failed=0

# expect CODE TEXT COMMAND…: it ends so, and prints this among other things.
expect() {
  code=$1 text=$2
  shift 2
  printed=$("$@" 2>&1)
  is=$?
  if [ $is != "$code" ] || [[ $printed != *"$text"* ]]; then
    printf 'FAILED: %s\n  wanted %s and: %s\n  got    %s and: %s\n' "$*" "$code" "$text" $is "$printed"
    failed=1
  fi
}
until_true() {
  for _ in $(seq 2400); do
    "$@" >/dev/null 2>&1 && return
    sleep 0.05
  done
  echo "FAILED: never: $*"
  failed=1
}

# "No profile: status, ip, stop, ssh are 85, the words on stdout; profile list -o json is 0, without -o json 14;
# delete 0; config get of an unset key 14; addons list -o json 0."
for verb in status ip stop 'ssh -- true'; do
  # shellcheck disable=SC2086  # words
  expect 85 'Profile "minikube" not found' minikube $verb
done
expect 0 '{"invalid":[],"valid":[]}' minikube profile list -o json
expect 14 '' minikube profile list
expect 97 '' minikube profile other -o json
expect 0 '' minikube delete
expect 14 '' minikube config get cpus
expect 0 '"ingress":{"Profile":"minikube","Status":"disabled"}' minikube addons list -o json

# "start: … image not to be had 80 … With -o json the last line is an event ….error with data.exitcode and data.name.
# That failed start leaves a profile. Then status -o json prints null with exit code 0."
mkdir fails
echo '80 GUEST_PROVISION no image' >fails/start
expect 80 '"exitcode":"80","message":"no image","name":"GUEST_PROVISION"' minikube start -o json
expect 0 null minikube status -o json
expect 0 '' minikube delete

# "config only applies to a *new* cluster (after delete); verify minikube config view"
expect 0 'take effect upon a minikube delete' minikube config set cpus 4
expect 0 '- cpus: 4' minikube config view
expect 0 'Done!' minikube start --memory=4096 --disk-size 64g
expect 0 $'--cpus=4\n--memory=4096\n--disk-size=64g' cat minikube.state/minikube/made_with

# The kubeconfig is written last.
echo unknown >minikube.state/minikube/is
expect 4 '"APIServer":"Running","Kubeconfig":"Misconfigured"' minikube status -o json

# "idempotent; verify minikube status -o json Host/Kubelet/APIServer Running"
expect 0 'Done!' minikube start
expect 0 '"Host":"Running","Kubelet":"Running","APIServer":"Running"' minikube status -o json

# "skip if minikube image ls has it; else minikube image load IMG"
echo test/racecourse:latest >local_images
expect 0 'unable to add it to cache' minikube image load absent:1
expect 0 '' minikube image load test/racecourse:latest
expect 0 docker.io/test/racecourse:latest minikube image ls

# "minikube addons enable ingress"
expect 0 enabled minikube addons enable ingress
expect 0 '"ingress":{"Profile":"minikube","Status":"enabled"}' minikube addons list -o json

if ! unshare --map-root-user --mount true; then
  echo 'SKIPPED: what ssh and mount do, since this user may not make namespaces'
  exit $failed
fi
# "mount is a foreground process that must stay alive … wait until minikube ssh -- test -e …/qdata_0/nodekey, run six
# copies … The glob must expand *inside* the VM (quote it)"
mkdir -p tmp/qdata_0 && printf key >tmp/qdata_0/nodekey
expect 0 '' minikube ssh -- sudo mkdir -p /data/qdata_0
expect 1 'ssh: Process exited with status 1' minikube ssh -- test -e /tmp/hostpath_pv/qdata_0/nodekey
minikube mount "$folder/tmp:/tmp/hostpath_pv" >mounted &
until_true minikube ssh -- test -e /tmp/hostpath_pv/qdata_0/nodekey
expect 0 'Successfully mounted' cat mounted
expect 0 '' minikube ssh -- sudo cp -r '/tmp/hostpath_pv/qdata_0/*' /data/qdata_0/
kill %1
wait %1
expect 1 '' minikube ssh -- test -e /tmp/hostpath_pv/qdata_0/nodekey
expect 0 key minikube ssh -- cat /data/qdata_0/nodekey

# "Alternative without 9p: tar … | minikube ssh … sudo tar -C /data -xf -, or minikube cp"
mkdir tmp/qdata_1 && head -c 100000 /dev/urandom >tmp/qdata_1/nodekey
# The fake machine has only the user root.
tar --owner 0 --group 0 -C tmp -cf - qdata_1 | minikube ssh -- sudo tar -C /data -xf - || failed=1
expect 0 "$(sha256sum <tmp/qdata_1/nodekey | cut -d ' ' -f 1)" minikube ssh -- sha256sum /data/qdata_1/nodekey
expect 0 '' minikube cp tmp/qdata_0/nodekey /data/qdata_2/nodekey
expect 0 key minikube ssh 'cat /data/qdata_2/nodekey'
[ ! -e /data/qdata_0 ] || { echo 'FAILED: the machine is this one'; failed=1; }

# "after minikube stop it is 7"; "/data survives minikube stop/start, not minikube delete"
expect 0 '' minikube stop
expect 7 '{"Name":"minikube","Host":"Stopped","Kubelet":"Stopped","APIServer":"Stopped"' minikube status -o json
expect 83 'host is not running: state=Stopped' minikube ssh -- true
expect 0 '' minikube image load web
expect 97 '' minikube image build .
expect 0 '' minikube start
expect 0 key minikube ssh -- cat /data/qdata_0/nodekey
expect 0 'Removed all traces' minikube delete
expect 0 '' minikube start
expect 1 '' minikube ssh -- test -e /data/qdata_0/nodekey
exit $failed
