#pragma once
// Sets up the PostgreSQL database of a shared store, for `runbook store init`.

#include <cstdint>
#include <string>
#include <vector>

#include "engine/store/shared_store.h"

namespace runbook {

/// Returns the SQL that init_database() executes. Throws Error(usage) for an invalid role name.
std::string init_database_sql(const std::string& role, const std::vector<std::string>& members);

inline constexpr const char* kDefaultGroupRole = "runbook";

/// Returns a role that already has access to the schema, or kDefaultGroupRole if there is none.
/// With `needs_members`, it ignores login roles and the owner, because members would inherit their
/// privileges.
std::string current_group_role(const SharedStoreSettings& settings, bool needs_members);

struct InitOutcome {
  std::string database;
  bool had_schema = false;
  bool had_role = false;
  bool was_migrated = false;  ///< the schema had an earlier format
};

/// Creates or migrates the schema in one transaction, and grants it to the group `role`, which is
/// created if necessary and gains the `members`. Earlier group roles keep their access.
/// Throws Error(store_unreachable | store_not_initialized | store_too_new).
InitOutcome init_database(const SharedStoreSettings& settings, const std::string& role,
                          const std::vector<std::string>& members);

/// Creates the project if the database is set up, the role may use it, and it has only other
/// projects. Returns whether it did. A run creates the first project.
bool add_project(const SharedStoreSettings& settings);

/// The keys that a project has used, and the data that is encrypted with them.
struct KeyUsage {
  std::vector<std::string> key_ids;
  std::int64_t runs_with_files = 0;
  std::int64_t unfinished_runs = 0;  ///< with encrypted files or an open signed transaction
  std::int64_t transactions = 0;
};

/// Throws as open_shared_store() does, but needs no key.
KeyUsage read_key_usage(const SharedStoreSettings& settings);
/// Makes `key_id` the only key that the project accepts. Throws as read_key_usage() does.
void replace_project_key(const SharedStoreSettings& settings, const std::string& key_id);

}  // namespace runbook
