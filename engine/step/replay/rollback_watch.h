#pragma once
// Records possible rollbacks (engine/journal/stops/rollbacks.h), and asks or warns before the run
// continues past one.

#include <optional>
#include <string>
#include <vector>

#include "engine/step/replay/rules/trace.h"
#include "engine/step/replay/step_changes.h"
#include "engine/step/session.h"

namespace runbook {

class RollbackWatch {
 public:
  explicit RollbackWatch(Session& session);
  /// Returns the session's object, which is created at the first use.
  static RollbackWatch& of(Session& session);

  /// Notes that a side effect is about to begin. `name` has no arguments.
  void note_effect(const Attempt& attempt, std::string name);
  /// Records a rollback inside an attempt that has failed. `trace` includes that attempt.
  void note_failed_attempt(const Attempt& attempt, const replay::Trace& trace);
  /// Notes the error that has escaped the recipe, before `on_fail` runs.
  void note_failed_run(const Error& error);
  /// Notes an `on_fail` step that the recipe has declared to revert nothing.
  void note_alert(const std::string& step) { alerts_.push_back(step); }
  /// Records a rollback by the steps since that error, if there was one.
  void update_failed_run();

  /// Dismisses the rollbacks whose question --reuse answers in advance.
  void take_answers();
  /// Resolves the rollbacks that an attempt would pass, before its body runs. Throws SessionStop.
  void resolve(Attempt& attempt);
  /// Does the same when a read has a new result or a caught failure is retried, so that the attempt
  /// may leave the branch that followed `earlier`, which is in the attempt's trace.
  void resolve_new_branch(Attempt& attempt, const replay::TracedCall& earlier);
  /// Does the same when the attempt skips an idempotent change from its trace. From then on, the
  /// change counts as one that can be rolled back.
  void resolve_skipped_change(Attempt& attempt, const replay::TracedCall& change);
  /// Does the same when the body has succeeded without reaching a call that failed in an
  /// interrupted attempt, as after a correction of the call's arguments.
  void resolve_bypassed_failures(Attempt& attempt);
  /// Asks about a rollback that no attempt has resolved, as after a skip of the last step. Call it
  /// before the run succeeds. Throws SessionStop.
  void resolve_remaining();
  /// Returns a possible rollback by an interrupted attempt that is not recorded yet.
  std::optional<Rollback> interrupted_rollback(const Attempt& attempt) const;
  /// Records such a rollback of a discarded attempt, unless the journal has it.
  void add_interrupted(const Rollback& rollback);

 private:
  void add_inside_step(std::vector<Rollback> found, const Attempt& attempt, Sequence failure);
  void decide(Attempt& attempt, Rollback& rollback);

  Session& session_;
  StepChanges changes_;
  std::vector<Rollback> undecided_;
  std::vector<std::string> alerts_;
  std::optional<Sequence> run_failure_;
  std::string failed_work_;    ///< the outermost step or loop around the run's error
  bool was_rethrown_ = false;  ///< the recipe caught the run's error before it escaped
};

/// Returns a possible rollback by an interrupted attempt in the step's trace, unless `state` has
/// it.
std::optional<Rollback> find_interrupted_rollback(const RunState& state, const StepChanges& changes,
                                                  const std::string& step,
                                                  const replay::Trace& trace);
/// Records those of the steps that --rerun is about to discard. Defined in discarded_attempts.cc.
void record_interrupted_rollbacks(Session& session, const std::vector<std::string>& discarded);
/// Calls take_answers() if the session has any, before the recipe starts.
void take_rollback_answers(Session& session);

}  // namespace runbook
