#include "engine/advice/offered_commands.h"

#include <algorithm>
#include <cstddef>
#include <functional>
#include <iterator>
#include <utility>
#include <vector>

#include "engine/advice/after_failure.h"
#include "engine/advice/command_scanner.h"
#include "engine/advice/conflict_answers.h"
#include "engine/advice/correction_answers.h"
#include "engine/advice/earlier_work.h"
#include "engine/advice/input_answers.h"
#include "engine/advice/invocation.h"
#include "engine/advice/kept_steps.h"
#include "engine/advice/next_commands.h"
#include "engine/advice/repeated_steps.h"
#include "engine/advice/repeating_commands.h"
#include "engine/advice/repetition_risks.h"
#include "engine/advice/run_warnings.h"
#include "engine/advice/start_arguments.h"
#include "engine/advice/suggested_commands.h"
#include "engine/base/error.h"
#include "engine/base/path.h"
#include "engine/base/text/shown_text.h"
#include "engine/journal/fold.h"
#include "engine/journal/records/edited_values.h"
#include "engine/journal/records/input_changes.h"
#include "engine/journal/records/input_records.h"
#include "engine/journal/repeated_work.h"
#include "engine/journal/shown_step.h"
#include "engine/journal/stops/open_conflicts.h"
#include "engine/journal/stops/stop_table.h"
#include "engine/journal/undo_order.h"
#include "engine/journal/waits/open_requests.h"

namespace runbook {
namespace {

void add_restart(Suggestions& steps, const RunState& state, const std::string& run) {
  const std::string arguments = restart_arguments(state);
  const bool can_help = state.phase == RunPhase::failed || !unanswered_conflicts(state).empty() ||
                        Error::from_json(state.error).code == Code::service_gone;
  const bool differs_from_resume = arguments.find(" -p ") != std::string::npos ||
                                   std::ranges::any_of(state.steps, has_result, &StepState::state);
  if (arguments.empty() || !can_help || !differs_from_resume ||
      is_ending(string_field(state.error, "path"))) {
    return;
  }
  const bool is_keyed = !state.created.once_for.is_null();
  steps.push_back(
      {.command = "run",
       .run = is_keyed ? run : "",
       .meaning = "cancels this run and starts over" + new_run_repeats(state, "; may repeat "),
       .options = {{arguments}, {is_keyed ? "--fresh" : "--restart"}},
       .repeats_calls = confirms_new_run(state)});
}

/// An error may name the parameters that it suspects. Until a step has finished with them, their
/// correction replaces the restart, which would pass the same values. Returns whether it does.
bool add_parameter_corrections(Suggestions& steps, const RunState& state, const std::string& run) {
  const Json detail = Error::from_json(state.error).detail;
  if (!detail.contains("suspected_parameters") || state.phase != RunPhase::failed || state.cancel ||
      std::ranges::any_of(state.steps, has_result, &StepState::state)) {
    return false;
  }
  Suggestions corrections;
  for (const Json& name : detail.at("suspected_parameters")) {
    if (name.is_string() && state.created.parameters.contains(name.get<std::string>())) {
      const std::string word = shell_word(name.get<std::string>());
      corrections.push_back(
          continuation(state, run,
                       "if " + word + " is wrong: continues with the value that you add")
              .with("-p " + word + "=..."));
    }
  }
  if (!corrections.empty() && steps.front().command == "resume") {
    steps.front().meaning.insert(0, "if the parameters are right: ");
    steps.front().is_choice = true;
  }
  steps.insert(std::next(steps.begin()), corrections.begin(), corrections.end());
  return !corrections.empty();
}

/// If a resume has failed between steps, the cause may be a result whose input runbook cannot
/// compare, such as a query. Offers the latest step that has only read.
void add_rerun_of_read(Suggestions& steps, const RunState& state, const std::string& run) {
  const Code code = Error::from_json(state.error).code;
  const bool may_be_data =
      code == Code::recipe_failed || code == Code::lua_error || code == Code::step_name_invalid;
  if (!may_be_data || state.phase != RunPhase::failed || state.cancel || state.starts.size() < 2 ||
      failed_step(state) != nullptr || !state.handled_failures.empty() ||
      std::ranges::any_of(steps, is_correcting)) {
    return;
  }
  const InputHistory history(state);
  for (std::size_t index = state.steps.size(); index-- > 0;) {
    const StepState& step = state.steps[index];
    if (!is_ending(step.path) && history.may_have_effect(step)) {
      return;  // it may have used the old result
    }
    if (step.kind == Kind::step && step.state == State::ok && !step.value.empty() &&
        step.value.text() != "null" && parent_path(step.path).empty()) {
      steps.push_back(rerun_suggestion(
          state, run, {step.path},
          "if the result of " + shown_step(state, step.path) + " is outdated: runs it again"));
      return;
    }
  }
}

/// Returns whether a resume keeps work that may have used this step's result.
bool has_kept_work_after(const RunState& state, const StepState& earlier) {
  const auto is_kept_step = [&earlier](const StepState& step) {
    return step.finished > earlier.finished && (has_result(step.state) || step.handled) &&
           !is_ending(step.path);
  };
  const auto is_kept_call = [&earlier](const CallState& call) {
    return call.begun > earlier.finished && call.end == CallState::End::ok && !call.forgotten &&
           !is_ending(call.step);
  };
  return std::ranges::any_of(state.steps, is_kept_step) ||
         std::ranges::any_of(state.calls, is_kept_call);
}

/// A wrong answer to `ask` may have caused the failure. Offers to ask the latest questions again,
/// with --from if --rerun would leave work that has the old answer.
void add_repeated_questions(Suggestions& steps, const RunState& state, const std::string& run) {
  constexpr std::size_t kMostQuestions = 3;
  const std::string failed(string_field(state.error, "path"));
  if (state.questions.empty() || state.phase != RunPhase::failed || state.cancel ||
      undo_has_begun(state) || is_ending(failed) || !state.open_calls.empty() ||
      must_choose(steps) || std::ranges::any_of(steps, is_correcting)) {
    return;
  }
  const std::size_t limit = steps.size() + kMostQuestions;
  for (std::size_t index = state.steps.size(); index-- > 0 && steps.size() < limit;) {
    const StepState& step = state.steps[index];
    if (step.kind != Kind::ask || step.state != State::ok || is_ending(step.path)) {
      continue;
    }
    if (const StepState* item = item_around(state, &step);
        item != nullptr && !is_under(failed, item->path)) {
      continue;
    }
    const std::string meaning = "if the answer to \"" + step.path + "\" was wrong: asks again";
    if (has_kept_work_after(state, step)) {
      steps.push_back(rewind_suggestion(state, run, step.path, meaning + ", and reruns later steps")
                          .ranked(Suggestion::Rank::unlisted));
    } else {
      steps.insert(steps.begin() + 1, rerun_suggestion(state, run, {step.path}, meaning));
    }
  }
}

bool needs_yes(const RunState& state, const Suggestion& step) {
  if (step.has("--from") || step.has("--to")) {
    return !repetition_risks(state, step).is_harmless();
  }
  return step.has("--restart") &&
         (step.repeats_calls || step.overwrites_files || !open_requests(state).empty());
}

/// Puts the marks that decide an interrupted call before the first answer that needs one.
void add_marks_of_blocking_call(Suggestions& steps, const RunState& state) {
  const auto blocked = std::ranges::find_if(steps, &Suggestion::is_blocked);
  const CallState* call =
      blocked == steps.end()
          ? nullptr
          : call_blocking_rewind(repeated_in_steps(state, restarted_steps(state, *blocked)));
  if (call == nullptr || std::ranges::count(steps, call->step, &Suggestion::step) > 0) {
    return;
  }
  const auto mark = [&](const char* verdict, const char* condition) {
    Suggestion command =
        mark_suggestion(blocked->run, call->step, verdict,
                        std::string("marks the interrupted call, only if it ") + condition);
    command.rank = blocked->rank;
    command.is_choice = true;
    return command;
  };
  const Suggestions marks{mark("call-done", "has finished"), mark("not-done", "had no effect")};
  steps.insert(blocked, marks.begin(), marks.end());
}

/// The first command looks like a default, so `status` takes that place if no answer is harmless.
Suggestions as_printed(const RunState& state, Suggestions steps, bool confirms) {
  if (steps.empty()) {
    return steps;
  }
  const Suggestion& first = steps.front();
  const bool is_doubtful =
      first.command != "cancel" && !first.is_recommended &&
      (needs_yes(state, first) || std::ranges::any_of(steps, &Suggestion::applies_change));
  for (Suggestion& step : steps) {
    if (confirms && !step.has("--dry-run") && needs_yes(state, step)) {
      step.options = with_confirmation(std::move(step.options));
    }
  }
  if (is_doubtful) {
    steps.front().is_choice = true;
    steps.insert(steps.begin(), status_suggestion(steps.front().run));
  }
  add_marks_of_blocking_call(steps, state);
  return steps;
}

}  // namespace

Suggestion status_suggestion(const std::string& run) {
  return {.command = "status",
          .run = run,
          .meaning = "check the finished work first: no answer is known to be harmless",
          .is_choice = true};
}

Suggestions unattended_steps(const RunState& state, Suggestions steps) {
  return as_printed(state, with_change_applied_first(state, std::move(steps)), true);
}

Suggestions offered_steps(const RunState& state, const std::string& run, Suggestions steps,
                          bool confirms) {
  if (steps.empty() || state.session_open) {
    return steps;
  }
  const Error error = Error::from_json(state.error);
  if (const Suggestions hinted = commands_in(error.hint);
      error.code == Code::recipe_failed && hinted.size() == 1 && hinted[0].command == "cancel" &&
      !state.cancel) {
    std::erase_if(steps, [](const Suggestion& step) { return step.command == "cancel"; });
    steps.insert(steps.begin(), with_kept_options({"cancel", run, "ends the run, as the hint says"},
                                                  kept_options(state, run)));
  }
  steps = with_change_applied_first(state, std::move(steps));
  add_rewind_to_kept_step(steps, state, run);
  add_rerun_of_kept_reaction(steps, state, run);
  add_rerun_of_read(steps, state, run);
  add_repeated_questions(steps, state, run);
  if (!add_parameter_corrections(steps, state, run)) {
    add_restart(steps, state, run);
  }
  // The options of a session that has stopped at a conflict. A gate that asks again shows other
  // values.
  const Invocation stopped =
      Invocation{.options = parse_options(unanswered_conflicts(state).empty()
                                              ? ""
                                              : string_field(error.detail, "flags"))}
          .without("--approve");
  for (Suggestion& step : steps) {
    if (const auto from = answer_options(state, step); step.command == "rewind" && !from.empty()) {
      step.command = "resume";
      step.options = continuation(state, run).with(stopped.options).with(from).options;
    }
  }
  return as_printed(state, std::move(steps), confirms);
}

Suggestions printed_steps(Suggestions steps) {
  const bool can_restart = !steps.empty() && steps.back().command == "run";
  const bool is_correction = std::ranges::any_of(steps, is_correcting);
  const bool has_status = !steps.empty() && steps.front().command == "status";
  const bool has_marks = std::ranges::any_of(steps, &Suggestion::is_blocked);
  const std::size_t limit =
      (is_correction ? 4U : 3U) + (has_status ? 1U : 0U) + (has_marks ? 2U : 0U);
  const bool applies_first = std::ranges::any_of(
      steps, [](const Suggestion& step) { return is_correcting(step) && step.applies_change; });
  if (can_restart && applies_first) {
    steps.back().rank = Suggestion::Rank::unlisted;
  }
  Suggestions printed;
  for (const Suggestion& step : steps) {
    const bool is_minor = step.rank == Suggestion::Rank::main
                              ? is_correction && step.command == "cancel"
                              : (step.command == "undo" && printed.size() > 1) ||
                                    step.has("--reason") || step.command == "cancel";
    if (step.rank != Suggestion::Rank::unlisted && !(can_restart && is_minor && !printed.empty()) &&
        printed.size() < limit) {
      printed.push_back(step);
    }
  }
  return printed;
}

}  // namespace runbook
