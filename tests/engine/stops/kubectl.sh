#!/bin/sh
# A fake kubectl with the Deployment `web` and the Job `migrate`. Its state is in the working directory:
#   image     the Deployment's image: `new` after an apply, and `old` after a rollback
#   job       the Job, which ends as soon as it is created
#   failure   makes the next Job fail, with this number of successful pods

input=$(cat)
job_type='"apiVersion": "batch/v1", "kind": "Job"'

# spec IMAGE
spec() {
  printf '"spec": {"selector": {"matchLabels": {"app": "web"}}, "template": {"spec": {"containers": [{"image": "%s"}]}}}' "$1"
}

# replica_set REVISION IMAGE
replica_set() {
  printf '{"kind": "ReplicaSet", "metadata": {"ownerReferences": [{"uid": "web"}],
    "annotations": {"deployment.kubernetes.io/revision": "%s"}}, %s}' "$1" "$(spec "$2")"
}

deployment() {
  printf '{"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "web", "namespace": "shop", "uid": "web"}, %s,
    "status": {"replicas": 1, "updatedReplicas": 1, "availableReplicas": 1}}' "$(spec "$(cat image)")"
}

create_job() {
  succeeded=2 condition=Complete
  if [ -e failure ]; then
    succeeded=$(cat failure) condition=Failed
    rm failure
  fi
  echo migrate >>effects
  printf '{%s, "metadata": {"name": "migrate", "namespace": "shop", "uid": "%s"},
    "status": {"succeeded": %s, "conditions": [{"type": "%s", "status": "True"}]}}' "$job_type" $$ "$succeeded" "$condition" >job
}

case " $* $input" in
  *' version '*) echo '{"clientVersion": {"gitVersion": "v1.34.3"}}' ;;
  *' can-i '*) echo no && exit 1 ;;
  *' create '*' --dry-run='*) printf '{%s, "metadata": {"name": "migrate"}}' "$job_type" ;;
  *' --dry-run='*) exit 1 ;;
  *' create '*) create_job && cat job ;;
  *' delete '*) if [ -e job ]; then rm job && echo job.batch/migrate; fi ;;
  *' apply '*Job) if [ -e job ]; then echo job.batch/migrate unchanged; else create_job && echo job.batch/migrate created; fi ;;
  *' apply '*) echo new | tee image >>effects && echo deployment.apps/web configured ;;
  *' patch '*' --type=json '*) echo old | tee image >>effects && deployment ;;
  *' get pods '*) echo '{"items": []}' ;;
  *' get replicasets'*) printf '{"items": [%s, %s]}' "$(replica_set 1 old)" "$(replica_set 2 new)" ;;
  *' get '*[Dd]eployment*) deployment ;;
  *' get '*) if [ -e job ]; then cat job; fi ;;
  *) exit 1 ;;
esac
