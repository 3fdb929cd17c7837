#pragma once
// Migrates state.db. Format 2 added the nonces of finished calls; format 3 added child locks,
// --once-for values and pruned runs.

#include "engine/store/sqlite.h"

namespace runbook {

/// The SQL that makes the table of format 2.
extern const char* const kNonceTable;
/// The SQL that turns format 2 into format 3.
extern const char* const kToFormat3;

/// Brings a database of format 1 or 2 to format 3 and adds missing indexes, in one transaction.
/// Does nothing if another process has done it. Throws as a Transaction does, and
/// Error(journal_corrupt) for a damaged event.
void migrate_schema(Database& database);

}  // namespace runbook
