#pragma once
// The checkout in which a run's steps last ran. A cluster job's archive takes the place of a
// commit. engine/resume/files/earlier_files.h fills it in.

#include <memory>
#include <set>
#include <string>

#include "engine/files/git/checkout.h"

namespace runbook {

struct EarlierCheckout {
  std::string archive{};                             ///< the blob of this job's archive
  std::shared_ptr<const SourceVersions> archived{};  ///< its files; null outside a job

  std::string commit{};
  /// Replaces the listing of that commit, if either session is a job.
  std::shared_ptr<const SourceVersions> files{};
  /// The paths that another check compares after a move, or whose earlier content is not recorded.
  std::set<std::string> omitted{};
  bool may_be_same_directory = false;  ///< although the directory's ID differs
  bool is_accepted = false;            ///< --accept-files: the comparison may fail
};

}  // namespace runbook
