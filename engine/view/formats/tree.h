#pragma once
// Shows a person at a terminal what runs now, below the lines of what has ended.

#include "engine/view/view.h"

namespace runbook {

/// Returns such a view.
std::unique_ptr<View> make_tree_view(ViewOutput output);

}  // namespace runbook
