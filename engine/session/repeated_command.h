#pragma once
// The command that an error suggests after it has rejected a session.

#include <string>

#include "engine/session/run_options.h"

namespace runbook {

/// Returns the resume or undo command that repeats the session with additional flags. The command
/// keeps the options that select or limit the work, such as --rerun and --until.
std::string repeated_command(const RunOptions& options, const std::string& run,
                             const std::string& flags);

}  // namespace runbook
