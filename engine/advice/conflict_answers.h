#pragma once
// The answers to a replay conflict, for the error report, the prompt and the web UI.

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "engine/advice/next_commands.h"
#include "engine/journal/stops/open_conflicts.h"

namespace runbook {

struct ConflictAnswer {
  /// "--reuse", "--repeat", "--new" or "--rerun", or the command "cancel" or "rewind".
  std::string name;
  std::string meaning;
  bool repeats_calls = false;  ///< it repeats finished once calls, which `meaning` names
  bool is_recommended = false;
  std::string rewind_to{};  ///< of "rewind"
  /// The steps whose --rerun gives this answer. It lets a prompt or a form offer a rewind.
  std::vector<std::string> reruns{};

  bool is_flag() const { return name.starts_with("--"); }
  bool is_selectable() const { return is_flag() || !reruns.empty(); }
  std::string shown_meaning() const { return is_recommended ? "recommended: " + meaning : meaning; }
};

/// Its meaning is `effect`, with the rewind's precondition and the once calls that it can repeat.
ConflictAnswer rewind_answer(const RunState& state, const std::string& path,
                             const std::string& effect);

/// Returns the answers in the order in which they are suggested. Starting over is first only if it
/// is recommended.
std::vector<ConflictAnswer> conflict_answers(const RunState& state, const OpenConflict& conflict);
/// Returns the command line of an answer. A flag is appended to `resume`.
std::string conflict_command(const OpenConflict& conflict, const ConflictAnswer& answer,
                             const std::string& run, const std::string& resume = {});
/// Returns sentences that say which answer is right in which situation.
std::string conflict_advice(const OpenConflict& conflict);
/// Returns how to change the recipe so that a conflict of this kind does not occur again.
std::string conflict_prevention(std::string_view kind);

std::span<const OpenConflict> shown_conflicts(const std::vector<OpenConflict>& conflicts);
/// Returns one command for each kind of answer, with its flag for every step that accepts it.
std::vector<NextStep> answer_commands(const RunState& state, const std::string& run,
                                      const std::vector<OpenConflict>& conflicts);
/// Returns the same for the run's open conflicts; none if it has none.
std::vector<NextStep> steps_for_conflicts(const RunState& state, const std::string& run);

}  // namespace runbook
