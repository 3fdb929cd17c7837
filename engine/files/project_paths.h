#pragma once
// Notices changes in the files that are merely arguments of a command, such as the source of rsync.
// The command may not have read them, so a change only selects the advice after a failure.

#include <cstdint>
#include <filesystem>
#include <map>
#include <string>
#include <string_view>
#include <utility>

#include "engine/base/secrets/secret.h"
#include "engine/journal/journal.h"

namespace runbook {

struct ProjectPaths {
  std::filesystem::path root;
  std::filesystem::path runs;  ///< has the temporary files of runs; may be empty

  /// Returns the path relative to the root; an empty string if it is outside, or is runbook's own.
  std::string name_of(const std::filesystem::path& path) const;
};

/// Returns the latest modification of a project file, or among the first files of a directory.
/// It uses the status change time, which `mv` updates and which `tar` or `touch` cannot choose.
Timestamp latest_modification(const RunState& state, const ProjectPaths& project,
                              const std::string& name);

class ArgumentFiles {
 public:
  /// `journal` must outlive this.
  ArgumentFiles(Journal& journal, ProjectPaths project)
      : journal_(journal), project_(std::move(project)) {}

  /// Notes the words of an argument or a script. `directory` may be empty. Does not read the disk.
  void add_words(const StepState& step, const std::string& directory, std::string_view text);
  /// At the end of a session: records the modification times of the paths among those words.
  void record(const SecretVault& vault);
  /// Before a resume acts: records the steps whose paths have changed since then.
  void compare();

 private:
  Journal& journal_;
  ProjectPaths project_;
  std::map<std::string, std::uint32_t> words_;  ///< with the index of the first step that had each
  bool has_compared_ = false;
};

}  // namespace runbook
