#pragma once
// Reports the manifest that an upgrade changes, so that a resume notices a reverted release.

#include <string>

#include "engine/module/module.h"

namespace runbook::helm {

/// Returns the DeploymentChange::id of the call's release.
std::string release_id(const Call& call);

/// `deployed` is the record of the deployed revision, or null. Only in prepare.
Task<void> begin_release_change(Call& call, Json deployed);
/// `record` is that of the call's own revision. Does nothing for a rollback.
Task<void> finish_release_change(Call& call, Json record);
/// Call this before a rollback or an uninstall.
Task<void> withdraw_release(Call& call);

/// Implements Function::read_back.
Task<std::string> read_back_release(Call& call);

}  // namespace runbook::helm
