#pragma once
// Starts a run, and deals with the earlier runs of its recipe that are in the way.

#include <optional>
#include <string>

#include "engine/cli/shared/command.h"
#include "engine/cli/shared/notifier.h"
#include "engine/journal/run_observer.h"
#include "engine/journal/run_state.h"
#include "engine/session/admission.h"
#include "engine/session/run_options.h"

namespace runbook {

/// All that it is given must outlive it. Its functions notify how their sessions end.
class RunStart {
 public:
  RunStart(Context& context, const Project& project, Notifier& notifier, Store& store,
           const RunOptions& options)
      : context_(context),
        project_(project),
        notifier_(notifier),
        store_(store),
        options_(options) {}

  /// Notifies if the latest run of the recipe has crashed.
  void report_crash();
  /// Resumes the run that exists for --once-for, or says that it has succeeded, and returns the
  /// exit code. Returns nullopt if a new run is to start. Throws as existing_run_for() does.
  std::optional<int> use_existing_run();
  /// Drives the new run, and returns the exit code. An earlier run that blocks it and that nobody
  /// drives is cancelled first, if it was started with --cancel-on-failure or a person says so.
  /// Throws Error if the earlier run must not be cancelled.
  int start();
  /// Like start(), but any run that blocks the new one is an error.
  int start_without_cancelling();
  /// Cancels an earlier run. Returns nullopt if it is cancelled, and otherwise the exit code.
  /// Throws refusal_to_end(), unless the caller has checked the run.
  std::optional<int> cancel(const RunRow& row, const std::string& why, bool is_checked = false);
  /// Returns the unfinished run that --continue would resume.
  std::optional<Rival> run_to_continue();
  /// Does what --continue says, and returns the exit code: the unfinished run goes on, or the new
  /// one starts. Throws Error(run_locked) if somebody drives the unfinished one.
  int go_on_or_start();

 private:
  int conclude(const RunReport& report);
  std::optional<int> finish(const RunRow& row);
  std::optional<int> finish_requested(const RunRow& row, const RunState& state);
  std::optional<int> finish_earlier(const RunRow& row);
  void check_still_current(const RunRow& row, const RunState& state, const RunOptions& options);
  RunOptions options_of(const RunRow& row);
  bool has_lost_race(const RunReport& report);
  std::optional<RunRow> run_to_end(const RunReport& report);

  Context& context_;
  const Project& project_;
  Notifier& notifier_;
  Store& store_;
  const RunOptions& options_;
};

}  // namespace runbook
