#pragma once
// Suggestions that run finished work again: --rerun and rewind. Each names the once calls that it
// would repeat.

#include <cstddef>
#include <functional>
#include <string>
#include <vector>

#include "engine/advice/next_commands.h"

namespace runbook {

/// Returns whether the effect of a finished call is gone, so that repeating it doubles nothing.
using IsLostCall = std::function<bool(const CallState& call)>;

NextStep rerun_suggestion(const RunState& state, const std::string& run,
                          const std::vector<std::string>& steps, std::string meaning,
                          const IsLostCall& is_lost = nullptr);
/// The command has --yes only if it repeats no once call and overwrites no file.
NextStep rewind_suggestion(const RunState& state, const std::string& run, const std::string& to,
                           std::string meaning);

/// Returns up to `limit` finished steps or loops before the failed step, the nearest first.
std::vector<std::string> preceding_work(const RunState& state, const StepState& failed,
                                        std::size_t limit);

}  // namespace runbook
