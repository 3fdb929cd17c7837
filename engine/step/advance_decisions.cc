#include "engine/step/advance_decisions.h"

#include <fmt/core.h>

#include <algorithm>

#include "engine/base/advice_text.h"
#include "engine/base/path.h"
#include "engine/journal/former_steps.h"
#include "engine/journal/given_up.h"
#include "engine/journal/rewind.h"
#include "engine/step/recorded_ends.h"
#include "engine/step/step_events.h"

namespace runbook {
namespace {

/// Returns the record at this path if it is only a skip or a mark, and otherwise null.
const StepState* advance_decision(const RunState& state, std::string_view path) {
  const StepState* step = state.find_step(path);
  return step != nullptr && is_advance_decision(*step) ? step : nullptr;
}

}  // namespace

void raise_failed_group(const Session& session, std::string_view path) {
  const StepState* group = advance_decision(session.state(), path);
  if (group == nullptr || group->state != State::failed) {
    return;
  }
  // A replay follows the run as far as it ever got, to find the undo functions of later steps.
  const bool was_passed = !group->handled && session.state().steps.under(group->path).size() > 1;
  if (!session.settings.replay_only || !was_passed) {
    throw recorded_error(session, *group);
  }
}

bool skip_in_decided_group(Session& session, const std::string& path, std::uint32_t attempts) {
  const StepState* group = decided_ancestor(session.state(), path);
  if (group == nullptr || group->attempts > 0) {
    return false;
  }
  session.journal.append(
      event::StepSkipped{.reason = fmt::format("{} is {}", group->path, decision_text(*group)),
                         .actor = {},
                         .value = RawJson("null")},
      path, attempts);
  return true;
}

void reject_call_in_decided_group(const Session& session, const Scope& scope,
                                  const std::string& primitive) {
  const std::string& step = scope.attempt->path;
  for (std::string_view path = scope.path; path.size() > step.size(); path = parent_path(path)) {
    if (const StepState* group = advance_decision(session.state(), path)) {
      const CommandLine withdrawal{
          "mark", session.journal.run(), {{"--reason '...'"}}, group->path, {"not-done"}};
      stop_at(step,
              advised_error(
                  Code::record_protected,
                  fmt::format(R"(the group "{}" is {}, but its call of {} is part of step "{}")",
                              path, decision_text(*group), primitive, step),
                  format_advice("to leave the call out, skip that step or edit the recipe. To make "
                                "it: {}",
                                withdrawal)));
    }
  }
}

}  // namespace runbook
