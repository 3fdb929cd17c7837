#pragma once
// Maps times to positions on the timeline. Pauses are compressed, so that a gate that waited for
// three days does not flatten the work around it.

#include <string>
#include <vector>

#include "engine/report/report.h"
#include "engine/report/run_history.h"

namespace runbook {

class TimeAxis {
 public:
  explicit TimeAxis(const RunHistory& history);
  ReportBar bar(TimeInterval time, std::string kind, std::string label) const;

 private:
  struct Point {
    Timestamp time = 0;
    double position = 0;
  };
  double fraction(Timestamp time) const;
  std::vector<Point> points_;  ///< ordered; the axis is linear between them
};

}  // namespace runbook
