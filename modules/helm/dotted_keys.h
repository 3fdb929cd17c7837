#pragma once
// `--set a.b=1` sets a nested value, but in `values` or a values file, "a.b" is a single key. Helm
// ignores such a key, and deploys the chart's default.

#include "engine/module/module.h"

namespace runbook::helm {

/// Throws Error(Code::helm_values) if `values` or a local values file has a key with dots, and the
/// chart's defaults define its nested form instead. Starts helm only if there is such a key,
/// and the defaults are not in a local file.
Task<void> reject_dotted_keys(Call& call);

}  // namespace runbook::helm
