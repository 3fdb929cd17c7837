#include "modules/helm/deployed_release.h"

#include <fmt/core.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "engine/base/numbers/hash.h"
#include "modules/helm/hiding.h"
#include "modules/helm/history.h"
#include "modules/helm/record.h"
#include "modules/kubectl/deployed_workloads.h"
#include "modules/kubectl/workload.h"

namespace runbook::helm {
namespace {

/// The digest is salted, because a manifest contains Secrets.
std::string release_content(Call& call, const Json& record) {
  if (record.is_null()) {
    return "";
  }
  return to_hex(sha256(call.host().run_id + kubectl::text_at(record, "/manifest")));
}

bool has_only_jobs(const Json& record) {
  try {
    return std::ranges::all_of(objects_of(record), [](const Json& object) {
      return kubectl::kind_name_of(object) == "job.batch";
    });
  } catch (const Error& error) {  // helm accepts more than strict YAML
    RB_CHECK(error.code == Code::yaml_invalid);
    return false;
  }
}

}  // namespace

std::string release_id(const Call& call, const std::string& release) {
  return kubectl::deployment_id(call, call.text("namespace"), kubectl::kReleaseKind, release);
}

Task<void> begin_release_change(Call& call, std::string release, std::vector<Revision> history) {
  DeploymentLog* log = call.deployments();
  if (log == nullptr) {
    co_return;
  }
  DeploymentChange change = kubectl::change_in_namespace(call, call.text("namespace"));
  change.id = release_id(call, release);
  change.name = fmt::format("Helm release {} in namespace {}", release, call.text("namespace"));
  change.primitive = "helm.upgrade";
  change.options["release"] = release;
  change.is_once = !call.flag("idempotent");
  const std::optional<Revision> deployed = deployed_revision(history);
  if (deployed) {
    const Json record = co_await record_of(call, *deployed);
    change.before = release_content(call, record);
  }
  co_await log->begin(std::move(change));
}

Task<void> finish_release_change(Call& call, std::string release, Json record) {
  DeploymentLog* log = call.deployments();
  if (log == nullptr) {
    co_return;
  }
  log->finish(release_id(call, release), release_content(call, record));
  if (has_only_jobs(record)) {
    co_await withdraw_release(call, release);
  }
}

Task<void> withdraw_release(Call& call, std::string release) {
  if (DeploymentLog* log = call.deployments()) {
    std::vector<std::string> ids{release_id(call, release)};
    co_await log->withdraw(std::move(ids));
  }
}

// The newest revision counts, whatever its status: a rollback whose wait has failed was applied.
Task<std::string> read_back_release(Call& call) {
  const std::vector<Revision> history = co_await history_of(call);
  if (history.empty() || history.back().status.starts_with("uninstall")) {
    co_return "";
  }
  const Json record = co_await record_of(call, history.back());
  if (record.is_null()) {
    refuse(Code::tool_output, "cannot decode the Secret " + history.back().secret());
  }
  co_return release_content(call, record);
}

}  // namespace runbook::helm
