#include "engine/cli/start/run_start.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <utility>

#include "engine/advice/next_commands.h"
#include "engine/base/advice.h"
#include "engine/base/advice_text.h"
#include "engine/base/error.h"
#include "engine/base/text/shown_text.h"
#include "engine/cli/shared/confirmation.h"
#include "engine/cli/shared/recorded_run.h"
#include "engine/cli/shared/repeated_calls.h"
#include "engine/cli/shared/session.h"
#include "engine/cli/shared/state_warnings.h"
#include "engine/cli/shared/terminal.h"
#include "engine/cli/start/answer_loop.h"
#include "engine/cli/start/continued_run.h"
#include "engine/cli/start/once_for.h"
#include "engine/cli/start/run_checks.h"
#include "engine/journal/cancel_reasons.h"
#include "engine/journal/load.h"
#include "engine/journal/records/session_context.h"
#include "engine/journal/stops/open_conflicts.h"
#include "engine/journal/submission.h"
#include "engine/journal/waits/expired_questions.h"
#include "engine/journal/waits/suspended_waits.h"
#include "engine/operator/cancelling.h"
#include "engine/resume/checkout/other_checkout.h"
#include "engine/resume/other_runs/continued_run.h"
#include "engine/resume/other_runs/outdated_run.h"
#include "engine/session/admission.h"
#include "engine/session/given_answers.h"
#include "engine/session/held_runs.h"
#include "engine/session/opened_run.h"
#include "engine/session/run_search.h"
#include "engine/step/loops/item_limit.h"
#include "engine/store/driver_text.h"
#include "engine/view/ending.h"
#include "engine/view/wording.h"

namespace runbook {
namespace {

/// Returns whether the run can continue after an operator's decision, so it must not be cancelled.
bool awaits_decision(const RunReport& report) {
  const Code code = report.error ? report.error->code : Code::internal;
  return report.phase == RunPhase::waiting || code == Code::files_differ ||
         code == Code::sources_differ || code == Code::command_unconfirmed ||
         code == Code::target_unconfirmed;
}

/// Returns whether the run was last driven with --cancel-on-failure.
bool ends_by_failure(const RunState& state) {
  const Json& options = state.session.options;
  return options.is_object() && options.value("cancel_on_failure", false);
}

void report_withheld(Context& context, const std::vector<std::string>& sentences) {
  for (const std::string& sentence : sentences) {
    context.err.write(sentence + "\n");
  }
}

}  // namespace

void RunStart::report_crash() {
  if (!context_.arguments.has("profile")) {
    return;
  }
  if (const auto row = RecipeRuns(project_, store_, options_.recipe).newest({})) {
    notifier_.report_crash(store_, row->id);
  }
}

std::optional<int> RunStart::use_existing_run() {
  RunOptions asked = options_;
  resolve_finding(context_, asked,
                  [&] { return find_run_of_other_clone(typed_resume(context_), store_, asked); });
  while (const std::optional<RunRow> row = existing_run_for(context_, store_, options_)) {
    if (static_cast<RunPhase>(row->state) == RunPhase::ok) {
      say_done_for(context_, store_, *row);
      if (store_.find_run(row->id)) {
        print_recorded_results(context_, project_, store_, row->id);
      }
      return 0;
    }
    const RunState state = read_run_state(store_, row->id);
    if (is_cancelled(state)) {
      if (const std::optional<int> exit = cancel(*row, kWasInterrupted)) {
        return exit;
      }
      continue;
    }
    RunOptions options = options_of(*row);
    reject_stopped_run(context_, state, options);
    check_still_current(*row, state, options);
    const OutputFormat format = output_format(context_.arguments, true);
    if (format != OutputFormat::json && format != OutputFormat::quiet) {
      context_.err.write(fmt::format("Resuming run {} of {} for {}.\n", run_with_starter(*row),
                                     row->recipe, one_line(row->once_for)));
    }
    context_.err.write(repeated_by_reruns(context_, state, options_.rerun));
    report_withheld(context_, withhold_denied_answers(state, options));
    prepare_to_continue(store_, context_.clock, options, find_other_commit(store_, state, options),
                        context_.arguments.has("continue"));
    const RunReport report =
        report_session(context_, project_, notifier_, store_, std::move(options));
    return conclude(report);
  }
  return std::nullopt;
}

int RunStart::start() {
  for (;;) {
    bool is_second = false;
    std::optional<RunRow> in_the_way;
    const RunReport report = report_session(context_, project_, notifier_, store_, options_,
                                            [&](const RunReport& ended) {
                                              is_second = has_lost_race(ended);
                                              in_the_way = run_to_end(ended);
                                              return is_second || in_the_way.has_value();
                                            });
    if (is_second) {
      if (const std::optional<int> exit = use_existing_run()) {
        return *exit;
      }
      continue;
    }
    if (!in_the_way) {
      return conclude(report);
    }
    const bool was_said = ends_by_failure(read_run_state(store_, in_the_way->id));
    if (!was_said) {
      options_.held_runs->hold(in_the_way->id);
    }
    if (!was_said &&
        !is_confirmed(context_, fmt::format("{}.\nCancel that run permanently and start a new run?",
                                            report.error->message))) {
      throw Error(*report.error);
    }
    if (const std::optional<int> exit =
            cancel(*in_the_way, was_said ? kWasInterrupted : kReplacedByNewRun)) {
      return *exit;
    }
  }
}

int RunStart::start_without_cancelling() {
  return conclude(report_session(context_, project_, notifier_, store_, options_));
}

std::optional<Rival> RunStart::run_to_continue() {
  RunOptions options = options_;
  if (store_.shared() != nullptr && context_.arguments.has("profile")) {  // it may set the lock
    notifier_.choose_profile_for(store_, options);
  }
  return find_run_to_continue(context_.clock, store_, context_.modules, options);
}

int RunStart::go_on_or_start() {
  const std::optional<Rival> rival = run_to_continue();
  if (!rival) {
    return start();
  }
  if (!options_.once_for.empty() && rival->run.once_for == options_.once_for) {
    const std::optional<int> exit = use_existing_run();  // it was started a moment ago
    return exit ? *exit : start();
  }
  if (rival->driver.pid != 0) {
    throw advised_error(
        Code::run_locked,
        fmt::format("run {} of this recipe is already running ({})", rival->run.id,
                    driver_text(rival->driver)),
        format_advice("follow it: {}", CommandLine{"logs", rival->run.id, {{"-f"}}}),
        Json{{"run", rival->run.id}});
  }
  const std::optional<int> exit = finish(rival->run);
  return exit ? *exit : start();
}

/// Reports how the command's last session ended, and returns the exit code.
int RunStart::conclude(const RunReport& report) {
  notifier_.report_end(store_, report);
  return report.exit;
}

/// Goes on with a run until it ends. Returns nullopt if it is not the run that was asked for, and
/// the new one can start; else the exit code.
std::optional<int> RunStart::finish(const RunRow& row) {
  const RunState state = read_run_state(store_, row.id);
  const bool has_failed = !is_submitted(state) && unanswered_conflicts(state).empty() &&
                          suspended_waits(state).empty() &&
                          !is_wait_over(state, context_.clock.now());
  const bool is_replaced =
      ends_by_failure(state) || (options_.cancel_on_failure && was_stopped_by_operator(state));
  if (is_cancelled(state) || (is_replaced && has_failed)) {
    return cancel(row, kWasInterrupted);
  }
  if (options_.cancel_on_failure && options_.once_for.empty() &&
      is_blocked_by_file(state, row.id)) {
    return cancel(row, kBlockedByFile, true);
  }
  reject_stopped_run(context_, state, options_of(row));
  if (options_.cancel_on_failure && has_failed && state.phase == RunPhase::failed &&
      other_commit_error(typed_resume(context_), context_.modules, store_, state,
                         options_of(row))) {
    return cancel(row, kCancelledOnFailure);
  }
  if (failed_question_text(state, options_).empty()) {  // otherwise no step can act
    check_still_current(row, state, options_of(row));
  }
  if (!options_.once_for.empty()) {
    context_.err.write(fmt::format("Run {}{} is unfinished. Finishing it first.\n", row.id,
                                   row.once_for.empty() ? "" : " for " + one_line(row.once_for)));
    return finish_earlier(row);
  }
  if (options_.limit == recorded_limit(state)) {
    if (const std::optional<int> exit = finish_requested(row, state)) {
      return exit;
    }
  }
  context_.err.write(fmt::format(
      "Run {} was started with different parameters. Finishing it with those parameters first.\n",
      row.id));
  return finish_earlier(row);
}

/// Resumes the run in place of a new one. Returns nullopt if it has other parameters. Another
/// commit never causes a second run: it may be the fix that lets a payment finish.
std::optional<int> RunStart::finish_requested(const RunRow& row, const RunState& state) {
  RunOptions options = options_of(row);
  const std::optional<OtherCommit> commits = find_other_commit(store_, state, options);
  if (commits && has_left_first_directory(options, state)) {
    report_withheld(context_, withhold_answers(store_, state, options));
  } else {
    report_withheld(context_, withhold_denied_answers(state, options));
  }
  context_.err.write(repeated_by_reruns(context_, state, options.rerun));
  prepare_to_continue(store_, context_.clock, options, commits);
  // The note precedes the report, whose warnings are the last lines.
  const auto before_report = [&](const RunReport& ended) {
    if (ended.phase == RunPhase::ok) {
      context_.err.write(fmt::format(
          "note: --continue only finished the earlier run {} (started {}), and did not repeat its "
          "finished steps. No new run was started.\n",
          row.id, ago(row.created, context_.clock.now())));
    }
    return has_other_parameters(ended.error);
  };
  const RunReport report =
      report_session(context_, project_, notifier_, store_, std::move(options), before_report);
  if (has_other_parameters(report.error)) {
    return std::nullopt;
  }
  if (commits && !is_for_good(report.phase)) {
    context_.warn(
        "run_of_other_commit",
        format_sentence(
            "run {} belongs to commit {}. To run commit {} instead, cancel that run and "
            "repeat this command:\n  {}",
            row.id, commit_summary({.commit = commits->started}),
            commit_summary({.commit = commits->requested}), CommandLine{"cancel", row.id}));
  }
  return conclude(report);
}

/// Resumes a run with its own parameters and answers, and cancels it if it fails again. Returns
/// nullopt if the new run can start; else the exit code.
std::optional<int> RunStart::finish_earlier(const RunRow& row) {
  const RunState state = read_run_state(store_, row.id);
  RunOptions options = options_of(row);
  options.own_parameters = true;
  options.limit.clear();
  options.rerun.clear();
  report_withheld(context_, withhold_answers(store_, state, options));
  if (const std::string why = failed_question_text(state, options); !why.empty()) {
    return cancel(row, why);
  }
  prepare_to_continue(store_, context_.clock, options, std::nullopt);
  const RunReport report =
      report_session(context_, project_, notifier_, store_, std::move(options));
  if (report.exit == 0 || report.phase == RunPhase::cancelled) {
    notifier_.report_end(store_, report);
    return std::nullopt;
  }
  if (options_.cancel_on_failure && is_blocked_by_file(read_run_state(store_, row.id), row.id)) {
    return cancel(row, kBlockedByFile, true);
  }
  if (report.error && report.error->code == Code::items_tolerated) {
    context_.err.write(fmt::format(
        "The new run was not started, because run {} still has failed items.\nRetry them:   "
        "{}\nor give up:   {}\n",
        row.id, context_.state_option.line({"resume", row.id, {{"--retry-failed"}}}),
        context_.state_option.line({"cancel", row.id})));
  } else if (awaits_decision(report)) {
    context_.err.write(fmt::format(
        "The new run was not started, because run {} is unfinished.\nTo give it up:  {}\n", row.id,
        context_.state_option.line({"cancel", row.id})));
  } else if (report.phase == RunPhase::failed ||
             (report.error && code_info(report.error->code).exit == 12)) {
    const std::optional<int> exit = cancel(row, kFailedAgain);
    if (!exit) {  // only now, so that the message does not suggest a resume
      RunReport failure = report;
      failure.phase = RunPhase::failed;
      failure.run = row.id;
      notifier_.report_end(store_, failure);
    }
    return exit;
  }
  notifier_.report_blocked(store_, report);
  return report.exit;
}

/// Throws Error(run_outdated) if only an operator may continue the run.
void RunStart::check_still_current(const RunRow& row, const RunState& state,
                                   const RunOptions& options) {
  if (const std::optional<Error> error =
          other_commit_error(typed_resume(context_), context_.modules, store_, state, options)) {
    throw Error(*error);
  }
  check_newer_run(context_, store_, row, options);
}

/// Returns the options of a session that goes on with this run. Throws Error(parameters_changed) if
/// the run belongs to another profile.
RunOptions RunStart::options_of(const RunRow& row) {
  RunOptions options = options_;
  if (!options.retry_failed) {
    options.consented_sessions = 0;
  }
  go_on_with(options, project_, store_, row);
  notifier_.choose_profile_for(store_, options);
  return options;
}

/// Returns whether no run was created, because another command has just started one for the value.
bool RunStart::has_lost_race(const RunReport& report) {
  return report.phase == RunPhase::running && report.run.empty() && options_.run.empty() &&
         find_once_for(store_, project_, options_.recorded_recipe(), options_.once_for,
                       options_.beside_others)
             .has_value();
}

/// Returns the run that kept the new one out; nullopt if none did, if it is a
/// colleague's, or if nobody could end it.
std::optional<RunRow> RunStart::run_to_end(const RunReport& report) {
  if (!report.error || report.error->code != Code::unfinished_run) {
    return std::nullopt;
  }
  std::optional<RunRow> row = store_.find_run(string_field(report.error->detail, "run"));
  const bool is_driven = row && (is_submitted(*row) || store_.driver_of(row->id).pid != 0);
  const bool may_end =
      row && row->is_own && !is_driven &&
      (can_ask(context_.arguments) || ends_by_failure(read_run_state(store_, row->id)));
  return may_end ? row : std::nullopt;
}

std::optional<int> RunStart::cancel(const RunRow& row, const std::string& why, bool is_checked) {
  RunOptions options = options_of(row);
  notifier_.report_crash(store_, row.id);
  const RunState state = read_run_state(store_, row.id);
  const bool finally_asks_again = is_cancelled(state) && !unanswered_conflicts(state).empty();
  if (const std::optional<Error> refusal = refusal_to_end(state, row.id);
      refusal && !is_checked && !finally_asks_again) {
    throw Error(*refusal);
  }
  context_.err.write(fmt::format("Cancelling run {} of {}: {}.\n", row.id, row.recipe, why));
  if (options_.once_for.empty() || options_.once_for != row.once_for) {
    options.rerun.clear();
    withhold_answers(store_, state, options);
  } else if (!is_cancelled(state)) {
    options.rerun.clear();  // no step of the recipe runs any more
  }
  options.purpose = Purpose::cancel;
  options.accept_changes = false;  // it was given for the new run
  options.own_parameters = true;
  options.reason = why;
  const RunReport report =
      report_session(context_, project_, notifier_, store_, std::move(options));
  if (report.phase == RunPhase::cancelled) {
    return std::nullopt;
  }
  notifier_.report_blocked(store_, report);
  return report.exit;
}

}  // namespace runbook
