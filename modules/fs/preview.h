#pragma once
// The fs functions that change files, in a dry run. Each preview applies its change to the overlay
// (overlay.h), or to the disk for paths that resolve below Host::run_folder, and throws the errors
// of the real call.

#include "engine/module/module.h"
#include "modules/fs/overlay.h"

namespace runbook::files {

/// Simulates replacing the call's `path` with `file`, under its `mode` and `parents` options. The
/// result is { path, changed }.
Task<Preview> preview_file(Call& call, const Node& file);
Task<Preview> preview_write(Call& call);
Task<Preview> preview_copy(Call& call);
Task<Preview> preview_remove(Call& call);
Task<Preview> preview_make_directory(Call& call);

}  // namespace runbook::files
