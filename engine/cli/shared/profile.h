#pragma once
// Chooses the profile of a session: the one given with --profile, or the one that the run recorded.

#include <filesystem>

#include "engine/cli/shared/command.h"
#include "engine/session/run_options.h"

namespace runbook {

/// Sets options.profile, unless it is set or there is no profile to use. Executes nothing. Throws
/// Error(configuration_invalid | profile_not_found), and Error(parameters_changed) if --profile
/// names another profile than the run in options.run has recorded.
void choose_profile(Context& context, Store& store, RunOptions& options);

/// Prints a note if the root has a runbook.yaml that is ignored.
void note_ignored_configuration(Context& context, const std::filesystem::path& root);

/// Validates runbook.yaml, and warns about parameters that no recipe declares. Executes nothing.
/// Throws Error(configuration_invalid).
void check_configuration(Context& context, const Project& project);

}  // namespace runbook
