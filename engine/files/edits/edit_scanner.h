#pragma once
// Finds the project files that have changed since the previous scan. It reads the disk, so use it
// on the blocking pool, from one thread at a time.

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "engine/base/fs/change_stamp.h"
#include "engine/files/edits/directory_watch.h"
#include "engine/files/edits/saved_edits.h"
#include "engine/files/file_version.h"
#include "engine/files/git/tracked_files.h"

namespace runbook {

class EditScanner {
 public:
  /// Notes the present state of the tracked files, and of those that the run has edited. `kept` are
  /// the sets that a resume restores. A file whose content is from another set counts as changed,
  /// because a step that runs again may find its earlier edit, and leave it.
  EditScanner(std::filesystem::path root, const TrackedFiles& tracked, const SavedEdits& saved,
              const std::set<std::uint32_t>& kept);

  /// Also scans this path and everything below it, while that stays within the limits.
  void add_output(const std::string& name) { outputs_.insert(name); }
  std::vector<FileEdit> scan();
  /// Returns whether a scan has found a deletion, which may be half of a rename.
  bool has_seen_deletion() const { return has_seen_deletion_; }
  /// Returns false only if no scan can have missed a new file.
  bool may_have_new_files() const { return may_have_new_files_; }
  /// Also scans those of these files that were created or moved after the scanner. Returns false,
  /// and adds none, if they are too many.
  bool add_new_files(const std::vector<std::string>& names);

 private:
  struct Known {
    FileVersion origin{}, version{};
    std::optional<ChangeStamp> stamp{};  ///< not set if the next scan has to read the file
    bool is_missing = false;  ///< the run has edited it, but this session has not seen it
  };

  void add_tracked(const TrackedFiles& tracked, const GitIndex::Files::value_type& file,
                   const struct stat& status);
  void add_edited(const std::string& name, const EditHistory& history,
                  const std::set<std::uint32_t>& kept);
  bool poll_output(const std::string& name);
  void limit_new_file(const std::string& name, FileSnapshot& file);
  void check(const std::string& name, Known& known, std::vector<FileEdit>& edits);

  std::filesystem::path root_;
  std::int64_t created_ = 0;  ///< milliseconds since the epoch
  bool has_seen_deletion_ = false;
  bool may_have_new_files_ = false;
  std::map<std::string, Known> files_;
  std::optional<DirectoryWatch> watch_;                ///< only in a large checkout
  std::map<std::string, std::size_t> new_file_bytes_;  ///< as saved, of files that no call names
  std::size_t all_new_file_bytes_ = 0;
  std::set<std::string> outputs_;
  std::set<std::string> polled_;  ///< the files that are checked without an event of `watch_`
};

}  // namespace runbook
