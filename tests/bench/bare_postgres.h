#pragma once
// libpq with nothing around it: the limit of whatever is durable in PostgreSQL.

#include <string>

namespace runbook::bench {

/// Inserts rows of the size of an event with PQexecParams, each in its own transaction. The
/// statement is not prepared, because the store's statements must work through PgBouncer. Returns
/// the seconds that this takes, without connecting. The role must be able to create a table.
double seconds_of_bare_commits(const std::string& url, int commits);

}  // namespace runbook::bench
