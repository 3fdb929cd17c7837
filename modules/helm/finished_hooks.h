#pragma once
// An upgrade that was interrupted after its hooks have completed is finished without them, so that
// a migration does not run twice.

#include <optional>
#include <string>
#include <vector>

#include "engine/lua/module.h"
#include "modules/helm/history.h"

namespace runbook::helm {

/// A field of an intent: the probe has found that its hooks have completed. It lists those to be
/// deleted.
inline constexpr const char* kFinishedHooks = "finished_hooks";
/// That list in the next attempt, which deletes them: helm 4 would adopt a completed Job.
inline constexpr const char* kObsoleteHooks = "obsolete_hooks";
/// The attempt runs no hooks. After a real failure, they run again.
inline constexpr const char* kSkipsHooks = "skips_hooks";

/// Returns nullopt unless every hook of the record's install or upgrade has completed. Otherwise
/// returns those that helm would have deleted by now, such as "job/migrate". Throws as
/// ask_kubectl().
Task<std::optional<std::vector<std::string>>> finished_hooks(Call& call, Json record,
                                                             bool is_install);

/// Adds kObsoleteHooks to the intent of an upgrade if the previous attempt has finished its hooks,
/// and kSkipsHooks if neither the call nor a local chart has changed since.
void skip_finished_hooks(Call& call, const std::vector<Revision>& history, Json& intent);

}  // namespace runbook::helm
