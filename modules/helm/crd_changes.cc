#include "modules/helm/crd_changes.h"

#include <fmt/core.h>

#include <map>

#include "modules/helm/chart.h"
#include "modules/helm/manifest_diff.h"
#include "modules/kubectl/connection.h"
#include "modules/kubectl/redaction.h"
#include "modules/kubectl/workload.h"

namespace runbook::helm {

namespace {

constexpr const char* kCrdKind = "CustomResourceDefinition";

/// Other labels or annotations do not make a CRD outdated, but `crds = true` applies them.
Json compared_crd_fields(const Call& call, const Json& crd) {
  Json fields{{"spec", kubectl::at_path(crd, "/spec")}};
  if (call.flag("crds")) {
    for (const char* name : {"labels", "annotations"}) {
      fields["metadata"][name] = crd.at("metadata").value(name, Json::object());
    }
    fields["metadata"]["annotations"].erase(kubectl::kLastApplied);
  }
  return fields;
}

/// Passes the manifests to kubectl, and returns those fields of each CRD that it prints, by name.
Task<std::map<std::string, Json>> crd_specs(Call& call, std::vector<std::string> words,
                                            std::string manifests) {
  words.insert(words.end(), {"--filename=-", "--output=json"});
  tool::Command command =
      kubectl::command_of(call, {.name = words.front(), .words = words, .is_namespaced = false});
  command.input = std::move(manifests);
  command.logged = tool::Logged::nothing;
  const Json printed = co_await kubectl::read_json(call, std::move(command));
  const Json objects = printed.contains("items") ? printed.at("items") : Json::array({printed});
  std::map<std::string, Json> specs;
  for (const Json& object : objects) {
    if (kubectl::text_at(object, "/kind") == kCrdKind) {
      specs[kubectl::text_at(object, "/metadata/name")] = compared_crd_fields(call, object);
    }
  }
  co_return specs;
}

}  // namespace

Task<std::vector<CrdChange>> crd_changes(Call& call, std::string crds) {
  std::vector<CrdChange> changes;
  if (crds.empty()) {
    co_return changes;
  }
  std::vector<std::string> apply{"apply", "--server-side", "--force-conflicts", "--dry-run=server"};
  std::vector<std::string> get{"get", "--ignore-not-found"};
  std::map<std::string, Json> wanted = co_await crd_specs(call, std::move(apply), crds);
  std::map<std::string, Json> live = co_await crd_specs(call, std::move(get), crds);
  for (auto& [name, spec] : wanted) {
    if (live[name] != spec) {
      changes.push_back({name, std::move(live[name]), std::move(spec)});
    }
  }
  co_return changes;
}

bool is_applied_by_helm(const Call& call, const CrdChange& change, bool is_install,
                        int helm_version) {
  if (!is_install || flag_is(call, "skip-crds", true)) {
    return false;
  }
  return change.live.is_null() || (helm_version > 3 && !flag_is(call, "server-side", false));
}

std::string outdated_crd_warning(const CrdChange& change) {
  if (change.live.is_null()) {
    return fmt::format("{}/{} is in the chart but not in the cluster; set crds = true to create it",
                       kCrdKind, change.name);
  }
  return fmt::format("{}/{} differs from the chart's version; set crds = true to update it",
                     kCrdKind, change.name);
}

std::vector<std::string> crd_diff_lines(const CrdChange& change) {
  constexpr std::size_t kLineLimit = 20;
  const auto as_manifest = [&](Json fields) {
    std::vector<Json> objects;
    if (!fields.is_null()) {
      fields["kind"] = kCrdKind;
      fields["metadata"]["name"] = change.name;
      objects.push_back(std::move(fields));
    }
    return objects;
  };
  std::vector<std::string> lines =
      manifest_changes(as_manifest(change.live), as_manifest(change.wanted));
  if (lines.size() > kLineLimit) {
    const std::size_t omitted = lines.size() - kLineLimit + 1;
    lines.resize(kLineLimit - 1);
    lines.push_back(fmt::format("~ {}/{}: {} more fields", kCrdKind, change.name, omitted));
  }
  return lines;
}

}  // namespace runbook::helm
