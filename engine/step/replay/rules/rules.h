#pragma once
// Decides what becomes of a read or an idempotent call that an earlier attempt of the step made.
// Pure. "When a step runs again" in engine/DESIGN.md explains the rules.

#include <cstdint>
#include <string>

#include "engine/step/replay/rules/earlier_calls.h"

namespace runbook::replay {

/// The call as the new attempt makes it.
struct PresentCall {
  bool is_identical = true;  ///< false: it has other arguments
  bool is_temporary = false;
  std::string target_stamp{}, source_stamp{};  ///< empty if unknown
  bool input_is_rewritten = false;  ///< this attempt has replaced the file or key that it reads
  bool target_is_touched = false;   ///< this attempt has changed its target
  bool target_was_reused = false;   ///< this attempt has reused a read of its target
  bool target_was_misread = false;  ///< this attempt has repeated a changed read of its target
  bool has_new_input = false;       ///< a read of this attempt has returned a new result
};

enum class Verdict : std::uint8_t {
  execute,
  keep,             ///< return the earlier result
  repeated_change,  ///< a conflict
  changed_source,   ///< a conflict
};

/// REQUIRES: earlier.finished.
Verdict judge_change(const EarlierCall& earlier, const PresentCall& present);
/// Returns whether it is a conflict if the input of this read or copy has changed.
bool depends_on_input(const EarlierCall& earlier, const PresentCall& present);
/// Returns false if the step has overwritten the change since, so that skipping it would lose it.
bool is_in_place(const EarlierCall& earlier, const PresentCall& present);

}  // namespace runbook::replay
