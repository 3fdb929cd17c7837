#pragma once
// The tables of state.db, format 3, and the rule for other formats.

#include <string>

#include "engine/store/sqlite.h"

namespace runbook {

enum class SchemaState { current, format_1, format_2, empty };

/// Returns whether the database has our tables, those of an older format, or nothing yet. Throws
/// Error(store_too_new) for a newer format, Error(store_moved) for a closed store, and
/// Error(store_unreadable) for a database of another program.
SchemaState check_schema(Database& database);
/// Makes the tables, unless another process was faster.
void create_schema(Database& database);
/// Returns the bytes of a database file with empty tables.
std::string empty_database();

}  // namespace runbook
