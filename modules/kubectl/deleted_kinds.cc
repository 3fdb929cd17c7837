#include "modules/kubectl/deleted_kinds.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

#include "modules/kubectl/connection.h"
#include "modules/kubectl/deployed_workloads.h"
#include "modules/kubectl/diagnosis.h"
#include "modules/kubectl/kinds.h"
#include "modules/kubectl/manifests.h"
#include "modules/kubectl/preview.h"
#include "modules/kubectl/selection.h"
#include "modules/kubectl/words.h"
#include "modules/kubectl/workload.h"

namespace runbook::kubectl {
namespace {

/// Pairs of an apiVersion and a kind.
using UnknownKinds = std::set<std::pair<std::string, std::string>>;

/// Returns none if kubectl has reported any other error, which the delete then reports too.
UnknownKinds unknown_kinds(const std::string& err) {
  UnknownKinds kinds;
  std::istringstream lines(err);
  for (std::string line; std::getline(lines, line);) {
    const std::string kind = quoted_after(line, "no matches for kind \"");
    if (!kind.empty()) {
      kinds.emplace(quoted_after(line, "in version \""), kind);
    } else if (!line.starts_with("ensure CRDs") && !line.starts_with("Warning:")) {
      return {};
    }
  }
  return kinds;
}

/// Returns the objects of the manifests. Only kubectl can read a URL, and `annotate --local` makes
/// it print them without asking the cluster.
Task<std::vector<Json>> read_manifests(Call& call, tool::Command deletion) {
  const std::vector<std::string> words{"annotate", "--local", "unused-",
                                       R"(--output=jsonpath={@}{"\n"})"};
  tool::Command command = with_manifests_of(call, deletion, words);
  tool::expect_json(command);
  const tool::Output listed = co_await run(call, std::move(command));
  std::vector<Json> objects;
  std::istringstream lines(listed.out);
  for (std::string line; std::getline(lines, line);) {
    objects.push_back(tool::json_in({.out = line, .err = ""}, "kubectl annotate"));
  }
  co_return objects;
}

bool defines_kind(const std::vector<Json>& objects, const std::string& group,
                  const std::string& kind) {
  return std::ranges::any_of(objects, [&](const Json& object) {
    return text_at(object, "/kind") == "CustomResourceDefinition" &&
           text_at(object, "/spec/group") == group && text_at(object, "/spec/names/kind") == kind;
  });
}

/// `kubectl api-resources` would omit a group whose API server is unavailable.
Task<bool> has_api_group(Call& call, std::string group) {
  tool::Command command = command_of(
      call, {.name = "get", .words = {"get", "--raw=/apis/" + group}, .is_namespaced = false});
  command.logged = tool::Logged::nothing;
  command.accepted = {0, 1};
  const tool::Output ran = co_await run(call, std::move(command));
  if (ran.exit != 0 && ran.err.find("Error from server (NotFound)") == std::string::npos) {
    throw diagnose({"kubectl get", {}, ran.err, ran.exit});
  }
  co_return ran.exit == 0;
}

Task<void> reject_misspelled_kinds(Call& call, std::vector<Json> objects, UnknownKinds kinds) {
  std::map<std::string, bool> exists;  // by group
  for (const auto& unknown : kinds) {
    const std::string& version = unknown.first;
    const std::string group = version == "v1" ? "" : version.substr(0, version.find('/'));
    if (defines_kind(objects, group, unknown.second)) {
      continue;
    }
    if (is_custom_api(version) && !exists.contains(group)) {
      const bool is_served = co_await has_api_group(call, group);
      exists[group] = is_served;
    }
    if (!is_custom_api(version) || exists.at(group)) {
      refuse(Code::kubernetes_type_unknown,
             fmt::format("kubectl delete: the cluster has no kind {} in {}; nothing was deleted",
                         unknown.second, version),
             "correct apiVersion and kind, or remove those objects from the manifests. To list "
             "the kinds, run: kubectl api-resources --api-group=" +
                 group);
    }
  }
}

}  // namespace

Task<std::optional<tool::Command>> prepare_deletion(Call& call, tool::Command deletion) {
  if (!has_manifests(call)) {
    co_await withdraw_selection(call, deletion);
    co_return deletion;
  }
  const LiveSelection live = co_await read_selection(call, deletion);
  const UnknownKinds kinds = unknown_kinds(live.err);
  if (kinds.empty()) {
    co_await withdraw_objects(call, live.objects);
    co_return deletion;
  }
  const std::vector<Json> objects = co_await read_manifests(call, deletion);
  co_await reject_misspelled_kinds(call, objects, kinds);
  // After an error about a kind, kubectl would not wait for the other objects.
  std::string known;
  for (const Json& object : objects) {
    if (!kinds.contains({text_at(object, "/apiVersion"), text_at(object, "/kind")})) {
      known += dump_json(object) + "\n";
    }
  }
  if (known.empty()) {
    co_return std::nullopt;
  }
  replace_manifests(std::move(known), deletion);
  co_await withdraw_selection(call, deletion);
  co_return deletion;
}

}  // namespace runbook::kubectl
