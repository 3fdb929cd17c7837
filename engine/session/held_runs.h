#pragma once
// The locks that a command takes before its session, so that nobody changes a run while a question
// about it is open. The run's next session or submission takes the lock over.

#include <filesystem>
#include <map>
#include <memory>
#include <string>

#include "engine/base/clock.h"
#include "engine/session/run_options.h"
#include "engine/store/store.h"

namespace runbook {

/// Takes the lock of a run, and creates its directory. Throws Error(run_locked).
std::unique_ptr<RunLock> lock_for_session(Store& store, const std::string& run,
                                          const RunOptions& options, Clock& clock);

class HeldRuns {
 public:
  /// Registers itself in `options`. All arguments must outlive it.
  HeldRuns(Store& store, Clock& clock, RunOptions& options);
  ~HeldRuns() { options_.held_runs = nullptr; }
  HeldRuns(const HeldRuns&) = delete;
  HeldRuns& operator=(const HeldRuns&) = delete;

  /// Takes the lock, unless it has it. Call it before reading the state that a question shows.
  /// Throws Error(run_locked).
  void hold(const std::string& run);
  bool has(const std::string& run) const { return locks_.contains(run); }
  /// Returns null if it does not have the lock.
  std::unique_ptr<RunLock> take(const std::string& run);
  void release_all() { locks_.clear(); }

 private:
  Store& store_;
  Clock& clock_;
  RunOptions& options_;
  std::filesystem::path state_folder_;  ///< `options_` may have been moved from
  std::map<std::string, std::unique_ptr<RunLock>> locks_;
};

/// Returns whether the command has the lock of `options.run`.
bool is_run_held(const RunOptions& options);
/// Takes that lock over. Returns null if the command does not have it.
std::unique_ptr<RunLock> take_held_lock(const RunOptions& options);

}  // namespace runbook
