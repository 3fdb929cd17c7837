#include "engine/plan/plan_session.h"

#include <fmt/core.h>

#include <algorithm>
#include <cstddef>
#include <optional>
#include <utility>

#include "engine/advice/correction_plan.h"
#include "engine/advice/plan_answers.h"
#include "engine/journal/given_up.h"
#include "engine/journal/open_call.h"
#include "engine/journal/records/input_changes.h"
#include "engine/journal/submission.h"
#include "engine/lua/globals/handle_sites.h"
#include "engine/lua/session_end.h"
#include "engine/operator/pending_questions.h"
#include "engine/operator/target_confirmation.h"
#include "engine/operator/undoing.h"
#include "engine/resume/checkout/context_capture.h"
#include "engine/resume/checkout/directory_change.h"
#include "engine/resume/first_checks.h"
#include "engine/resume/parameters/other_corrections.h"
#include "engine/resume/targets.h"
#include "engine/session/chosen_answer.h"
#include "engine/session/conflict_report.h"
#include "engine/session/endings.h"
#include "engine/session/loop_options.h"
#include "engine/session/omitted_work.h"
#include "engine/session/run_services.h"
#include "engine/session/session_record.h"
#include "engine/session/stops.h"
#include "engine/step/moves/work_transfer.h"
#include "engine/step/open_call_decisions.h"
#include "engine/step/replay/rollback_watch.h"

namespace runbook {
namespace {

void end_with_error(const DryRun& dry_run, RunReport report, Plan& plan) {
  if (dry_run.is_caused_by_plan(*report.error)) {
    plan.stop = abandoned_item(report.error->path, *report.error);
  } else {
    plan.failure = std::move(report);
  }
}

void note_outdated_steps(const RunState& state, Plan& plan) {
  for (const InputChange& change : input_changes(state, InputHistory(state))) {
    if (change.cause != InputChange::Cause::code && change.cause != InputChange::Cause::value) {
      Notice note = Notice::note(change.text() + ". This plan keeps that work.");
      if (std::ranges::find(plan.notes, note.line(), &Notice::line) == plan.notes.end()) {
        plan.notes.push_back(std::move(note));
      }
    }
  }
}

void note_changed_inputs(Session& session, Plan& plan) {
  for (std::string& note : session.inputs.compare()) {
    plan.notes.push_back(Notice::note(std::move(note)));
  }
  note_outdated_steps(session.state(), plan);
}

Task<void> note_edits(CheckedRun& run, Plan& plan) {
  note_outdated_steps(run.parts.journal.state(), plan);  // a `setup` may have had another result
  co_await run.edits.compare();
  if (Sentence text = run.edits.summary(); !text.empty()) {
    plan.notes.push_back(Notice::note(std::move(text)));
  }
}

Task<void> check_before_planning(CheckedRun& run, Plan& plan) {
  co_await check_targets(run);
  if (!plan.is_undo) {
    co_await note_edits(run, plan);
  }
}

Task<void> plan_recipe(RunOptions& options, CheckedRun& run, const Stops& stops, Plan& plan) {
  EngineParts& parts = run.parts;
  const RunState& state = parts.journal.state();
  try {
    record_start(parts, run.opened, options, run.inputs, run.session_context);
    if (plan.is_undo) {
      std::vector<Undo> undos = co_await plan_undo(run, options);
      record_undo_options(run, options);
      co_await undo_steps(parts, std::move(undos));
      co_return;
    }
    if (std::string warning = kept_finally_warning(state, options.rerun); !warning.empty()) {
      plan.notes.push_back(Notice::warning("kept_finally", std::move(warning)));
    }
    check_work_answers(state, parts.run_id, options.as_same, options.removed);
    if (!options.rerun.empty()) {
      run.edits.update_options();
    }
    record_reruns(parts, options.rerun, options.outline);
    apply_work_answers(parts.session, options.as_same, options.removed);
    if (options.retry_failed) {
      record_retries(parts.journal);
    }
    take_rollback_answers(parts.session);
    note_changed_inputs(parts.session, plan);
    lua::Ref recipe = run.loader.load_recipe();
    co_await parts.scheduler.run(std::move(recipe), parts.session.root, {}, {});
    if (parts.session.is_replaying()) {
      co_await note_edits(run, plan);
    }
    for (const CallState* call : open_calls_under(state, "")) {  // of a step that was not reached
      if (!is_below_decision(state, *call)) {
        abandon_step("a resume first checks whether " + open_call_text(*call) + " took effect");
      }
    }
  } catch (const Error& error) {
    end_with_error(*options.dry_run, failed(error, state), plan);
  } catch (const SessionStop& stop) {
    RunReport report = stopped(stop);
    complete_conflict_report(parts, options, report);
    end_with_error(*options.dry_run, std::move(report), plan);
  } catch (const Cancelled&) {
    plan.failure = stops.ending();
  }
}

/// Stops the tunnels that the dry run opened, and removes the scripts that it left on other hosts.
Task<void> clean_up(EngineParts& parts, const Stops& stops) {
  if (!stops.stopped() && parts.host.answers == nullptr) {
    co_await lua::run_session_end_callbacks(parts.loop, parts.scheduler);
  }
  parts.session.notice = [](const Sentence& /*sentence*/) {};
  co_await end_services(parts);
}

PlanStep::State planned_state(const StepState& step, const RunState& state, const DryRun& dry_run) {
  if (step.session != state.sessions) {
    return PlanStep::State::kept;
  }
  if (dry_run.is_abandoned(step.path) || step.state == State::interrupted ||
      step.state == State::cancelled) {
    return PlanStep::State::abandoned;
  }
  if (step.state == State::failed) {
    return PlanStep::State::failed;
  }
  return dry_run.is_assumed(step.path) ? PlanStep::State::assumed : PlanStep::State::planned;
}

Task<void> plan_and_clean_up(RunOptions& options, CheckedRun& run, const Stops& stops, Plan& plan) {
  co_await plan_recipe(options, run, stops, plan);
  const RunState& state = run.parts.journal.state();
  for (const StepState& step : state.steps) {
    if (!step.is_moved && (step.session == state.sessions || has_result(step.state))) {
      plan.steps.push_back({step.path, planned_state(step, state, *options.dry_run), step.kind});
    }
  }
  plan.finally_count = run.globals.finally.size() + run.globals.child_finally.size();
  const auto finished = std::ranges::count_if(state.steps, [](const StepState& step) {
    return step.kind == Kind::finally && has_result(step.state);
  });
  plan.finally_count -= std::min(plan.finally_count, static_cast<std::size_t>(finished));
  plan.handle_sites = lua::handle_sites(run.parts.scheduler.state().main());
  options.dry_run->close();
  co_await clean_up(run.parts, stops);
  run.parts.loop.stop();
}

/// A dry run shows what this working directory would do, so it only notes a rejection.
void note_directory_change(const RunContext& context, const RunOptions& options, CheckedRun& run,
                           SharedStore* shared, Plan& plan) {
  if (!run.opened.resumed) {
    return;
  }
  if (!plan.is_undo && runs_on_cluster(run.parts.journal.state())) {
    plan.notes.push_back(Notice::note(
        "This plans a resume on this machine, as with --here. A resume on the cluster uses the "
        "job's files and environment instead."));
  }
  DirectoryChange change(context, options, run, shared);
  for (const auto check :
       {&DirectoryChange::check_commit, &DirectoryChange::check_sources,
        &DirectoryChange::check_uncommitted_files, &DirectoryChange::check_files}) {
    try {
      admit((change.*check)(), context.reporter);
    } catch (const Error& error) {
      plan.notes.push_back(Notice::note(fmt::format("{} would stop with {}: {}",
                                                    plan.is_undo ? "An undo" : "A resume",
                                                    code_text(error.code), error.message)));
    }
  }
  for (const Notice& warning : change.warnings) {
    plan.notes.push_back(Notice::note(warning.text));
  }
  plan.notes.insert(plan.notes.end(), change.notices.begin(), change.notices.end());
  for (const ContextDifference& difference : establish_context(run, options, true)) {
    if (difference.kind != ContextDifference::Kind::option) {
      plan.notes.push_back(Notice::note(difference.sentence()));
    }
  }
}

/// A resume repeats outdated steps unasked if none is undecided, so its preview must do so too.
void follow_correction_plan(RunOptions& options, CheckedRun& run, Plan& plan) {
  if (!run.opened.resumed || plan.is_undo) {
    return;
  }
  const OtherCorrections corrections = find_other_corrections(run, options);
  if (!corrections.state) {
    return;
  }
  const CorrectionPlan entries = correction_plan(*corrections.state);
  if (const std::optional<std::size_t> question = next_question(entries)) {
    plan.notes.push_back(Notice::note(fmt::format(
        "A resume first asks whether {} runs again. To preview that, add --rerun for each step.",
        entries[*question].title)));
    return;
  }
  plan.notes.push_back(Notice::note(fmt::format(
      "{}, so a resume {}.", correction_heading(corrections.text), decided_text(entries))));
  apply_answer(options, {.command = CommandLine(), .plan = entries});
  run.parts.session.settings.reuse = options.reuse;
}

}  // namespace

void run_plan_session(const RunContext& context, RunOptions& options, CheckedRun& run,
                      SharedStore* shared, Plan& plan) {
  EngineParts& parts = run.parts;
  follow_correction_plan(options, run, plan);
  note_directory_change(context, options, run, shared, plan);
  OperatorDialog dialog(parts, context.reporter);
  const PendingQuestions questions(dialog, options);
  TargetConfirmation targets(dialog, run.globals);
  parts.session.before_first_action = [&run, &plan] { return check_before_planning(run, plan); };
  run.globals.hooks.log = [&options](const std::string& step, const std::string& line) {
    options.dry_run->add(log_item(step, line));
  };
  {
    const Stops stops(parts, context.reporter, options.timeout);
    parts.loop.spawn(plan_and_clean_up(options, run, stops, plan));
    parts.loop.run();
  }
  parts.journal.close();
}

}  // namespace runbook
