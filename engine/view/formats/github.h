#pragma once
// Writes lines for GitHub's runner: groups, and annotations of failures.

#include "engine/view/view.h"

namespace runbook {

/// Returns such a view.
std::unique_ptr<View> make_github_view(ViewOutput output);

}  // namespace runbook
