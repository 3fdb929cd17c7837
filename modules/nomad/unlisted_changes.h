#pragma once
// Finds the changes that Nomad leaves out of a plan's diff although it makes a new version for
// them: a task's restart, lifecycle, scaling and csi_plugin blocks, spread, and a few more.

#include "engine/base/json.h"

namespace runbook::nomad {

/// Compares a job as it would be submitted with the stored one, and returns the changes that
/// `listed`, the plan's "Diff", lacks. The result has the format of that diff.
Json unlisted_changes(const Json& submitted, const Json& stored, const Json& listed);

}  // namespace runbook::nomad
