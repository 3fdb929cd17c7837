#include "engine/session/held_runs.h"

#include <fmt/core.h>
#include <unistd.h>

#include <utility>

#include "engine/base/fs/file.h"
#include "engine/base/identity.h"

namespace runbook {

std::unique_ptr<RunLock> lock_for_session(Store& store, const std::string& run,
                                          const RunOptions& options, Clock& clock) {
  if (options.submission != 0) {
    return std::make_unique<RunLock>();  // the job has the real one
  }
  std::unique_ptr<RunLock> lock = store.lock_run(
      run,
      fmt::format("pid {} on {} since {}", ::getpid(), host_name(), format_timestamp(clock.now())));
  if (options.dry_run == nullptr) {
    make_private_directory(options.state_folder / "runs" / run);
  }
  return lock;
}

HeldRuns::HeldRuns(Store& store, Clock& clock, RunOptions& options)
    : store_(store), clock_(clock), options_(options), state_folder_(options.state_folder) {
  options.held_runs = this;
}

void HeldRuns::hold(const std::string& run) {
  if (!has(run)) {
    RunOptions options;
    options.state_folder = state_folder_;
    locks_.emplace(run, lock_for_session(store_, run, options, clock_));
  }
}

std::unique_ptr<RunLock> HeldRuns::take(const std::string& run) {
  auto entry = locks_.extract(run);
  return entry.empty() ? nullptr : std::move(entry.mapped());
}

bool is_run_held(const RunOptions& options) {
  return options.held_runs != nullptr && options.held_runs->has(options.run);
}

std::unique_ptr<RunLock> take_held_lock(const RunOptions& options) {
  return options.held_runs == nullptr ? nullptr : options.held_runs->take(options.run);
}

}  // namespace runbook
