// The part of RunningSession that cancels or undoes a run.

#include <utility>

#include "engine/operator/cancelling.h"
#include "engine/operator/undoing.h"
#include "engine/resume/changed_variables.h"
#include "engine/runner/running_session.h"
#include "engine/session/endings.h"
#include "engine/session/session_record.h"
#include "engine/session/stored_recipe.h"
#include "engine/step/examination.h"

namespace runbook {

Task<void> RunningSession::cancel_run() {
  const RunState& state = parts_.journal.state();
  const bool has_run_on_fail = state.phase == RunPhase::failed || state.finished;
  const std::optional<Error> last_error = last_recipe_error(state);
  // Only a replay shows whether there is a handler, and a rejected cancel must begin no session.
  const bool replays_first =
      options_.accept_changes || !changed_variables(parts_.session, options_, differences_).empty();
  if (replays_first) {
    co_await wait_for_dead_commands();
    co_await replay_for_cancel(*run_, options_, last_error);
    if (!options_.force && has_handler_to_run(*run_)) {
      co_await targets_->confirm_variables(differences_, options_);
    }
  }
  if (run_->opened.resumed && !options_.own_parameters) {
    record_cancel(parts_, options_.reason);  // first, so that views show the session as a cancel
  }
  begin();
  listen();
  record_cancel(parts_, options_.reason);
  record_cancel_exit(parts_, exit_);
  record_used_sources(*run_);
  co_await parts_.journal.durable();
  co_await wait_for_dead_session();
  if (!replays_first) {
    co_await replay_for_cancel(*run_, options_, last_error);
  }
  if (!has_run_on_fail) {
    report_skipped_handlers(*run_);
  }
  if (!options_.force) {
    co_await wait_for_open_calls(parts_.session);
  }
  record_reruns(parts_, options_.rerun);
  result_.report = {.phase = RunPhase::cancelled, .exit = exit_, .error = std::nullopt};
  co_await run_endings(parts_, run_->globals, result_.report);
  co_await settle_payments(parts_, options_.force);
}

// An undo that is refused leaves no trace: the run may be one that is done.
Task<void> RunningSession::undo_run() {
  co_await wait_for_dead_commands();
  std::vector<Undo> undos = co_await plan_undo(*run_, options_);
  begin();
  listen();
  record_undo_options(*run_, options_);
  co_await wait_for_dead_session();
  co_await wait_for_open_calls(parts_.session);
  co_await settle_payments_before_undo(parts_.session, undos);
  co_await undo_steps(parts_, std::move(undos));
  result_.report = {.phase = RunPhase::undone, .exit = 0, .error = std::nullopt};
  co_await run_endings(parts_, run_->globals, result_.report);
}

}  // namespace runbook
