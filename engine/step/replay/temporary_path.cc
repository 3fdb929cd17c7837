#include "engine/step/replay/temporary_path.h"

#include <algorithm>
#include <cstddef>
#include <filesystem>
#include <vector>

#include "engine/base/json.h"
#include "engine/base/path.h"
#include "engine/journal/run_state.h"
#include "engine/step/replay/replay_conflicts.h"
#include "engine/step/replay/rules/earlier_calls.h"
#include "engine/step/replay/stored_trace.h"

namespace runbook {
namespace {

bool mentions(const std::string& text, const std::string& name) {
  return text.find(name) != std::string::npos;
}

/// Searches the once calls and the results of the step and its nested steps.
bool is_used_in_journal(const RunState& state, const std::string& path, const std::string& name) {
  const auto call_uses = [&name](const CallState* call) {
    return call->end != CallState::End::failed &&
           (mentions(dump_json(call->arguments), name) || mentions(call->result.text(), name));
  };
  return std::ranges::any_of(state.steps.under(path), [&](const StepState* step) {
    return (has_result(step->state) && mentions(step->value.text(), name)) ||
           std::ranges::any_of(state.calls_of(*step), call_uses);
  });
}

/// Searches the calls of finished nested steps, and the copies that finished work has superseded.
bool is_used_in_trace(const AttemptReplay& replay, const std::string& name) {
  const std::vector<replay::Finality> finality =
      finality_of(replay.session.state(), replay.attempt.path, replay.trace);
  const replay::EarlierCalls earlier = replay::analyze(replay.trace, finality);
  for (std::size_t index = 0; index < finality.size(); ++index) {
    const replay::TracedCall& call = replay.trace.calls[index];
    const bool is_kept = finality[index] != replay::Finality::repeated ||
                         (call.is_own() && earlier.at(call.key).is_superseded);
    if (is_kept && mentions(call.text + call.target + call.source, name)) {
      return true;
    }
  }
  return false;
}

}  // namespace

bool must_keep_temporary_path(const AttemptReplay& replay, const std::string& directory) {
  const bool may_skip_calls = replay.attempt.on_replay == OnReplay::ask ||
                              replay.conflicts.policy_for(kAllChanges, true) == OnReplay::reuse;
  // The name is unique, and stays the same if the project is moved.
  const std::string name = std::filesystem::path(directory).filename().string();
  return may_skip_calls || is_used_in_journal(replay.session.state(), replay.attempt.path, name) ||
         is_used_in_trace(replay, name);
}

}  // namespace runbook
