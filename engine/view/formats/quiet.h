#pragma once
// Shows results, errors and questions only.

#include "engine/view/view.h"

namespace runbook {

/// Returns such a view.
std::unique_ptr<View> make_quiet_view(ViewOutput output);

}  // namespace runbook
