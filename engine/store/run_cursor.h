#pragma once
// Reads selected runs a page at a time, so that a search costs only as much as it reads.

#include <cstddef>
#include <functional>
#include <optional>
#include <vector>

#include "engine/store/store.h"

namespace runbook {

class RunCursor {
 public:
  /// `store` must outlive the cursor, and may be used between calls. `filter.limit` is ignored.
  RunCursor(Store& store, RunFilter filter);

  /// Returns the next older run, which is valid until the next call; null after the last one.
  const RunRow* next();

 private:
  Store& store_;
  RunFilter filter_;
  std::vector<RunRow> page_;
  std::size_t index_ = 0;
  bool is_last_page_ = false;
};

/// Returns the newest selected run for which `is_wanted` returns true.
std::optional<RunRow> find_newest_run(Store& store, RunFilter filter,
                                      const std::function<bool(const RunRow&)>& is_wanted);
/// Returns the newest selected run.
std::optional<RunRow> find_newest_run(Store& store, RunFilter filter);

}  // namespace runbook
