# Read by record.sh: each line a case, in the order in which they happen.
# shellcheck shell=sh disable=SC2154
keep version "$helm" version '--template={{.Version}}' </dev/null
releases releases-none web
workloads workloads-none

# A way back that fails, for the first revision is never ready; then one that somebody has left half-way
quietly upgrade back charts/web --install --set=node=still
quietly upgrade back charts/web --install
kubectl --context=admin --namespace=web label secret sh.helm.release.v1.back.v1 runbook-rollback=recorded-1 >/dev/null
quietly rollback back 1 $wait --timeout=1s || :
kubectl --context=admin --namespace=web label secret sh.helm.release.v1.back.v3 status=pending-upgrade --overwrite >/dev/null
releases releases-pending back
quietly uninstall back

# Charts and values
helm_asked crds-of-chart show crds charts/web --version=1.2.0 </dev/null
printf '{"chain":11155111,"claim":true,"image":"web:1"}\n' |
  helm_asked template template web charts/web --version=1.2.0 --values=base.yaml --values=- --set=chain=11155111 \
    --dry-run=server --take-ownership $validate --skip-schema-validation --include-crds
keep crds-applied kubectl --context=admin --request-timeout=30s apply --server-side --force-conflicts --dry-run=server \
  --filename=- --output=json <charts/web/crds/widgets.yaml
keep crds-live kubectl --context=admin --request-timeout=30s get --ignore-not-found --filename=- --output=json \
  <charts/web/crds/widgets.yaml
rm "$recorded/crds-applied.in" "$recorded/crds-live.in" # the primitive passes helm's rendering of this file
mkdir -p plain/charts && cp -r "$here/chart" plain/charts/web
(cd plain && helm_asked no-crds show crds charts/web </dev/null)
printf '{"chain":11155111,"claim":true,"image":"web:1"}\n' |
  helm_asked install upgrade web charts/web --install --version=1.2.0 --reset-values --values=base.yaml --values=- \
    --set=chain=11155111 "--labels=runbook-upgrade=$(mark ''),example.test/widgets=crd" --create-namespace $wait --timeout=300s --skip-schema-validation
releases releases-installed web
record record-installed web.v1
workloads workloads-installed
helm_asked history history web --max=10 --output=json </dev/null
helm_asked history-none history nope --max=10 --output=json </dev/null
printf '{"image":"web:2"}\n' |
  helm_asked diff upgrade web charts/web --install --reset-values --values=- --dry-run=server --output=json
helm_asked registry-crds show crds oci://127.0.0.1:1/charts/web </dev/null
helm_asked registry upgrade web oci://127.0.0.1:1/charts/web --install --reset-values --dry-run=server --output=json </dev/null

# Who may read the releases, and not what helm waits for
kubectl --namespace=web create role reader --verb=get,list --resource=secrets >/dev/null
kubectl --namespace=web create rolebinding reader --role=reader --user=nobody >/dev/null
keep releases-as-nobody kubectl --context=nobody --namespace=web --request-timeout=30s get secrets --selector=owner=helm,name=new \
  "$columns" </dev/null
keep workloads-as-nobody kubectl --context=nobody --namespace=web --request-timeout=30s get deployments,statefulsets,daemonsets \
  --selector=app.kubernetes.io/managed-by=Helm --output=json </dev/null
keep no-crds-as-nobody "$helm" --kube-context=nobody --namespace=web show crds charts/nope </dev/null
keep no-chart-as-nobody "$helm" --kube-context=nobody --namespace=web upgrade new charts/nope --install --reset-values \
  "--labels=runbook-upgrade=$(mark '')" $wait --timeout=600s </dev/null

# A revision that fails, and the way back
printf '{"claim":true,"node":"still"}\n' |
  helm_asked fail upgrade web charts/web --install --reset-values --values=- "--labels=runbook-upgrade=$(mark "$(uid web.v1)")" \
    $wait --timeout=1s
releases releases-failed web
kubectl_asked mark-target label secret sh.helm.release.v1.web.v1 "runbook-rollback=$(mark "$(uid web.v2)")" --overwrite
helm_asked rollback rollback web 1 $wait --timeout=600s </dev/null
releases releases-back web

# What people do wrong most
mistake context --kube-context=nope upgrade web charts/web --install
mistake right --kube-context=nobody upgrade web charts/web --install
mistake namespace --namespace=nope upgrade web charts/web --install
mistake path upgrade web ./charts/nope --install
mistake repository upgrade web bitnami/web --install
mistake url upgrade web web --repo=http://127.0.0.1:1 --install
mistake registry upgrade web oci://127.0.0.1:1/charts/web --install
mistake type upgrade web charts/web --install --reuse-values --set-json 'node=[5]'
mistake template upgrade web charts/web --install --set-json 'hook=5'
mistake file upgrade web charts/web --install --values=nope.yaml
mistake selector upgrade web charts/web --install --reuse-values --set=label=other
"$helm" --kube-context=admin --namespace=web upgrade web charts/web --reuse-values --set=node=still $wait \
  >/dev/null 2>&1 </dev/null &
upgrading=$!
until kubectl --namespace=web get pods --field-selector=spec.nodeName=still --output=name | grep -q . &&
  kubectl --namespace=web get secrets --selector=name=web,status=pending-upgrade --output=name | grep -q .; do sleep 0.1; done
kill -9 $upgrading
wait $upgrading || :
mistake pending upgrade web charts/web --install
quietly rollback web 1 $wait --timeout=60s
kubectl --context=admin --namespace=web create configmap taken >/dev/null
mistake taken upgrade other charts/taken --install
kubectl --context=admin --namespace=web scale deployment/web --replicas=3 >/dev/null
mistake scaled upgrade web charts/web --install --reuse-values
mistake release rollback nope 1
mistake revision rollback web 99
mistake flag upgrade web charts/web --install --nope

# The end of it
kubectl --context=admin --namespace=web scale deployment/web --replicas=1 >/dev/null
quietly rollback web 1 $wait --timeout=60s
releases releases-last web
last=$(newest_record)
kubectl_asked labels-last get secret "$last" '--output=jsonpath={.metadata.labels}'
helm_asked uninstall uninstall web --timeout=600s $wait </dev/null
kubectl_asked crds get customresourcedefinition widgets.example.test --ignore-not-found --output=name
