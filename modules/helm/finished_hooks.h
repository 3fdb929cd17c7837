#pragma once
// An upgrade that was interrupted after its hooks have completed is finished without them, so that
// a migration does not run twice.

#include <string>
#include <vector>

#include "engine/module/module.h"
#include "modules/helm/history.h"

namespace runbook::helm {

/// A field of an intent: the hooks of an earlier attempt that this one deletes, because helm 4
/// would adopt a completed Job.
inline constexpr const char* kObsoleteHooks = "obsolete_hooks";
/// The attempt runs no hooks. After a real failure, they run again.
inline constexpr const char* kSkipsHooks = "skips_hooks";

/// Returns the outcome of an interrupted upgrade in the light of its hooks, and amends the intent
/// for skip_finished_hooks(). `outcome` is that of settle(), and `record` that of the call's
/// revision. Throws as ask_kubectl().
Task<Outcome> recover_hooks(Call& call, Json record, Outcome outcome);

/// Adds kObsoleteHooks to the intent of an upgrade if the previous attempt has finished its hooks,
/// and kSkipsHooks if the call, the chart's version and a local chart's files are unchanged.
/// Throws the errors of helm and kubectl.
Task<void> skip_finished_hooks(Call& call, const std::vector<Revision>& history, Json& intent);

}  // namespace runbook::helm
