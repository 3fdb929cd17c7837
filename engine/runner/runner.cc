#include "engine/runner/runner.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "engine/advice/repeating_commands.h"
#include "engine/advice/suggested_commands.h"
#include "engine/base/advice_text.h"
#include "engine/journal/load.h"
#include "engine/journal/pending_until.h"
#include "engine/journal/shown_step.h"
#include "engine/journal/stops/open_conflicts.h"
#include "engine/operator/cancelling.h"
#include "engine/operator/permitted_actors.h"
#include "engine/resume/checkout/directory_change.h"
#include "engine/resume/first_checks.h"
#include "engine/resume/run_rewind.h"
#include "engine/runner/running_session.h"
#include "engine/session/held_runs.h"
#include "engine/session/mocked_run.h"
#include "engine/session/recipe_lock.h"
#include "engine/session/repeated_command.h"
#include "engine/session/stale_view.h"
#include "engine/session/takeover.h"
#include "engine/step/moves/work_transfer.h"

namespace runbook {
namespace {

using Next = SessionResult::Next;

/// What a session leaves to the one that follows it in this process.
struct PreviousSession {
  std::unique_ptr<RunLock> lock{};  ///< of the run
  int exit = 0;                     ///< exit code of a run that is cancelled
  bool has_begun = false;           ///< false if it only found that the run is being cancelled
};

/// Opens the run for its purpose. A recipe that is broken now keeps nobody from going on with a
/// cancel: then `next` says so.
OpenedRun open(const RunContext& context, const RunOptions& options, std::unique_ptr<RunLock> lock,
               Next& next) {
  if (!options.run.empty() && !options.force) {
    check_mocks(context.store, options.run, options.call_answers != nullptr, "resume");
  }
  if (options.purpose != Purpose::run) {
    return open_record(context, options, std::move(lock));
  }
  if (options.run.empty()) {
    return begin_run(context, options);
  }
  try {
    return open_run(context, options, std::move(lock));
  } catch (const Error&) {
    next = is_cancelled(read_run_state(context.store, options.run)) ? Next::cancel : Next::nothing;
    throw;
  }
}

/// Warns about -p and -P for a recipe without recipe{}. Shows no value, since it may be a secret.
void warn_of_ignored_parameters(const RunOptions& options, RunReporter& reporter) {
  std::vector<std::string> ignored;
  for (const std::string& argument : options.parameters) {
    const std::size_t equals = argument.find('=');
    ignored.push_back(equals == std::string::npos ? "-p" : "-p " + argument.substr(0, equals));
  }
  for (const GivenFile& file : options.parameter_files) {
    ignored.push_back("-P " + file.name());
  }
  if (!ignored.empty()) {
    reporter.notice(fmt::format("ignoring {}: {} has no recipe{{}} to declare parameters",
                                fmt::join(ignored, ", "), options.recorded_recipe()));
  }
}

/// Says what is to be known of the parameters, once for each command.
void tell_inputs(const CheckedRun& run, RunReporter& reporter) {
  for (const Sentence& notice : run.inputs.notices) {
    reporter.notice(notice);
  }
  const StepList& steps = run.parts.journal.state().steps;
  const auto done = std::ranges::find(steps, State::ok, &StepState::state);
  if (!run.inputs.late.empty() && done != steps.end()) {
    reporter.notice(format_sentence(
        "the completed steps ran without the new parameter {}. To run them again: {}",
        fmt::format("{}", fmt::join(run.inputs.late, ", ")),
        command_with_repeats(run.parts.journal.state(),
                             CommandLine{"rewind", run.opened.id, {{"--to", done->path}}})));
  }
}

/// Every output format shows a warning. Options are only notices, because the user just chose them.
void print_differences(const std::vector<ContextDifference>& differences, const RunState& state,
                       RunReporter& reporter) {
  for (ContextDifference difference : differences) {
    if (difference.kind == ContextDifference::Kind::option) {
      if (difference.name == "--until") {
        if (!difference.is_set) {  // that is how a run continues past its step
          continue;
        }
        difference.before = typed_step(state, difference.before);
        difference.after = typed_step(state, difference.after);
      }
      reporter.notice(difference.sentence());
    } else {
      reporter.report(Notice::note("changed_context", difference.sentence()));
    }
  }
}

void inherit_until(const RunState& state, RunOptions& options, RunReporter& reporter,
                   bool is_first) {
  if (options.purpose != Purpose::run || !options.until.empty()) {
    return;
  }
  options.until = pending_until(state);
  if (is_first && !options.until.empty()) {
    reporter.notice(fmt::format("the run still stops after {}; to lift that, pass --until {}",
                                typed_step(state, options.until), kWholeRecipe));
  }
}

bool is_correction_stop(const RunReport& report) {
  return report.error &&
         std::ranges::any_of(conflicts_in_error(*report.error), [](const ReplayConflict& one) {
           return one.row().kind == StopKind::changed_input ||
                  one.row().kind == StopKind::changed_command_input;
         });
}

/// Prepares the run and drives it. Throws Error if it cannot begin or continue.
SessionResult drive_opened(const RunContext& context, RunOptions& options, OpenedRun opened,
                           const PreviousSession& previous, bool is_first) {
  auto run = std::make_unique<CheckedRun>(context, options, std::move(opened));
  EngineParts& parts = run->parts;
  if (!options.run.empty()) {  // a new run has its lock
    run->globals.hooks.lock = [&parts, &options](std::string name) {
      return take_recipe_lock(parts, options, std::move(name));
    };
  }
  const RunState& state = parts.journal.state();
  const bool is_cancel_with_reruns = options.purpose == Purpose::cancel && !options.rerun.empty();
  if (options.purpose == Purpose::run || is_cancel_with_reruns) {
    check_reruns(state, parts.run_id, options.rerun);
  }
  if (options.purpose == Purpose::run && state.cancel) {
    return {.next = Next::cancel, .rerun = options.rerun, .lock = std::move(run->opened.lock)};
  }
  inherit_until(state, options, context.reporter, is_first);
  if (options.purpose == Purpose::run) {
    check_work_answers(state, parts.run_id, options.as_same, options.removed);
  }
  if (is_first && options.submission == 0) {  // a job ignores those flags
    reject_self_approval_flags(state, options);
  }
  DirectoryChange change(context, options, *run, context.store.shared());
  const std::vector<ContextDifference> differences =
      check_before_session(*run, options, change, is_first, !previous.has_begun);
  // The question about a correction replaces the general note about uncommitted files.
  std::vector<ContextDifference> immediate;
  std::vector<ContextDifference> deferred;
  for (const ContextDifference& difference : differences) {
    const bool can_wait = difference.kind == ContextDifference::Kind::files &&
                          options.purpose == Purpose::run && !state.steps.empty();
    (can_wait ? deferred : immediate).push_back(difference);
  }
  print_differences(immediate, state, context.reporter);
  const auto print_deferred = [&] {
    print_differences(std::exchange(deferred, {}), {}, context.reporter);
  };
  run->after_work_check = print_deferred;
  for (const Notice& warning : change.warnings) {
    context.reporter.report(warning);
  }
  for (const Notice& notice : change.notices) {
    context.reporter.report(notice);
  }
  for (const std::string& notice : run->inputs.path_notices) {
    context.reporter.notice(notice);
  }
  if (options.purpose == Purpose::run && is_first) {
    tell_inputs(*run, context.reporter);
    if (!run->opened.resumed && !(options.reuse.empty() && options.repeat.empty())) {
      context.reporter.notice("--reuse and --repeat have no effect on a new run");
    }
    if (!run->opened.file.header) {
      warn_of_ignored_parameters(options, context.reporter);
    }
  }
  SessionResult result =
      RunningSession(context, options, std::move(run), change, previous.exit).run(differences);
  if (!is_correction_stop(result.report)) {
    print_deferred();
  }
  return result;
}

/// Takes a session through its stages. Never throws.
SessionResult run_session(const RunContext& context, RunOptions options, PreviousSession previous) {
  SessionResult result;
  std::string run;
  Next next = Next::nothing;
  const bool is_first = !previous.lock;
  if (is_first) {
    previous.lock = take_held_lock(options);
  }
  try {
    if (std::optional<RunReport> done = finished_run(context.store, options);
        done && options.rerun.empty() && options.from.empty()) {
      return {.report = std::move(*done), .has_begun = true};
    }
    OpenedRun opened = open(context, options, std::exchange(previous.lock, nullptr), next);
    run = opened.id;
    if (is_first) {
      require_head(context.store, run, options.seen);
      admit(check_lost_events(context.store, options, run), context.reporter);
      context.reporter.observer.begun(run);
    }
    for (const std::string& warning : fetch_run_directory(context.store, options, run)) {
      context.reporter.report(Notice::warning("unfetched_files", warning));
    }
    if (!options.from.empty()) {
      const RunState state = read_run_state(context.store, run);
      if (is_first) {
        reject_self_approval_flags(state, options);
      }
      options.shows_null = state.old_rules.shows_mentioned_null;
      options.check_recipe(options);
      std::unique_ptr<RunLock> lock = rewind_before_session(context, options, std::move(opened));
      options.from.clear();
      opened = open(context, options, std::move(lock), next);
    }
    result = drive_opened(context, options, std::move(opened), previous, is_first);
  } catch (const LockNotFound& not_found) {
    result.report = not_found.report;
  } catch (const Error& error) {
    const int exit = code_info(error.code).exit;
    result.report = {.exit = exit == 1 ? 3 : exit, .error = error};
    result.next = next;
    result.rerun = options.rerun;
  }
  result.report.run = std::move(run);
  if (!result.has_begun) {
    result.report.phase = RunPhase::running;
    if (result.report.error) {
      complete_rejection(*result.report.error, options);
    }
  }
  return result;
}

/// Returns the exit code of a command whose session has found or made the run cancelled.
int exit_of_cancel(Store& store, const std::string& run, const SessionResult& session) {
  if (session.report.phase == RunPhase::failed) {
    return session.report.exit;
  }
  return session.has_begun ? kExitOfCancelledSession
                           : resumed_cancel_exit(read_run_state(store, run));
}

}  // namespace

RunReport drive(Clock& clock, Store& store, const ModuleList& modules, RunOptions options,
                RunObserver& observer, JournalHooks hooks, Journal::Writer writer) {
  RunReporter reporter(observer);
  const RunContext context{clock, store, modules, reporter, hooks, writer};
  SessionResult session = run_session(context, options, {});
  std::optional<Error> cause;  // of a cancel
  int exit = 0;
  while (session.next != Next::nothing) {
    options.from.clear();
    if (session.answered) {
      options = std::move(*session.answered);
    }
    options.run = session.report.run.empty() ? options.run : session.report.run;
    options.rerun = std::move(session.rerun);
    options.removed.clear();
    if (session.has_begun && options.until != kWholeRecipe) {
      options.until.clear();  // the next session inherits it, under its current name
    }
    if (session.next == Next::cancel) {
      options.purpose = Purpose::cancel;
      options.accept_changes = false;  // the cancel uses the sources that the run has stored
      cause = session.report.error;
      exit = exit_of_cancel(store, options.run, session);
    }
    session = run_session(
        context, options,
        {.lock = std::move(session.lock), .exit = exit, .has_begun = session.has_begun});
    if (session.report.phase == RunPhase::cancelled) {
      session.report.error = cause;
    }
  }
  return session.report;
}

}  // namespace runbook
