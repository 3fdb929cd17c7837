#pragma once
// libpq with nothing around it: the limit of whatever is durable in PostgreSQL.

#include <string>

namespace runbook::bench {

/// The store prepares its statement only on a direct connection, not through PgBouncer.
enum class Insert { unprepared, prepared };

/// Inserts rows of the size of an event, each in its own transaction. Returns the seconds that this
/// takes, without connecting. The role must be able to create a table.
double seconds_of_bare_commits(const std::string& url, int commits,
                               Insert insert = Insert::unprepared);

}  // namespace runbook::bench
