#pragma once
// The SQL that selects runs in state.db, and the indexes that it relies on.

#include <string>
#include <string_view>

#include "engine/store/sqlite.h"
#include "engine/store/store.h"

namespace runbook {

/// The columns that read_run() expects. Formats 1 and 2 lack child_locks and once_for.
inline constexpr std::string_view kRunColumns =
    "id, recipe, name, created, updated, state, exit, head, head_hash, lock, child_locks, once_for,"
    " number";
inline constexpr std::string_view kOlderRunColumns =
    "id, recipe, name, created, updated, state, exit, head, head_hash, lock, '[]', '', number";

/// Returns the run in the current row. Throws Error(journal_corrupt).
RunRow read_run(const Rows& rows);

/// Adds the indexes that are missing. A store of format 3 may have them already. REQUIRES: the
/// columns of format 3.
void create_run_indexes(Database& database);

/// Returns the WHERE clause for a filter, without its limit. The parameters are ?1: id_prefix,
/// ?2: file_name, ?3 and ?4: after.
std::string where_clause(const RunFilter& filter);

}  // namespace runbook
