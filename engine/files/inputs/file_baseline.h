#pragma once
// What a session knows about the files of the earlier session that it is compared with. A cluster
// job's archive takes the place of a commit. engine/session/location/earlier_files.h fills it in.

#include <filesystem>
#include <memory>
#include <set>
#include <string>

#include "engine/files/git/checkout.h"

namespace runbook {

struct FileBaseline {
  std::string archive{};                             ///< the blob of this job's archive
  std::shared_ptr<const SourceVersions> archived{};  ///< its files; null outside a job
  /// Replaces the listing of the snapshot's commit, if either session is a job.
  std::shared_ptr<const SourceVersions> earlier{};

  /// After a move: the tracked files that differ, and those whose earlier version is unknown.
  std::set<std::string> changed{}, unknown{};
  bool is_complete = false;  ///< all other tracked files are equal

  bool may_be_same_directory = false;
  bool lacks_git_status = false;  ///< the previous session ended without one

  enum class Verdict { equal, unknown, changed };
  /// Compares the tracked files below a directory of the project.
  Verdict compare_directory(const std::filesystem::path& root, const std::string& directory) const;

  /// Returns the job's archive, or else the Git checkout. If Git cannot read that, sets
  /// `lacks_git`, and returns a checkout without files. Throws Error for other failures.
  Checkout open_checkout(const std::filesystem::path& root, bool& lacks_git) const;
};

}  // namespace runbook
