#pragma once
// The option `channel` of process.run, and the idle channels of a session.

#include "engine/module/module.h"

namespace runbook::command {

/// Runs `spec` as a request on the call's channel. Uses a separate process if the call names no
/// channel or the request is unsuitable for one. Throws like Processes::run(), and
/// Error(option_invalid | secret_in_arguments) for an invalid option.
Task<ProcessResult> run_on_channel_or_alone(Call& call, ProcessSpec spec);

}  // namespace runbook::command
