#pragma once
// Compares a working directory with the edits that the run has saved, and restores them.

#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "engine/files/edits/saved_edits.h"
#include "engine/files/git/tracked_files.h"
#include "engine/journal/run_state.h"

namespace runbook {

struct MissingEdit {
  enum class Reason : std::uint8_t {
    not_restored,  ///< restore() supplies it
    no_copy,
    other_content
  };
  std::string name;
  Reason reason = Reason::not_restored;
  std::vector<std::string> steps;  ///< that made it; may have duplicates
  bool is_named = false;           ///< by a call, so the journal has its hash
  bool is_tracked = false;
};

class EditRestoration {
 public:
  EditRestoration(std::filesystem::path root, bool is_job);

  /// Compares the edits that a resume with these --rerun steps keeps. Changes no file.
  void compare_all(const RunState& state, const SavedEdits& saved,
                   const std::vector<std::string>& rerun);
  /// Returns whether restore() writes or deletes this path, or one below it.
  bool restores(const std::string& path) const;
  /// Returns the names of the files that it restores.
  std::vector<std::string> names() const;
  /// Can be repeated after a crash. Throws Error(file_unwritable).
  void restore() const;

  std::vector<MissingEdit> missing;
  /// Untracked files without a copy, whose deletion a rewind or --rerun has discarded.
  std::vector<MissingEdit> deleted;
  /// The files that have the run's edits after restore().
  EditedFiles edited;
  /// Every file that a step has edited, even a step that runs again.
  std::vector<std::string> ever_edited;
  std::vector<std::string> warnings;

 private:
  std::optional<MissingEdit::Reason> compare(const EditHistory& history, const FileEdit& edit);
  bool precedes(const FileVersion& here, const EditHistory& history, const FileEdit& edit);
  void continue_without_index(const std::string& problem);
  const TrackedFiles& tracked_files();
  bool is_tracked(const FileEdit& oldest);

  std::filesystem::path root_;
  bool is_job_;
  std::filesystem::path checkout_;  ///< no file outside it is changed
  std::optional<TrackedFiles> tracked_;
  std::map<std::string, FileEdit> restored_;  ///< by name
};

}  // namespace runbook
