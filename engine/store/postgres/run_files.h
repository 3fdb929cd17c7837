#pragma once
// Keeps a run's local directory and its copy in the database equal. Step logs: run_logs.h.
//
// These entries travel: secrets.json, secrets.json.log, files/, until_end/, attempts/ and
// devspace-purge-*. All but a few marker files are encrypted. Copies of project files are uploaded,
// but not downloaded: a session that needs them reads them into memory.

#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/state_keys.h"
#include "engine/store/postgres/changes.h"
#include "engine/store/postgres/connection.h"
#include "engine/store/postgres/file_listing.h"

namespace runbook::postgres {

/// Returns the context that the encryption of a file's part authenticates.
std::string file_part_context(const std::string& run, const std::string& name, std::uint64_t start);

class RunFiles {
 public:
  /// Assumes that the database has no file of the run. `keys` must outlive this.
  RunFiles(std::filesystem::path folder, std::string run, const StateKeys& keys);

  /// Reads which files the database has.
  void load(Connection& connection);
  /// Writes the files that were stored under a token greater than `current_token` into the
  /// directory, and with `restores` also older ones that are missing there. Other local files are
  /// at least as new as the stored ones. Returns the entries that were too large to be stored and
  /// are not up to date here. REQUIRES: load().
  std::vector<std::string> download(Connection& connection, std::uint64_t current_token,
                                    bool restores);
  /// Adds the files that have changed since the last call to `changes`, which the caller must
  /// commit. Throws Error(state_key_missing | file_unreadable).
  void collect(Changes& changes);
  /// Returns the content of a stored regular file; nullopt if there is none. REQUIRES: load().
  std::optional<std::string> read(Connection& connection, const std::string& name) const;
  /// Likewise returns those whose names have this prefix.
  std::map<std::string, std::string> read_all(Connection& connection,
                                              std::string_view prefix) const;
  /// Adds one entry to `changes`. Only regular files and links have a content.
  void replace(Changes& changes, const std::string& name, const ListedFile& listed,
               const std::optional<std::string>& content);
  /// Returns the entries that collect() has found to exceed the size limit.
  const std::set<std::string>& oversized() const { return oversized_; }

 private:
  struct Stored {
    std::uint64_t token = 0;
    FileKind kind = FileKind::removed;
    int mode = 0;
    std::uint64_t size = 0;
    std::string digest{};
    bool is_encrypted = false;
    FileStamp stamp{};      ///< of the local file when it was last read
    bool is_local = false;  ///< collect() has found it in the directory

    bool stays_in_database(std::string_view name) const;
  };
  std::string read_stored(Connection& connection, const std::string& name,
                          const Stored& file) const;
  /// Throws Error(state_key_missing) if the file is encrypted and there is no key.
  void require_key(const std::string& name, const Stored& file) const;
  void remove_outdated(std::uint64_t current_token) const;
  void collect_file(Changes& changes, const std::string& name, const ListedFile& listed);
  void collect_once(Changes& changes);

  std::filesystem::path folder_;
  std::string run_;
  const StateKeys& keys_;
  std::map<std::string, Stored> stored_;
  std::set<std::string> oversized_;
  bool has_removal_ = false;  ///< collect() has found that a file is gone
};

}  // namespace runbook::postgres
