#pragma once
// Durable steps through the engine, for the benchmarks of both stores.

#include <string>

namespace runbook::bench {

/// Return steps per second. An empty `url` selects SQLite, any other a new project in PostgreSQL.
double one_by_one_per_second(int steps, const std::string& url = {});
double at_once_per_second(int steps, const std::string& url = {});  ///< 64 concurrently

}  // namespace runbook::bench
