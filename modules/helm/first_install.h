#pragma once
// Decides how to retry a first install that failed. While the failed revision's record exists,
// `helm upgrade --install` performs an upgrade, which skips the install hooks and renders the
// templates with .Release.IsUpgrade. Deleting the record makes the retry an install.

#include <string>
#include <vector>

#include "engine/base/error.h"

namespace runbook::helm {

/// The state of a failed first install. The lists contain hooks such as "Job/seed" that run on
/// install but not on upgrade.
struct FailedInstall {
  std::vector<std::string> repeated;   ///< hooks that another install would run a second time
  std::vector<std::string> skipped;    ///< hooks that have not completed, and an upgrade would skip
  bool has_other_differences = false;  ///< the chart treats an upgrade differently in another way

  /// Returns whether the record should be deleted before the retry. Otherwise an upgrade is better:
  /// it removes the objects and fields that only the failed revision had.
  bool needs_install(bool may_repeat_hooks) const {
    return (!skipped.empty() || has_other_differences) && (repeated.empty() || may_repeat_hooks);
  }
};

/// Reads the record of the failed revision. A hook that helm was still waiting for counts as
/// skipped; if `was_interrupted`, it may have completed since, and also counts as repeated.
FailedInstall failed_install(const Json& record, bool was_interrupted);

/// Returns the error for an install that can be neither repeated nor upgraded safely. `kubectl` is
/// the command line prefix for the release's namespace; `secret` is the name of the record.
Error install_conflict(Code code, const FailedInstall& install, const std::string& release,
                       const std::string& kubectl, const std::string& secret);

}  // namespace runbook::helm
