#pragma once
// How a session ends when it has only questions and suspended waits left.

#include <optional>

#include "engine/journal/run_observer.h"
#include "engine/session/engine_parts.h"

namespace runbook {

/// Returns a step that has failed in this session while other steps continue; null if
/// there is none. Its exit code outranks that of a question or of --until.
const StepState* find_failure(const RunState& state);

/// Returns the report of a session in which no step can proceed; nullopt if it must keep waiting.
std::optional<RunReport> waiting_report(EngineParts& parts);

/// Returns a report that leaves the run suspended, if a transient error in `setup` or a target has
/// prevented an unattended check before its deadline. Otherwise returns nullopt.
std::optional<RunReport> postponed_check_report(const EngineParts& parts, const Error& error);

}  // namespace runbook
