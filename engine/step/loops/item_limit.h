#pragma once
// --limit PATTERN: selects the items of the loops that opt in. The pattern is a comma-separated
// list of globs over the keys of items; a glob that starts with ! excludes.

#include <cstddef>
#include <string>
#include <vector>

#include "engine/journal/loops/loop_records.h"
#include "engine/step/session.h"

namespace runbook {

/// Replaces the pattern that run.created has.
void record_limit(Journal& journal, const std::string& pattern);

/// Returns the indexes of the selected keys of the loop at `path`. Throws SessionStop with
/// Error(limit_unmatched) if the run has a pattern that selects none, unless `may_be_empty`,
/// or that has a mistyped exclusion.
std::vector<std::size_t> select_items(Session& session, const std::string& path,
                                      const std::vector<std::string>& keys, bool may_be_empty);

}  // namespace runbook
