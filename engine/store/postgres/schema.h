#pragma once
// The schema "runbook", which the files in sql/ define.

#include <string>

#include "engine/store/postgres/connection.h"
#include "engine/store/store_formats.h"

namespace runbook::postgres {

inline constexpr int kSchemaFormat = kPostgresFormat;

/// Returns the statements that create the tables and functions, or migrate those of an earlier
/// format, without grants. They are idempotent.
std::string schema_statements();

/// Throws Error(store_not_initialized | store_too_new) unless the database has this format and the
/// caller may use it.
void require_schema(Connection& connection);

}  // namespace runbook::postgres
