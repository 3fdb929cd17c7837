#pragma once
// The tables of state.db, format 4, and the rule for other formats.

#include <cstdint>
#include <string>

#include "engine/store/sqlite.h"

namespace runbook {

/// Returns the database's format, or 0 if it has no tables yet. Throws Error(store_too_new) for a
/// newer format, Error(store_moved) for a closed store, and Error(store_unreadable) for a database
/// of another program.
std::int64_t check_schema(Database& database);
/// Makes the tables, unless another process was faster.
void create_schema(Database& database);
/// Returns the bytes of a database file with empty tables.
std::string empty_database();

}  // namespace runbook
