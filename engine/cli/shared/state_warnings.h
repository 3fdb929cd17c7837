#pragma once
// Guards against runs that a later command would not find, because it uses another store.

#include <filesystem>
#include <string>

#include "engine/cli/shared/command.h"
#include "engine/recipe/project.h"
#include "engine/session/run_options.h"

namespace runbook {

/// Warns if $CI is set, the store is local and `run` is unfinished. `run` may be empty.
void warn_of_state_in_ci(Context& context, const Project& project, Store& store,
                         const std::string& run);

/// Throws Error(store_moved) if a run would create a local store by default in a checkout that has
/// used a shared one, as on a branch from before runbook.yaml named the database. Also throws if
/// `recipe` is in another project, and only that project uses a shared store.
void reject_forgotten_database(const Context& context, const Project& project,
                               const std::filesystem::path& recipe);

/// Returns the shell command that takes an obsolete local store out of use, without deleting it.
std::string set_aside_command(const Project& project);

/// For a run that the shared store lacks: throws Error(run_not_found) if the local store has it.
void reject_unmoved_run(const Project& project, const std::string& id_prefix);

/// In a shared store, throws Error(unfinished_run) if the local store has project state, a held
/// lock or a run that would block this one. Prints a note before a project's first run.
void check_shared_start(Context& context, const Project& project, Store& store,
                        const RunOptions& options);

}  // namespace runbook
