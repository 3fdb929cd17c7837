#pragma once
// A prepared run whose finished work is compared with its present code and parameters.

#include <functional>

#include "engine/resume/code/edit_check.h"
#include "engine/session/prepared_run.h"

namespace runbook {

class CheckedRun : public PreparedRun {
 public:
  /// As for PreparedRun.
  CheckedRun(const RunContext& run_context, RunOptions& options, OpenedRun run);

  EditCheck edits;
  std::function<void()> after_work_check = [] {};  ///< called if finished work needs no decision
};

}  // namespace runbook
