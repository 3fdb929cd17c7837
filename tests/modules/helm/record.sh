#!/bin/sh
# Records tests/modules/helm/recorded anew: what the real helm 4 and 3, and kubectl beside them, do with the arguments of
# our primitives, against the control plane of tests/real. By hand, where arguments change or a newer helm is tried:
#   sh tests/modules/helm/record.sh
set -eu
here=$(CDPATH='' cd -- "$(dirname "$0")" && pwd)
tests=$(CDPATH='' cd -- "$here/../.." && pwd)
programs=${RUNBOOK_REAL_CACHE:-${HOME:?}/.cache/runbook-real}/bin
plane=$(mktemp -d)
sh "$tests/real/control_plane.sh" "$plane" 36543 36350 >/dev/null &
pid=$!
trap 'kill $pid; wait $pid || :; rm -rf "$plane"' EXIT
until [ -e "$plane/ready" ]; do kill -0 $pid; sleep 0.1; done

export PATH="$programs:$PATH" KUBECONFIG="$plane/kubeconfig" HOME="$plane/home"
mkdir -p "$plane/project/charts"
cp -r "$here/chart" "$plane/project/charts/web"
mkdir "$plane/project/charts/web/crds"
cp "$here/widgets.yaml" "$plane/project/charts/web/crds/"
mkdir -p "$plane/project/charts/taken/templates"
printf 'apiVersion: v2\nname: taken\nversion: 1.0.0\n' >"$plane/project/charts/taken/Chart.yaml"
printf 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: taken}\n' >"$plane/project/charts/taken/templates/one.yaml"
printf 'image: web:1\n' >"$plane/project/base.yaml"
cd "$plane/project"

columns='--output=jsonpath={range .items[*]}{.metadata.labels.name}{"\t"}{.metadata.labels.version}{"\t"}{.metadata.labels.status}{"\t"}{.metadata.uid}{"\t"}{.metadata.labels.runbook-upgrade}{"\t"}{.metadata.labels.runbook-rollback}{"\n"}{end}'
columns=$columns'{"records:\n"}{range .items[?(@.metadata.labels.status!="superseded")]}{.metadata.uid}{"\t"}{.metadata.annotations.runbook-lost-fields}{"\t"}{.data.release}{"\n"}{end}'

# keep NAME TOOL ARGUMENT…: a case; stdin is what the fake will want.
keep() {
  name=$1
  shift
  sh "$tests/fakes/tool/record.sh" "$recorded" "$name" "$@"
  sed -i "s|$plane|/plane|g" "$recorded/$name".*  # the fake wants the same text on every machine
}
helm_asked() { name=$1; shift; keep "$name" "$helm" --kube-context=admin --namespace=web "$@"; }
kubectl_asked() { name=$1; shift; keep "$name" kubectl --context=admin --namespace=web --request-timeout=30s "$@" </dev/null; }
releases() { kubectl_asked "$1" get secrets "--selector=owner=helm,name=$2" "$columns"; }
record() { kubectl_asked "$1" get secret "sh.helm.release.v1.$2" '--output=jsonpath={.data.release}'; }
workloads() {
  kubectl_asked "$1" get deployments,statefulsets,daemonsets --selector=app.kubernetes.io/managed-by=Helm --output=json
}
uid() { kubectl --context=admin --namespace=web get secret "sh.helm.release.v1.$1" '--output=jsonpath={.metadata.uid}'; }
# mark UID: what a call of the run "recorded" gives the revision after the one of this uid.
mark() { printf 'recorded-%s' "$(printf %s "$1" | sha256sum | cut -c 1-24)"; }
# mistake NAME ARGUMENT…: only what helm says.
mistake() {
  name=$1
  shift
  "$helm" --kube-context=admin --namespace=web "$@" </dev/null 2>"$recorded/mistake-$name.err" >/dev/null || :
  sed -i "s|$plane|/plane|g" "$recorded/mistake-$name.err"
}
newest_record() {
  kubectl --context=admin --namespace=web get secrets --selector=owner=helm,name=web \
    --output=name | sort -V | tail -n 1 | sed 's|secret/||'
}
quietly() { "$helm" --kube-context=admin --namespace=web "$@" >/dev/null 2>&1 </dev/null; }

for version in 4 3; do
  recorded=$here/recorded/$version
  rm -rf "$recorded"
  mkdir -p "$recorded"
  helm=helm wait=--wait=watcher validate=
  [ $version = 4 ] || helm=helm3 wait=--wait validate=--validate
  kubectl create namespace web >/dev/null
  . "$here/record_cases.sh"
  kubectl --namespace=web delete pods --all --grace-period=0 --force >/dev/null 2>&1
  kubectl delete namespace web >/dev/null
done
