#pragma once
// A step of which nobody can tell whether it happened: whoever sits at the terminal decides at
// once.

#include "engine/operator/operator_dialog.h"

namespace runbook {

enum class OutcomeVerdict {
  none,     ///< nobody is there, or the question was left
  settled,  ///< what happened is recorded, by this person or one elsewhere
  rerun     ///< the whole step is to be done again
};

/// Asks what became of the step at unknown.path. REQUIRES: dialog.end_recipe() was called.
Task<OutcomeVerdict> decide_unknown(OperatorDialog& dialog, Error unknown);

}  // namespace runbook
