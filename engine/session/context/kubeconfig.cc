#include "engine/session/context/kubeconfig.h"

#include <fmt/core.h>

#include <cstdlib>
#include <filesystem>
#include <sstream>
#include <string>
#include <system_error>

#include "engine/base/formats/yaml_reader.h"
#include "engine/base/fs/file.h"
#include "engine/base/text/shown_text.h"
#include "engine/files/kubeconfig_watch.h"
#include "engine/journal/records/kinds.h"
#include "engine/journal/records/session_context.h"
#include "engine/session/context/variables.h"

namespace runbook {
namespace {

/// Returns nothing if a file cannot be parsed. Like kubectl, ignores files that do not exist.
std::vector<Json> read_kubeconfigs(const std::filesystem::path& root, const std::string& list) {
  std::vector<Json> configs;
  std::istringstream paths(list);
  for (std::string path; std::getline(paths, path, ':');) {
    std::error_code absent;
    if (!std::filesystem::is_regular_file(root / path, absent)) {
      continue;
    }
    try {
      configs.push_back(parse_yaml(read_file(root / path), "KUBECONFIG"));
    } catch (const Error&) {  // the paths are compared instead
      return {};
    }
  }
  return configs;
}

/// Returns the first definition of a "context" or "cluster", or null.
Json kubeconfig_entry(const std::vector<Json>& configs, const std::string& kind,
                      const std::string& name) {
  for (const Json& config : configs) {
    const Json entries = config.is_object() ? config.value(kind + "s", Json()) : Json();
    for (const Json& entry : entries) {
      if (entry.contains(kind) && string_field(entry, "name") == name) {
        return entry.at(kind);
      }
    }
  }
  return nullptr;
}

/// Returns an empty string if the selection is unknown.
std::string kubeconfig_target(const EngineParts& parts) {
  const char* variable = std::getenv("KUBECONFIG");
  std::string list = variable == nullptr ? "" : variable;
  if (list.empty() && records::kDefaultKubeconfigUsed.exists(parts.journal.state())) {
    list = default_kubeconfig();
  }
  if (list.empty() || parts.session.settings.has_mocks) {
    return {};
  }
  const std::vector<Json> configs = read_kubeconfigs(parts.host.root, list);
  std::string current;
  for (const Json& config : configs) {
    current = current.empty() ? string_field(config, "current-context") : current;
  }
  const Json context = kubeconfig_entry(configs, "context", current);
  const Json cluster = kubeconfig_entry(configs, "cluster", string_field(context, "cluster"));
  const std::string server = mask_credentials(string_field(cluster, "server"));
  const std::string& name = string_field(context, "namespace");
  const std::string target =
      fmt::format("a configuration for {} (namespace {})", server, name.empty() ? "default" : name);
  return server.empty() || parts.vault.is_masked_in(target) ? "" : one_line(target, 1000);
}

}  // namespace

void record_kubeconfig_target(EngineParts& parts) {
  const std::string target = kubeconfig_target(parts);
  if (target != records::kKubeconfigTarget.find(parts.journal.state()).value_or("")) {
    parts.journal.append(records::kKubeconfigTarget.event(target));
  }
}

void compare_kubeconfig_targets(const EngineParts& parts,
                                std::vector<ContextDifference>& differences) {
  const std::string before = records::kKubeconfigTarget.find(parts.journal.state()).value_or("");
  const std::string now = kubeconfig_target(parts);
  if (before.empty() || now.empty()) {
    return;
  }
  std::erase_if(differences, [](const ContextDifference& difference) {
    return difference.kind == ContextDifference::Kind::variable && difference.name == "KUBECONFIG";
  });
  if (before != now) {
    differences.push_back({.kind = ContextDifference::Kind::variable,
                           .name = "KUBECONFIG",
                           .before = before,
                           .after = now,
                           .file = default_kubeconfig()});
  }
}

}  // namespace runbook
