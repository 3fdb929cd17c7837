#pragma once
// The command that an error suggests after it has rejected a session.

#include <map>
#include <string>

#include "engine/advice/suggested_commands.h"
#include "engine/session/run_options.h"

namespace runbook {

/// Returns the resume or undo command that repeats the session with additional flags. The command
/// keeps the options of the session, except for -p and --answer, whose values may be secret.
std::string repeated_command(const RunOptions& options, const std::string& run,
                             const std::string& flags);
/// Returns the flags that still apply after a session has started and stopped, such as --approve.
std::string remaining_flags(const RunOptions& options);
/// Returns the options that belong to the session's context: SessionContext::options.
std::map<std::string, std::string> context_options(const RunOptions& options);

Continuation continuation_of(Purpose purpose);

}  // namespace runbook
