#pragma once
// `reuse_values` takes the new chart's defaults, unlike helm's --reuse-values, which keeps the old.

#include "engine/module/module.h"

namespace runbook::helm {

/// With `reuse_values`, logs a warning that names the defaults which the upgrade will change.
Task<void> warn_of_changed_defaults(Call& call);

}  // namespace runbook::helm
