#pragma once
// Predicts upgrades and uninstalls for a dry run.

#include "engine/module/module.h"

namespace runbook::helm {

/// Compares the rendered chart with the live objects, and lists the hooks that would run.
Task<Preview> preview_upgrade(Call& call);

/// Lists the objects that would be deleted or kept, and the hooks that would run.
Task<Preview> preview_uninstall(Call& call);

}  // namespace runbook::helm
