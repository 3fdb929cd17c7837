#pragma once
// The files that finished work has used. Names are relative to the project and may start with "..",
// or are absolute for a file outside the checkout.

#include <sys/stat.h>

#include <filesystem>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/secrets/secret.h"
#include "engine/files/file_state.h"
#include "engine/files/git/tracked_files.h"
#include "engine/files/project_paths.h"
#include "engine/journal/records/input_records.h"

namespace runbook {

/// Returns the status of such a name, without following a link; zeros if it is absent.
struct stat used_file_status(const std::filesystem::path& root, const std::string& name);

struct FileUse {
  CommandReads::Names inputs{};    ///< the declared inputs that it belongs to
  CommandReads::Names patterns{};  ///< those that it matches
  bool is_read = false;
  bool is_listed = false;  ///< its directory is
  bool is_written = false;
  bool is_approved = false;  ///< it is tracked, and a gate has been shown
  bool may_be_read = false;  ///< Git does not ignore it, and the reads of a step were not observed

  bool is_opened() const { return is_read || !inputs.empty(); }
  /// Returns whether more than the presence of the file matters.
  bool needs_content(bool is_tracked) const {
    return is_opened() || is_approved || may_be_read || (is_tracked && (is_listed || is_written));
  }
  bool is_used() const {
    return needs_content(false) || is_listed || is_written || !patterns.empty();
  }
};

/// A snapshot of the records. All arguments must outlive it.
class UsedFiles {
 public:
  UsedFiles(const RunState& state, const InputHistory& history, const SecretVault& vault,
            const ProjectPaths& project);

  bool empty() const { return reads_.empty() && inputs_.empty() && written_.empty() && !has_gate_; }
  const std::filesystem::path& root() const { return project_.root; }
  /// The run's Lua files and runbook.yaml have no use, because their edits have their own checks.
  FileUse use_of(const std::string& name, bool is_tracked) const;
  /// Returns the names that may exist and have a use.
  std::set<std::string> find(const TrackedFiles& tracked) const;
  /// Returns the symbolic links that lead to a file that was read, with their targets. inotify
  /// reports only the target.
  std::map<std::string, std::string> find_links(const TrackedFiles& tracked) const;

 private:
  struct Input {
    std::string name;
    std::optional<InputPattern> pattern;
  };

  void add_input(const std::string& input);
  bool is_compared(const std::string& name) const;
  bool is_in_tool_directory(std::string_view name) const;
  /// Returns the files that Git does not ignore; without Git, all. Throws Error if git fails.
  const std::set<std::string>& unignored_files() const;
  /// Returns the sorted entries, without tool directories.
  std::vector<std::string> entries_of(const std::string& directory) const;
  void add_files_under(const std::string& directory, bool is_recursive,
                       std::set<std::string>& names, int& budget) const;

  const RunState& state_;
  const SecretVault& vault_;
  const ProjectPaths& project_;
  CommandReads reads_;
  std::multimap<std::string, Input, std::less<>> inputs_;     ///< by their file or directory
  std::map<std::string, std::vector<std::string>> patterns_;  ///< with their segments
  std::set<std::string> written_;
  std::map<std::string, std::string> later_sources_;
  std::string state_directory_;  ///< empty unless it is inside the project
  bool has_gate_ = false;
  mutable std::map<std::string, bool, std::less<>> tool_directories_;
  mutable std::optional<std::set<std::string>> unignored_;
};

}  // namespace runbook
