#pragma once
// The decision that a stopped or failed run needs. This is the only place that orders, filters and
// adds answers.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/advice/invocation.h"
#include "engine/base/decision.h"
#include "engine/journal/run_state.h"
#include "engine/journal/stops/open_conflicts.h"

namespace runbook {

inline constexpr const char* kMustChoose = "Choose one: runbook cannot tell which is right.";

/// The facts that the journal does not have.
struct DecisionFacts {
  /// What must be resolved before the run can continue.
  enum class Obstacle : std::uint8_t { none, lost_events, pending_job, ended_job };

  std::string run{};
  RunPhase phase = RunPhase::running;
  Timestamp now = 0;
  bool can_ask = false;         ///< otherwise, each command has the --yes that it needs
  bool is_for_scripts = false;  ///< offers no new run and no optional repetition
  bool is_own = true;           ///< only its starter can replace a run
  bool shows_state = false;     ///< the page shows what `status` would, so that is no answer
  Obstacle obstacle = Obstacle::none;
  std::vector<ReplayConflict> conflicts{};  ///< with their values; if empty, those of the journal
  std::optional<CommandLine> inspection{};  ///< shows what a call of unknown outcome has done
};

/// Returns the decision for the whole run. It has no answers if the run needs no operator.
Decision decision_of(const RunState& state, const DecisionFacts& facts);
/// Returns the decision for one conflict. An answer has a key if one `resume` gives it. Its command
/// also has `kept`: the options that the stopped session has not used. REQUIRES: it is not
/// about a correction.
Decision decision_of(const RunState& state, const std::string& run, const ReplayConflict& conflict,
                     const CommandLine::Options& kept = {});
/// Returns what follows an operator's mark, skip or rewind.
Decision decision_after_repair(const RunState& state, const std::string& run);

/// Returns the decision for the error of a session that stops at this conflict. The answers extend
/// `resume`, or have `rerun_options` if they discard finished work.
Decision decision_at_conflict(const RunState& state, const ReplayConflict& conflict,
                              const CommandLine& resume, const CommandLine::Options& rerun_options);
/// The same for a dry run, which has recorded none of its options.
Decision decision_in_plan(const RunState& state, const ReplayConflict& conflict,
                          const Invocation& typed);
/// Returns the plan for a changed parameter or secret. `outdated` is a copy of the state with the
/// findings that a rejected session cannot record.
Answer answer_for_changed_value(const RunState& outdated, const Invocation& invocation);

/// Returns the command that has the effect of the answer's key. The prompt has shown what a --from
/// repeats, so that has --yes. REQUIRES: the answer has a command.
CommandLine chosen_command(const Answer& answer);
/// Returns the command's --from, --rerun, --reuse, --repeat and --new; none without a key.
CommandLine::Options answering_options(const Answer& answer);
/// Returns the name of a conflict's answer in a web form, such as "--reuse"; empty without a key.
std::string_view answer_id(const Answer& answer);
/// Returns the commands for JSON and notifications: those that repeat no finished once call.
/// Neither shows what a command repeats, so none has the --yes that confirms a risky repetition.
/// `status` replaces a command that has placeholders.
std::vector<CommandLine> safe_commands(const Decision& decision);

}  // namespace runbook
