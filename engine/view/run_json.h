#pragma once
// A run as programs read it: `status` and `runs` with --output json. Fields are only ever added;
// `v` is the version.

#include "engine/view/run_page.h"

namespace runbook {

/// Returns {v, run, recipe, state, exit, started, finished, host, params, target, profile,
/// once_for, outputs, steps, open, next, limit, approvals, tolerated}.
OrderedJson status_json(const RunState& state, const RunFacts& facts);
/// Returns the fields up to once_for: an element of `runs --output json`.
OrderedJson run_head_json(const RunState& state, const RunFacts& facts);

}  // namespace runbook
