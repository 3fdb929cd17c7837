#pragma once
// A conflict: a new attempt of a step may revert or misread the work of an earlier one.

#include <string>

#include "engine/journal/stops/stop_table.h"

namespace runbook {

struct ReplayConflict {
  StopKind kind = StopKind::repeated_change;
  std::string step{};
  std::string call{};  ///< "fs.read at deploy.lua:12"
  std::string text{};  ///< one sentence that names the call, without arguments or results
  /// Lines with the arguments, the difference between the results, and the finished calls. Secrets
  /// are masked. They may be shown, but must not reach the journal or a notification.
  std::string details{};
  bool can_reuse = true;        ///< false if the earlier result could not be kept
  bool prefers_repeat = false;  ///< the earlier result would only lead to the same failure
  std::string rewind_to{};      ///< where to start over, if --rerun of the step is not enough

  // Optional, and as private as `details`.
  std::string headline{};            ///< `text` with commands in place of primitives
  std::string earlier{}, present{};  ///< the results of a read, if they are short

  const StopRow& row() const { return stop_row(kind); }
  const std::string& shown_text() const { return headline.empty() ? text : headline; }
};

}  // namespace runbook
