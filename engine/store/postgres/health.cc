// Implements database_health.h.

#include <fmt/core.h>

#include "engine/store/database_health.h"
#include "engine/store/postgres/connection.h"
#include "engine/store/postgres/libpq.h"
#include "engine/store/postgres/schema.h"

namespace runbook {
namespace {

constexpr const char* kServerFacts = R"sql(
SELECT split_part(current_setting('server_version'), ' ', 1), current_database(), session_user,
  current_setting('fsync')::boolean, current_setting('transaction_read_only')::boolean)sql";

constexpr const char* kDeniedObjects = R"sql(
SELECT ARRAY(
  SELECT 'table ' || relname FROM pg_catalog.pg_class
    WHERE relnamespace = 'runbook'::regnamespace AND relkind = 'r' AND NOT has_table_privilege(oid, 'SELECT')
  UNION ALL
  SELECT 'function ' || proname FROM pg_catalog.pg_proc
    WHERE pronamespace = 'runbook'::regnamespace AND prosecdef AND NOT has_function_privilege(oid, 'EXECUTE')
  ORDER BY 1))sql";

}  // namespace

DatabaseHealth inspect_database(const SharedStoreSettings& settings) {
  postgres::Connection connection(settings);
  postgres::Result server = connection.query(kServerFacts);
  server.next();
  DatabaseHealth health;
  const int client = postgres::libpq().PQlibVersion();
  health.client_version = fmt::format("{}.{}", client / 10000, client % 10000);
  health.server_version = server.text(0);
  health.host = connection.host();
  health.database = server.text(1);
  health.role = server.text(2);
  health.is_encrypted = connection.is_encrypted();
  health.has_fsync = server.integer(3) != 0;
  health.is_read_only = server.integer(4) != 0;
  try {
    postgres::require_schema(connection);
  } catch (const Error& error) {
    health.schema_error = error;
    return health;
  }
  health.format = postgres::kSchemaFormat;
  postgres::Result denied = connection.query(kDeniedObjects);
  denied.next();
  health.denied = denied.texts(0);
  if (health.denied.empty()) {
    postgres::Result names = connection.query(
        "SELECT ARRAY(SELECT name FROM runbook.project WHERE NOT starts_with(name, '.') ORDER BY "
        "name)");
    names.next();
    health.projects = names.texts(0);
  }
  return health;
}

}  // namespace runbook
