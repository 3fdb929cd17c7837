#pragma once
// Reads from devspace's configuration what a deploy will do: which helm releases it makes, and
// whether its pipeline does anything after them.

#include <vector>

#include "engine/base/json.h"

namespace runbook::devspace {

/// A release that a deploy will make.
struct ExpectedRelease {
  std::string deployment;  ///< of devspace.yaml
  std::string space;       ///< namespace
  std::string name;
};

/// Returns the release of each deployment that uses helm, sorted by deployment. `config` is the
/// field `config` of printed_config(); `space` is the namespace of those that name none.
std::vector<ExpectedRelease> expected_releases(const Json& config, const std::string& space);

/// Returns whether the releases alone tell that a deploy by this pipeline is done: there are
/// deployments, all of helm, but no hooks and no dependencies, and the last command is the only
/// create_deployments, as in the `deploy` that devspace has if `config` declares none.
bool ends_with_releases(const Json& config, const std::string& pipeline);

/// Describes a dependency, a hook with a command, or the project's own pipeline, any of which can
/// run arbitrary programs; empty if there is none.
std::string custom_work(const Json& config, const std::string& pipeline);

}  // namespace runbook::devspace
