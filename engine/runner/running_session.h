#pragma once
// The third stage of a session: it drives the recipe, cancels the run or undoes it, and reports.

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "engine/journal/replaced_calls.h"
#include "engine/operator/inbox.h"
#include "engine/operator/pending_questions.h"
#include "engine/operator/session_stopper.h"
#include "engine/operator/step_confirmation.h"
#include "engine/operator/target_confirmation.h"
#include "engine/operator/until_limit.h"
#include "engine/resume/checked_run.h"
#include "engine/resume/checkout/directory_change.h"
#include "engine/session/new_results.h"
#include "engine/session/run_variables.h"
#include "engine/session/stops.h"

namespace runbook {

/// What a session leaves to the command that drove it.
struct SessionResult {
  /// What follows: nothing, another session of the run, or one that cancels it.
  enum class Next { nothing, go_on, cancel };

  RunReport report;
  bool has_begun = false;  ///< the session is on record
  Next next = Next::nothing;
  std::vector<std::string> rerun;        ///< --rerun of the next session
  std::unique_ptr<RunLock> lock;         ///< of the run, for the next session
  std::optional<RunOptions> answered{};  ///< its options, if an answer at the terminal changed them
};

class RunningSession {
 public:
  /// Takes the run over. `exit` is the exit code of a run that is cancelled. `context`,
  /// `options` and `change` must outlive it. REQUIRES: run->take_inputs() was called.
  RunningSession(const RunContext& context, RunOptions& options, std::unique_ptr<CheckedRun> run,
                 DirectoryChange& change, int exit);
  RunningSession(const RunningSession&) = delete;
  RunningSession& operator=(const RunningSession&) = delete;

  /// Runs the loop, once, until the session has ended and, if it began, is on record. The caller
  /// sets report.run in the result. Throws Error if the journal cannot be written.
  /// `differences` are those from the previous session's context.
  SessionResult run(std::vector<ContextDifference> differences);

 private:
  Task<void> drive();
  Task<void> do_purpose();
  Task<void> drive_recipe();
  Task<void> run_recipe();
  Task<void> cancel_run();
  Task<void> undo_run();
  void begin();
  void listen();
  Task<void> wait_for_dead_commands();
  Task<void> wait_for_dead_session();
  Task<std::vector<Notice>> replace_others();
  Task<void> end();
  Task<void> decide();
  Task<void> tell_new_results();
  void on_idle();

  const RunContext& context_;
  RunOptions& options_;
  DirectoryChange& change_;
  const int exit_;
  // Before the run, whose loop may hold coroutines that refer to them.
  std::unique_ptr<OperatorDialog> dialog_;
  std::unique_ptr<PendingQuestions> questions_;
  std::unique_ptr<StepConfirmation> confirmation_;
  std::unique_ptr<UntilLimit> until_;
  std::unique_ptr<TargetConfirmation> targets_;
  std::unique_ptr<SessionStopper> stopper_;
  std::unique_ptr<Inbox> inbox_;
  EnvFileWatch env_files_;
  std::unique_ptr<CheckedRun> run_;
  EngineParts& parts_;
  std::optional<Stops> stops_;
  CancelPtr inbox_over_ = Cancel::root();
  std::vector<FormerResult> former_results_;  ///< of the steps of --rerun
  std::vector<ReplacedCall> replaced_calls_;
  std::vector<ContextDifference> differences_;
  SessionResult result_;
  bool has_waited_for_commands_ = false;
};

}  // namespace runbook
