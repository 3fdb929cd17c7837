#pragma once
// Decides whether an upgrade of a release whose install has failed must be an install again.

#include <vector>

#include "modules/helm/history.h"

namespace runbook::helm {

/// Returns whether the records of the failed revisions, which are then the whole history, must be
/// deleted first (first_install.h). Throws Error(Code::helm_hook) if an upgrade would skip a hook,
/// and an install would repeat one, or could lose values, objects or earlier revisions.
Task<bool> needs_reinstall(Call& call, std::vector<Revision> history);

}  // namespace runbook::helm
