#include "engine/advice/start_arguments.h"

#include <algorithm>
#include <utility>

#include "engine/base/advice_text.h"
#include "engine/base/text/shown_text.h"
#include "engine/base/tick_key.h"
#include "engine/journal/loops/loop_records.h"
#include "engine/journal/pending_until.h"
#include "engine/journal/submission.h"
#include "engine/journal/undo_order.h"
#include "engine/journal/waits/suspended_waits.h"

namespace runbook {
namespace {

/// Returns whether the run's only session outside its cluster was a `cancel --force`.
bool is_force_cancelled_on_cluster(const RunState& state) {
  if (!state.submission || !state.cancel || !state.session.options.contains("force")) {
    return false;
  }
  const auto later_sessions = std::ranges::count_if(
      state.starts, [&state](Sequence start) { return start > state.submission->sequence; });
  return std::cmp_less_equal(later_sessions, state.submission->sessions + 1);
}

}  // namespace

Invocation recorded_invocation(const RunState& state) {
  CommandLine::Options options;
  if (const std::string limit = recorded_limit(state); !limit.empty()) {
    options.push_back(option_with_value("--limit", limit));
  }
  if (const std::string until = recorded_until(state); !until.empty()) {
    options.push_back(option_with_value("--until", until));
  }
  if (runs_on_cluster(state) || is_force_cancelled_on_cluster(state)) {
    options.push_back(option_with_value("--on", state.submission->cluster));
  }
  if (!state.created.mocked.is_null()) {
    options.push_back({"--mocks"});
  }
  if (!state.created.once_for.is_null()) {
    options.push_back(option_with_value("--once-for", value_text(state.created.once_for)));
  }
  if (state.created.profile.is_string()) {
    options.push_back(option_with_value("--profile", value_text(state.created.profile)));
  }
  return {.options = std::move(options)};
}

std::string restart_arguments(const RunState& state) {
  const std::string& text = string_field(state.session.options, kStartArguments);
  const Json& once_for = state.created.once_for;
  const bool is_own = is_job_session(state.session) || state.session.user == state.created.user;
  if (text.empty() || !is_own || state.cancel || undo_has_begun(state) || is_submitted(state) ||
      !state.open_calls.empty() || !suspended_waits(state).empty() ||
      !tick_scope(value_text(once_for)).empty()) {
    return {};
  }
  const CommandLine start{.command = "run", .options = {{text}}};
  return options_text(complete(start, recorded_invocation(state), CommandUse::replace).options);
}

}  // namespace runbook
