#pragma once
// The new names that the question about missing work may suggest. People paste the first command,
// so a pair needs evidence. A pair decides nothing until an operator confirms it.

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "engine/step/expected_requests.h"
#include "engine/step/moves/work_transfer.h"

namespace runbook {

/// Its arguments must outlive it, and the run's steps must not be renamed meanwhile.
class LikelyRenames {
 public:
  LikelyRenames(const Session& session, const ExpectedRequests& expected);

  /// Returns the outermost part of the path that the recipe no longer has.
  std::string_view missing_root(std::string_view path) const;
  /// Returns whether the recipe has this path, and the run has no work there except unused skips.
  bool is_new_path(std::string_view path) const;
  /// Returns "payments" and "pay" for "payments/ada" and "pay/ada", if those can be the rename.
  Rename widened(Rename rename) const;
  /// Returns the pairs with an equal function outside a loop, or with an equal name.
  std::vector<Rename> find(const std::vector<const StepState*>& missing) const;

 private:
  bool is_in_recipe(std::string_view path) const;

  const Session& session_;
  const ExpectedRequests& expected_;
  std::set<std::string_view> occupied_;  ///< the paths at and above work
};

}  // namespace runbook
