#pragma once
// When the calls of a session were running, to tell its own changes of files from a person's edits.

#include <algorithm>
#include <cstdint>
#include <limits>
#include <memory>
#include <vector>

#include "engine/base/clock.h"
#include "engine/base/fs/change_stamp.h"

namespace runbook {

/// Loop thread only.
class CallPeriods {
 public:
  /// The call runs until the result is destroyed, which may happen after this object is.
  std::shared_ptr<void> begin() {
    if (times_->running++ == 0) {
      times_->periods.push_back({SystemClock().now(), std::numeric_limits<Timestamp>::max()});
    }
    return {times_.get(), [times = times_](void* /*unowned*/) {
              if (--times->running == 0) {
                times->periods.back().end = SystemClock().now();
              }
            }};
  }

  /// `time` is that of a file, in nanoseconds. It lags behind the clock.
  bool contains(std::int64_t time) const {
    const Timestamp lag = time % 1'000'000'000 == 0 ? 2000 : kTimestampGranularityMs;
    const Timestamp changed = time / kNanosecondsPerMillisecond;
    const auto period = std::ranges::lower_bound(times_->periods, changed, {}, &Period::end);
    return period != times_->periods.end() && period->start <= changed + lag;
  }

 private:
  struct Period {
    Timestamp start, end;
  };
  struct Times {
    int running = 0;
    std::vector<Period> periods;
  };

  std::shared_ptr<Times> times_ = std::make_shared<Times>();
};

}  // namespace runbook
