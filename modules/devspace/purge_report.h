#pragma once
// Parses the lines in which `devspace purge` reports a deployment that it did not delete. devspace
// exits with status 0 in these cases. The lines must be free of terminal escape codes.

#include <string>
#include <string_view>
#include <vector>

namespace runbook::devspace {

struct FailedDeletion {
  std::string deployment;  ///< its name in devspace.yaml
  std::string object;      ///< "ConfigMap/web" in a kubectl deployment; empty for a helm release
  std::string reason;
};

class PurgeReport {
 public:
  /// Reads the next line of stdout or stderr. Returns whether failures() has changed.
  bool add(std::string_view line);

  /// Returns the failed deletions, except for releases and objects that were already gone.
  const std::vector<FailedDeletion>& failures() const { return failures_; }
  /// Returns the names of the deployments that another project still uses.
  const std::vector<std::string>& skipped() const { return skipped_; }

 private:
  std::vector<FailedDeletion> failures_;
  std::vector<std::string> skipped_;
  bool is_in_helm_failure_ = false;  ///< helm's error line for the last failure may still follow
};

}  // namespace runbook::devspace
