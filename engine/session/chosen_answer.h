#pragma once
// An answer is its command: the next session gets the options that this command adds.

#include "engine/base/decision.h"
#include "engine/session/run_options.h"

namespace runbook {

/// Adds those options of session_option_table() that the session does not have yet.
void add_typed_options(RunOptions& options, const CommandLine::Options& typed);
/// Adds the options of the answer's command. An answer that repeats finished work withdraws
/// --approve, because a gate that asks again shows other values. REQUIRES: it has a command.
void apply_answer(RunOptions& options, const Answer& answer);

}  // namespace runbook
