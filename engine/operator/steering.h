#pragma once
// Turns what a person says about a run (an answer, a mark, a skip, a cancel) into events: the same
// whether somebody drives the run or not.

#include <map>
#include <string>
#include <vector>

#include "engine/base/advice.h"
#include "engine/base/secrets/secret.h"
#include "engine/journal/run_state.h"
#include "engine/operator/instruction.h"

namespace runbook {

/// What an instruction does: events to append, and one sentence for who gave it.
struct SteeringResult {
  std::vector<Event> events;  ///< without sequence and time; none: nothing is left to be done
  Sentence sentence;          ///< "Approved go-live."; more lines if something may still happen
  /// Name and value of each secret in an answer, or a result instead of one: to be kept in the
  /// run's secret file before the events, which refer to them, are appended.
  std::map<std::string, std::string> secrets;
};

/// Returns whether a session rejects a skip or mark of the step, because it may be acting.
bool is_step_acting(const RunState& state, const StepState& step);

/// Returns what the instruction does to a run in this state, and changes nothing but `vault`: that
/// has the secrets which are known here, so that none gets into the events, and learns those of an
/// answer. Throws Error if it cannot be done, which says what was found and what to type: there is
/// no such step, nothing is asked, somebody has answered, it has expired, this person may not
/// answer, a field is missing or wrong, the run has ended, or the step is acting right now (only if
/// the run is `driven`). REQUIRES: add_kept_secrets() was called for `vault`, if it is not driven.
SteeringResult steer(const RunState& state, const Instruction& instruction, Timestamp now,
                     bool driven, SecretVault& vault);

}  // namespace runbook
