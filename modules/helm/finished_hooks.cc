#include "modules/helm/finished_hooks.h"

#include <algorithm>
#include <filesystem>
#include <set>
#include <utility>

#include "engine/base/clock.h"
#include "engine/base/file.h"
#include "engine/base/formats/yaml_reader.h"
#include "engine/base/id.h"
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

void add_file(Sha256Stream& digest, const fs::path& file) {
  try {
    digest.add(read_file(file));
  } catch (const Error& error) {  // .helmignore excludes the file, or helm will fail as well
    digest.add(error.message);
  }
}

/// Follows links to directories, as helm does.
void add_directory(Sha256Stream& digest, const fs::path& directory, std::set<fs::path>& visited) {
  std::error_code missing;
  if (!visited.insert(fs::canonical(directory, missing)).second) {
    return;
  }
  for (const char* pattern : {".helmignore", "**/*"}) {
    for (const std::string& name : glob_files(directory, pattern)) {
      const fs::path path = directory / name;
      if (fs::is_regular_file(path, missing)) {
        digest.add('\0' + name + '\0');
        add_file(digest, path);
      } else if (fs::is_symlink(path, missing) && fs::is_directory(path, missing)) {
        add_directory(digest, path, visited);
      }
    }
  }
}

/// Returns a digest of the chart's archive or directory. It is the same for all remote charts.
std::string chart_digest(Call& call) {
  const fs::path chart = call.host().root / call.text("chart");
  Sha256Stream digest;
  std::error_code missing;
  if (fs::is_regular_file(chart, missing)) {
    add_file(digest, chart);
  } else if (fs::exists(chart / "Chart.yaml", missing)) {
    std::set<fs::path> visited;
    try {
      add_directory(digest, chart, visited);
    } catch (const Error& error) {
      call.log(Stream::err,
               "cannot check the chart for edits, so it counts as edited after an "
               "interruption: " +
                   error.message);
      return new_uuid();
    }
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
