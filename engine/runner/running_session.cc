#include "engine/runner/running_session.h"

#include <fmt/core.h>

#include <algorithm>
#include <iterator>
#include <utility>

#include "engine/advice/correction_plan.h"
#include "engine/journal/cancel_reasons.h"
#include "engine/journal/shown_step.h"
#include "engine/journal/stops/open_conflicts.h"
#include "engine/journal/submission.h"
#include "engine/lua/calls/file_recorder.h"
#include "engine/lua/calls/store_reads.h"
#include "engine/lua/session_end.h"
#include "engine/operator/cancelling.h"
#include "engine/operator/conflict_prompt.h"
#include "engine/operator/unknown_outcome.h"
#include "engine/resume/checkout/context_capture.h"
#include "engine/resume/files/rerun_outputs.h"
#include "engine/resume/parameters/changed_parameters.h"
#include "engine/resume/resumption.h"
#include "engine/resume/targets.h"
#include "engine/runner/replaced_runs.h"
#include "engine/runner/waiting_report.h"
#include "engine/session/conflict_report.h"
#include "engine/session/endings.h"
#include "engine/session/location/closing.h"
#include "engine/session/loop_options.h"
#include "engine/session/run_variables.h"
#include "engine/session/secret_retention.h"
#include "engine/session/session_record.h"
#include "engine/session/stored_recipe.h"
#include "engine/session/takeover.h"
#include "engine/step/examination.h"
#include "engine/step/moves/work_question.h"
#include "engine/step/moves/work_transfer.h"
#include "engine/step/open_call_decisions.h"
#include "engine/step/replay/rollback_watch.h"
#include "engine/step/replay/stored_trace.h"

namespace runbook {
namespace {

/// Returns whether the recipe has said `fail { final = true }`, and nothing caught it.
bool is_final(const RunReport& report) {
  return report.phase == RunPhase::failed && report.error && report.error->detail.is_object() &&
         report.error->detail.value("final", Json()) == true;
}

}  // namespace

RunningSession::RunningSession(const RunContext& context, RunOptions& options,
                               std::unique_ptr<CheckedRun> run, DirectoryChange& change, int exit)
    : context_(context),
      options_(options),
      change_(change),
      exit_(exit),
      run_(std::move(run)),
      parts_(run_->parts) {
  dialog_ = std::make_unique<OperatorDialog>(parts_, context.reporter);
  dialog_->outline = options.outline;
  questions_ = std::make_unique<PendingQuestions>(*dialog_, options);
  confirmation_ = std::make_unique<StepConfirmation>(*dialog_, options);
  until_ = std::make_unique<UntilLimit>(parts_.session, options);
  targets_ = std::make_unique<TargetConfirmation>(*dialog_, run_->globals);
  stopper_ = std::make_unique<SessionStopper>(*dialog_);
  inbox_ = std::make_unique<Inbox>(parts_, *dialog_, *stopper_);
  parts_.session.before_first_action = [this] {
    return look_before_acting(*run_, context_.reporter);
  };
  parts_.loop.on_idle([this] {
    parts_.journal.flush();
    on_idle();
  });
}

SessionResult RunningSession::run(std::vector<ContextDifference> differences) {
  differences_ = std::move(differences);
  const bool was_cancelled = is_cancelled(parts_.journal.state());
  stops_.emplace(parts_, context_.reporter, options_.timeout, [this] { stopper_->hang_up(); });
  parts_.loop.spawn(drive());
  parts_.loop.run();
  const bool was_stopped = stops_->stopped();
  stops_.reset();
  const bool must_cancel = options_.purpose != Purpose::cancel && !was_cancelled && !was_stopped &&
                           is_cancelled(parts_.journal.state());
  parts_.journal.close();
  if (result_.next == SessionResult::Next::nothing && must_cancel) {
    result_.next = SessionResult::Next::cancel;
  }
  result_.lock = std::move(run_->opened.lock);
  return std::move(result_);
}

Task<void> RunningSession::drive() {
  co_await do_purpose();
  stopper_->stop(StopLevel::none);  // after a stop request, nothing is asked
  co_await decide();
  if (result_.next == SessionResult::Next::go_on && options_.confirm_steps &&
      !confirmation_->is_asking()) {
    result_.answered = result_.answered.value_or(options_);
    result_.answered->confirm_steps = false;
  }
  inbox_over_->request(CancelReason::stop);
  if (result_.has_begun) {
    co_await end();
    if (!stops_->stopped() && parts_.host.answers == nullptr) {  // a test expects no more calls
      co_await lua::run_session_end_callbacks(parts_.loop, parts_.scheduler);
    }
  }
  RunReport& report = result_.report;
  if (std::optional<Error> missed = until_->missed(); missed && report.phase == RunPhase::ok) {
    report.exit = code_info(missed->code).exit;  // of the command: the run itself is done
    report.error = std::move(missed);
  }
  parts_.loop.stop();
}

Task<void> RunningSession::do_purpose() {
  RunReport& report = result_.report;
  report.phase = RunPhase::ok;
  try {
    if (options_.purpose == Purpose::cancel) {
      co_await cancel_run();
    } else {
      co_await targets_->confirm_variables(differences_, options_);
      Task<void> task = options_.purpose == Purpose::undo ? undo_run() : drive_recipe();
      co_await std::move(task);
    }
  } catch (const Error& error) {
    report = failed(error, parts_.journal.state());
  } catch (const SessionStop& stop) {
    report = stopped(stop);
    if (stop.phase == RunPhase::failed) {
      report = postponed_check_report(parts_, stop.error).value_or(report);
    }
  } catch (const Cancelled&) {
    report = dialog_->ending().value_or(stops_->ending());
  }
  if (report.error) {
    add_stored_line(*report.error, options_, run_->opened.recorded);
  }
}

// --- to drive the recipe ------------------------------------------------------------------------

Task<void> RunningSession::drive_recipe() {
  const std::vector<Notice> replaced = co_await replace_others();
  const bool had_ended = parts_.journal.state().finished;  // only then can --rerun name a new step
  begin();
  for (const Notice& notice : replaced) {
    co_await parts_.journal.durable();  // the screen has the run's beginning first
    context_.reporter.report(notice);
  }
  warn_of_work_with_old_value(*run_, options_);
  if (!options_.rerun.empty()) {
    run_->edits.update_options();
  }
  former_results_ = record_reruns(parts_, std::exchange(options_.rerun, {}),
                                  had_ended ? options_.outline : nullptr);
  watch_env_files(parts_.session, env_files_);
  watch_rerun_outputs(parts_.session);
  if (options_.retry_failed) {
    record_retries(parts_.journal);
  }
  apply_work_answers(parts_.session, options_.as_same, options_.removed);
  warn_of_rotated_parameters(*run_);
  if (run_->opened.resumed) {
    co_await inbox_->take_messages();  // what was said when nobody drove the run any more
  }
  listen();
  co_await wait_for_dead_session();
  lua::accept_store_reads(parts_.session);
  accept_payment_findings(parts_.session);
  check_payment_findings(parts_.session);
  take_rollback_answers(parts_.session);
  co_await run_recipe();
  co_await find_corrections_after_failure(*run_, result_.report);
  co_await run_endings(parts_, run_->globals, result_.report);
}

Task<void> RunningSession::run_recipe() {
  lua::Ref recipe = run_->loader.load_recipe();
  try {
    co_await parts_.scheduler.run(std::move(recipe), parts_.session.root, {}, {});
    co_await run_->run_epilogue();
    co_await look_before_done(*run_);
    if (run_->opened.resumed) {
      RollbackWatch::of(parts_.session).resolve_remaining();
    }
    lua::check_store_reads(parts_.session, parts_.host);
    ask_about_work_at_end(parts_.session);
    co_await settle_calls(parts_.session, OpenCalls::before_finally);
    check_payment_findings(parts_.session);
    co_await run_final_checks(*run_);
    check_items_done(parts_);
  } catch (const Error& error) {
    result_.report =
        postponed_check_report(parts_, error).value_or(failed(error, parts_.journal.state()));
  }
}

/// Takes over the payments of unfinished runs, and returns the notices for the operator. It does so
/// before it is on record: if it is killed in between, it begins as a new one again, and does it
/// then.
Task<std::vector<Notice>> RunningSession::replace_others() {
  std::vector<Notice> replaced;
  if (run_->opened.resumed && !awaits_first_session(parts_.journal.state())) {
    co_return replaced;
  }
  Replacement by{.run = parts_.run_id,
                 .recipe = options_.recorded_recipe(),
                 .parameters = parts_.vault.to_references(run_->inputs.values),
                 .is_fresh = options_.beside_others};
  if (run_->opened.resumed) {  // other submitted runs have the submitter's paths, too
    by.parameters.update(parts_.journal.state().created.parameters);
  }
  std::function<void(Store&)> replace = [&](Store& store) {
    replaced_calls_ = replace_runs(store, options_.project(), by);
    replaced = replacement_notices(store, options_.project(), by, replaced_calls_);
  };
  co_await parts_.journal.on_store(std::move(replace));
  co_return replaced;
}

// --- what all of them do ------------------------------------------------------------------------

void RunningSession::begin() {
  record_start(parts_, run_->opened, options_, run_->inputs, run_->session_context);
  change_.record();
  mask_later_secret_variables(parts_, options_);
  record_env_files(parts_);
  for (const ReplacedCall& call : replaced_calls_) {
    parts_.journal.append(replaced_call_event(call));
  }
  close_calls_of_probed_steps(parts_.session);
  result_.has_begun = true;
}

/// Looks at the inbox from now on. REQUIRES: what lay there is done, since a message has one
/// reader.
void RunningSession::listen() {
  if (options_.inbox_every.count() > 0) {
    parts_.loop.spawn(inbox_->watch(options_.inbox_every, inbox_over_));
  }
}

/// Must precede this session's first command, such as one in `setup`, or it would wait for itself.
Task<void> RunningSession::wait_for_dead_commands() {
  if (std::exchange(has_waited_for_commands_, true)) {
    co_return;
  }
  std::function<void(const std::string&)> waiting = [this](const std::string& holder) {
    context_.reporter.notice("waiting: " + holder);
  };
  co_await parts_.reaper.wait_for_dead_session(parts_.loop, waiting, parts_.session.root.cancel);
}

/// Nothing that a dead session started may act while this one does.
Task<void> RunningSession::wait_for_dead_session() {
  co_await wait_for_dead_commands();
  co_await wait_for_lost_sessions(parts_, options_);
}

/// Stops the session if nothing but people could go on with the run, and nobody is being asked.
void RunningSession::on_idle() {
  if (parts_.session.is_stopping() || !parts_.session.waiting->all_wait_for_people()) {
    return;
  }
  if (parts_.session.settings.has_terminal && options_.purpose == Purpose::run) {
    parts_.session.inputs.pause();  // an unattended session would end here
    env_files_.has_waited = true;
    parts_.journal.flush();
  }
  if (stopper_->is_requested()) {
    stopper_->stop(StopLevel::none);
    return;
  }
  if (dialog_->is_asking()) {
    return;
  }
  const RunState& state = parts_.journal.state();
  RunReport report{.phase = RunPhase::interrupted, .exit = 0, .error = std::nullopt};
  if (until_->is_reached()) {
    report.error = until_->missed();
    if (report.error) {
      report.exit = code_info(report.error->code).exit;
    }
    if (const StepState* failure = find_failure(state)) {
      report.error = Error::from_json(parts_.vault.from_references(failure->value.parse()));
      report.error->path = failure->path;
      report.exit = 1;
    }
  } else if (std::optional<RunReport> waiting = waiting_report(parts_)) {
    report = std::move(*waiting);
  } else {
    return;
  }
  dialog_->stop(std::move(report), StopLevel::none);
}

/// Lets whoever sits at the terminal decide now about a conflict or an unknown outcome.
Task<void> RunningSession::decide() {
  const RunReport& report = result_.report;
  dialog_->end_recipe();
  if (env_files_.has_changed && report.phase == RunPhase::interrupted && !stops_->stopped()) {
    context_.reporter.notice("the recipe's env_file has changed, so a new session loads it");
    questions_->keep_approvals();
    result_.next = SessionResult::Next::go_on;
    co_return;
  }
  if (result_.has_begun && report.phase == RunPhase::interrupted && until_->is_reached() &&
      !until_->missed()) {
    co_await parts_.journal.durable();  // so that the notice follows the lines of the last steps
    context_.reporter.notice(fmt::format("stopped after {} (--until)",
                                         shown_step(parts_.journal.state(), until_->step())));
  }
  if (report.phase == RunPhase::ok || report.phase == RunPhase::waiting) {
    questions_->report_unused_flags();
  }
  if (result_.has_begun && report.phase == RunPhase::unknown) {
    parts_.session.inputs.pause();
  }
  const std::vector<ReplayConflict> conflicts =
      complete_conflict_report(parts_, options_, result_.report);
  if (result_.has_begun) {
    save_conflict_details(parts_, context_.reporter, conflicts);
  }
  if (!conflicts.empty()) {
    questions_->keep_approvals();
    const bool has_plan = asks_about_corrections(conflicts);
    Task<std::optional<RunOptions>> answer = has_plan
                                                 ? follow_plan(*dialog_, options_, conflicts)
                                                 : decide_conflicts(*dialog_, options_, conflicts);
    result_.answered = co_await std::move(answer);
    if (result_.answered && has_plan) {
      result_.report.error.value().detail[kFollowsPlan] = true;
    }
    if (result_.answered) {
      result_.next = SessionResult::Next::go_on;
      result_.rerun = result_.answered->rerun;
    }
    co_return;
  }
  if (report.phase != RunPhase::unknown || options_.purpose != Purpose::run || !report.error) {
    co_return;
  }
  const OutcomeVerdict decision = co_await decide_unknown(*dialog_, *report.error);
  if (decision != OutcomeVerdict::none) {
    result_.next = SessionResult::Next::go_on;
  }
  if (decision == OutcomeVerdict::rerun) {
    result_.rerun = {report.error->path};
  }
}

/// Records how the session has ended.
Task<void> RunningSession::end() {
  const RunReport& report = result_.report;
  if (report.phase == RunPhase::failed && options_.cancel_on_failure) {
    record_cancel(parts_, kCancelledOnFailure);
  } else if (options_.purpose == Purpose::run && is_final(report)) {
    record_cancel(parts_, kEndedByRecipe + report.error->message);
  }
  co_await parts_.host.of_session<lua::FileRecorder>().refresh(parts_.session, parts_.host);
  co_await tell_new_results();
  co_await remove_unneeded_traces(parts_.session);
  co_await close_run_files(parts_, options_, report.phase);
  co_await record_git_at_end(*run_, options_, report.phase, *stops_);
  if (!env_files_.has_changed) {
    record_env_files(parts_);
  }
  record_end(parts_, report);
  co_await parts_.journal.durable();
  co_await inbox_->clear_up();
}

Task<void> RunningSession::tell_new_results() {
  const RunPhase phase = result_.report.phase;
  std::vector<Notice> notices = run_->edits.end_session(former_results_, phase);
  for (std::string& sentence : parts_.session.inputs.end_session(is_for_good(phase))) {
    notices.push_back(Notice::note(std::move(sentence)));
  }
  if (!notices.empty()) {
    co_await parts_.journal.durable();  // the screen has the steps first
  }
  for (Notice& notice : notices) {
    context_.reporter.report(std::move(notice));
  }
}

}  // namespace runbook
