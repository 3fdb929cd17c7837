#pragma once
// Reports the manifest that an upgrade changes, so that a resume notices a reverted release.

#include <string>
#include <vector>

#include "modules/helm/history.h"

namespace runbook::helm {

/// Returns the DeploymentChange::id of a release in the call's namespace.
std::string release_id(const Call& call, const std::string& release);

/// `history` is that before the change. Not in a probe.
Task<void> begin_release_change(Call& call, std::string release, std::vector<Revision> history);
/// `record` is that of the revision that the change has created.
Task<void> finish_release_change(Call& call, std::string release, Json record);
/// Call this before a rollback or an uninstall.
Task<void> withdraw_release(Call& call, std::string release);

/// Implements Function::read_back.
Task<std::string> read_back_release(Call& call);

}  // namespace runbook::helm
