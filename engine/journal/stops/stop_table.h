#pragma once
// The checks that can stop a run for a decision, and the function that decides whether they do.
// No other code stops a run because of attendance or the edition.

#include <cstdint>
#include <span>
#include <string_view>

#include "engine/base/error.h"

namespace runbook {

/// The option `on_replay`, or an operator's answer.
enum class OnReplay : std::uint8_t { unset, reuse, repeat, ask };

/// Where an operator can answer a question.
enum class Attendance : std::uint8_t { unattended, web, terminal };

struct StopRow {
  enum class When : std::uint8_t { always, attended, at_terminal, never };
  /// The role of `on_replay`. `waives`: 'reuse' and 'repeat' continue. `decides`: 'ask' also stops.
  enum class Policy : std::uint8_t { none, waives, decides, waives_without_edition };

  std::string_view kind;  ///< stored, and printed in JSON
  Code code = Code::replay_conflict;
  When without_edition = When::attended;
  int edition = 2;  ///< from this edition on, the check stops every session
  Policy on_replay = Policy::none;
  bool is_about_finished_work = false;  ///< its question can name a step that has a result
  std::string_view condition{};         ///< for the reference
  std::string_view answers{};           ///< for the reference

  // The wording of a conflict.
  std::string_view reuse{};   ///< the meaning of --reuse
  std::string_view repeat{};  ///< the meaning of --repeat; empty if it is not an answer
  std::string_view advice{};  ///< if the earlier result can be reused
  std::string_view prevention =
      "move the call into its own step, whose result is always kept, or set on_replay = 'reuse' or "
      "'repeat' on this step";
};

std::span<const StopRow> stop_table();
/// Returns the row of a repeated change for an unknown kind, which a later version may have stored.
const StopRow& stop_row(std::string_view kind);

/// The facts that are the same for a whole session.
struct StopContext {
  int edition = 1;
  Attendance attendance = Attendance::unattended;
};

/// The facts of one finding.
struct StopCase {
  OnReplay on_replay = OnReplay::unset;
  bool is_open_question = false;  ///< an operator was asked, and has not answered
  bool is_retry = false;          ///< the recipe's `retry` has started this attempt
};

/// Returns whether a finding that no flag has answered stops the session.
bool must_stop(std::string_view kind, const StopContext& context, const StopCase& found = {});

}  // namespace runbook
