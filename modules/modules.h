#pragma once
// All modules. For each NAME in modules.def, NAME_module() returns the declaration of that module.

#include <vector>

#include "engine/module/module_list.h"

namespace runbook {

#define RUNBOOK_MODULE(name) Module name##_module();
#include "modules/modules.def"
#undef RUNBOOK_MODULE

/// Returns the modules of the program: those of modules.def in its order, then those in Lua alone.
ModuleList builtin_modules();
/// Returns the same, all of them declared.
std::vector<Module> all_modules();

}  // namespace runbook
