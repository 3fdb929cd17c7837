#pragma once
// Gives a working directory the edits that the run has saved (engine/files), or reports which
// of them it lacks.

#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "engine/files/saved_edits.h"
#include "engine/files/tracked_files.h"
#include "engine/journal/run_state.h"
#include "engine/session/run_options.h"

namespace runbook {

class EditRestoration {
 public:
  /// Compares the files, and changes nothing. Only a CI or cluster job restores them. Warnings are
  /// given only if the run `has_moved`. `options` must outlive this.
  EditRestoration(const RunOptions& options, const RunState& state, const std::string& run,
                  bool has_moved);

  /// Returns whether restore() writes or deletes this path, or one below it.
  bool restores(const std::string& path) const;
  /// Returns the names of the files that it restores.
  std::vector<std::string> names() const;
  /// Can be repeated after a crash. Throws Error(file_unwritable).
  void restore() const;

  /// The files that lack their edits, by the reason.
  std::map<std::string, std::vector<std::string>> missing;
  std::vector<std::string> warnings;  ///< about edits whose files are unknown

 private:
  void compare_all(const RunState& state, const std::string& run);
  void compare(const EditHistory& history, const FileEdit& edit);
  bool precedes(const FileVersion& here, const EditHistory& history, const FileEdit& edit);

  const RunOptions& options_;
  const bool may_restore_;
  std::filesystem::path checkout_;  ///< no file outside it is changed
  std::optional<TrackedFiles> tracked_;
  std::map<std::string, FileEdit> restored_;  ///< by name
};

}  // namespace runbook
