#pragma once
// Directories that have a kustomization. Their files are patches and generators, not objects.

#include <filesystem>
#include <string>
#include <vector>

#include "modules/kubectl/connection.h"

namespace runbook::kubectl {

/// Returns whether the file configures kustomize. A Flux object of kind Kustomization does not.
bool is_kustomization(const std::filesystem::path& file);

/// Returns whether the option `file` names a directory with a kustomization.
bool uses_kustomize(Call& call);

/// Returns the local files that a kustomize directory and its bases name; none for any other path.
std::vector<std::filesystem::path> kustomize_inputs(const std::filesystem::path& path);

/// Returns the manifests that `kubectl apply --kustomize` would send. Throws as run() does, and
/// Error(tool_output) above 64 MiB. REQUIRES: uses_kustomize().
Task<std::string> build_kustomization(Call& call);

}  // namespace runbook::kubectl
