#include "modules/helm/finished_hooks.h"

#include <algorithm>
#include <filesystem>
#include <set>
#include <utility>

#include "engine/base/clock.h"
#include "engine/base/file.h"
#include "engine/base/formats/yaml_reader.h"
#include "engine/base/json_exchange.h"
#include "engine/base/sha256_stream.h"
#include "modules/helm/change.h"
#include "modules/helm/connection.h"
#include "modules/helm/record.h"
#include "modules/helm/settle.h"
#include "modules/kubectl/progress.h"
#include "modules/kubectl/workload.h"

namespace runbook::helm {
namespace {

namespace fs = std::filesystem;

constexpr const char* kChartDigest = "chart_digest";

/// Adds a file or a directory tree. Follows links, as helm does. `name` is relative to the chart,
/// so that the digest is the same in every checkout.
void add_path(Sha256Stream& digest, const fs::path& path, const std::string& name,
              std::set<fs::path>& visited) {
  std::error_code missing;
  try {
    if (fs::is_regular_file(path, missing)) {
      digest.add('\0' + name + '\0');
      digest.add(read_file(path));
    } else if (fs::is_directory(path, missing) &&
               visited.insert(fs::canonical(path, missing)).second) {
      for (const char* pattern : {".helmignore", "*"}) {
        for (const std::string& entry : glob_files(path, pattern)) {
          add_path(digest, path / entry, (fs::path(name) / entry).string(), visited);
        }
      }
    }
  } catch (const Error&) {  // .helmignore excludes the path, or helm will report it
    digest.add('\0' + name + " is unreadable");
  }
}

/// Returns a digest of the chart's archive or directory. It is the same for all remote charts.
std::string chart_digest(Call& call) {
  const fs::path chart = call.host().root / call.text("chart");
  Sha256Stream digest;
  std::error_code missing;
  if (fs::is_regular_file(chart, missing) || fs::exists(chart / "Chart.yaml", missing)) {
    std::set<fs::path> visited;
    add_path(digest, chart, "", visited);
  }
  return digest.hex();
}

std::string hook_object(const Json& hook) {
  return kubectl::kind_name_of(hook) + "/" + kubectl::text_at(hook, "/name");
}

bool is_in_other_namespace(const Call& call, const Json& hook) {
  const auto objects = parse_yaml_documents(kubectl::text_at(hook, "/manifest"), hook_name(hook));
  return std::ranges::any_of(objects, [&call](const Json& object) {
    const std::string space = kubectl::text_at(object, "/metadata/namespace");
    return !space.empty() && space != call.text("namespace");
  });
}

/// Helm records a hook's success only with its next write, so the cluster may know more.
Task<bool> has_hook_completed(Call& call, Json hook) {
  const std::string kind = kubectl::text_at(hook, "/kind");
  const std::string started = kubectl::text_at(hook, "/last_run/started_at");
  if (kubectl::text_at(hook, "/last_run/phase") == "Succeeded") {
    co_return true;
  }
  if (started.empty() || (kind != "Job" && kind != "Pod")) {
    co_return false;
  }
  std::vector<std::string> words{"get", hook_object(hook), "--ignore-not-found", "--output=json"};
  const std::string listed = co_await ask_kubectl(call, std::move(words));
  const Json object = try_parse_json(listed).value_or(Json());
  // An older object is from another revision. Kubernetes has only whole seconds.
  co_return object.is_object() && !object.at("metadata").contains("deletionTimestamp") &&
      parse_timestamp(started) > 0 && !is_unfinished_job(object) &&
      parse_timestamp(kubectl::text_at(object, "/metadata/creationTimestamp")) >=
          parse_timestamp(started) / 1000 * 1000;
}

}  // namespace

Task<std::optional<std::vector<std::string>>> finished_hooks(Call& call, Json record,
                                                             bool is_install) {
  std::vector<std::string> obsolete;
  const Json hooks = kubectl::at_path(record, "/hooks");
  for (const Json& hook : hooks) {
    const bool runs_before = runs_on(hook, is_install ? "pre-install" : "pre-upgrade");
    const bool runs_after = runs_on(hook, is_install ? "post-install" : "post-upgrade");
    if (!runs_before && !runs_after) {
      continue;
    }
    const bool runs_twice = runs_before && runs_after;  // the record has only its latest run
    if (runs_twice || is_in_other_namespace(call, hook)) {
      co_return std::nullopt;
    }
    const bool has_completed = co_await has_hook_completed(call, hook);
    if (!has_completed) {
      co_return std::nullopt;
    }
    const Json policies = kubectl::at_path(hook, "/delete_policies");
    const bool is_crd = kubectl::text_at(hook, "/kind") == "CustomResourceDefinition";
    if (!is_crd &&  // helm never deletes one, because that would delete its objects
        std::find(policies.begin(), policies.end(), Json("hook-succeeded")) != policies.end()) {
      obsolete.push_back(hook_object(hook));
    }
  }
  co_return obsolete;
}

void skip_finished_hooks(Call& call, const std::vector<Revision>& history, Json& intent) {
  intent[kChartDigest] = chart_digest(call);
  const std::vector<Json> failed = call.failed_intents();
  if (failed.empty() || history.empty() ||
      !(history.back().is_pending() || history.back().status == "failed")) {
    return;
  }
  const Json& previous = failed.back();
  if (!previous.contains(kFinishedHooks)) {
    if (previous.contains(kObsoleteHooks) && !own_revision(history, previous)) {
      intent[kObsoleteHooks] = previous.at(kObsoleteHooks);  // it may not have deleted them
    }
    return;
  }
  intent[kObsoleteHooks] = previous.at(kFinishedHooks);
  if (previous.at(kCall) == intent.at(kCall) &&
      previous.value(kChartDigest, Json()) == intent.at(kChartDigest)) {
    intent[kSkipsHooks] = true;
  } else {
    call.announce(
        "the chart or its values have changed since the interruption, so its hooks run again");
  }
}

}  // namespace runbook::helm
