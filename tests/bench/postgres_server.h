#pragma once
// A PostgreSQL server with fsync and runbook's schema, started by postgres/serve.mjs. Needs what
// `tests/real/setup.sh postgres` installs.

#include <filesystem>
#include <string>

#include "tests/support/program.h"

namespace runbook::bench {

class PostgresServer {
 public:
  PostgresServer();
  ~PostgresServer();
  PostgresServer(const PostgresServer&) = delete;
  PostgresServer& operator=(const PostgresServer&) = delete;

  std::string url;          ///< of a member of the group role
  std::string distant_url;  ///< the same, with 20 ms added to each round trip
  std::string owner_url;    ///< of the superuser

 private:
  void stop() const;

  const test::Folder folder_;
  int pid_ = 0;
};

/// Writes a runbook.yaml into `root` that selects a new project in the database.
void use_database(const std::filesystem::path& root, const std::string& url);

}  // namespace runbook::bench
