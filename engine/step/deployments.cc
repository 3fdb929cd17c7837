#include "engine/step/deployments.h"

#include <map>

#include "engine/base/path.h"
#include "engine/journal/open_call.h"
#include "engine/journal/records/change_records.h"
#include "engine/step/fingerprint.h"

namespace runbook {
namespace {

/// A handled failure does not count: it is retried if the recipe raises its error again.
bool is_in_finished_step(const RunState& state, std::string_view path) {
  for (; !path.empty(); path = parent_path(path)) {
    const StepState* step = state.find_step(path);
    if (step != nullptr && has_result(step->state)) {
      return true;
    }
  }
  return false;
}

}  // namespace

void record_deployments(Session& session, const DeployingCall& call, const ReplayTraits& traits,
                        const Json& options, const Json& result) {
  const auto record = [&](const records::DeploymentKind& kind, ReplayTraits::Deployments ids_of) {
    if (ids_of == nullptr) {
      return;
    }
    for (const std::string& id : ids_of(options, recordable(session.vault, result))) {
      const records::Deployment value{call.name, call.is_once, session.state().last};
      session.journal.append(kind.event(value, fingerprint(id)), call.step);
    }
  };
  record(records::kDeployed, traits.deploys);
  record(records::kRolledBack, traits.rolls_back);
}

void record_deployments(Session& session, const CallState& call, const ReplayTraits& traits,
                        const Json& result) {
  record_deployments(session, {call.step, call_command(call)}, traits, call.arguments, result);
}

std::vector<Rollback> certain_rollbacks(const RunState& state, const std::string& failed,
                                        Sequence failure) {
  std::map<std::string, records::DeploymentKind::Entry> latest;
  for (const records::DeploymentKind::Entry& deployment : records::kDeployed.all(state)) {
    if (latest[deployment.key].value.sequence < deployment.value.sequence) {
      latest[deployment.key] = deployment;
    }
  }
  std::vector<Rollback> rollbacks;
  for (const auto& [step, id, undo] : records::kRolledBack.all(state)) {
    if (undo.sequence < failure || !is_under(step, failed) || !latest.contains(id)) {
      continue;
    }
    const records::DeploymentKind::Entry& deployment = latest.at(id);
    const bool is_kept = deployment.value.is_once || is_in_finished_step(state, deployment.scope);
    if (is_kept && deployment.value.sequence < undo.sequence) {
      rollbacks.push_back({.step = deployment.scope,
                           .changes = deployment.value.call,
                           .effects = undo.call,
                           .restart = deployment.scope,
                           .is_certain = true});
    }
  }
  return rollbacks;
}

}  // namespace runbook
