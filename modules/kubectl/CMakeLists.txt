runbook_embed(kubectl_source kubectl_files ${CMAKE_CURRENT_SOURCE_DIR} kubectl.lua)
runbook_library(module_kubectl
  SOURCES kubectl.cc apply.cc change.cc cluster.cc connection.cc copy.cc create.cc describe.cc diagnosis.cc diff.cc diff_text.cc events.cc exec.cc file_modes.cc goal.cc kinds.cc logs.cc manifests.cc object_difference.cc outcome.cc patch.cc pod_problem.cc pod_watch.cc port_forward.cc preview.cc previewed_objects.cc progress.cc read.cc redaction.cc revisions.cc rollout.cc run.cc wait.cc waiting.cc words.cc workload.cc ${kubectl_source}
    job_log.cc job_manifest.cc job_status.cc job_watch.cc recreated_jobs.cc run_job.cc selection.cc
    default_namespace.cc deleted_kinds.cc deployed_workloads.cc deployment_ids.cc field_migration.cc kubeconfig.cc kustomize.cc new_types.cc secret_update.cc
    concurrent_reads.cc ignored_changes.cc manifest_workloads.cc object_watch.cc pod_diagnosis.cc
    rollout_undo.cc workload_fields.cc workload_history.cc workload_restore.cc
  LINK module_tool)
