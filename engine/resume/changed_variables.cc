#include "engine/resume/changed_variables.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <variant>

#include "engine/base/advice_text.h"
#include "engine/session/allowed_changes.h"
#include "engine/session/repeated_command.h"

namespace runbook {
namespace {

/// Returns the differences between the run's first session and its latest one.
Task<std::vector<ContextDifference>> earlier_differences(EngineParts& parts) {
  const RunState& state = parts.journal.state();
  std::optional<event::SessionStarted> first;
  std::function<void(Store&)> read = [&first, run = parts.run_id,
                                      start = state.starts.front()](Store& store) {
    store.read_events(run, start - 1, [&](StoredEvent& stored) {
      if (stored.sequence == start) {
        first = std::get<event::SessionStarted>(decode(std::move(stored)).payload);
      }
    });
  };
  co_await parts.journal.on_store(std::move(read));
  const auto original = first ? recorded_context(*first, state.created) : std::nullopt;
  const auto latest = recorded_context(state);
  if (!original || !latest) {
    co_return std::vector<ContextDifference>();
  }
  co_return context_differences(*original, *latest);
}

bool is_changed_variable(const ContextDifference& difference) {
  return difference.kind == ContextDifference::Kind::variable && !difference.is_unknown;
}

}  // namespace

std::vector<ContextDifference> changed_variables(const Session& session, const RunOptions& options,
                                                 std::vector<ContextDifference> differences) {
  std::erase_if(differences, [&](const ContextDifference& difference) {
    return !is_changed_variable(difference) ||
           changes_allowed(session.state(), options).contains(difference.name);
  });
  if (session.state().steps.empty() || session.state().starts.empty() ||
      session.dry_run != nullptr) {
    return {};
  }
  return differences;
}

Task<ResumeFinding> check_variables(EngineParts& parts, const RunOptions& options,
                                    std::vector<ContextDifference> differences) {
  const Session& session = parts.session;
  differences = changed_variables(session, options, std::move(differences));
  if (differences.empty()) {
    co_return ResumeFinding();
  }
  // The previous session may be the one that had the wrong value.
  const std::vector<ContextDifference> earlier = co_await earlier_differences(parts);
  std::vector<std::string> changes;
  RunOptions accepting = options;
  ResumeFinding finding;
  for (const ContextDifference& difference : differences) {
    accepting.may_change.push_back(difference.name);
    changes.push_back(sentence_text(difference.sentence()));
    for (const ContextDifference& first : earlier) {
      if (is_changed_variable(first) && first.name == difference.name) {
        finding.question +=
            fmt::format("When the run started, {} was {}.\n", first.name, first.before);
        changes.back() += fmt::format(" (when the run started: {})", first.before);
      }
    }
  }
  const bool has_finished_step =
      std::ranges::count(session.state().steps, State::ok, &StepState::state) > 0;
  finding.stop = answered_error(
      Code::target_unconfirmed, fmt::format("{}", fmt::join(changes, "; ")),
      {{fmt::format(
           "set the value {}, then repeat the command",
           has_finished_step ? "that the finished steps used" : "with which the run started")},
       {"to continue with the new value", {repeated_command(accepting, parts.run_id)}}});
  finding.question +=
      "The rest of the run may act on a different system than its earlier steps. Continue?";
  co_return finding;
}

}  // namespace runbook
