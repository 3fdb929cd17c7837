#pragma once
// The edits of project files that a run keeps in its directory. The edits that were found after one
// call form a numbered set, which is stored as files/edits-NUMBER in CBOR. The journal has only the
// numbers (engine/journal/locations/left_files.h).

#include <cstddef>
#include <cstdint>
#include <deque>
#include <filesystem>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "engine/files/file_version.h"

namespace runbook {

struct FileEdit {
  std::string name;      ///< relative to the project
  FileVersion origin{};  ///< the file before the run's first edit of it
  FileSnapshot result{};
  int removed_parents = 0;     ///< the directories that were deleted together with the file
  std::uint32_t number = 0;    ///< of its set
  std::uint32_t previous = 0;  ///< the set with the previous edit of this file, or 0
};

/// The edits of one file that are still stored, oldest first.
struct EditHistory {
  std::vector<const FileEdit*> edits;

  struct Choice {
    const FileEdit* edit = nullptr;  ///< null if there is none, or if it is no longer stored
    bool is_discarded = false;       ///< the latter
  };
  /// Returns the latest edit in one of these sets.
  Choice latest_of(const std::set<std::uint32_t>& numbers) const;
};

class SavedEdits {
 public:
  /// Reads the run's sets. Throws Error(file_unreadable | journal_corrupt).
  explicit SavedEdits(std::filesystem::path run_folder);

  /// Returns the highest number of a set; 0 if there is none.
  std::uint32_t last() const { return sets_.empty() ? 0 : sets_.rbegin()->first; }
  /// Returns the histories by file name. They are valid until add().
  std::map<std::string, EditHistory> histories() const;
  /// Stores a set durably. To stay within the run's limits, it first discards sets whose files have
  /// all been edited again, and then omits contents. Throws Error(file_unwritable), after which
  /// this object must not be used. REQUIRES: number > last().
  void add(std::uint32_t number, std::vector<FileEdit> edits);

 private:
  struct EditSet {
    std::vector<FileEdit> edits;
    std::size_t current = 0;  ///< how many are the latest edit of their file
  };

  EditSet& insert(std::uint32_t number, std::vector<FileEdit> edits);
  std::filesystem::path path_of(std::uint32_t number) const;

  std::filesystem::path run_folder_;
  std::map<std::uint32_t, EditSet> sets_;
  std::map<std::string, std::uint32_t> latest_;  ///< by file name
  std::deque<std::uint32_t> superseded_;         ///< the sets without a current edit
  std::uint64_t bytes_ = 0;
};

}  // namespace runbook
