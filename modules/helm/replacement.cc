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

/// Returns the objects after the defaults and webhooks that the live ones have passed.
Task<kubectl::ObjectsByName> dry_run(Call& call, Json objects) {
  constexpr const char* kWithoutSchemas = "--validate=ignore";  // kubectl would download them all
  tool::Command apply = apply_command(call, objects, true, true);
  apply.arguments.emplace_back(kWithoutSchemas);
  try {
    co_return co_await kubectl::read_objects(call, std::move(apply));
  } catch (const Error& error) {
    if (error.transient) {
      throw;
    }
    call.log(Stream::err, error.message);
  }
  // A server-side apply rejects some objects that helm 3 accepts, such as one with a repeated
  // variable. An update accepts them, but it also drops the fields that others have added.
  const Json list{{"apiVersion", "v1"}, {"kind", "List"}, {"items", std::move(objects)}};
  tool::Command update =
      kubectl_with_input(call, {"replace", "--dry-run=server", kWithoutSchemas}, dump_json(list));
  co_return co_await kubectl::read_objects(call, std::move(update));
}

}  // namespace

Task<std::set<std::string>> modified_workloads(Call& call, Json record, Json workloads) {
  std::set<std::string> modified;
  if (workloads.empty()) {
    co_return modified;
  }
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
  kubectl::ObjectsByName applied = co_await dry_run(call, without_nulls(wanted));
  for (const Json& object : wanted) {
    const std::string name = kubectl::full_name_of(object);
    if (compared_template(applied[name], object) != compared_template(live[name], object)) {
      modified.insert(object_name(object));
    }
  }
  co_return modified;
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
