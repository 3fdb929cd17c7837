#include "engine/cli/start/restart.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "engine/advice/repetition_risks.h"
#include "engine/advice/suggested_commands.h"
#include "engine/base/advice_text.h"
#include "engine/base/ci_variable.h"
#include "engine/base/error.h"
#include "engine/base/fs/temporary_directory.h"
#include "engine/base/log.h"
#include "engine/base/text/shown_text.h"
#include "engine/cli/shared/cluster_session.h"
#include "engine/cli/shared/confirmation.h"
#include "engine/cli/shared/recorded_run.h"
#include "engine/cli/shared/repeated_calls.h"
#include "engine/cli/shared/secret_names.h"
#include "engine/cli/shared/session.h"
#include "engine/cli/shared/terminal.h"
#include "engine/cli/start/answer_loop.h"
#include "engine/cli/start/run_start.h"
#include "engine/cluster/file_selection.h"
#include "engine/cluster/launcher.h"
#include "engine/cluster/run_draft.h"
#include "engine/journal/cancel_reasons.h"
#include "engine/journal/load.h"
#include "engine/journal/open_call.h"
#include "engine/journal/submission.h"
#include "engine/journal/waits/open_requests.h"
#include "engine/operator/typed_secrets.h"
#include "engine/resume/checkout/directory_change.h"
#include "engine/resume/parameters/other_corrections.h"
#include "engine/session/admission.h"
#include "engine/session/context/git_state.h"
#include "engine/session/held_runs.h"
#include "engine/session/opened_run.h"
#include "engine/session/recipe_lock.h"
#include "engine/session/run_search.h"
#include "engine/session/stale_view.h"
#include "engine/session/start_command.h"
#include "engine/store/driver_text.h"
#include "engine/store/memory_store.h"
#include "engine/store/run_owner.h"
#include "engine/store/shared_store.h"
#include "engine/testing/served_mocks.h"
#include "engine/view/ending.h"
#include "engine/view/errors/failure_card.h"

namespace runbook {
namespace {

/// The command's parameters are meant for the new run and the current recipe. The earlier run only
/// needs its secrets, which are not recorded.
RunOptions options_for_cancel(RunOptions options, const RunState& state) {
  const auto secrets = secret_fingerprints(state);
  std::erase_if(options.parameters, [&secrets](const std::string& argument) {
    return !secrets.contains(argument.substr(0, argument.find('=')));
  });
  if (state.created.secrets.empty()) {
    options.parameter_files.clear();
  }
  return options;
}

/// A cancel in another checkout restores the run's edits, which the new run would make again.
void reject_restored_edits(const std::filesystem::path& root, const GitState& before) {
  const GitState after = inspect_git(root);
  if (before.changes && !after.files.empty() && after.changes != before.changes) {
    throw answered_error(
        Code::files_differ,
        fmt::format("the new run was not started, because the cancelled run has left edits "
                    "in this checkout (modified files: {})",
                    plain_text(fmt::format("{}", fmt::join(after.files, ", ")))),
        {{"discard the edits that the new run would make again, or use a fresh checkout. "
          "Then repeat this command"}});
  }
}

class RecipeRestart {
 public:
  RecipeRestart(Context& context, const Project& project, Notifier& notifier, Store& store,
                const RunOptions& options)
      : context_(context),
        project_(project),
        notifier_(notifier),
        store_(store),
        options_(options),
        new_run_(options) {}

  /// Returns nullopt if the new run can start, and otherwise the exit code.
  std::optional<int> cancel_unfinished_runs() {
    if (!RecipeRuns(project_, store_, options_.recipe)
             .newest({.states = unfinished_states(), .only_own = true})) {
      return std::nullopt;
    }
    if (const std::optional<int> exit = check_new_run()) {
      return exit;
    }
    const std::vector<RunRow> runs = find_runs();
    if (!confirm(runs)) {
      context_.err.write("Nothing was changed.\n" + resume_advice(runs));
      return kNotConfirmed;
    }
    return cancel(runs);
  }

  /// Returns the failed run if it is the only one to cancel, and a new run needs no question.
  std::optional<RunRow> find_replaceable_run(const RunRow& row) {
    const RunState state = read_run_state(store_, row.id);
    if (state.phase != RunPhase::failed || state.session_open || state.cancel ||
        !state.calls.empty() || runs_on_cluster(state)) {
      return std::nullopt;
    }
    try {
      if (context_.arguments.has("profile")) {
        notifier_.choose_profile_for(store_, new_run_);
      }
      QuestionObserver observer(context_);
      lock_ = check_local_start(observer);
      RunOptions resumed = new_run_;
      go_on_with(resumed, project_, store_, row);
      const std::vector<RunRow> runs = find_runs();
      if (runs.size() == 1 && runs.front().id == row.id && runs.front().head == state.last &&
          parameters_ == state.created.parameters &&
          !refusal_of_resume(context_, project_, store_, state, resumed) &&
          may_repeat_with_present_options(context_.clock, store_, context_.modules, resumed)) {
        return runs.front();
      }
    } catch (const LockNotFound&) {  // the start reports it
      log_debug("the new run has no lock");
    } catch (const Error& error) {  // the start reports it, or the unfinished run
      log_debug(error.message);
    }
    options_.held_runs->release_all();
    return std::nullopt;
  }

  /// Returns nullopt if the new run can start, and otherwise the exit code.
  std::optional<int> cancel(const std::vector<RunRow>& runs) {
    const bool may_restore = std::ranges::any_of(runs, [this](const RunRow& row) {
      return is_ci_variable_set() || is_other_directory(options_, read_run_state(store_, row.id));
    });
    const GitState before = may_restore ? inspect_git(options_.root) : GitState();
    for (const RunRow& row : runs) {
      const RunOptions options = options_for_cancel(options_, read_run_state(store_, row.id));
      RunStart start(context_, project_, notifier_, store_, options);
      if (const std::optional<int> exit = start.cancel(row, kReplacedByNewRun, true)) {
        context_.err.write(fmt::format(
            "The new run was not started, because run {} was not cancelled.\n", row.id));
        return exit;
      }
    }
    if (may_restore) {
      reject_restored_edits(options_.root, before);
    }
    return std::nullopt;
  }

 private:
  /// Reports what would reject the new run, and returns the exit code that its start would have.
  std::optional<int> check_new_run() {
    if (context_.arguments.has("profile")) {
      notifier_.choose_profile_for(store_, new_run_);
    }
    const bool is_remote = SessionPlacement(context_, project_, store_, new_run_).is_remote();
    QuestionObserver observer(context_);
    RunReport rejection;
    try {
      lock_ = is_remote ? check_submission() : check_local_start(observer);
      return std::nullopt;
    } catch (const LockNotFound& failure) {
      rejection = failure.report;
    } catch (const Error& error) {
      const int exit = code_info(error.code).exit;
      rejection = {.exit = exit == 1 ? 3 : exit, .error = error};
    }
    if (rejection.error) {
      Error& error = *rejection.error;
      complete_hint(error, {.continuation = Continuation::repeat_command});
      context_.err.redact_with(observer.redactor);
      context_.err.write(error_lines(error, context_.state_option));
      notifier_.mask_with(observer.redactor);
      notifier_.report_refusal(error);
    }
    context_.err.write("No run was cancelled.\n");
    return rejection.exit;
  }

  /// Begins the run in a temporary store, and returns its lock.
  std::string check_local_start(RunObserver& observer) {
    std::unique_ptr<CallAnswers> mocks;
    RunOptions options = new_run_;
    if (context_.arguments.has("mocks")) {
      mocks = testing::connect_to_mocks(project_.state);
      options.call_answers = mocks.get();
    }
    const TemporaryDirectory directory("runbook-restart");
    options.state_folder = std::filesystem::absolute(directory.path());
    std::filesystem::create_directories(options.state_folder / "runs");
    const std::unique_ptr<Store> temporary = make_memory_store();
    RunReporter reporter(observer);
    const JournalHooks no_hooks;
    const OpenedRun run = begin_run({context_.clock, *temporary, context_.modules, reporter,
                                     no_hooks, Journal::Writer::on_loop},
                                    options);
    if (run.inputs && !run.inputs->url_secrets.empty()) {
      require_state_key(store_.shared(), "the secret part of a URL");
    }
    parameters_ = run.inputs ? run.vault->to_references(run.inputs->values) : Json::object();
    return temporary->find_run(run.id).value().lock;
  }

  /// Returns the lock of the run that --on would submit.
  std::string check_submission() {
    const ClusterContext cluster{context_.clock, context_.modules, project_, store_,
                                 [](const Notice& /*notice*/) {}};
    const ClusterLauncher launcher(cluster, context_.arguments.text("on"));
    const RunDraft draft = draft_run(cluster, launcher.settings(), new_run_);
    select_files(cluster, launcher.settings(), new_run_, draft.paths);
    return draft.lock;
  }

  /// Throws Error if one of the runs must not be cancelled, or another run blocks the new one.
  std::vector<RunRow> find_runs() {
    Admission asked;
    asked.run.recipe = options_.recorded_recipe();
    asked.run.lock = lock_;
    asked.alone_of_recipe = true;
    std::vector<RunRow> runs = find_runs_to_restart(store_, project_, asked);
    const bool has_kept_runs =
        lock_.empty() && context_.arguments.has("on") &&
        std::erase_if(runs, [](const RunRow& row) { return !row.lock.empty(); }) > 0;
    for (const RunRow& row : runs) {
      check_earlier_run(row);
      asked.ignored.push_back(row.id);
    }
    if (std::optional<Rival> rival = find_rival(store_, project_, asked)) {
      Error error =
          rival->refusal({rival->lock.empty() ? fresh_start_command(invocation())
                                              : start_command(invocation(), {{"--restart"}})});
      if (has_kept_runs) {
        error.message +=
            ". --restart did not cancel it, because only the job can tell whether the new run has "
            "the same lock";
      }
      throw Error(error);
    }
    return runs;
  }

  void check_earlier_run(const RunRow& row) {
    const RunOwner owner =
        options_.held_runs->has(row.id) ? RunOwner() : find_run_owner(store_, row.id);
    if (owner.silent) {
      throw silent_owner_error(row.id, *owner.silent, "executing");
    }
    if (owner.driver.pid == 0) {
      options_.held_runs->hold(row.id);
      require_head(store_, row.id, row.head);  // it was listed before it was locked
    }
    const RunState state = read_run_state(store_, row.id);
    check_environment(row, state);
    std::optional<Error> refusal = refusal_to_restart(state, row.id);
    if (owner.driver.pid != 0) {
      refusal = answered_error(Code::run_locked,
                               fmt::format("run {} of this recipe is already running ({})", row.id,
                                           driver_text(owner.driver)),
                               {{"follow it", {CommandLine{"logs", row.id, {{"-f"}}}}}},
                               Json{{"run", row.id}});
    }
    if (refusal) {
      show_secret_names(context_, project_, row.id, state);
      add_answer(*refusal, {"to restart anyway, first cancel it", {CommandLine{"cancel", row.id}}});
      throw Error(*refusal);
    }
    place_of(project_, store_, row);  // rejects a run whose project is gone
    if (!runs_on_cluster(state)) {
      reject_outdated_outputs(row, state);
    }
  }

  /// Such a path may be a backup or a key, so only the operator can discard it.
  void reject_outdated_outputs(const RunRow& row, const RunState& state) const {
    RunOptions options = new_run_;
    options.run = row.id;
    const OutdatedOutputs outdated =
        find_outdated_outputs(context_.clock, store_, context_.modules, state, std::move(options));
    if (outdated.paths.empty()) {
      return;
    }
    std::vector<std::string> names;
    std::vector<std::string> moves;
    for (const std::filesystem::path& path : outdated.paths) {
      const std::string name = (path.has_filename() ? path : path.parent_path()).string();
      names.push_back(std::filesystem::path(name).lexically_proximate(options_.root).string());
      moves.push_back(fmt::format("mv {} {}", shell_word(name), shell_word(name + "." + row.id)));
    }
    throw answered_error(
        Code::unfinished_run,
        fmt::format("a new run would skip the commands that have created {}, although {}. Nothing "
                    "was changed",
                    listed_calls(names), outdated.cause),
        {{"to apply the change, move the old output away, and repeat this command",
          shell_line(fmt::format("{}", fmt::join(moves, " && ")))},
         {"to keep it, cancel the run, and repeat this command", {CommandLine{"cancel", row.id}}}},
        Json{{"run", row.id}});
  }

  void check_environment(const RunRow& row, const RunState& state) const {
    const std::string recorded = run_environment(state);
    const std::string typed = typed_environment(context_.arguments);
    if (state.last == 0 || recorded == typed) {
      return;
    }
    const auto shown = [](const std::string& flags) {
      return flags.empty() ? "no --profile or --on" : flags;
    };
    std::vector<Answer> answers{{"to replace it, repeat this command with " + shown(recorded)},
                                {"or first cancel it", {CommandLine{"cancel", row.id}}}};
    if (lock_.empty() || row.lock.empty()) {
      answers.insert(answers.begin(),
                     {"keep it, and start another", {fresh_start_command(invocation())}});
    }
    throw answered_error(
        Code::parameters_changed,
        fmt::format("the unfinished run {} uses {}, but this command has {}. Nothing was cancelled",
                    row.id, shown(recorded), shown(typed)),
        answers, Json{{"run", row.id}});
  }

  /// Lists the calls that the new run repeats. Returns false if the operator declines.
  bool confirm(const std::vector<RunRow>& runs) {
    std::vector<std::string> all;
    std::vector<std::string> repeated;
    bool has_once_calls = false;
    for (const RunRow& row : runs) {
      const RunState state = read_run_state(store_, row.id);
      const Repetitions repetitions = repeated_by_new_run(state);
      const std::string calls = repeated_calls(
          state, repetitions, ", and may be repeated unless the recipe checks for them");
      const std::string risky = risky_idempotent_work(state);
      all.push_back(row.id);
      has_once_calls = has_once_calls || needs_confirmation(repetitions);
      if (needs_confirmation(repetitions) || !risky.empty()) {
        repeated.push_back(row.id);
      }
      if (!calls.empty() || !risky.empty()) {
        show_secret_names(context_, project_, row.id, state);
      }
      if (!calls.empty()) {
        context_.err.write(fmt::format("Run {} has made non-idempotent calls.\n{}{}", row.id, calls,
                                       open_request_lines(state, row.id)));
      }
      if (!risky.empty()) {
        context_.err.write(caution_line(context_, "a new run may repeat " + risky));
      }
    }
    // The prompt for an unfinished run has named only the newest one.
    if (repeated.empty() && (all.size() <= 1 || context_.arguments.has("restart"))) {
      return true;
    }
    if (!can_ask(context_.arguments) && !context_.arguments.has("yes")) {
      throw unconfirmed_error(repeated, has_once_calls);
    }
    return is_confirmed(
        context_, fmt::format("Cancel {} permanently and start a new run?", fmt::join(all, ", ")));
  }

  /// An operator who declines to repeat work may only want to correct a parameter.
  std::string resume_advice(const std::vector<RunRow>& runs) const {
    Invocation typed = invocation();
    if (runs.size() != 1 || !(typed.has("-p") || typed.has("-P")) || typed.has("--on")) {
      return {};
    }
    typed.run = runs.front().id;
    const CommandLine resume = complete({"resume", typed.run}, typed, CommandUse::new_values);
    return fmt::format("To keep the finished work, and continue with these parameters:\n  {}\n",
                       context_.state_option.line(resume));
  }

  Error unconfirmed_error(const std::vector<std::string>& runs, bool has_once_calls) const {
    Decision advice{.answers = {{"to confirm, repeat this command at a terminal, or with --yes"}}};
    for (const std::string& run : runs) {
      advice.answers.push_back({"or first cancel", {CommandLine{"cancel", run}}});
    }
    advice.answers.push_back({"and then repeat this command"});
    return advised_error(
        Code::unfinished_run,
        fmt::format("--restart would repeat {}, which needs a confirmation. Nothing was changed",
                    has_once_calls ? "non-idempotent calls" : "the work listed above"),
        advice, Json{{"run", runs.front()}});
  }

  Invocation invocation() const {
    return typed_invocation(new_run_, declared_parameters(context_.modules, new_run_))
        .with(typed_placement(context_.arguments));
  }

  Context& context_;
  const Project& project_;
  Notifier& notifier_;
  Store& store_;
  const RunOptions& options_;
  RunOptions new_run_;  ///< options_ with the profile
  std::string lock_;    ///< of the new run
  Json parameters_;     ///< likewise, as its first event will have them
};

}  // namespace

std::optional<int> replace_failed_run(Context& context, const Project& project, Notifier& notifier,
                                      Store& store, const RunOptions& options, const RunRow& row) {
  RecipeRestart restart(context, project, notifier, store, options);
  const std::optional<RunRow> failed = restart.find_replaceable_run(row);
  if (!failed) {
    return std::nullopt;
  }
  if (const std::optional<int> exit = restart.cancel({*failed})) {
    return exit;
  }
  options.held_runs->release_all();
  return RunStart(context, project, notifier, store, options).start_without_cancelling();
}

int restart_recipe(Context& context, const Project& project, Notifier& notifier, Store& store,
                   const RunOptions& options) {
  if (const std::optional<int> exit =
          RecipeRestart(context, project, notifier, store, options).cancel_unfinished_runs()) {
    return *exit;
  }
  options.held_runs->release_all();
  return RunStart(context, project, notifier, store, options).start_without_cancelling();
}

}  // namespace runbook
