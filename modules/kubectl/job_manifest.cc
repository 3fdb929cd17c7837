#include "modules/kubectl/job_manifest.h"

#include "modules/kubectl/job_status.h"
#include "modules/kubectl/manifests.h"
#include "modules/kubectl/preview.h"
#include "modules/kubectl/workload.h"

namespace runbook::kubectl {

namespace {

constexpr const char* kCallAnnotation = "runbook-call";
constexpr const char* kHeldAnnotation = "runbook-held";
constexpr std::int64_t kPostponedTtlSeconds = std::int64_t{7} * 24 * 3600;

/// By default, Kubernetes runs a failing pod seven times.
void disable_default_retries(Json& job) {
  for (const char* field :
       {"/spec/backoffLimit", "/spec/backoffLimitPerIndex", "/spec/podFailurePolicy"}) {
    if (!at_path(job, field).is_null()) {
      return;
    }
  }
  if (text_at(job, "/spec/template/spec/restartPolicy") == "Never") {
    job["spec"]["backoffLimit"] = 0;
  }
}

Task<Json> send_job(Call& call, const Json& manifest, bool is_dry_run) {
  tool::Command command =
      command_of(call, {.name = "create", .words = {"create", "--output=json"}});
  add_object(manifest, command);
  if (is_dry_run) {
    command = on_server_only(std::move(command));
  }
  return read_json(call, std::move(command));
}

}  // namespace

Task<Json> read_job_manifest(Call& call) {
  if (has_manifests(call) == call.has("cronjob")) {
    refuse(Code::option_invalid, "kubectl run_job: specify either a manifest or a CronJob",
           "set file = \"migrate.yaml\", or cronjob = \"backup\"");
  }
  tool::Command command = command_of(call, {.name = "create", .words = {"create"}});
  if (call.has("cronjob")) {
    command.arguments.insert(command.arguments.end(),
                             {"job", "manual", "--from=cronjob/" + call.text("cronjob")});
  } else {
    co_await add_manifests(call, command);
  }
  for (const char* argument : {"--dry-run=client", "--validate=false", "--output=json"}) {
    command.arguments.emplace_back(argument);
  }
  tool::expect_json(command);
  const tool::Output ran = co_await run(call, std::move(command));
  Json job = Json::parse(ran.out, nullptr, false);  // several objects are not one JSON document
  if (!job.is_object() || !is_job(job) || declared_job_name(job).empty()) {
    refuse(
        Code::option_invalid,
        "kubectl run_job: the manifest must contain exactly one Job, with a name or a generateName",
        "apply other objects with kubectl.apply in an earlier step");
  }
  if (call.has("cronjob")) {
    job["metadata"].erase("name");
    job["metadata"]["generateName"] = call.text("cronjob") + "-";
  }
  disable_default_retries(job);
  co_return job;
}

std::string declared_job_name(const Json& manifest) {
  const std::string name = text_at(manifest, "/metadata/name");
  return name.empty() ? text_at(manifest, "/metadata/generateName") : name;
}

std::string new_job_name(const Json& manifest, const std::string& mark) {
  constexpr std::size_t kLongestPrefix = 48;  // the host names of indexed pods have 63 characters
  constexpr std::size_t kSuffix = 8;
  std::string name = text_at(manifest, "/metadata/name");
  if (name.empty()) {
    name = declared_job_name(manifest).substr(0, kLongestPrefix) + mark.substr(0, kSuffix);
  }
  return name;
}

Task<Json> submit_job(Call& call, Json manifest, bool is_dry_run) {
  if (at_path(manifest, "/spec/podReplacementPolicy").is_null()) {
    Json with_policy = manifest;
    with_policy["spec"]["podReplacementPolicy"] = "Failed";
    try {
      co_return co_await send_job(call, with_policy, is_dry_run);
    } catch (const Error& error) {  // Kubernetes 1.27 does not know the field
      if (error.code != Code::kubernetes_invalid ||
          error.message.find("podReplacementPolicy") == std::string::npos) {
        throw;
      }
    }
  }
  co_return co_await send_job(call, manifest, is_dry_run);
}

Task<void> validate_replacement(Call& call, Json manifest) {
  try {
    co_await submit_job(call, std::move(manifest), true);
  } catch (const Error& error) {  // the name, and a quota, are taken until the deletion
    const bool exceeds_quota = error.message.find("exceeded quota") != std::string::npos;
    if (error.code != Code::kubernetes_exists && !exceeds_quota) {
      throw;
    }
  }
}

bool hold_job(Json& manifest) {
  if (at_path(manifest, "/spec/suspend") == true ||
      at_path(manifest, "/metadata/labels").contains("kueue.x-k8s.io/queue-name")) {
    return false;
  }
  manifest["spec"]["suspend"] = true;
  manifest["metadata"]["annotations"][kHeldAnnotation] = "true";
  return true;
}

bool is_job_held(const Json& job) {
  return at_path(job, "/metadata/annotations").contains(kHeldAnnotation);
}

Json job_release_patch() {
  Json patch;
  patch["spec"]["suspend"] = false;
  patch["metadata"]["annotations"][kHeldAnnotation] = nullptr;
  return patch;
}

Json postpone_job_cleanup(Json& manifest) {
  Json patch;
  const std::int64_t ttl = number_at(manifest, "/spec/ttlSecondsAfterFinished", -1);
  if (ttl >= 0 && ttl < kPostponedTtlSeconds) {
    patch["spec"]["ttlSecondsAfterFinished"] = ttl;
    manifest["spec"]["ttlSecondsAfterFinished"] = kPostponedTtlSeconds;
  }
  if (text_at(manifest, "/metadata/ownerReferences/0/kind") == "CronJob") {
    patch["metadata"]["ownerReferences"] = manifest["metadata"]["ownerReferences"];
    manifest["metadata"]["ownerReferences"][0].erase("controller");
  }
  return patch;
}

void set_job_mark(Json& manifest, const std::string& mark) {
  manifest["metadata"]["annotations"][kCallAnnotation] = mark;
}

std::string job_mark(const Json& job) {
  const Json annotations = at_path(job, "/metadata/annotations");
  return string_field(annotations, kCallAnnotation);
}

}  // namespace runbook::kubectl
