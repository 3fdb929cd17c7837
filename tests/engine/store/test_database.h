#pragma once
// The scratch PostgreSQL database of a test program. Database.runTests() in
// tests/support/postgres.mjs provides it in environment variables:
//   RUNBOOK_TEST_POSTGRES        the URL of a member of the group role, which may be PgBouncer's
//   RUNBOOK_TEST_POSTGRES_OWNER  the URL of the superuser
// Run IDs, nonces and named leases belong to the whole database, so only one test at a time uses
// it.

#include <filesystem>
#include <memory>
#include <string>

#include "engine/store/shared_store.h"
#include "engine/store/store.h"

namespace runbook {

class TestDatabase {
 public:
  /// Returns whether this program has been given a database.
  static bool is_available();
  /// Returns the member's URL. Throws std::runtime_error unless is_available().
  static std::string url();

  /// Deletes all rows, and chooses a new project. Throws std::runtime_error unless is_available().
  TestDatabase();

  /// Opens the project's store, as a checkout with this state directory does.
  std::unique_ptr<Store> open(const std::filesystem::path& state_folder) const;
  /// Like open(), on the connection of a store that has been closed. A new server process takes
  /// longer to load its caches and compile the functions than a short run takes.
  std::unique_ptr<Store> open_pooled(const std::filesystem::path& state_folder) const;

  /// Executes statements as the superuser.
  static void execute(const std::string& sql);
  /// Returns the value of a query of one row and one column, as text.
  static std::string value(const std::string& query);
  /// Returns all rows of all tables as text.
  static std::string contents();
  /// Lets all leases of runs expire now, together with the time that their commands have.
  static void expire_leases();

  SharedStoreSettings settings;
};

}  // namespace runbook
