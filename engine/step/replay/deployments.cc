#include "engine/step/replay/deployments.h"

#include <map>

#include "engine/base/error.h"
#include "engine/base/path.h"
#include "engine/journal/open_call.h"
#include "engine/journal/records/change_records.h"
#include "engine/step/fingerprint.h"

namespace runbook {
namespace {

using DeploymentEntry = records::DeploymentKind::Entry;

/// Returns whether the call was interrupted or has failed, unless a probe found it had no effect.
bool is_unfinished_change(const CallState& call) {
  if (call.end != CallState::End::failed) {
    return call.end == CallState::End::open;
  }
  const Error error = Error::from_json(call.error);
  const bool is_not_done = error.code == Code::outcome_unknown || error.detail.contains("not_done");
  return !is_not_done || error.detail.contains("progress");
}

std::vector<DeploymentEntry> unfinished_rollbacks(const RunState& state) {
  std::vector<DeploymentEntry> rollbacks;
  for (const CallState& call : state.calls) {
    const Json& intent = call.intents.front();
    if (call.forgotten || !intent.contains("rolls_back") || !is_unfinished_change(call)) {
      continue;
    }
    for (const Json& id : intent.at("rolls_back")) {
      rollbacks.push_back({call.step, fingerprint(id), {call_command(call), true, call.begun}});
    }
  }
  return rollbacks;
}

}  // namespace

bool is_in_finished_step(const RunState& state, std::string_view path) {
  for (; !path.empty(); path = parent_path(path)) {
    const StepState* step = state.find_step(path);
    if (step != nullptr && has_result(step->state)) {
      return true;
    }
  }
  return false;
}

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

std::vector<Rollback> module_rollbacks(const RunState& state, const std::string& failed,
                                       Sequence failure) {
  std::map<std::string, DeploymentEntry> latest;
  for (const DeploymentEntry& deployment : records::kDeployed.all(state)) {
    if (latest[deployment.key].value.sequence < deployment.value.sequence) {
      latest[deployment.key] = deployment;
    }
  }
  const auto match = [&](const std::vector<DeploymentEntry>& calls, bool is_certain) {
    std::vector<Rollback> rollbacks;
    for (const auto& [step, id, undo] : calls) {
      if (undo.sequence < failure || !is_under(step, failed) || !latest.contains(id)) {
        continue;
      }
      const DeploymentEntry& deployment = latest.at(id);
      const bool is_kept = deployment.value.is_once || is_in_finished_step(state, deployment.scope);
      if (is_kept && deployment.value.sequence < undo.sequence) {
        rollbacks.push_back({.step = deployment.scope,
                             .changes = deployment.value.call,
                             .effects = undo.call,
                             .restart = deployment.scope,
                             .is_certain = is_certain});
      }
    }
    return rollbacks;
  };
  if (latest.empty()) {
    return {};
  }
  const std::vector<Rollback> certain = match(records::kRolledBack.all(state), true);
  return certain.empty() ? match(unfinished_rollbacks(state), false) : certain;
}

}  // namespace runbook
