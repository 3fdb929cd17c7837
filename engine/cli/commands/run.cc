// runbook run RECIPE: starts a run. If an earlier one is unfinished, asks what becomes of that, or
// does what the command line says.

#include <fmt/format.h>

#include <cctype>
#include <filesystem>
#include <optional>
#include <utility>

#include "engine/advice/next_commands.h"
#include "engine/advice/repeating_commands.h"
#include "engine/base/advice_text.h"
#include "engine/base/error.h"
#include "engine/base/prompt_keys.h"
#include "engine/base/text/shown_text.h"
#include "engine/cli/shared/cluster_options.h"
#include "engine/cli/shared/cluster_session.h"
#include "engine/cli/shared/confirmation.h"
#include "engine/cli/shared/dry_run.h"
#include "engine/cli/shared/notifier.h"
#include "engine/cli/shared/recipe_outline.h"
#include "engine/cli/shared/recorded_run.h"
#include "engine/cli/shared/repeated_calls.h"
#include "engine/cli/shared/root_choice.h"
#include "engine/cli/shared/run_check.h"
#include "engine/cli/shared/run_facts.h"
#include "engine/cli/shared/secret_names.h"
#include "engine/cli/shared/session.h"
#include "engine/cli/shared/state_warnings.h"
#include "engine/cli/shared/terminal.h"
#include "engine/cli/shared/typed_steps.h"
#include "engine/cli/start/once_for.h"
#include "engine/cli/start/restart.h"
#include "engine/cli/start/run_checks.h"
#include "engine/cli/start/run_start.h"
#include "engine/journal/load.h"
#include "engine/journal/open_call.h"
#include "engine/journal/submission.h"
#include "engine/recipe/project_store.h"
#include "engine/session/admission.h"
#include "engine/session/held_runs.h"
#include "engine/session/opened_run.h"
#include "engine/session/repeated_command.h"
#include "engine/session/stale_view.h"
#include "engine/session/start_command.h"
#include "engine/view/run_page.h"
#include "engine/view/wording.h"

namespace runbook {

namespace {

enum class Choice { resume, fresh, restart, nothing };

/// Returns whether the run can go on: with the parameters that it has, or with a rotated secret.
bool can_resume(const std::optional<Error>& refusal) {
  return !refusal || refusal->code != Code::undo_begun;
}

/// Returns the choices, of which none is a default. `resume` is the command that applies changed
/// parameters.
std::string choices(const std::optional<Error>& refusal, bool can_restart,
                    const std::string& resume) {
  const std::string others = can_restart ? "cancel and [b]egin again  sh[o]w: " : "sh[o]w: ";
  if (!refusal) {
    return "[r]esume that run  ne[w] run  " + others;
  }
  const char* fresh = "ne[w] run";
  if (refusal->code == Code::secret_changed) {
    return fmt::format("{}.\n{}  [r]esume with the rotated secret  {}", refusal->message, fresh,
                       others);
  }
  if (!can_resume(refusal)) {
    return fmt::format("That run cannot be resumed: {}.\n{}  {}", refusal->message, fresh, others);
  }
  return fmt::format(
      "That run has different parameters: {}.\n"
      "To continue it with the new ones, press Ctrl-C and run:\n  {}\n"
      "{}  [r]esume with the original parameters  {}",
      refusal->message, resume, fresh, others);
}

/// Returns what the person chooses. Throws Error(unfinished_run) if that is nothing.
Choice ask_what_to_do(Context& context, const RunFacts& facts, const RunState& state,
                      const RunOptions& resumed, const std::optional<Error>& refusal,
                      bool can_restart) {
  const std::string payments = open_payments_text(state);
  const std::string repeats = new_run_repeats(state, "A new run may repeat ");
  const std::string resume = context.state_option.line(
      repeated_command(typed_invocation(resumed, declared_parameters(context.modules, resumed))));
  const std::string question = fmt::format(
      "An unfinished run of this recipe exists: {} ({}, {}).\n{}{}{}", facts.row.id,
      phase_label(state, facts.driver != 0), ago(state.updated, facts.now),
      payments.empty() ? "" : fmt::format("Resuming checks the outcome of {}.\n", payments),
      repeats.empty() ? "" : repeats + ".\n", choices(refusal, can_restart, resume));
  while (std::optional<std::string> answer = ask_line(context, question)) {
    answer = answer->size() == 1 ? std::string(1, static_cast<char>(std::tolower(
                                                      static_cast<unsigned char>(answer->front()))))
                                 : "";
    if (is_key(answer, PromptKey::resume) && can_resume(refusal)) {
      return Choice::resume;
    }
    if (is_key(answer, PromptKey::new_call)) {
      return Choice::fresh;
    }
    if (is_key(answer, PromptKey::begin) && can_restart) {
      return Choice::restart;
    }
    if (is_key(answer, PromptKey::output)) {
      context.err.write(status_page(state, facts));
    }
  }
  throw answered_error(Code::unfinished_run, "no option was selected",
                       {{"continue it", CommandLine{"resume", facts.row.id}},
                        {"or add --fresh to start another run"}});
}

/// Asks whether the unfinished run goes on, or another one begins, and sets `options` for that.
/// Returns `nothing` if the operator declines a question about the resume.
Choice choose_how_to_start(Context& context, const Project& project, Notifier& notifier,
                           Store& store, const Rival& rival, RunOptions& options) {
  const RunRow& unfinished = rival.run;
  HeldRuns& held = *options.held_runs;
  if (rival.driver.pid == 0 && !is_submitted(unfinished)) {  // a job needs the lock to start
    held.hold(unfinished.id);
  }
  const RunState state = read_run_state(store, unfinished.id);
  RunFacts facts = run_facts(context, project, store, unfinished, state);
  facts.driver = held.has(unfinished.id) ? 0 : facts.driver;
  facts.outline = outline_of_run(project, store, unfinished, state, context.modules);
  show_secret_names(context, project, unfinished.id, state);
  RunOptions resumed = options;
  go_on_with(resumed, project, store, unfinished);
  notifier.choose_profile_for(store, resumed);
  const std::optional<Error> refusal = refusal_of_resume(context, project, store, state, resumed);
  // A cancel would stop for the changed secret too.
  const bool can_restart = rival.for_start(typed_environment(context.arguments)).can_restart &&
                           options.rerun.empty() &&
                           !(refusal && refusal->code == Code::secret_changed);
  const Choice choice = ask_what_to_do(context, facts, state, resumed, refusal, can_restart);
  if (choice == Choice::fresh) {
    held.release_all();
  } else if (!held.has(unfinished.id)) {  // it was executing during the question
    require_head(store, unfinished.id, state.last);
  }
  if (choice != Choice::resume) {
    options.beside_others = choice == Choice::fresh;
    return choice;
  }
  options = std::move(resumed);
  check_newer_run(context, store, unfinished, options);
  options.own_parameters = refusal.has_value();
  if (refusal && refusal->code == Code::secret_changed) {
    for (const Json& name : refusal->detail.at("secrets")) {
      options.may_change.push_back(name.get<std::string>());
    }
  }
  const bool is_wanted =
      options.rerun.empty() || confirm_reruns(context, state, unfinished.id, options.rerun);
  return is_wanted ? Choice::resume : Choice::nothing;
}

/// Returns false if --profile names another profile than the run has: it cannot be resumed then.
bool is_of_chosen_profile(const Arguments& arguments, Store& store, const RunRow& row) {
  return !arguments.has("profile") ||
         read_run_state(store, row.id).created.profile == Json(arguments.text("profile"));
}

int run_notifying(Context& context, Notifier& notifier) {
  const Arguments& arguments = context.arguments;
  if (arguments.has("continue") && arguments.has("fresh")) {
    throw Error(Code::usage, "--continue and --fresh cannot be used together",
                "use --continue to resume an unfinished run, or --fresh to start a new run");
  }
  if (arguments.has("from")) {
    throw answered_error(
        Code::usage, "--from applies only to resume; a new run starts at its first step",
        {{"to go back in the unfinished run",
          {CommandLine{
              "resume", arguments.text("recipe"), {{"--from", arguments.text("from")}}}}}});
  }
  check_yes_option(arguments, "restart");
  check_restart_options(arguments);
  check_cluster_options(arguments);
  check_dry_run_options(arguments);
  if (arguments.has("dry-run")) {
    return plan_new_run(context);
  }
  const bool is_unattended =
      (arguments.has("continue") || arguments.has("once-for")) && !can_ask(arguments);
  const Project project =
      is_unattended ? waiting_for_database(project_of(arguments)) : project_of(arguments);
  RunOptions options = session_options(arguments, project);
  options.recipe = find_recipe(project, std::filesystem::current_path(), arguments.text("recipe"),
                               context.modules);
  enable_run_check(options, context);  // also for --restart and --schedule
  notifier.set_recipe(options.recorded_recipe());
  reject_ambiguous_root(arguments, options);
  reject_forgotten_database(context, project, options.recipe);
  make_state_folder(project.state);
  const std::unique_ptr<Store> store = open_store(project, OpenMode::create);
  HeldRuns held(*store, context.clock, options);
  check_typed_steps(context, *store, options);
  check_shared_start(context, project, *store, options);
  if (arguments.has("schedule")) {
    notifier.choose_profile_for(*store, options);
    create_schedule(context, project, *store, options);
    return 0;
  }
  RunStart start(context, project, notifier, *store, options);
  start.report_crash();
  if (const std::optional<int> exit = start.use_existing_run()) {
    return *exit;
  }
  if (arguments.has("continue")) {
    return start.go_on_or_start();
  }
  Choice choice = arguments.has("restart") ? Choice::restart : Choice::fresh;
  // A run for another value cannot be resumed in place of this one.
  if (choice != Choice::restart && !options.beside_others && options.once_for.empty()) {
    const std::optional<Rival> rival = start.run_to_continue();
    const bool may_replace = rival && rival->run.is_own && rival->driver.pid == 0 &&
                             rival->for_start(typed_environment(arguments)).can_restart &&
                             options.rerun.empty() && !arguments.has("on");
    if (const std::optional<int> exit =
            may_replace
                ? replace_failed_run(context, project, notifier, *store, options, rival->run)
                : std::nullopt) {
      return *exit;
    }
    if (rival && can_ask(arguments) && is_of_chosen_profile(arguments, *store, rival->run)) {
      choice = choose_how_to_start(context, project, notifier, *store, *rival, options);
    }
  }
  if (choice == Choice::restart) {
    return restart_recipe(context, project, notifier, *store, options);
  }
  return choice == Choice::nothing ? kNotConfirmed : start.start();
}

int run(Context& context) {
  choose_root(context);
  return with_notifier(context, run_notifying);
}

}  // namespace

Command run_command() {
  using enum CommandParameter::Count;
  return {
      "Everyday", "run", "run a recipe (asks about an unfinished run)",
      run_parameters(
          {{"recipe", "", "path or name of the recipe", required},
           {"--fresh", "", "start a new run, and leave an unfinished run as it is", optional},
           {"--restart", "",
            "cancel the unfinished run, with its finally steps, and start a new run; asks "
            "before it repeats finished non-idempotent calls",
            optional},
           {"--yes", "", "confirm --restart; answers no other question", optional},
           {.name = "--from", .value = "STEP", .help = "rejected with a hint", .is_hidden = true},
           {"--continue", "",
            "resume the unfinished run without prompting; start a new run if there is none, or "
            "afterwards if the parameters differ",
            optional},
           kOnceForParameter,
           kMayChangeParameter,
           kKeepParameter,
           kScheduleParameter,
           kScheduleNameParameter,
           kScheduleWaitParameter,
           kTimeZoneParameter,
           kPrintParameter}),
      run};
}

}  // namespace runbook
