#pragma once
// Queries about waits that span sessions: wait_until with `suspend = true`.

#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "engine/journal/records/kinds.h"
#include "engine/journal/run_state.h"

namespace runbook {

/// Precedes the error of the latest check in StepState::waiting_for.
inline constexpr std::string_view kFailedCheck = "; last check: ";

struct SuspendedWait {
  const StepState* step = nullptr;
  records::Suspension record{};
};

/// Returns the step's record if it is a wait that has suspended, even if it has ended since.
std::optional<records::Suspension> suspension_of(const RunState& state, const StepState& step);
/// Returns whether a step inside this one has asked a question or is a suspended wait.
bool contains_question_or_wait(const RunState& state, const std::string& path);
/// Returns the waits that a resume checks again.
std::vector<SuspendedWait> suspended_waits(const RunState& state);
/// Returns "STEP: WHY" for the first few waits, on one line. It omits the errors of checks, which
/// may quote a command's output.
std::string waits_summary(const std::vector<SuspendedWait>& waits);

/// Returns the failed items that are concurrent with a suspended wait. A resume does not retry
/// them, because cron may repeat it every minute.
std::set<std::string> held_failures(const RunState& state);
/// Returns whether the step is one of those items, or is inside one.
bool is_in_held_failure(const std::set<std::string>& held, std::string_view path);

/// Returns sentences about the held failures and the unknown outcomes, which checks do not resolve.
std::vector<std::string> stalled_step_lines(const RunState& state);
/// Returns a key that changes only when a wait or question opens, or another step needs repair.
std::string suspension_key(const RunState& state);

}  // namespace runbook
