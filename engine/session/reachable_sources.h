#pragma once
// Finds the Lua files that a run may load, including those that it has not reached yet.

#include <map>
#include <string>

#include "engine/module/module_list.h"
#include "engine/session/run_options.h"

namespace runbook {

/// Returns the SHA-256 of the recipe, its libraries and the recipes that it calls, by their names
/// in the journal. For a computed name it includes the Lua files of the directories in which the
/// name is looked up. Leaves out files that cannot be read.
std::map<std::string, std::string> reachable_sources(const RunOptions& options,
                                                     const ModuleList& modules);

}  // namespace runbook
