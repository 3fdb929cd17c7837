#pragma once
// The fs functions that change files, in a dry run. Each preview applies its change to the overlay
// (overlay.h), or to the disk for paths that resolve below Host::run_folder, and throws the errors
// of the real call.

#include <string>

#include "engine/lua/module.h"

namespace runbook::files {

std::string describe_write(Call& call);
std::string describe_copy(Call& call);
std::string describe_remove(Call& call);
std::string describe_make_directory(Call& call);

Task<Preview> preview_write(Call& call);
Task<Preview> preview_copy(Call& call);
Task<Preview> preview_remove(Call& call);
Task<Preview> preview_make_directory(Call& call);

}  // namespace runbook::files
