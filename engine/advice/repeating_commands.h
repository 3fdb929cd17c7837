#pragma once
// Suggestions that run finished work again: --rerun and rewind. Each names the non-idempotent steps
// that it would repeat, and the files that it would overwrite.

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/advice/ranked_answer.h"
#include "engine/journal/run_state.h"

namespace runbook {

/// Returns whether the effect of a finished call is gone, so that repeating it doubles nothing.
using IsLostCall = std::function<bool(const CallState& call)>;

/// Returns the steps that the command starts over, without those around them.
std::vector<std::string> restarted_steps(const RunState& state,
                                         const CommandLine::Options& options);
/// Returns the interrupted call that must be resolved before the command is accepted, or null.
const CallState* call_blocking_command(const RunState& state, const CommandLine::Options& options);
/// Completes the meaning with that work, and sets `repeats_calls`.
RankedAnswer with_repeated_work(const RunState& state, RankedAnswer suggestion,
                                const IsLostCall& is_lost = nullptr);
/// Returns a sentence for each command in a hint that repeats a finished once call of the run.
std::vector<std::string> repeats_in_hint(const RunState& state, const std::string& run,
                                         std::string_view hint);
/// Returns a CommandLine::comment with the once calls that the command repeats, or nothing.
std::string repeats_comment(const RunState& state, const CommandLine::Options& options);
/// Returns the command with the kept options and that comment, for a warning.
CommandLine command_with_repeats(const RunState& state, CommandLine command);
/// Returns `; a new run repeats "pay"`, or nothing if no once call is finished or partly done.
std::string new_run_repeats(const RunState& state, const char* prefix = "; a new run may repeat ");

RankedAnswer rerun_suggestion(const RunState& state, const std::string& run,
                              const std::vector<std::string>& steps, std::string meaning,
                              const IsLostCall& is_lost = nullptr);
/// The command has --yes only if it is harmless.
RankedAnswer rewind_suggestion(const RunState& state, const std::string& run, const std::string& to,
                               std::string meaning);

}  // namespace runbook
