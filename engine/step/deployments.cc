#include "engine/step/deployments.h"

#include <map>

#include "engine/base/path.h"
#include "engine/journal/open_call.h"
#include "engine/journal/records/record.h"
#include "engine/step/fingerprint.h"

namespace runbook {
namespace {

struct DeploymentRecord {
  std::string call{};
  bool is_once = true;
  Sequence sequence = 0;
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(DeploymentRecord, call, is_once, sequence)

using DeploymentRecords = records::ScopedRecord<DeploymentRecord>;
constexpr DeploymentRecords kDeployed{"changed", "deployed "};
constexpr DeploymentRecords kRolledBack{"changed", "rolled back "};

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
  const auto record = [&](const DeploymentRecords& kind, ReplayTraits::Deployments ids_of) {
    if (ids_of == nullptr) {
      return;
    }
    for (const std::string& id : ids_of(options, recordable(session.vault, result))) {
      const DeploymentRecord value{call.name, call.is_once, session.state().last};
      session.journal.append(kind.event(value, fingerprint(id)), call.step);
    }
  };
  record(kDeployed, traits.deploys);
  record(kRolledBack, traits.rolls_back);
}

void record_deployments(Session& session, const CallState& call, const ReplayTraits& traits,
                        const Json& result) {
  record_deployments(session, {call.step, call_command(call)}, traits, call.arguments, result);
}

std::vector<Rollback> certain_rollbacks(const RunState& state, const std::string& failed,
                                        Sequence failure) {
  std::map<std::string, DeploymentRecords::Entry> latest;
  for (const DeploymentRecords::Entry& deployment : kDeployed.all(state)) {
    if (latest[deployment.key].value.sequence < deployment.value.sequence) {
      latest[deployment.key] = deployment;
    }
  }
  std::vector<Rollback> rollbacks;
  for (const auto& [step, id, undo] : kRolledBack.all(state)) {
    if (undo.sequence < failure || !is_under(step, failed) || !latest.contains(id)) {
      continue;
    }
    const DeploymentRecords::Entry& deployment = latest.at(id);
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
