#pragma once
// The project's .runbook folder as commands use it: found or made, and the places in it.

#include <filesystem>
#include <string_view>

#include "engine/cli/shared/command.h"
#include "engine/recipe/project.h"
#include "engine/view/view.h"

namespace runbook {

/// Returns the project that --state or RUNBOOK_STATE names, or that the current folder lies in. Its
/// state folder may not exist yet.
Project project_of(const Arguments& arguments);
/// Returns the same if it has a store, else throws Error(run_not_found). Fails as has_store() does.
Project existing_project(const Arguments& arguments);

/// Returns whether the command has the option --state.
bool takes_state(const Command& command);
/// Returns what adds --state to the commands that are suggested, if without it they would not find
/// this project when they are typed here.
StateOption state_option_for(const Arguments& arguments);

/// Returns the folder of a run, which may not exist yet: its logs, secrets and files.
std::filesystem::path run_folder(const Project& project, std::string_view run);
/// Downloads the run's new log output into its folder, if the store is shared.
void update_logs(Store& store, const std::string& run);
/// Returns a function that says where the log of a step is, relative to the current folder if it
/// lies below it.
LogFile log_files(const Project& project);

}  // namespace runbook
