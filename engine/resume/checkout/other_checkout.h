#pragma once
// In a shared state directory, a run belongs to the directory where it began, as long as that
// exists. These checks keep a second clone of the repository from overlooking that.

#include <string>
#include <string_view>
#include <vector>

#include "engine/recipe/project.h"
#include "engine/resume/finding.h"
#include "engine/session/run_options.h"
#include "engine/store/store.h"

namespace runbook {

/// Stops a new run if only another clone has an unfinished run of the recipe.
ResumeFinding find_run_of_other_clone(const TypedResume& typed, Store& store,
                                      const RunOptions& options);

/// Notes that `command` continues a run outside this project. Stops it if that directory is a clone
/// of this repository at another commit.
ResumeFinding find_other_directory(const Project& project, const RunOptions& options,
                                   std::string_view command);

/// Returns a warning for each of the run's Lua files that differs in this project.
std::vector<std::string> find_ignored_sources(const Project& project, Store& store,
                                              const RunOptions& options);

}  // namespace runbook
