#include "modules/helm/replacement.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "modules/helm/record.h"
#include "modules/helm/release_changes.h"
#include "modules/kubectl/preview.h"
#include "modules/kubectl/workload.h"

namespace runbook::helm {
namespace {

/// Helm raises the generation by one at most.
bool has_second_change(const Json& workload, const Json& before) {
  const auto earlier = std::find_if(before.begin(), before.end(), [&workload](const Json& object) {
    return object_name(object) == object_name(workload);
  });
  const std::int64_t generation = kubectl::number_at(workload, "/metadata/generation");
  if (earlier == before.end()) {
    return generation > 1;
  }
  return kubectl::text_at(*earlier, "/metadata/uid") !=
             kubectl::text_at(workload, "/metadata/uid") ||
         generation > kubectl::number_at(*earlier, "/metadata/generation") + 1;
}

/// Returns the pod's spec, and the labels and annotations that the manifest's object `wanted` has.
Json compared_template(const Json& workload, const Json& wanted) {
  Json compared{{"spec", kubectl::at_path(workload, "/spec/template/spec")}};
  for (const char* part :
       {"/spec/template/metadata/labels", "/spec/template/metadata/annotations"}) {
    const Json keys = kubectl::at_path(wanted, part);
    const Json values = kubectl::at_path(workload, part);
    for (const auto& entry : keys.items()) {
      if (entry.key() != "kubectl.kubernetes.io/restartedAt") {
        compared[part][entry.key()] =
            values.contains(entry.key()) ? values.at(entry.key()) : Json();
      }
    }
  }
  return compared;
}

/// A dry run of the manifest has passed the same defaults and webhooks as the live object.
Task<std::set<std::string>> compare_with_dry_run(Call& call, Json record, Json workloads) {
  std::set<std::string> modified;
  kubectl::ObjectsByName live;
  for (const Json& workload : workloads) {
    live[kubectl::full_name_of(workload)] = workload;
  }
  std::vector<Json> wanted = co_await objects_as_sent(call, std::move(record));
  std::erase_if(wanted, [&live](const Json& object) {
    return !live.contains(kubectl::full_name_of(object));
  });
  if (wanted.empty()) {
    co_return modified;
  }
  tool::Command apply = apply_command(call, without_nulls(wanted), true, true);
  apply.arguments.emplace_back("--validate=ignore");  // kubectl would download every schema
  kubectl::ObjectsByName applied = co_await kubectl::read_objects(call, std::move(apply));
  for (const Json& object : wanted) {
    const std::string name = kubectl::full_name_of(object);
    if (compared_template(applied[name], object) != compared_template(live[name], object)) {
      modified.insert(object_name(object));
    }
  }
  co_return modified;
}

}  // namespace

Task<std::set<std::string>> modified_workloads(Call& call, Json record, Json workloads) {
  if (workloads.empty()) {
    co_return std::set<std::string>();
  }
  try {
    co_return co_await compare_with_dry_run(call, std::move(record), std::move(workloads));
  } catch (const Error& error) {  // helm 3 accepts objects that a server-side apply rejects
    if (error.transient) {
      throw;
    }
    call.log(Stream::err, "cannot compare the workloads with the release: " + error.message);
  }
  co_return std::set<std::string>();
}

Task<std::string> replacement_of(Call& call, ReleaseState state, Revision own, Json record,
                                 std::optional<Json> before) {
  const Revision newest = state.history.back();
  if (newest.revision > own.revision) {
    const Json later = co_await record_of(call, newest);
    if (newest.status.starts_with("uninstall") ||
        kubectl::text_at(later, "/manifest") != kubectl::text_at(record, "/manifest")) {
      co_return fmt::format("another operation has since created revision {} ({})", newest.revision,
                            description_of(later));
    }
  }
  Json suspects = Json::array();
  for (const Json& workload : state.workloads.value_or(Json::array())) {
    if (!before || has_second_change(workload, *before)) {
      suspects.push_back(workload);
    }
  }
  const std::set<std::string> modified =
      co_await modified_workloads(call, std::move(record), std::move(suspects));
  co_return modified.empty() ? ""
                             : fmt::format("another operation has since changed the pods of {}",
                                           fmt::join(modified, ", "));
}

}  // namespace runbook::helm
