#include "engine/step/replay/rules/rules.h"

namespace runbook::replay {
namespace {

bool is_same_stamp(const std::string& recorded, const std::string& present) {
  return !recorded.empty() && recorded == present;
}

/// The step has changed the source of a copy since it made the copy.
Verdict judge_backup(const EarlierCall& earlier, const PresentCall& present) {
  const bool is_proven = is_same_stamp(earlier.source_left, present.source_stamp) &&
                         is_same_stamp(earlier.target_left, present.target_stamp) &&
                         !earlier.is_reverted && !present.target_was_misread &&
                         (!earlier.target_was_changed || earlier.is_superseded);
  return is_proven ? Verdict::keep : Verdict::changed_source;
}

}  // namespace

Verdict judge_change(const EarlierCall& earlier, const PresentCall& present) {
  if (present.is_temporary && earlier.has_final_change) {
    return Verdict::keep;
  }
  bool has_same_content = present.is_identical;
  if (present.is_identical && earlier.acted_on != nullptr &&
      !is_same_stamp(earlier.acted_on->source_stamp, present.source_stamp)) {
    if (depends_on_input(earlier, present)) {
      return judge_backup(earlier, present);
    }
    has_same_content = false;
  }
  const bool is_as_left = is_same_stamp(earlier.target_left, present.target_stamp);
  // The later call may be a rollback, in a branch that this attempt does not take.
  const bool may_be_rolled_back = earlier.precedes_fail && present.has_new_input;
  if (has_same_content && earlier.is_superseded && is_as_left && !may_be_rolled_back) {
    return Verdict::keep;
  }
  if (has_same_content && present.target_was_reused && is_in_place(earlier, present)) {
    return Verdict::keep;
  }
  if (earlier.finished->reverts_nothing) {
    return Verdict::execute;
  }
  if (earlier.precedes_kept_change) {
    return Verdict::repeated_change;
  }
  // A service that the step has started may be using its temporary directory.
  const bool is_harmless =
      has_same_content && !earlier.has_foreign_change && (is_as_left || !present.is_temporary);
  return earlier.follower == nullptr || is_harmless ? Verdict::execute : Verdict::repeated_change;
}

bool depends_on_input(const EarlierCall& earlier, const PresentCall& present) {
  return earlier.acted_on != nullptr && earlier.input_was_changed && !present.input_is_rewritten;
}

bool is_in_place(const EarlierCall& earlier, const PresentCall& present) {
  return !earlier.is_reverted && !present.target_is_touched;
}

}  // namespace runbook::replay
