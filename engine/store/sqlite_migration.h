#pragma once
// Migrates state.db. Format 2 added the nonces of finished calls; format 3 added child locks,
// --once-for values and pruned runs. Format 4 has the same tables, and always has their indexes.

#include <cstdint>

#include "engine/store/sqlite.h"

namespace runbook {

/// Returns the stored format number, without checking it.
std::int64_t read_format(Database& database);

/// Brings a database of an earlier format to the current one, and leaves any other unchanged.
/// Throws Error(journal_corrupt) for a damaged event. REQUIRES: a transaction, unless the database
/// is in memory.
void migrate_schema(Database& database);

}  // namespace runbook
