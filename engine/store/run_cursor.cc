#include "engine/store/run_cursor.h"

#include <algorithm>
#include <cstddef>
#include <functional>
#include <optional>
#include <utility>

namespace runbook {
namespace {

// Most searches end on the first page. Pages grow, so that long lists need few round trips.
constexpr std::size_t kFirstPageSize = 16;
constexpr std::size_t kPageGrowth = 4;
constexpr std::size_t kLargestPageSize = 4096;

}  // namespace

RunCursor::RunCursor(Store& store, RunFilter filter) : store_(store), filter_(std::move(filter)) {
  filter_.limit = kFirstPageSize;
}

const RunRow* RunCursor::next() {
  if (index_ == page_.size() && !is_last_page_) {
    page_ = store_.select_runs(filter_);
    index_ = 0;
    is_last_page_ = page_.size() < filter_.limit;
    if (!is_last_page_) {
      filter_.after = {page_.back().created, page_.back().number};
      filter_.limit = std::min(filter_.limit * kPageGrowth, kLargestPageSize);
    }
  }
  return index_ < page_.size() ? &page_[index_++] : nullptr;
}

std::optional<RunRow> find_newest_run(Store& store, RunFilter filter,
                                      const std::function<bool(const RunRow&)>& is_wanted) {
  RunCursor runs(store, std::move(filter));
  while (const RunRow* row = runs.next()) {
    if (is_wanted(*row)) {
      return *row;
    }
  }
  return std::nullopt;
}

std::optional<RunRow> find_newest_run(Store& store, RunFilter filter) {
  return find_newest_run(store, std::move(filter), [](const RunRow& /*row*/) { return true; });
}

}  // namespace runbook
