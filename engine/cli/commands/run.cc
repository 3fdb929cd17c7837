// runbook run RECIPE: starts a run. If an earlier one is unfinished, asks what becomes of that, or
// does what the command line says.

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <optional>
#include <utility>

#include "engine/base/command_text.h"
#include "engine/base/error.h"
#include "engine/base/file_lock.h"
#include "engine/base/secrets/secret.h"
#include "engine/cli/shared/confirmation.h"
#include "engine/cli/shared/dry_run.h"
#include "engine/cli/shared/repeated_calls.h"
#include "engine/cli/shared/run_facts.h"
#include "engine/cli/shared/secret_names.h"
#include "engine/cli/shared/session.h"
#include "engine/cli/shared/terminal.h"
#include "engine/cli/shared/typed_steps.h"
#include "engine/journal/load.h"
#include "engine/journal/open_call.h"
#include "engine/journal/unattended.h"
#include "engine/journal/undo_order.h"
#include "engine/operator/cancelling.h"
#include "engine/operator/typed_secrets.h"
#include "engine/recipe/header_reader.h"
#include "engine/session/admission.h"
#include "engine/session/inputs.h"
#include "engine/session/session_record.h"
#include "engine/view/after_failure.h"
#include "engine/view/next_commands.h"
#include "engine/view/wording.h"

namespace runbook {

namespace {

// --- to ask what becomes of an unfinished run ---------------------------------------------------

enum class Choice { resume, fresh };

/// Returns why a resume would be refused: other parameters were typed than the run began with, a
/// secret has another value, or the run is being undone. Returns nullopt if it would not.
std::optional<Error> refusal_of_resume(Context& context, const Project& project,
                                       const RunState& state, const RunOptions& resumed) {
  if (undo_has_begun(state) && !state.cancel) {
    return Error(Code::undo_begun,
                 fmt::format("the run is being undone; continue the undo with runbook undo {}",
                             resumed.run));
  }
  Header header =
      read_recipe_file(resumed.root, resumed.recipe, context.modules).header.value_or(Header());
  allow_changes(header, state, resumed);
  Redactor redactor;
  SecretVault vault(resumed.run, redactor);
  add_kept_secrets(vault, run_folder(project, resumed.run));
  try {
    resumed_inputs(header, resumed, state, vault);
  } catch (Error& error) {
    if (error.code == Code::parameters_changed || error.code == Code::secret_changed) {
      error.message = plain_text(redactor.redact(error.message));
      return error;
    }
  }
  return std::nullopt;
}

/// Returns whether the run can go on: with the parameters that it has, or with a rotated secret.
bool can_resume(const std::optional<Error>& refusal) {
  return !refusal || refusal->code != Code::undo_begun;
}

/// Returns what can be chosen. What Enter chooses comes first.
std::string choices(const std::optional<Error>& refusal) {
  if (!refusal) {
    return "[R]esume  [n]ew run  [s]how: ";
  }
  if (refusal->code == Code::secret_changed) {
    return fmt::format("{}.\n[N]ew run  [r]esume with the rotated secret  [s]how: ",
                       refusal->message);
  }
  return can_resume(refusal) ? fmt::format(
                                   "That run has different parameters: {}.\n[N]ew run  [r]esume "
                                   "with the original parameters  [s]how: ",
                                   refusal->message)
                             : fmt::format("That run cannot be resumed: {}.\n[N]ew run  [s]how: ",
                                           refusal->message);
}

/// Returns what the person chooses. Throws Error(unfinished_run) if that is nothing.
Choice ask_what_to_do(Context& context, const RunFacts& facts, const RunState& state,
                      const std::optional<Error>& refusal) {
  const std::string payments = open_payments_text(state);
  const std::string question = fmt::format(
      "An unfinished run of this recipe exists: {} ({}, {}).\n{}{}", facts.row.id,
      phase_name(phase_now(state, facts.driver != 0)), ago(state.updated, facts.now),
      payments.empty() ? "" : fmt::format("Resuming checks the outcome of {}.\n", payments),
      choices(refusal));
  while (std::optional<std::string> answer = ask_line(context, question)) {
    if (answer->empty()) {
      answer = refusal ? "n" : "r";
    }
    if ((*answer == "r" || *answer == "R") && can_resume(refusal)) {
      return Choice::resume;
    }
    if (*answer == "n" || *answer == "N") {
      return Choice::fresh;
    }
    if (*answer == "s" || *answer == "S") {
      context.err.write(status_page(state, facts));
    }
  }
  throw Error(Code::unfinished_run, "no option was selected");
}

/// Asks whether the unfinished run goes on, or another one begins, and sets `options` for that.
/// Returns false if the steps of --rerun are not to be done again after all.
bool choose_how_to_start(Context& context, const Project& project, Store& store,
                         const RunRow& unfinished, RunOptions& options) {
  const RunState state = read_run_state(store, unfinished.id);
  const RunFacts facts = run_facts(context, project, store, unfinished, state);
  show_secret_names(context, project, unfinished.id, state);
  RunOptions resumed = options;
  go_on_with(resumed, project, store, unfinished);
  const std::optional<Error> refusal = refusal_of_resume(context, project, state, resumed);
  if (ask_what_to_do(context, facts, state, refusal) == Choice::fresh) {
    options.beside_others = true;
    return true;
  }
  options = std::move(resumed);
  options.own_parameters = refusal.has_value();
  if (refusal && refusal->code == Code::secret_changed) {
    options.may_change = refusal->detail.at("secrets").get<std::vector<std::string>>();
  }
  return options.rerun.empty() || confirm_reruns(context, state, options.rerun);
}

// --- to start, with or without a person ---------------------------------------------------------

bool has_other_parameters(const RunReport& report) {
  return report.error && report.error->code == Code::parameters_changed;
}

/// Returns whether the run was last driven with --cancel-on-failure.
bool ends_by_failure(const RunState& state) {
  const Json& options = state.session.options;
  return options.is_object() && options.value("cancel_on_failure", false);
}

/// Throws Error(outcome_unknown | input_needed) if a person has to know of the run before it ends.
void refuse_to_end(const RunState& state, const std::string& run) {
  const RunPhase phase = phase_now(state, false);
  const auto open = std::ranges::find_if(state.open_calls, [&state](std::uint32_t index) {
    const CallState& call = state.calls[index];
    return !call.resource.empty() || !is_unattended_step(state, call.step);
  });
  if (open != state.open_calls.end() || phase == RunPhase::unknown) {
    const std::string what = open == state.open_calls.end() ? std::string("one of its steps")
                                                            : open_call_text(state.calls[*open]);
    throw Error(
        Code::outcome_unknown,
        fmt::format("run {} was interrupted, and the outcome of this operation is unknown: {}", run,
                    what),
        fmt::format("to see the details, run: {}\nto check the outcome and continue, run: {}\nto "
                    "handle unknown outcomes automatically in later runs, set the step option "
                    "on_unknown = \"fail\" or \"rerun\" (the option does not apply to payments)",
                    command_text("status", {run}), command_text("resume", {run})));
  }
  if (phase == RunPhase::waiting) {
    throw Error(Code::input_needed, fmt::format("run {} is waiting for operator input", run),
                fmt::format("to see the pending question, run: {}", command_text("status", {run})));
  }
}

/// Starts a run. An earlier one that keeps it out and that nobody drives is ended first, if it was
/// begun with --cancel-on-failure, or if a person says so.
class RunStart {
 public:
  RunStart(Context& context, const Project& project, Store& store, const RunOptions& options)
      : context_(context), project_(project), store_(store), options_(options) {}

  /// Drives the new run, and returns the exit code. Throws Error if the earlier run must not end.
  int start() {
    for (;;) {
      std::optional<RunRow> in_the_way;
      const RunReport report =
          report_session(context_, project_, store_, options_, [&](const RunReport& ended) {
            in_the_way = run_to_end(ended);
            return in_the_way.has_value();
          });
      if (!in_the_way) {
        return report.exit;
      }
      const bool was_said = ends_by_failure(read_run_state(store_, in_the_way->id));
      if (!was_said &&
          !is_confirmed(context_,
                        fmt::format("{}.\nCancel that run permanently and start a new run?",
                                    report.error->message))) {
        throw Error(*report.error);
      }
      if (const std::optional<int> exit = cancel(
              *in_the_way, was_said ? "it was interrupted" : "it is replaced by a new run")) {
        return *exit;
      }
    }
  }

  /// Does what --continue says, and returns the exit code: the unfinished run goes on, or the new
  /// one starts. Throws Error(run_locked) if somebody drives the unfinished one.
  int go_on_or_start() {
    const std::optional<Rival> rival = find_rival(store_, project_, options_.recorded_recipe());
    if (rival && rival->driver != 0) {
      throw Error(Code::run_locked,
                  fmt::format("run {} of this recipe is already running ({})", rival->run.id,
                              process_text(rival->driver)),
                  fmt::format("follow it: {}", command_text("logs", {rival->run.id}, "-f")));
    }
    const std::optional<int> exit = rival ? finish(rival->run) : std::nullopt;
    return exit ? *exit : start();
  }

 private:
  /// Goes on with a run until it ends. If it began with other parameters, it keeps those, and is
  /// cancelled if it fails again. Returns nullopt if the new run can start; else the exit code.
  std::optional<int> finish(const RunRow& row) {
    const RunState state = read_run_state(store_, row.id);
    if (is_cancelled(state) || ends_by_failure(state)) {
      return cancel(row, "it was interrupted");
    }
    context_.err.write(repeated_by_reruns(state, options_.rerun));
    RunOptions options = options_of(row);
    RunReport report = report_session(context_, project_, store_, options, has_other_parameters);
    if (!has_other_parameters(report)) {
      return report.exit;
    }
    context_.err.write(fmt::format(
        "Run {} was started with different parameters. Finishing it with those parameters first.\n",
        row.id));
    options.own_parameters = true;
    report = report_session(context_, project_, store_, options);
    if (report.exit == 0 || report.phase == RunPhase::cancelled) {
      return std::nullopt;
    }
    const bool needs_choice = report.error && code_info(report.error->code).exit == 12;
    return report.phase == RunPhase::failed || needs_choice ? cancel(row, "it failed again")
                                                            : std::optional(report.exit);
  }

  /// Returns the options of a session that goes on with this run.
  RunOptions options_of(const RunRow& row) const {
    RunOptions options = options_;
    go_on_with(options, project_, store_, row);
    return options;
  }

  /// Returns the run that kept the new one out; nullopt if none did, or if nobody could end it.
  std::optional<RunRow> run_to_end(const RunReport& report) {
    if (!report.error || report.error->code != Code::unfinished_run) {
      return std::nullopt;
    }
    std::optional<RunRow> row = store_.find_run(string_field(report.error->detail, "run"));
    const bool is_driven = row && store_.driver_of(row->id).pid != 0;
    const bool may_end =
        row && !is_driven &&
        (can_ask(context_.arguments) || ends_by_failure(read_run_state(store_, row->id)));
    return may_end ? row : std::nullopt;
  }

  /// Returns nullopt if the run is cancelled; else the exit code.
  std::optional<int> cancel(const RunRow& row, const std::string& why) {
    refuse_to_end(read_run_state(store_, row.id), row.id);
    context_.err.write(fmt::format("Cancelling run {} of {}: {}.\n", row.id, row.recipe, why));
    RunOptions options = options_of(row);
    options.purpose = Purpose::cancel;
    options.own_parameters = true;
    options.reason = why;
    const RunReport report = report_session(context_, project_, store_, options);
    return report.phase == RunPhase::cancelled ? std::nullopt : std::optional(report.exit);
  }

  Context& context_;
  const Project& project_;
  Store& store_;
  const RunOptions& options_;
};

int run(Context& context) {
  const Arguments& arguments = context.arguments;
  if (arguments.has("continue") && arguments.has("fresh")) {
    throw Error(Code::usage, "--continue and --fresh cannot be used together",
                "use --continue to resume an unfinished run, or --fresh to start a new run");
  }
  check_dry_run_options(arguments);
  if (arguments.has("dry-run")) {
    return plan_new_run(context);
  }
  const Project project = project_of(arguments);
  RunOptions options = session_options(arguments, project);
  options.recipe = find_recipe(project, std::filesystem::current_path(), arguments.text("recipe"),
                               context.modules);
  options.beside_others = arguments.has("fresh");
  make_state_folder(project.state);
  const std::unique_ptr<Store> store = open_store(project.state, OpenMode::create);
  check_typed_steps(context, *store, options);
  if (arguments.has("continue")) {
    return RunStart(context, project, *store, options).go_on_or_start();
  }
  if (!options.beside_others && can_ask(arguments)) {
    if (const auto rival = find_rival(*store, project, options.recorded_recipe())) {
      if (!choose_how_to_start(context, project, *store, rival->run, options)) {
        return kNotConfirmed;
      }
    }
  }
  return RunStart(context, project, *store, options).start();
}

}  // namespace

Command run_command() {
  using enum CommandParameter::Count;
  return {"Everyday", "run", "run a recipe (offers to resume an unfinished run)",
          run_parameters(
              {{"recipe", "", "path or name of the recipe", required},
               {"--fresh", "", "start a new run even if an unfinished run exists", optional},
               {"--continue", "",
                "resume the unfinished run without prompting, or start a new run if there is none",
                optional}}),
          run};
}

}  // namespace runbook
