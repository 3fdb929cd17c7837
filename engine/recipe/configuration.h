#pragma once
// Reads runbook.yaml, the optional configuration file in the project root.

#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/recipe/cluster_settings.h"
#include "engine/recipe/profile.h"
#include "engine/store/shared_store.h"

namespace runbook {

inline constexpr std::string_view kConfigurationFile = "runbook.yaml";

struct Configuration {
  bool exists = false;
  /// Why the file is not used, such as `it does not have "version: 1"`; empty if it is used.
  std::string ignored;
  std::map<std::string, Profile> profiles;
  std::map<std::string, ClusterSettings> clusters;
  SharedStoreSettings store;  ///< state, project and lease; the first two may be empty
  std::string web_url;        ///< of `runbook serve`, with a final slash; may be empty
  std::vector<std::string> web_recipes{"*"};  ///< patterns of the recipes that it may start
};

/// Returns the project's configuration; an empty one if there is no file. Executes nothing. Throws
/// Error(configuration_invalid), which names the line and the key, but never a value.
Configuration read_configuration(const std::filesystem::path& root);

/// Returns Configuration::ignored without validating the file.
std::string ignored_configuration_reason(const std::filesystem::path& root);

}  // namespace runbook
