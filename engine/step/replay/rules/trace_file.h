#pragma once
// Stores a trace in the files attempts/ID.0, attempts/ID.1 … of the run's directory.
//
// Each line is a JSON array of records (trace.h), or its encryption in base64. A writer begins a
// new file, so a line that a crash has truncated is the last of its file and is ignored. Files stay
// small, because a shared store hashes each changed file at every commit.

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <string>
#include <vector>

#include "engine/base/state_keys.h"
#include "engine/step/replay/rules/trace.h"

namespace runbook::replay {

class TraceFile {
 public:
  /// `keys` is null for an unencrypted trace, and otherwise must outlive this.
  TraceFile(const std::filesystem::path& run_folder, std::string id, const StateKeys* keys);

  /// Reads all files; later lines follow them. Throws Error if the trace is damaged, cannot be
  /// decrypted, or has fewer than `least_lines` lines.
  Trace load(std::size_t least_lines);
  /// Adds a line, without waiting for the disk. Throws Error(file_unwritable); the same records may
  /// then be added again.
  void append(const Json& records);
  std::size_t lines() const { return lines_; }

  /// The number of files. Pass its value from before the last completed sync to unsynced_paths().
  std::size_t files() const { return files_; }
  /// Returns the paths that sync_paths() needs to make all lines durable.
  std::vector<std::filesystem::path> unsynced_paths(std::size_t synced_files) const;

 private:
  std::filesystem::path path_of(std::size_t file) const;
  std::string decrypted(std::string_view line) const;

  std::filesystem::path folder_;
  std::string id_;
  const StateKeys* keys_;
  std::size_t files_ = 0;
  std::size_t lines_ = 0;
  std::size_t room_ = 0;  ///< bytes that the last file still takes
};

/// Blocks until the files and directories are on the disk. Throws Error(file_unwritable).
void sync_paths(const std::vector<std::filesystem::path>& paths);
bool has_traces(const std::filesystem::path& run_folder);
/// Deletes one trace. Throws Error(file_unwritable).
void remove_trace(const std::filesystem::path& run_folder, const std::string& id);
/// Deletes all other traces than those for whose ID `is_needed` returns true. Throws likewise.
void remove_traces(const std::filesystem::path& run_folder,
                   const std::function<bool(const std::string& id)>& is_needed);

}  // namespace runbook::replay
