#pragma once
// A possible rollback: a finished change that will only be replayed, then a failure, and then
// another side effect. engine/step/replay/rollback_watch.h finds them. Member names and enum values
// are stored, and must not change.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "engine/journal/run_state.h"

namespace runbook {

class Journal;

struct Rollback {
  /// `dismissed`: an operator has answered that the change is still in place.
  enum class Status : std::uint8_t { found, asked, continued, dismissed };

  std::string step{};     ///< made the change; starting it over discards this record
  std::string failed{};   ///< the step that caught the failure; empty: the recipe or on_fail did
  std::string changes{};  ///< the calls before the failure
  std::string effects{};  ///< the calls after it
  std::string restart{};  ///< the step or loop from which the work starts over
  bool needs_rewind = false;  ///< steps after `restart` must start over too
  bool is_certain = false;    ///< a module has rolled back its own change
  Sequence failure = 0;       ///< the journal's last event at the failure
  Status status = Status::found;
  std::string continued_at{};  ///< the step that ran without a question
  /// The step whose --reuse says that nothing was rolled back; empty unless the next session stops.
  std::string question{};
  std::string reacting_steps{};  ///< those that made `effects`, if the run had failed

  bool stops_session() const { return is_certain || !question.empty(); }
  /// Returns a sentence that names the two steps, or the calls within one step.
  std::string text() const;
  /// Returns a sentence without arguments, which a notification may contain.
  std::string summary() const;
};

/// Records the rollback or its new status, unless the journal has exactly that.
void record_rollback(Journal& journal, const Rollback& rollback);
/// Returns all recorded rollbacks, the certain ones first.
std::vector<Rollback> recorded_rollbacks(const RunState& state);
/// Returns those that the next session stops at, asks about or warns of.
std::vector<Rollback> open_rollbacks(const RunState& state);

/// Returns whether an operator has skipped or marked the step whose next attempt would have asked
/// about the rollback. That is no answer if the change belongs to an earlier step.
bool is_bypassed(const RunState& state, const Rollback& rollback);

/// Returns whether the step, or a step around it, has a recorded end.
bool is_only_replayed(const RunState& state, std::string_view path);

}  // namespace runbook
