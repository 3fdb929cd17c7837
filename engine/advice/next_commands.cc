#include "engine/advice/next_commands.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "engine/advice/after_failure.h"
#include "engine/advice/command_scanner.h"
#include "engine/advice/conflict_answers.h"
#include "engine/advice/decision_commands.h"
#include "engine/advice/failed_script.h"
#include "engine/advice/repeating_commands.h"
#include "engine/advice/suggested_commands.h"
#include "engine/base/advice_text.h"
#include "engine/base/error.h"
#include "engine/base/path.h"
#include "engine/base/text/shown_text.h"
#include "engine/journal/pending_until.h"
#include "engine/journal/shown_step.h"
#include "engine/journal/submission.h"

namespace runbook {

namespace {

/// Returns the strings in this list of an error's detail. A recipe may raise any code and detail.
std::vector<std::string> names_in(const Error& error, const char* list) {
  std::vector<std::string> names;
  for (const Json& name : error.detail.contains(list) ? error.detail.at(list) : Json::array()) {
    if (name.is_string()) {
      names.push_back(name.get<std::string>());
    }
  }
  return names;
}

RankedAnswer with_names(RankedAnswer command, const std::string& flag,
                        const std::vector<std::string>& names) {
  for (const std::string& name : names) {
    command.options.push_back({flag + " " + shell_word(name)});
  }
  return command;
}

RankedAnswers steps_for_cancelled(const RunState& state, const std::string& run, RunPhase phase) {
  const RankedAnswer corrected =
      RankedAnswer{"cancel", run, "continues with a corrected recipe instead of its stored copy"}
          .with("--accept-changes");
  if (phase == RunPhase::failed && Error::from_json(state.error).code == Code::finally_missing) {
    return {corrected};
  }
  const StepState* failed = phase == RunPhase::failed ? failed_step(state) : nullptr;
  const bool has_failed_handler = failed != nullptr && is_under(failed->path, "finally");
  RankedAnswers steps{{"resume", run, "continues the cancellation"}};
  if (has_failed_handler) {
    if (RankedAnswers answers = answers_for_failed_script(state, run); !answers.empty()) {
      steps = std::move(answers);
    }
    const bool fails_again = Error::from_json(state.error).detail.contains("replayed");
    steps.insert(fails_again ? steps.begin() : steps.end(), corrected);
    std::ranges::move(steps_for_failed(*failed, run), std::back_inserter(steps));
  }
  return steps;
}

/// Returns the effect of --same: `usual`, unless a skip or mark moves with the work.
std::string effect_of_same(const Error& error, const char* usual) {
  const std::string& decision = string_field(error.detail, "decision");
  return decision.empty() ? usual
                          : "the whole step counts as " + decision +
                                ", so its other calls and nested steps never run";
}

RankedAnswers steps_for_moved_call(const Error& error, const std::string& run) {
  const std::string& step = string_field(error.detail, "step");
  RankedAnswer same{"resume", run,
                    "if the call was moved from \"" + string_field(error.detail, "renamed_from") +
                        "\": " + effect_of_same(error, "does not repeat it")};
  same.is_choice = true;
  return {
      same.with("--same", step),
      RankedAnswer{"resume", run, "if it is a different call: executes it"}.with("--new", step)};
}

/// People paste the first command, so `status` takes its place if no rename has evidence.
RankedAnswers steps_for_missing_work(const Error& error, const std::string& run) {
  RankedAnswer same{"resume", run, "if the work was renamed or moved: keeps it"};
  RankedAnswer other{"resume", run,
                     "only if no step of the recipe replaces that work: continues; a step that "
                     "replaces it would do the work again"};
  for (const std::string& path : names_in(error, "missing")) {
    other.options.push_back({"--removed", path});
  }
  if (const std::string& step = string_field(error.detail, "step"); !step.empty()) {
    if (const std::string& old = string_field(error.detail, "renamed_from"); !old.empty()) {
      same.meaning = "if \"" + step + "\" was \"" + old +
                     "\": " + effect_of_same(error, "keeps its recorded work");
      same.options.push_back({"--same", step});
    }
    other.meaning = "if it is new work: runs it";
    other.options.push_back({"--new", step});
  }
  for (const std::string& pair : names_in(error, "same")) {
    same.options.push_back(option_with_value("--same", pair));
  }
  if (const std::vector<std::string> open = names_in(error, "open"); !open.empty()) {
    other =
        RankedAnswer{"skip", run, "if that step was removed: abandons its open call", open.front()}
            .with("--reason '...'");
  }
  same.is_choice = true;
  if (!same.options.empty()) {
    return {same, other};
  }
  // As printed, this is rejected, because the run has no record of a step OLD.
  same.meaning = "if the work was renamed or moved: keeps it; replace NEW and OLD with its names";
  RankedAnswer status{"status", run, "shows the recorded work"};
  status.is_choice = true;
  return {status, same.with("--same NEW=OLD"), other};
}

/// Returns the commands for an error that stopped the session between steps; none for others.
RankedAnswers steps_for_stop(const RunState& state, const std::string& run, const Error& error) {
  const std::string& other = string_field(error.detail, "run");
  const std::string& way_on = string_field(error.detail, "way_on");
  if (error.code == Code::step_renamed && error.detail.contains("moved_call")) {
    return steps_for_moved_call(error, run);
  }
  if (error.code == Code::step_renamed &&
      (error.detail.contains("missing") || !string_field(error.detail, "renamed_from").empty())) {
    return steps_for_missing_work(error, run);
  }
  if (error.code == Code::step_not_found && error.detail.contains(kUntilGone)) {
    RankedAnswer status{"status", run, "lists the steps that --until can name instead"};
    status.is_choice = true;
    return {status, RankedAnswer{"resume", run, "runs to the end of the recipe"}.with(
                        "--until " + std::string(kWholeRecipe))};
  }
  if (error.code == Code::parameters_changed) {  // without names, the second is a duplicate
    const std::vector<std::string> names = names_in(error, "parameters");
    return {error.detail.contains("is_untyped")
                ? with_names(continuing(state, run, "keeps the old value"), "--keep", names)
                : continuing(state, run, "continues after you restore the old value"),
            with_names(
                continuing(state, run, "keeps the finished work and continues with the new value"),
                "--may-change", names)};
  }
  if (error.code == Code::lock_held && !other.empty()) {
    const char* meaning =
        "shows the output of the run that holds the lock; resume this run after that run ends";
    return {RankedAnswer{"logs", other, meaning}.with("-f")};
  }
  if (error.code == Code::unfinished_run && !other.empty()) {
    return {{way_on.empty() ? "resume" : way_on, other,
             "finishes the run that holds the lock; then resume this run"},
            {"cancel", other, "cancels the run that holds the lock; then resume this run"}};
  }
  if (error.code == Code::store_was_read && state.find_step(error.path) != nullptr) {
    return {rerun_suggestion(state, run, {error.path},
                             "after you have excluded the directory: repeats the step"),
            continuing(state, run, "if the output has no copy of the secrets: continues")
                .with("--reuse", error.path)};
  }
  if (error.code == Code::payment_against_decision) {
    RankedAnswers steps{with_names(
        continuing(state, run, "accepts this outcome, and continues without another payment"),
        "--reuse", names_in(error, "steps"))};
    if (const auto unpaid = names_in(error, "unpaid"); !unpaid.empty()) {
      steps.push_back(
          rerun_suggestion(state, run, unpaid, "if it is still due: makes the payment",
                           [](const CallState& call) { return call.said_done == true; }));
      steps.front().is_choice = steps.back().is_choice = true;
    }
    return steps;
  }
  if (error.code == Code::service_gone) {
    const std::vector<std::string> starters = names_in(error, "started_by");
    return {rerun_suggestion(
        state, run, {error.path},
        "if the service keeps its data: reruns " + shown_step(state, error.path) + " to restart it",
        [&](const CallState& call) { return std::ranges::count(starters, call.primitive) > 0; })};
  }
  if (const auto lost = names_in(error, "again");
      error.code == Code::target_changed && !lost.empty()) {
    return {rerun_suggestion(state, run, lost, "reruns only the steps whose effects were lost",
                             [](const CallState& call) { return !call.resource.empty(); })};
  }
  return steps_for_loops(state, run);
}

RankedAnswers steps_for_phase(const RunState& state, const std::string& run, RunPhase phase,
                              Timestamp now) {
  if (phase == RunPhase::unknown) {
    const std::vector<ReplayConflict> conflicts = unanswered_conflicts(state);
    return conflicts.empty() ? steps_for_unknown(state, run)
                             : steps_for_conflicts(state, run, conflicts);
  }
  const Error error = Error::from_json(state.error);
  if (const auto secrets = names_in(error, "secrets");
      error.code == Code::secret_changed && !secrets.empty()) {
    return {with_names(
                continuing(state, run, "if the secret was rotated: continues with the new value"),
                "--may-change", secrets),
            continuing(state, run, "continues after you restore the original value")};
  }
  if (state.cancel) {
    return steps_for_cancelled(state, run, phase);
  }
  if (phase == RunPhase::waiting) {
    return steps_for_waiting(state, run, now);
  }
  if (RankedAnswers steps = steps_for_stop(state, run, error); !steps.empty()) {
    return steps;
  }
  if (phase == RunPhase::failed) {
    return with_stops_answered(state, run, steps_after_failure(state, run));
  }
  if (error.code == Code::target_changed) {
    return {continuing(state, run, "continues after you have followed the hint"),
            RankedAnswer{"cancel", run, "if the target is gone: ends the run"}.with("--force")};
  }
  return with_stops_answered(state, run, {way_on(state, run, nullptr)});
}

/// Orders the commands by rank, without duplicates, and completes their options.
RankedAnswers in_order(const RunState& state, const std::string& run, RankedAnswers steps) {
  if (state.cancel) {
    steps.push_back(
        RankedAnswer{"cancel", run, "cancels the run without running anything else"}.with(
            "--force"));
  }
  std::ranges::stable_sort(steps, {}, &RankedAnswer::rank);
  if (!steps.empty() && steps.front().repeats_calls) {
    steps.insert(
        steps.begin(),
        {"cancel", run, "ends the run without repeating anything" + new_run_repeats(state)});
  }
  const SuggestionContext kept = kept_options(state, run);
  RankedAnswers distinct;
  for (RankedAnswer& step : steps) {
    step.options = with_kept_options(step.line(), kept).options;
    if (std::ranges::none_of(distinct,
                             [&step](const auto& other) { return other.is_same_command(step); })) {
      distinct.push_back(std::move(step));
    }
  }
  return distinct;
}

}  // namespace

RunPhase phase_now(const RunState& state, bool driven) {
  if (driven || is_submitted(state)) {
    return RunPhase::running;
  }
  return state.session_open ? RunPhase::interrupted : state.phase;
}

State step_state_now(const StepState& step, bool driven) {
  return step.state == State::running && !driven ? State::interrupted : step.state;
}

RankedAnswers next_steps(const RunState& state, const std::string& run, RunPhase phase,
                         Timestamp now) {
  const bool is_idle = !state.finished && phase != RunPhase::running;
  return is_idle ? in_order(state, run, steps_for_phase(state, run, phase, now)) : RankedAnswers();
}

RankedAnswers steps_for_conflicts(const RunState& state, const std::string& run,
                                  const std::vector<ReplayConflict>& conflicts) {
  const Json detail = Error::from_json(state.error).detail;
  const RankedAnswer resume = continuing(state, run);
  return in_order(
      state, run,
      answer_commands(state, conflicts, resume.with(parse_options(string_field(detail, "flags"))),
                      resume.with(parse_options(string_field(detail, "rerun_flags")))));
}

RankedAnswers steps_after_repair(const RunState& state, const std::string& run) {
  return in_order(state, run,
                  with_stops_answered(state, run, {continuing(state, run, "continues the run")}));
}

std::optional<CommandLine> command_instead_of_resume(const RunState& state, const std::string& run,
                                                     RunPhase phase, Timestamp now) {
  const RankedAnswers steps = next_steps(state, run, phase, now);
  const auto first = std::ranges::find(steps, false, &RankedAnswer::repeats_calls);
  const bool is_resume_vain =
      first != steps.end() &&
      (first->command == "rewind" || first->command == "cancel" || first->has("--retry-failed") ||
       (phase != RunPhase::unknown && first->has("--limit")));
  return is_resume_vain ? std::optional(first->line()) : std::nullopt;
}

bool must_choose(const RankedAnswers& steps) {
  return !steps.empty() && steps.front().is_choice;
}

bool is_ended_next(const RunState& state, const Json& error) {
  const Json& options = state.session.options;
  const bool is_of_cancel = options.is_object() && options.value("cancel", false);
  return state.cancel && !is_of_cancel && !is_under(string_field(error, "path"), "finally");
}

std::vector<CommandLine> look_commands(const RunState& state, const std::string& run,
                                       RunPhase phase) {
  const bool has_failed = phase == RunPhase::failed || phase == RunPhase::unknown;
  const StepState* failed = has_failed ? failed_step(state) : nullptr;
  if (has_failed && failed == nullptr) {
    failed = first_tolerated_cause(state);
  }
  if (failed == nullptr) {
    return {};
  }
  return {CommandLine{"logs", run, {}, failed->path}, CommandLine{"show", run, {}, failed->path}};
}

}  // namespace runbook
