#pragma once
// The report of a resume that was given another value for a parameter.

#include "engine/base/error.h"
#include "engine/session/prepared_run.h"

namespace runbook {

/// Adds the finished steps that used the old values, and the commands that continue with the new
/// ones, to an Error(parameters_changed) of resumed_inputs(). For a prompt, the detail gains the
/// `answers`, and `head`: the last event. Records nothing.
void explain_changed_parameters(PreparedRun& run, const RunOptions& options, Error& error);
/// If --rerun applies a corrected parameter, gives a lasting warning for each later step that is
/// kept. Call it before the reruns are recorded.
void warn_of_work_with_old_value(PreparedRun& run, const RunOptions& options);

/// Returns the answer that needs no question: -p has named the changed parameters, and no kept step
/// has used them. Otherwise returns null.
const Answer* implied_answer(const Error& error, const RunOptions& options);

/// Adds the steps that are known to have received the old values to an Error(secret_changed) of
/// resumed_inputs(). If a terminal may ask, the detail gains `answers` and `head`.
void explain_changed_secrets(const PreparedRun& run, const RunOptions& options, Error& error);

}  // namespace runbook
