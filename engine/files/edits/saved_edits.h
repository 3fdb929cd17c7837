#pragma once
// The edits of project files that a run keeps in its directory. The edits that were found after one
// call form a numbered set, which is stored as files/edits-NUMBER in CBOR. The journal has only the
// numbers (engine/journal/locations/left_files.h).

#include <cstddef>
#include <cstdint>
#include <deque>
#include <filesystem>
#include <map>
#include <optional>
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
  bool was_missing = false;    ///< no call deleted it: a session continued without the file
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
  /// Returns the number of the set that last deleted the file, or 0.
  std::uint32_t last_deletion() const;
  /// Returns the IDs of the file before and after each edit.
  std::set<std::string> content_ids() const;
};

/// EditHistory::content_ids() by file name.
using EditedFiles = std::map<std::string, std::set<std::string>>;

/// The contents of a shared store's files with the prefix kEditSetPrefix, by name.
using StoredEditSets = std::map<std::string, std::string>;

class SavedEdits {
 public:
  /// Has no sets, and cannot store any.
  SavedEdits() = default;
  /// Reads the run's sets. Those of other machines are only in `stored`, and are never written to
  /// the run's directory. Throws Error(file_unreadable | journal_corrupt).
  SavedEdits(std::filesystem::path run_folder, const StoredEditSets& stored);

  /// Returns the highest number of a set; 0 if there is none.
  std::uint32_t last() const { return sets_.empty() ? 0 : sets_.rbegin()->first; }
  /// Returns the histories by file name. They are valid until add().
  std::map<std::string, EditHistory> histories() const;
  /// Stores a set durably. To stay within the run's limits, it first discards sets whose files have
  /// all been edited again, and then omits contents. Throws Error(file_unwritable), after which
  /// this object must not be used. REQUIRES: number > last().
  void add(std::uint32_t number, std::vector<FileEdit> edits);
  /// Deletes the contents of these edits, and the sets beyond the run's limits. Invalidates the
  /// histories. Returns the argument for SharedStore::write_stored_files(). Throws as add() does.
  std::map<std::string, std::optional<std::string>> delete_contents(
      const std::set<const FileEdit*>& edits);

 private:
  struct EditSet {
    std::vector<FileEdit> edits;
    std::size_t current = 0;  ///< how many are the latest edit of their file
  };

  EditSet& insert(std::uint32_t number, std::vector<FileEdit> edits);
  std::vector<std::uint32_t> discard_superseded();
  std::filesystem::path path_of(std::uint32_t number) const;

  std::filesystem::path run_folder_;
  std::map<std::uint32_t, EditSet> sets_;
  std::map<std::string, std::uint32_t> latest_;  ///< by file name
  std::deque<std::uint32_t> superseded_;         ///< the sets without a current edit
  std::set<std::uint32_t> remote_;               ///< the sets that are not in the directory
  std::uint64_t bytes_ = 0;
};

}  // namespace runbook
