#include "engine/resume/checked_run.h"

#include <string>
#include <utility>

#include "engine/resume/parameters/changed_parameters.h"

namespace runbook {

CheckedRun::CheckedRun(const RunContext& run_context, RunOptions& options, OpenedRun run)
    : PreparedRun(run_context, options, std::move(run)), edits(*this, options) {
  on_loaded_ = [this](const std::string& path, const std::string& text) {
    edits.add_loaded(path, text);
  };
  explain_change_ = [this, &options](Error& error) {
    if (error.code == Code::secret_changed) {
      explain_changed_secrets(*this, options, error);
    } else {
      explain_changed_parameters(*this, options, error);
    }
  };
}

}  // namespace runbook
