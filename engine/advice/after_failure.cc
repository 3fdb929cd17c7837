#include "engine/advice/after_failure.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "engine/advice/decision_commands.h"
#include "engine/advice/earlier_work.h"
#include "engine/advice/expired_secret.h"
#include "engine/advice/failed_script.h"
#include "engine/advice/missing_result.h"
#include "engine/advice/repeated_steps.h"
#include "engine/advice/repeating_commands.h"
#include "engine/advice/suggested_commands.h"
#include "engine/base/error.h"
#include "engine/base/path.h"
#include "engine/journal/next_session.h"
#include "engine/journal/open_call.h"
#include "engine/journal/rewind.h"
#include "engine/journal/shown_step.h"
#include "engine/journal/stops/failed_command.h"
#include "engine/journal/stops/rollbacks.h"
#include "engine/journal/undo_order.h"

namespace runbook {

namespace {

/// Returns false if the call's module knows that it has failed, and that it is safe to repeat.
bool needs_judgement(const CallState* call) {
  return call != nullptr && !Error::from_json(call->error).detail.contains("repeatable");
}

using Rank = RankedAnswer::Rank;

constexpr const char* kReason = "--reason '...'";

/// Whether the next session attempts this failed step again. The recipe may have gone on after it,
/// or after a step around it; an `on_fail` belongs to its session.
bool is_open_failure(const RunState& state, const StepState& step) {
  if (is_under(step.path, "on_fail") || is_in_tolerated_item(state, step.path)) {
    return false;
  }
  for (std::string_view path = step.path; !path.empty(); path = parent_path(path)) {
    const StepState* around = state.find_step(path);
    if (around != nullptr && (around->handled || has_result(around->state))) {
      return false;
    }
  }
  return true;
}

/// The first step whose failure the recipe caught; null if there is none.
const StepState* first_caught(const RunState& state) {
  const RunState::Failures::value_type* first = nullptr;
  for (const auto& failure : state.handled_failures) {
    if ((first == nullptr || failure.second.at < first->second.at) &&
        !is_in_tolerated_item(state, failure.first)) {
      first = &failure;
    }
  }
  return first == nullptr ? nullptr : state.find_step(first->first);
}

/// Whether it belongs to the recipe's own course, and may have changed something.
bool is_work(const StepState& step) {
  const bool acts = step.kind == Kind::step || step.kind == Kind::item || step.kind == Kind::manual;
  return acts && step.state != State::pending && !is_ending(step.path);
}

bool rewind_keeps_work(const RunState& state, const StepState& target) {
  const std::vector<std::string> paths = forgotten_by_rewind(state, target.path);
  const std::set<std::string_view> forgotten(paths.begin(), paths.end());
  return std::ranges::any_of(state.steps, [&](const StepState& step) {
    return is_work(step) && has_result(step.state) && !forgotten.contains(step.path);
  });
}

/// Returns whether the step's last call has failed or was abandoned, and may have taken effect.
bool has_uncertain_call(const RunState& state, const StepState& step) {
  return std::ranges::any_of(once_effects(state, step), [](const SideEffect& effect) {
    return !effect.is_certain() && !effect.is_earlier();
  });
}

/// What helps after this failure, before all else.
RankedAnswer first_after_failure(const RunState& state, const std::string& run,
                                 const StepState* failed) {
  const std::string_view code = string_field(state.error, "code");
  if (code == code_text(Code::step_marked_failed) && failed != nullptr) {
    if (!once_steps_text(state, repeated_in_steps(state, {failed->path})).empty()) {
      return mark_suggestion(run, failed->path, "not-done",
                             has_uncertain_call(state, *failed)
                                 ? "if its last call did not take effect: clears the failed mark"
                                 : "clears the failed mark, so that the rest of the step runs");
    }
    return rerun_suggestion(state, run, {failed->path},
                            "runs " + shown_step(state, failed->path) + " again");
  }
  if (failed == nullptr && code == code_text(Code::parameters_invalid)) {
    return continuing(state, run, "continues after you correct the parameters");
  }
  if (failed == nullptr && code == code_text(Code::tool_missing)) {
    return continuing(state, run, "continues after you install the tool");
  }
  if (failed != nullptr && !is_ending(failed->path) &&
      needs_judgement(partly_done_call(state, *failed))) {
    return repeat_of_failed_command(state, run);
  }
  return way_on(state, run, failed);
}

/// Marking or skipping such a step would override the approver, so neither is suggested.
bool is_unapproved_gate(const StepState& failed) {
  const Code code = error_of_step(failed).code;
  return code == Code::gate_denied || (code == Code::gate_expired && failed.kind == Kind::gate);
}

/// Returns whether the step found something wrong, as opposed to failing to make a change: by
/// `fail`, `assert`, `wait_until`, a read-only command or a rollout's `check`. Marking or skipping
/// it would bypass the check.
bool is_failed_check(const StepState& failed) {
  const Error error = error_of_step(failed);
  return failed.kind == Kind::wait || error.code == Code::recipe_failed ||
         error.code == Code::lua_error || error.detail.contains("reads") ||
         failed.path.find("/after batch ") != std::string::npos;
}

/// A failed run can also be taken back, as far as its steps say how.
void add_undo(RankedAnswers& steps, const RunState& state, const std::string& run) {
  const std::vector<const StepState*> done = steps_to_undo(state);
  if (!done.empty()) {
    const std::string names = done.size() == 1
                                  ? shown_step(state, done.front()->path)
                                  : fmt::format("the {} steps that support undo", done.size());
    steps.push_back(RankedAnswer{"undo", run, "rolls back " + names}.ranked(Rank::alternative));
  }
}

RankedAnswers with_ways_out(const RunState& state, const std::string& run,
                            const RankedAnswer& first) {
  RankedAnswers steps{first, {"cancel", run, "cancels the run"}};
  add_undo(steps, state, run);
  return steps;
}

/// The recipe caught the failure of a step, and then failed, as it would in every resume. If its
/// reaction may have reverted earlier steps, whose results a rewind keeps, only a new run helps.
RankedAnswers steps_if_caught(const RunState& state, const std::string& run,
                              const StepState* failed) {
  const std::string_view code = string_field(state.error, "code");
  const bool is_mistake = failed == nullptr && code == code_text(Code::lua_error);
  const bool gave_up = failed != nullptr || is_mistake || code == code_text(Code::recipe_failed);
  const StepState* caught = failed != nullptr ? failed : first_caught(state);
  if (!gave_up || caught == nullptr || caught->state != State::failed) {
    return {};
  }
  const bool has_reacted = !reactions_to(state, *caught).empty() &&
                           !Error::from_json(state.error).detail.contains("unhandled");
  if (failed != nullptr && !has_reacted) {
    return {};
  }
  RankedAnswers steps;
  if (is_mistake) {  // or the recipe's own words: error 'it is rolled back'
    steps.push_back(continuing(state, run, "continues after you fix the recipe"));
  }
  if (has_reacted && rewind_keeps_work(state, *caught)) {
    steps.push_back({"cancel", run,
                     "cancels the run (the recipe stopped after " +
                         shown_step(state, caught->path) + " failed); a new run starts over" +
                         new_run_repeats(state, " and may repeat ")});
  } else {
    steps.push_back(rewind_suggestion(state, run, caught->path, "starts the failed step over"));
    add_undo(steps, state, run);
  }
  return steps;
}

/// Returns the choices if the recipe has called `fail` outside its steps, and a resume has done
/// nothing but reach it again, because the finished steps keep their results.
RankedAnswers steps_if_failed_again(const RunState& state, const std::string& run,
                                    const StepState* failed) {
  if (failed != nullptr || string_field(state.error, "code") != code_text(Code::recipe_failed) ||
      state.starts.size() < 2) {
    return {};
  }
  const auto ran_in_this_session = [last_start = state.starts.back()](const StepState& step) {
    return step.started > last_start && is_work(step);
  };
  if (std::ranges::any_of(state.steps, ran_in_this_session)) {
    return {};
  }
  RankedAnswers steps = {
      {"cancel", run,
       "ends the run, whose finished steps keep their results; a new run starts over" +
           new_run_repeats(state, " and may repeat ")},
      continuing(state, run, "if you have changed the recipe or the cause of its failure")};
  add_undo(steps, state, run);
  add_steps_for_changed_files(steps, state, run);
  return steps;
}

RankedAnswer call_done_suggestion(const std::string& run, const StepState& failed) {
  return mark_suggestion(run, failed.path, "call-done",
                         "if its work is done: a resume continues after the command");
}

bool offers_call_done(const RunState& state, const StepState& failed) {
  const CallState* call = failed_command(state, failed);
  return needs_judgement(call) && call->resource.empty() && !failed.marked &&
         !is_failed_check(failed);
}

/// Returns the answers for a failed command that was not repeated.
RankedAnswers steps_for_unconfirmed(const RunState& state, const std::string& run,
                                    const StepState& failed) {
  const bool looks_done = Error::from_json(state.error).detail.value("looks_done", false);
  const CallState* call = failed_command(state, failed);
  if (!looks_done && call != nullptr && is_partly_done_script(state, *call)) {
    RankedAnswers steps = steps_for_partial_script(state, run, failed);
    steps.push_back({"cancel", run, "ends the run without repeating anything"});
    return steps;
  }
  const RankedAnswer repeat = repeat_of_failed_command(state, run);
  RankedAnswers steps{looks_done ? repeat.with("--repeat", failed.path) : repeat,
                      call_done_suggestion(run, failed),
                      {"cancel", run, "ends the run without repeating anything"}};
  if (looks_done) {
    std::swap(steps[0], steps[1]);
  }
  steps.front().is_choice = true;
  return steps;
}

/// Returns the command that the error names because a resume would fail in the same way.
std::optional<RankedAnswer> repair_of_error(const RunState& state, const std::string& run) {
  const std::optional<Repair> repair = Error::from_json(state.error).repair();
  const StepState* step = repair ? state.find_step(repair->step) : nullptr;
  if (step == nullptr || !has_result(step->state)) {
    return {};
  }
  return repair->rewinds ? rewind_suggestion(state, run, step->path, repair->meaning)
                         : rerun_suggestion(state, run, {step->path}, repair->meaning);
}

/// Adds the alternatives to a resume after a step of the recipe has failed.
void add_alternatives(RankedAnswers& steps, const RunState& state, const std::string& run,
                      const StepState& failed) {
  add_mark_with_result(steps, state, run, failed);
  for (const Rollback& rollback : open_rollbacks(state)) {
    steps.push_back(
        rewind_suggestion(state, run, rollback.restart, "if the change was rolled back"));
  }
  append(steps, reruns_for_missing_file(state, run, failed, error_of_step(failed)));
  const RankedAnswers rewinds = ways_back(state, run, failed);
  if (!rewinds.empty() && error_of_step(failed).detail.contains("needs_rewind")) {
    steps.clear();  // a resume would read the same failure again
  }
  append(steps, rewinds);
  if (!is_failed_check(failed)) {
    RankedAnswers marks = steps_for_failed(failed, run);
    if (offers_call_done(state, failed)) {
      marks.front().rank = Rank::unlisted;  // it would omit the rest of the step
    }
    append(steps, marks);
    if (is_stuck(state, failed) && !rewinds.empty()) {
      steps.pop_back();  // `skip` would continue with the earlier step's broken result
    }
  }
  if (is_stuck(state, failed)) {
    steps.push_back(RankedAnswer{"cancel", run, "cancels the run"}.ranked(Rank::alternative));
  }
}

}  // namespace

const StepState* failed_step(const RunState& state) {
  const StepState* named = state.find_step(string_field(state.error, "path"));
  if (named != nullptr) {
    return named;
  }
  const StepState* first = nullptr;
  for (const StepState& step : state.steps) {
    const bool is_earlier = first == nullptr || step.session > first->session ||
                            (step.session == first->session && step.finished < first->finished);
    if (step.state == State::failed && is_earlier && is_open_failure(state, step)) {
      first = &step;
    }
  }
  return first;
}

std::vector<const StepState*> reactions_to(const RunState& state, const StepState& failed) {
  std::vector<const StepState*> reactions;
  for (const std::string& path : forgotten_by_rewind(state, failed.path)) {
    const StepState* step = state.find_step(path);
    if (failed.marked && is_under(failed.path, path)) {
      continue;  // the steps around a marked failure start again only to reach it
    }
    // A step that was stopped before its end may belong to another version of the recipe.
    if (step != nullptr && (has_result(step->state) || step->state == State::failed) &&
        is_work(*step) && step->started > failed.finished && !is_under(path, failed.path)) {
      reactions.push_back(step);
    }
  }
  return reactions;
}

RankedAnswer way_on(const RunState& state, const std::string& run, const StepState* failed) {
  if (failed != nullptr && failed->state == State::pending) {  // a rewind has discarded the failure
    const std::vector<const StepState*> unfinished = next_session(state).unfinished;
    failed = unfinished.empty() ? nullptr : unfinished.front();
  }
  const std::string at = failed == nullptr ? "" : " at " + shown_step(state, failed->path);
  const bool undoes = is_being_undone(state);
  return continuing(state, run,
                    (undoes         ? "continues the undo"
                     : state.cancel ? "continues the cancellation"
                                    : "continues") +
                        at);
}

RankedAnswer mark_suggestion(const std::string& run, const std::string& step, const char* verdict,
                             std::string meaning) {
  return {"mark", run, std::move(meaning), step, {verdict}, {{kReason}}};
}

RankedAnswers steps_for_failed(const StepState& step, const std::string& run) {
  return {mark_suggestion(run, step.path, "done", "if you completed the step manually")
              .ranked(Rank::alternative),
          {"skip", run, "skips the step", step.path, {}, {{kReason}}, Rank::last_resort}};
}

RankedAnswers steps_after_failure(const RunState& state, const std::string& run) {
  const StepState* failed = failed_step(state);
  if (failed != nullptr && Error::from_json(state.error).detail.contains("looks_done")) {
    return steps_for_unconfirmed(state, run, *failed);
  }
  if (const auto repair = repair_of_error(state, run); repair && !undo_has_begun(state)) {
    return with_ways_out(state, run, *repair);
  }
  const bool is_of_recipe =
      !undo_has_begun(state) && (failed == nullptr || !is_ending(failed->path));
  for (const auto special_case : {steps_if_caught, steps_if_failed_again}) {
    if (RankedAnswers steps = is_of_recipe ? special_case(state, run, failed) : RankedAnswers();
        !steps.empty()) {
      return steps;
    }
  }
  if (is_of_recipe && failed != nullptr && is_unapproved_gate(*failed)) {
    return with_ways_out(state, run, continuing(state, run, "asks for approval again"));
  }
  RankedAnswers steps = {first_after_failure(state, run, failed)};
  const Json detail = Error::from_json(state.error).detail;
  if (failed != nullptr && detail.contains("replayed")) {
    steps.front().meaning = "continues after you fix the recipe";
    steps.insert(steps.begin(),
                 rerun_suggestion(state, run, {failed->path}, "starts the step over"));
  }
  if (const std::string& path = string_field(detail, "reused_in"); is_of_recipe && !path.empty()) {
    steps = {
        {"cancel", run, "ends the run, which has failed again with the reused result"},
        continuing(state, run, "if the reused result causes the failure: makes the calls again")
            .with("--repeat", path),
        continuing(state, run, "if you have fixed another cause")};
  }
  if (RankedAnswers answers = answers_for_failed_script(state, run); !answers.empty()) {
    steps = std::move(answers);
  }
  if (is_being_undone(state)) {
    steps.push_back(
        RankedAnswer{"undo", run, "continues with a corrected recipe instead of its stored copy"}
            .with("--accept-changes"));
  }
  if (failed != nullptr && is_of_recipe) {
    add_alternatives(steps, state, run, *failed);
    add_renewal_of_secret(steps, state, run, *failed);
  } else if (failed != nullptr) {
    append(steps, steps_for_failed(*failed, run));
  }
  if (is_of_recipe) {
    add_retry_of_items(steps, state, run);
    add_mark_with_step_result(steps, state, run, failed);
    add_undo(steps, state, run);
    add_steps_for_changed_files(steps, state, run);
  }
  const bool may_be_done =
      failed != nullptr && failed->marked && has_uncertain_call(state, *failed);
  if (may_be_done || (failed != nullptr && is_of_recipe && offers_call_done(state, *failed))) {
    steps.push_back(call_done_suggestion(run, *failed));
  }
  return steps;
}

}  // namespace runbook
