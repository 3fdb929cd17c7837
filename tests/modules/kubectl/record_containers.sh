#!/bin/sh
# Records the cases of recorded/ that need a real container, because they use stdin or an exit code:
#   sh tests/real/kubelet/cluster.sh sh tests/modules/kubectl/record_containers.sh
set -eu
: "${RUNBOOK_TEST_CLUSTER:?run this script with tests/real/kubelet/cluster.sh}"
cd -- "$(dirname -- "$0")"
exec </dev/null

quietly() { kubectl --namespace=web "$@" >/dev/null; }
# record NAME ARGUMENT…
record() {
  name=$1
  shift
  sh ../../fakes/tool/record.sh recorded "$name" kubectl --context=admin --namespace=web "$@"
}

quietly config set-context admin --cluster=test --user=admin
quietly create namespace web
quietly create deployment web --image=localhost/runbook:1
quietly wait deployment/web --for=condition=Available --timeout=3m
quietly run web-0 --image=localhost/runbook:1
quietly wait pod/web-0 --for=condition=Ready --timeout=3m

exec_script=$(sed -n 's/^ *R"sh(\(.*\))sh";*$/\1/p' ../../../modules/kubectl/exec_shell.h | tr -d '\n')
record exec-fails exec deployment/web -- sh -c "$exec_script" sh sh -c 'echo out; echo sorry >&2; exit 7'
printf 'some input' | record exec-reads exec deployment/web --stdin -- sh -c "$exec_script" sh cat
record cp-up cp manifests/web.yaml web-0:web.yaml
record cp-down cp web-0:web.yaml copy.yaml.coming
rm copy.yaml.coming
record cp-missing cp web-0:nope.yaml copy.yaml.coming
