#pragma once
// Passes the checks of engine/resume that several commands share to the answer loop.

#include <string_view>

#include "engine/cli/shared/command.h"
#include "engine/journal/run_state.h"
#include "engine/recipe/project.h"
#include "engine/resume/finding.h"
#include "engine/session/run_options.h"
#include "engine/store/store.h"

namespace runbook {

TypedResume typed_resume(const Context& context);

/// See find_other_directory().
void check_run_directory(Context& context, const Project& project, RunOptions& options,
                         std::string_view command);
/// See find_newer_run(). The session does not get the answer's --accept-changes: it does not look
/// for later runs, and that flag would also accept a commit or a recipe that nobody has been shown.
void check_newer_run(Context& context, Store& store, const RunRow& row, RunOptions options);
/// See find_stop_by_operator().
void reject_stopped_run(Context& context, const RunState& state, RunOptions options);

}  // namespace runbook
