#pragma once
// Answers from the record of a run, without a session: whether it can be resumed, and its results.

#include <optional>
#include <string>

#include "engine/base/error.h"
#include "engine/cli/shared/command.h"
#include "engine/journal/run_state.h"
#include "engine/session/run_options.h"

namespace runbook {

/// Returns why a resume would be refused: other parameters were typed than the run began with, a
/// secret has another value, or the run is being undone. Returns nullopt if it would not.
std::optional<Error> refusal_of_resume(Context& context, const Project& project, Store& store,
                                       const RunState& state, const RunOptions& resumed);

/// Returns whether -p or -P asks for another run. Any other difference may be a correction.
bool has_other_parameters(const std::optional<Error>& refusal);

/// Prints the outputs of a successful run on stdout again, as its last session did.
void print_recorded_results(Context& context, const Project& project, Store& store,
                            const std::string& run);

}  // namespace runbook
