#pragma once
// In a shared state directory, a run belongs to the directory where it began, as long as that
// exists. These checks keep a second clone of the repository from overlooking that.

#include <string_view>

#include "engine/cli/shared/command.h"
#include "engine/recipe/project.h"
#include "engine/session/run_options.h"
#include "engine/store/store.h"

namespace runbook {

/// Call it before a new run starts. If only another clone has an unfinished run of the recipe,
/// warns, or throws Error(target_changed).
void check_runs_of_other_clones(Context& context, Store& store, const RunOptions& options);

/// Call it before `command` continues a run in `options.root`. Says so if that is not this project.
/// Throws Error(target_changed) if it is a clone of this repository at another commit.
void check_run_directory(Context& context, const Project& project, const RunOptions& options,
                         std::string_view command);

/// Warns of the run's Lua files that differ in this project, because the resume ignores them.
void warn_of_ignored_sources(Context& context, const Project& project, Store& store,
                             const RunOptions& options);

}  // namespace runbook
