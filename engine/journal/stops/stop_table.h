#pragma once
// The checks that can stop a run for a decision, and the function that decides whether they do.

#include <array>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "engine/base/error.h"

namespace runbook {

/// The option `on_replay`, or an operator's answer. An attempt's policy is never `unset`.
enum class OnReplay : std::uint8_t { unset, reuse, repeat, ask };

/// The rows of the table, in its order. Only their names are stored.
enum class StopKind : std::uint8_t {
  repeated_change,
  changed_read,
  caught_failure,
  overwritten_export,
  overwritten_edit,
  outdated_answer,
  changed_call,
  deleted_job,
  repeated_work,
  partial_load,
  rollback,
  module_rollback,
  reverted_deployment,
  failed_command,
  other_commit,
  changed_commit,
  other_container,
  untracked_files,
  old_commit,
  newer_run,
  later_run,
  other_run,
  other_clone,
  stopped_run,
  missing_file,
  missing_edit,
  unsaved_work,
  changed_input,
  changed_command_input,
  edited_value,
  removed_item,
  changed_secret,
  stored_secret,
  read_of_store,
  changed_variable,
  other_state,
  ignored_setting,
  mistyped_limit,
  ambiguous_root
};

/// A cell of the table, from which an Answer is built.
struct StopRemedy {
  /// engine/advice builds the commands of a conflict from these. `start_over` is --rerun or
  /// `rewind`, and `update_inputs` the plan for a correction. The error of a stop that is not
  /// a conflict has its `other` answers.
  enum class Type : std::uint8_t {
    none,
    reuse,
    repeat,
    new_call,
    start_over,
    update_inputs,
    cancel,
    other
  };

  Type type = Type::none;
  /// The meaning of a flag, the condition for `start_over` and `cancel`, or the `other` command.
  std::string_view text{};
};

struct StopRow {
  /// The role of `on_replay`. `decides`: 'reuse' and 'repeat' continue, and 'ask' stops.
  /// `accepts_untracked`: with 'reuse', a changed file that Git does not track is no finding.
  enum class Policy : std::uint8_t { none, accepts_untracked, decides };

  StopKind kind;
  std::string_view name;  ///< stored, and printed in JSON
  /// Nothing if a declined question ends the command without an error.
  std::optional<Code> code = Code::replay_conflict;
  bool only_at_terminal = false;  ///< a correct unattended run meets it routinely
  Policy on_replay = Policy::none;
  bool is_about_finished_work = false;  ///< its question can name a step that has a result
  std::string_view condition{};         ///< for the reference
  std::array<StopRemedy, 4> answers{};  ///< in the order in which they are suggested
  /// How to change the recipe so that the conflict does not occur again.
  std::string_view prevention =
      "move the call into its own step, whose result is always kept, or set on_replay = 'reuse' or "
      "'repeat' on this step";
};

std::span<const StopRow> stop_table();
const StopRow& stop_row(StopKind kind);
std::string stop_name(StopKind kind);
/// Returns a repeated change for an unknown name, which a later version may have stored.
StopKind stored_stop_kind(std::string_view name);

/// The facts of one finding.
struct StopCase {
  OnReplay on_replay = OnReplay::ask;
  bool has_terminal = false;
};

/// Returns whether a finding that no flag has answered stops the session. Always true for a row
/// without `decides` and `only_at_terminal`, so its check need not call this.
bool must_stop(StopKind kind, const StopCase& found);

}  // namespace runbook
