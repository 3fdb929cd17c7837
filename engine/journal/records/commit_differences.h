#pragma once
// Lets a cluster job list the commit of a local session; see
// engine/resume/files/earlier_files.h.

#include "engine/base/json.h"
#include "engine/journal/records/record.h"

namespace runbook::records {

/// By commit. `files` has its versions of the files that differ in `archive`, or "" if it lacks
/// one.
inline constexpr RunRecord<Json> kCommitDifferences{"later sources", "commit differences "};

}  // namespace runbook::records
