// runbook resume [RUN|RECIPE]

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <optional>
#include <utility>

#include "engine/advice/repeat_from.h"
#include "engine/advice/repeating_commands.h"
#include "engine/advice/start_arguments.h"
#include "engine/base/advice_text.h"
#include "engine/base/error.h"
#include "engine/base/text/shown_text.h"
#include "engine/cli/shared/appended_steps.h"
#include "engine/cli/shared/chosen_run.h"
#include "engine/cli/shared/cluster_options.h"
#include "engine/cli/shared/cluster_session.h"
#include "engine/cli/shared/confirmation.h"
#include "engine/cli/shared/dry_run.h"
#include "engine/cli/shared/if_head.h"
#include "engine/cli/shared/named_step.h"
#include "engine/cli/shared/notifier.h"
#include "engine/cli/shared/recipe_outline.h"
#include "engine/cli/shared/recorded_run.h"
#include "engine/cli/shared/repeated_calls.h"
#include "engine/cli/shared/rewind_confirmation.h"
#include "engine/cli/shared/run_facts.h"
#include "engine/cli/shared/secret_names.h"
#include "engine/cli/shared/session.h"
#include "engine/cli/shared/state_warnings.h"
#include "engine/cli/shared/terminal.h"
#include "engine/cli/shared/typed_steps.h"
#include "engine/cli/start/answer_loop.h"
#include "engine/cli/start/run_checks.h"
#include "engine/journal/damaged_run.h"
#include "engine/journal/load.h"
#include "engine/journal/permitted_commands.h"
#include "engine/journal/rewind.h"
#include "engine/journal/submission.h"
#include "engine/recipe/parameters.h"
#include "engine/resume/checkout/job_update.h"
#include "engine/resume/checkout/other_checkout.h"
#include "engine/resume/other_runs/older_run.h"
#include "engine/session/admission.h"
#include "engine/session/held_runs.h"
#include "engine/session/mocked_run.h"
#include "engine/session/omitted_work.h"
#include "engine/session/opened_run.h"
#include "engine/session/run_options.h"
#include "engine/session/run_search.h"
#include "engine/session/stale_view.h"
#include "engine/session/start_command.h"
#include "engine/store/run_cursor.h"
#include "engine/view/wording.h"

namespace runbook {

namespace {

/// Returns the caller's unfinished runs that nobody drives; if there are none, the driven ones.
std::vector<RunRow> resumable(Store& store) {
  const std::vector<RunRow> unfinished =
      store.select_runs({.states = unfinished_states(), .only_own = true});
  std::vector<RunRow> left;
  std::ranges::copy_if(unfinished, std::back_inserter(left),
                       [&](const RunRow& row) { return listed_driver(store, row) == 0; });
  return left.empty() ? unfinished : left;
}

[[noreturn]] void refuse_choice(const std::vector<RunRow>& runs) {
  std::vector<Answer> answers;
  for (const RunRow& row : runs) {
    answers.push_back(
        {.command = CommandLine{.command = "resume", .run = row.id, .comment = row.recipe}});
  }
  throw answered_error(
      Code::unfinished_run,
      fmt::format("{} runs are unfinished; specify which run to resume", runs.size()), answers);
}

RunRow ask_which(Context& context, Store& store, const std::vector<RunRow>& runs) {
  std::string question = "Several runs are unfinished:\n";
  for (std::size_t i = 0; i < runs.size(); ++i) {
    question +=
        fmt::format("{:>3}  {}", i + 1, run_line(store, runs[i], 0, context.clock.now(), ""));
  }
  question += fmt::format("Resume which run? [1-{}]: ", runs.size());
  while (const std::optional<std::string> answer = ask_line(context, question)) {
    for (std::size_t i = 0; i < runs.size(); ++i) {
      if (*answer == std::to_string(i + 1) || *answer == runs[i].id) {
        return runs[i];
      }
    }
  }
  refuse_choice(runs);
}

/// Returns the commands that resume the newest unfinished runs of colleagues; empty if there are
/// none. REQUIRES: the caller has no unfinished run.
std::string takeover_commands(Store& store, const StateOption& state_option) {
  constexpr std::size_t kListed = 10;
  std::string commands;
  for (const RunRow& row : store.select_runs({.states = unfinished_states(), .limit = kListed})) {
    const CommandLine resume{
        .command = "resume",
        .run = row.id,
        .comment = fmt::format("{}, started by {}", row.recipe, one_line(row.started_by))};
    commands += (commands.empty() ? "" : "\n") + state_option.line(resume);
  }
  return commands;
}

/// The caller's newest run, unless it is finished and others are not. Sets `passed_over` to the
/// newest run if it returns another one without asking.
RunRow run_to_resume(Context& context, const Project& project, Store& store,
                     std::optional<RunRow>& passed_over) {
  const Arguments& arguments = context.arguments;
  if (arguments.has("run")) {
    return choose_run_to_change(store, project, arguments.text("run"));
  }
  if (store.shared() != nullptr && !find_newest_run(store, {.only_own = true})) {
    if (const std::string commands = takeover_commands(store, {}); !commands.empty()) {
      throw Error(Code::run_not_found, "you have no runs in this project",
                  "to take over a colleague's unfinished run, pass its ID:\n" + commands);
    }
  }
  RunRow newest = choose_run_to_change(store, project, "@last");
  if (is_unfinished(newest)) {
    return newest;
  }
  const std::vector<RunRow> runs = resumable(store);
  if (runs.size() > 1) {
    return can_ask(arguments) ? ask_which(context, store, runs) : (refuse_choice(runs), newest);
  }
  if (runs.empty() && store.shared() != nullptr) {
    if (const std::string commands = takeover_commands(store, context.state_option);
        !commands.empty()) {
      context.err.write(fmt::format(
          "You have no unfinished runs. To take over a colleague's run, pass its ID:\n{}\n",
          commands));
    }
  }
  if (runs.empty()) {
    return newest;
  }
  passed_over = std::move(newest);
  return runs.front();
}

CommandLine::Options dry_run_option(const Arguments& arguments) {
  return arguments.has("dry-run") ? CommandLine::Options{{"--dry-run"}} : CommandLine::Options();
}

/// Returns the command that starts a new run with the inputs of an ended one.
CommandLine command_to_start_again(const Context& context, const Project& project, Store& store,
                                   const RunRow& row, const RunState& state) {
  RunOptions options;
  options.state_folder = project.state;
  options.root = place_of(project, store, row).root;
  options.recipe = place_of(project, store, row).recipe;
  options.once_for = row.once_for;
  std::vector<Parameter> declared = declared_parameters(context.modules, options);
  std::erase_if(declared,
                [](const Parameter& parameter) { return parameter.type == ParameterType::secret; });
  if (state.created.profile.is_string()) {
    for (Parameter& parameter : declared) {
      parameter.fallback = nullptr;  // the profile may override a default
    }
  }
  const Invocation invocation = typed_invocation(options, declared, state.created.parameters)
                                    .with(recorded_invocation(state).without("--once-for").options);
  return start_command(
      invocation.with(dry_run_option(context.arguments)),
      row.once_for.empty() ? CommandLine::Options() : CommandLine::Options{{"--fresh"}},
      CommandUse::start_again);
}

[[noreturn]] void reject_ended_run(Context& context, const Project& project, Store& store,
                                   const RunRow& row, const std::string& from = {}) {
  const auto phase = static_cast<RunPhase>(row.state);
  const RunState state = read_intact_run_state(store, row.id).value_or(RunState());
  std::vector<Answer> answers{
      {"start a new run", {command_to_start_again(context, project, store, row, state)}}};
  if (std::string note = new_run_repeats(state, "note: a new run may repeat "); !note.empty()) {
    answers.push_back({std::move(note)});
  }
  if (phase == RunPhase::ok) {
    show_secret_names(context, project, row.id, state);
    if (const std::optional<CommandLine> reruns = command_to_repeat_from(state, row.id, from)) {
      answers.push_back(
          {"or repeat that step and all later ones",
           {complete(*reruns, {.run = row.id, .options = dry_run_option(context.arguments)})}});
    } else {
      answers.push_back({"or replace --from with one --rerun for each step to repeat"});
    }
  }
  throw answered_error(Code::run_finished,
                       fmt::format("run {} has already ended: {}", row.id, phase_name(phase)),
                       answers);
}

std::string quoted_steps(const std::vector<std::string>& steps) {
  return one_line(fmt::format("\"{}\"", fmt::join(steps, "\", \"")), 1000);
}

void warn_of_kept_finally(Context& context, const RunState& state,
                          const std::vector<std::string>& steps) {
  if (const std::string warning = kept_finally_warning(state, steps); !warning.empty()) {
    context.warn("kept_finally", warning);
  }
}

/// A condition of the recipe may have left out a new step that --rerun names.
void warn_of_unreached_steps(Context& context, Store& store, const RunOptions& options) {
  const RunState state = read_run_state(store, options.run);
  for (const std::string& step : options.rerun) {
    if (state.steps.under(step).empty() && step.find("…") == std::string::npos) {
      context.warn("missing_work",
                   fmt::format("the recipe has ended without reaching {}", quoted_steps({step})));
    }
  }
}

void offer_appended_steps(Context& context, const RunState& state, const RunRow& row,
                          const std::vector<std::string>& appended) {
  CommandLine resume{"resume", row.id};
  for (const std::string& step : appended) {
    resume.options.push_back({"--rerun", step});
  }
  context.err.write(
      fmt::format("Run {} of {} is done, but the recipe has new steps: {}.\n"
                  "To run them, and keep the finished steps:\n  {}\n",
                  row.id, row.recipe, quoted_steps(appended), context.state_option.line(resume)));
  warn_of_kept_finally(context, state, appended);
}

/// Nothing is left to do: says so, and gives the results again.
int say_finished(Context& context, const Project& project, Store& store, const RunRow& row) {
  if (static_cast<RunPhase>(row.state) != RunPhase::ok) {
    reject_ended_run(context, project, store, row);
  }
  if (const auto appended = appended_steps(project, store, row, context.modules);
      appended.empty()) {
    context.err.write(
        fmt::format("Nothing left to do: run {} of {} is done.\n", row.id, row.recipe));
  } else {
    offer_appended_steps(context, read_run_state(store, row.id), row, appended);
  }
  print_recorded_results(context, project, store, row.id);
  return 0;
}

int plan_resume(Context& context, const Project& project, Store& store, const RunRow& row,
                RunOptions options) {
  if (!is_unfinished(row) && options.rerun.empty()) {
    const auto phase = static_cast<RunPhase>(row.state);
    std::vector<Answer> answers{
        {"plan a new run", {CommandLine{.command = "plan", .words = {row.recipe}}}}};
    if (phase == RunPhase::ok) {
      answers.push_back({"or plan to repeat one step",
                         {CommandLine{"resume", row.id, {{"--rerun STEP"}, {"--dry-run"}}}}});
    }
    throw answered_error(Code::run_finished,
                         fmt::format("run {} has already ended: {}", row.id, phase_name(phase)),
                         answers);
  }
  go_on_with(options, project, store, row);
  if (!options.from.empty()) {
    check_from_step(read_run_state(store, row.id), options);
  }
  if (const auto appended = appended_steps(project, store, row, context.modules);
      !appended.empty()) {
    const RunState state = read_run_state(store, row.id);
    for (const std::string& step : without_appended(state, options.rerun, appended)) {
      forgotten_by_rerun(state, step);  // rejects an unknown step
    }
    enable_outline(options, context.modules);
  }
  return report_plan(context, store, std::move(options));
}

/// Lists what --from and --rerun repeat. Returns false if the operator declines.
bool confirm_repetitions(Context& context, const Project& project, Store& store, const RunRow& row,
                         RunOptions& options) {
  if (!options.from.empty() && !confirm_from_step(context, store, options)) {
    return false;
  }
  const auto check_commit = [&] {
    ResumeFinding finding = find_old_commit_of_job(typed_resume(context), store, options);
    if (finding.stop) {
      show_secret_names(context, project, options.run, read_run_state(store, options.run));
    }
    return finding;
  };
  if (resolve_finding(context, options, check_commit) && options.is_from_prompt &&
      !confirm_from_step(context, store, options, FromSource::prompt)) {
    return false;
  }
  if (options.rerun.empty()) {
    return true;
  }
  if (can_ask(context.arguments)) {
    options.held_runs->hold(options.run);
  }
  const RunState state = read_run_state(store, options.run);
  show_secret_names(context, project, options.run, state);
  const std::vector<std::string> appended = appended_steps(project, store, row, context.modules);
  const std::vector<std::string> repeated = without_appended(state, options.rerun, appended);
  if (!repeated.empty() && !confirm_reruns(context, state, options.run, repeated)) {
    return false;
  }
  if (std::ranges::all_of(repeated, is_ending)) {  // otherwise the confirmation has warned
    warn_of_kept_finally(context, state, options.rerun);
  }
  if (!appended.empty()) {
    context.err.write(fmt::format("New steps of the recipe: {}.\n", quoted_steps(appended)));
  }
  return true;
}

int resume_notifying(Context& context, Notifier& notifier) {
  check_cluster_options(context.arguments);
  check_dry_run_options(context.arguments);
  check_yes_option(context.arguments, "from");
  if (context.arguments.has("from") && context.arguments.text("from").empty()) {
    throw Error(Code::usage, "--from is empty", "pass the name of a step, or remove --from");
  }
  const Project project = existing_project(context.arguments);
  RunOptions options = session_options(context.arguments, project);
  options.has_yes = context.arguments.has("yes");
  const bool is_dry_run = context.arguments.has("dry-run");
  const std::unique_ptr<Store> store =
      open_store(project, is_dry_run ? OpenMode::read_only : OpenMode::read_write);
  HeldRuns held(*store, context.clock, options);
  std::optional<RunRow> passed_over;
  const RunRow row = run_to_resume(context, project, *store, passed_over);
  options.seen = if_head_argument(context.arguments);
  require_head(*store, row.id, options.seen);  // checked again under the lock
  restore_undo_paths(options, *store, row.id);
  if (!is_unfinished(row) && !(options.from.empty() && options.rerun.empty())) {
    const RunCommand command =
        options.from.empty() ? resume_command_for(options.rerun) : RunCommand::rewind;
    if (!is_permitted(read_run_state(*store, row.id), command)) {
      reject_ended_run(context, project, *store, row, options.from);
    }
  }
  if (is_dry_run) {
    return plan_resume(context, project, *store, row, std::move(options));
  }
  if (!is_unfinished(row) && options.rerun.empty() &&
      (context.arguments.has("here") || !has_pending_rerun(*store, row.id))) {
    return say_finished(context, project, *store, row);
  }
  check_mocks(*store, row.id, context.arguments.has("mocks"), "resume");
  go_on_with(options, project, *store, row);
  if (passed_over) {
    resolve_finding(context, options, [&] {
      return find_unnamed_run(typed_resume(context), context.modules, *passed_over, row, options);
    });
  }
  check_run_directory(context, project, options, "resume");
  for (const std::string& warning : find_ignored_sources(project, *store, options)) {
    context.warn("ignored_source", warning);
  }
  notifier.choose_profile_for(*store, options);
  check_typed_steps(context, *store, options);
  check_newer_run(context, *store, row, options);
  if (!confirm_repetitions(context, project, *store, row, options)) {
    return kNotConfirmed;
  }
  const OutputFormat format = output_format(context.arguments, true);
  if (format != OutputFormat::json && format != OutputFormat::quiet) {
    context.err.write(fmt::format("Resuming run {} of {}.\n", run_with_starter(row), row.recipe));
  }
  const RunReport report = answer_rejections(context, *store, options, [&](const auto& hides) {
    return report_session(context, project, notifier, *store, options, hides);
  });
  if (!is_unfinished(row) && report.phase == RunPhase::ok) {
    warn_of_unreached_steps(context, *store, options);
  }
  notifier.report_end(*store, report);
  return report.exit;
}

int resume(Context& context) {
  return with_notifier(context, resume_notifying);
}

}  // namespace

Command resume_command() {
  using enum CommandParameter::Count;
  return {
      "Everyday", "resume", "resume a run from where it stopped",
      run_parameters(
          {{"run", "",
            "run ID or ID prefix, @last, @failed, or a recipe name, which selects the recipe's "
            "latest run (default: the latest run; if that has ended, asks about an unfinished one)",
            optional},
           {"--from", "STEP",
            "run this step and all later steps again, with their side effects; lists them and asks "
            "first",
            optional},
           {"--yes", "", "confirm --from; answers no other question", optional},
           {"--same", "STEP",
            "keep the work of a renamed or moved step; write NEW=OLD, or only NEW if there is no "
            "choice",
            many},
           {"--removed", "STEP", "confirm that no step of the recipe replaces this recorded one",
            many},
           {"--new", "STEP",
            "treat this step or its changed call as new, even if a similar one is recorded", many},
           kHereParameter,
           kUpdateParameter,
           kMayChangeParameter,
           kKeepParameter,
           kIfHeadParameter}),
      resume};
}

}  // namespace runbook
