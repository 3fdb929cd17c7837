#pragma once
// A plan as JSON. docs/json-output.md describes the format, which has version 1 and only grows.

#include "engine/plan/plan.h"

namespace runbook {

/// Returns the plan as `runbook plan --output json` prints it. The calls' options are left out
/// unless `with_options` is set, because they may hold credentials that are no declared secrets.
OrderedJson plan_json(const Plan& plan, bool with_options = false);

}  // namespace runbook
