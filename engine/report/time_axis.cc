#include "engine/report/time_axis.h"

#include <algorithm>
#include <iterator>
#include <utility>

namespace runbook {

TimeAxis::TimeAxis(const RunHistory& history) {
  Timestamp active = history.time.to - history.time.from;
  for (const TimeInterval& pause : history.pauses) {
    active -= pause.to - pause.from;
  }
  // A pause takes at most 8 % of the active time, and all pauses together at most a third.
  const double longest = static_cast<double>(std::max<Timestamp>(active, 1)) /
                         std::max(12.5, 3.0 * static_cast<double>(history.pauses.size()));
  points_.push_back({history.time.from, 0});
  const auto advance = [&](Timestamp time, bool is_pause) {
    const auto length = static_cast<double>(time - points_.back().time);
    if (length > 0) {
      points_.push_back(
          {time, points_.back().position + (is_pause ? std::min(length, longest) : length)});
    }
  };
  for (const TimeInterval& pause : history.pauses) {
    advance(pause.from, false);
    advance(pause.to, true);
  }
  advance(history.time.to, false);
}

double TimeAxis::fraction(Timestamp time) const {
  const auto after = std::ranges::upper_bound(points_, time, {}, &Point::time);
  if (after == points_.begin() || points_.size() == 1) {
    return 0;
  }
  if (after == points_.end()) {
    return 1;
  }
  const Point& before = *std::prev(after);
  const double part =
      static_cast<double>(time - before.time) / static_cast<double>(after->time - before.time);
  return (before.position + part * (after->position - before.position)) / points_.back().position;
}

ReportBar TimeAxis::bar(TimeInterval time, std::string kind, std::string label) const {
  return {fraction(time.from), fraction(std::max(time.from, time.to)), std::move(kind),
          std::move(label)};
}

}  // namespace runbook
