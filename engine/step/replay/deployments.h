#pragma once
// Matches a module's own rollback with the deployment that it reverts. See ReplayTraits::deploys.

#include <string>
#include <vector>

#include "engine/journal/stops/rollbacks.h"
#include "engine/step/replay/rules/traits.h"
#include "engine/step/session.h"

namespace runbook {

struct DeployingCall {
  std::string step;
  std::string name;  ///< for the operator; it is stored in the journal
  bool is_once = true;
};

/// A handled failure does not count: it is retried if the recipe raises its error again.
bool is_in_finished_step(const RunState& state, std::string_view path);

/// Records the deployments that a finished call has made or rolled back, if any.
void record_deployments(Session& session, const DeployingCall& call, const ReplayTraits& traits,
                        const Json& options, const Json& result);
/// Does the same for a once call that a probe has found done.
void record_deployments(Session& session, const CallState& call, const ReplayTraits& traits,
                        const Json& result);
/// Returns the deployments that a resume would not repeat, and that a call under the path `failed`
/// has rolled back since the event `failure`. If there are none, returns those whose rollback is
/// unfinished, without `is_certain`. Such a call lists its IDs in its intent, as `rolls_back`.
std::vector<Rollback> module_rollbacks(const RunState& state, const std::string& failed,
                                       Sequence failure);

}  // namespace runbook
