#pragma once
// The plans of the mock cluster.

#include "engine/base/json.h"

namespace runbook::test {

/// Returns Nomad's plan for replacing the job `old` with a different one. As in Nomad's
/// structs/diff.go, some settings are not listed: their group and task are only marked as edited.
Json plan_of_change(const Json& old, const Json& job);

}  // namespace runbook::test
