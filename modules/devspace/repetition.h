#pragma once
// Decides whether an interrupted pipeline that can run arbitrary programs may run again.

#include <string>

#include "engine/module/module.h"

namespace runbook::devspace {

/// Returns the outcome that leaves it to the operator whether `work` is repeated.
Outcome ask_before_repeating(const std::string& work);

/// For the probe. Returns `repeat`, an outcome that runs the pipeline again. From edition 2, asks
/// instead if the intent names custom work.
Outcome judge_custom_work(Call& call, Outcome repeat);

/// For the next attempt, because a probe cannot record a warning. Warns if judge_custom_work() has
/// allowed custom work to be repeated.
void warn_of_repeated_work(Call& call);

}  // namespace runbook::devspace
