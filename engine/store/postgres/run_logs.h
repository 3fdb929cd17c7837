#pragma once
// Copies a run's step logs, which only grow, to and from the database.

#include <cstdint>
#include <filesystem>
#include <map>
#include <string>

#include "engine/store/postgres/changes.h"
#include "engine/store/postgres/connection.h"

namespace runbook::postgres {

class LogUpload {
 public:
  /// `folder` is the run's directory. Assumes that the database has no log of the run.
  explicit LogUpload(const std::filesystem::path& folder) : logs_(folder / "logs") {}

  /// Reads how much of each log the database has.
  void load(Connection& connection, const std::string& run);
  /// Adds up to 512 KiB of new output to `changes`, which the caller must commit. Returns whether
  /// more is waiting.
  bool collect(Changes& changes);

 private:
  std::filesystem::path logs_;
  std::map<std::string, std::uint64_t> sizes_;  ///< stored bytes, by file name
};

/// Writes the stored parts that the run's directory lacks. `after` is 0 or the result of the
/// previous call. Throws Error(file_unwritable).
std::int64_t download_logs(Connection& connection, const std::filesystem::path& folder,
                           const std::string& run, std::int64_t after);

// See SharedStore::log_size() and read_log().
std::uint64_t stored_log_size(Connection& connection, const std::string& run,
                              const std::string& name);
std::string read_stored_log(Connection& connection, const std::string& run, const std::string& name,
                            std::uint64_t from, std::uint64_t to);

}  // namespace runbook::postgres
