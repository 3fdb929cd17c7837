#pragma once
// Names the files of a project, and finds when they were last changed.

#include <filesystem>
#include <string>

#include "engine/journal/run_state.h"

namespace runbook {

struct ProjectPaths {
  std::filesystem::path root;
  std::filesystem::path runs;  ///< has the temporary files of runs; may be empty

  /// Returns the path relative to the root; an empty string if it is outside, or is runbook's own.
  /// An absolute path may reach the project through a symbolic link.
  std::string name_of(const std::filesystem::path& path) const;
};

/// Returns the latest modification of a project file, or among the first files of a directory.
/// It uses the status change time, which `mv` updates and which `tar` or `touch` cannot choose.
Timestamp latest_modification(const RunState& state, const ProjectPaths& project,
                              const std::string& name);

}  // namespace runbook
