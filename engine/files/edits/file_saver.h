#pragma once
// Keeps the copies of engine/store/saved_files.h up to date in a cluster job. Thread-safe.

#include <cstdint>
#include <filesystem>
#include <map>
#include <mutex>
#include <set>
#include <string>
#include <vector>

#include "engine/base/numbers/hash.h"
#include "engine/store/saved_files.h"

namespace runbook {

class FileSaver {
 public:
  /// Reads the copies of earlier jobs. `recorded` are the paths that those jobs have recorded.
  FileSaver(std::filesystem::path root, std::filesystem::path run_folder, std::string archive,
            const std::vector<std::string>& recorded);

  /// Copies a recorded path with everything below it, and returns "". If that exceeds a limit or
  /// fails, removes the outdated copies and returns the reason.
  std::string save(const std::string& path, bool is_key);
  /// Removes the markers of keys that no copy holds any more, and returns the keys' names.
  std::vector<std::string> forget_removed_keys();
  /// Returns the names of the saved files for a message, keys first.
  std::vector<std::string> descriptions();

 private:
  struct Copy {
    explicit Copy(const SavedFile& file);

    SavedFile::Type type;
    std::uintmax_t bytes;
    Digest digest;
    std::string key_marker;  ///< empty unless it is a key
  };

  void save_tree(const std::string& name, bool is_key);
  void check_total(const std::string& name, const SavedFiles& files) const;
  void remove_copies(const std::string& name, const SavedFiles& kept);
  std::filesystem::path copy_path(const std::string& name) const;

  const std::filesystem::path root_, run_folder_;
  const std::string archive_;
  std::mutex mutex_;
  std::map<std::string, Copy> copies_;
  std::set<std::string> recorded_;
  std::set<std::string> key_markers_;  ///< also of keys that have been downloaded
};

}  // namespace runbook
