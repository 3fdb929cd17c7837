#pragma once
// What `runbook doctor` needs to know about the database of a shared store.

#include <optional>
#include <string>
#include <vector>

#include "engine/base/error.h"
#include "engine/store/shared_store.h"

namespace runbook {

struct DatabaseHealth {
  std::string client_version;  ///< of libpq
  std::string server_version;
  std::string host;  ///< a name, an address, or the directory of a socket
  std::string database;
  std::string role;
  bool is_encrypted = false;
  bool has_fsync = true;
  bool is_read_only = false;  ///< a replica, or default_transaction_read_only

  /// Set if the schema cannot be used. The members below are then empty.
  std::optional<Error> schema_error;
  int format = 0;
  std::vector<std::string> denied;    ///< tables and functions that the role needs, but may not use
  std::vector<std::string> projects;  ///< the names of all projects in the database
};

/// Changes nothing. Throws Error(store_unreachable).
DatabaseHealth inspect_database(const SharedStoreSettings& settings);

}  // namespace runbook
