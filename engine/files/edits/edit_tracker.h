#pragma once
// Scans a session's checkout after its calls, and saves the edits. It reads the disk, so use it on
// the blocking pool. Thread-safe. A failure is returned as text, and ends the tracking.

#include <atomic>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "engine/files/edits/edit_scanner.h"
#include "engine/files/edits/new_paths.h"
#include "engine/files/edits/saved_edits.h"
#include "engine/journal/locations/left_files.h"

namespace runbook {

/// Returns the message of the error that `work` throws, or an empty string.
std::string file_problem_of(const std::function<void()>& work);

class EditTracker {
 public:
  struct Settings {
    std::filesystem::path root{}, run_folder{};
    bool is_job = false;
    bool saves = false;            ///< otherwise edits are only reported
    bool saves_new_files = false;  ///< otherwise they are saved only after a deletion
  };
  struct Findings {
    std::vector<FileEdit> edits;
    std::uint32_t number = 0;  ///< of their set; 0 if they are not saved
    std::vector<std::string> new_paths;
    bool has_too_many_files = false;  ///< from now on, new files are not saved
    std::string problem;
  };

  /// Lists the checkout. Returns the problem, if there is one.
  std::string start(Settings settings, const StoredEditSets& stored, const RecordedEdits& recorded);
  /// `outputs` are more paths to save. New paths are reported only if `is_command`.
  Findings scan(const std::vector<std::string>& outputs, bool is_command);

  bool is_active() const { return is_active_; }
  /// Returns the number of the latest set.
  std::uint32_t last() const { return last_; }

 private:
  void save(Findings& findings);

  std::atomic<bool> is_active_ = false;
  std::atomic<std::uint32_t> last_ = 0;

  std::mutex mutex_;  ///< guards the following members
  Settings settings_;
  bool can_add_files_ = false;  ///< false without a checkout, and beyond the limit
  SavedEdits saved_;
  std::optional<EditScanner> scanner_;
  std::optional<NewPaths> new_paths_;
};

}  // namespace runbook
