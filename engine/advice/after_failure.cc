#include "engine/advice/after_failure.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>

#include "engine/advice/changed_files.h"
#include "engine/advice/loop_commands.h"
#include "engine/advice/missing_file.h"
#include "engine/advice/missing_result.h"
#include "engine/advice/repeating_commands.h"
#include "engine/advice/ways_back.h"
#include "engine/base/command_text.h"
#include "engine/base/error.h"
#include "engine/base/path.h"
#include "engine/base/text/shown_text.h"
#include "engine/journal/next_session.h"
#include "engine/journal/rewind.h"
#include "engine/journal/step_titles.h"
#include "engine/journal/stops/failed_command.h"
#include "engine/journal/stops/rollbacks.h"
#include "engine/journal/undo_order.h"

namespace runbook {

namespace {

using Rank = NextStep::Rank;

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

/// What the recipe has done around a step whose failure it caught.
struct Surroundings {
  bool keeps_work = false;   ///< a rewind to the step keeps finished steps before it
  bool has_reacted = false;  ///< something was done because the step had failed
};

Surroundings surroundings_of(const RunState& state, const StepState& caught) {
  const std::vector<std::string> forgotten = forgotten_by_rewind(state, caught.path);
  const auto is_finished = [](const StepState& step) {
    return is_work(step) && has_result(step.state);
  };
  std::ptrdiff_t finished = std::ranges::count_if(state.steps, is_finished);
  Surroundings around;
  for (const std::string& path : forgotten) {
    const StepState* step = state.find_step(path);
    if (step != nullptr && is_work(*step)) {
      finished -= is_finished(*step) ? 1 : 0;
      // A step that was stopped before its end may belong to another version of the recipe.
      const bool has_ended = has_result(step->state) || step->state == State::failed;
      around.has_reacted |=
          has_ended && step->started > caught.finished && !is_under(path, caught.path);
    }
  }
  around.keeps_work = finished > 0;
  return around;
}

/// What helps after this failure, before all else.
NextStep first_after_failure(const RunState& state, const std::string& run,
                             const StepState* failed) {
  const std::string_view code = string_field(state.error, "code");
  if (code == code_text(Code::step_marked_failed) && failed != nullptr) {
    const std::vector<const CallState*> calls = state.calls_of(*failed);
    if (std::ranges::count(calls, CallState::End::ok, &CallState::end) > 0) {
      return {command_text("mark", {run, failed->path, "not-done"}, kReason),
              "clears the failed mark, so that the rest of the step runs"};
    }
    return rerun_suggestion(state, run, {failed->path},
                            "runs " + shown_step(state, failed->path) + " again");
  }
  if (failed == nullptr && code == code_text(Code::parameters_invalid)) {
    return {continue_command(state, run), "continues after you correct the parameters"};
  }
  if (failed == nullptr && code == code_text(Code::tool_missing)) {
    return {continue_command(state, run), "continues after you install the tool"};
  }
  if (failed != nullptr && !is_ending(failed->path) &&
      partly_done_call(state, *failed) != nullptr) {
    return {continue_command(state, run), "if it is safe to repeat: runs the failed command in " +
                                              shown_step(state, failed->path) +
                                              " again from its start"};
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
void add_undo(std::vector<NextStep>& steps, const RunState& state, const std::string& run) {
  const std::vector<const StepState*> done = steps_to_undo(state);
  if (!done.empty()) {
    steps.push_back(
        {command_text("undo", {run}),
         "rolls back " + (done.size() == 1
                              ? shown_step(state, done.front()->path)
                              : fmt::format("the {} steps that support undo", done.size()))});
    steps.back().rank = Rank::alternative;
  }
}

/// The recipe caught the failure of a step, and failed by itself: a resume would say the same for
/// ever. What it did in between may have taken back the steps before, whose results a rewind keeps:
/// then only a new run begins with what is there.
std::vector<NextStep> steps_after_caught(const RunState& state, const std::string& run,
                                         const StepState& caught, const Surroundings& around) {
  if (around.has_reacted && around.keeps_work) {
    return {
        {command_text("cancel", {run}),
         fmt::format("cancels the run (the recipe stopped after {} failed); a new run starts over",
                     shown_step(state, caught.path))}};
  }
  std::vector<NextStep> steps = {rewind_suggestion(
      state, run, caught.path, "resets the step; then resume to run the step again")};
  add_undo(steps, state, run);
  return steps;
}

/// The same, if that is what has happened; else nothing.
std::vector<NextStep> steps_if_caught(const RunState& state, const std::string& run,
                                      const StepState* failed) {
  const std::string_view code = string_field(state.error, "code");
  const bool is_mistake = failed == nullptr && code == code_text(Code::lua_error);
  const bool gave_up = failed != nullptr || is_mistake || code == code_text(Code::recipe_failed);
  const StepState* caught = failed != nullptr ? failed : first_caught(state);
  if (!gave_up || caught == nullptr || caught->state != State::failed) {
    return {};
  }
  const Surroundings around = surroundings_of(state, *caught);
  if (failed != nullptr && !around.has_reacted) {
    return {};
  }
  std::vector<NextStep> steps = steps_after_caught(state, run, *caught, around);
  if (is_mistake) {  // or the recipe's own words: error 'it is rolled back'
    steps.insert(steps.begin(),
                 {command_text("resume", {run}), "continues after you fix the recipe"});
  }
  return steps;
}

/// Returns the choices after a module's own rollback, at which a resume would only stop.
std::vector<NextStep> steps_if_rolled_back(const RunState& state, const std::string& run) {
  for (const Rollback& rollback : open_rollbacks(state)) {
    if (rollback.is_certain) {
      return {{command_text("cancel", {run}), "ends the run, which has rolled back its change"},
              rewind_suggestion(state, run, rollback.restart, "tries again; then resume")};
    }
  }
  return {};
}

/// Returns the choices if the recipe has called `fail` outside its steps, and a resume has done
/// nothing but reach it again, because the finished steps keep their results.
std::vector<NextStep> steps_if_failed_again(const RunState& state, const std::string& run,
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
  std::vector<NextStep> steps = {
      {command_text("cancel", {run}),
       "ends the run, whose finished steps keep their results; a new run starts over"},
      {continue_command(state, run), "if you have changed the recipe or the cause of its failure"}};
  add_undo(steps, state, run);
  add_steps_for_changed_files(steps, state, run);
  return steps;
}

NextStep call_done_suggestion(const std::string& run, const StepState& failed) {
  return {command_text("mark", {run, failed.path, "call-done"}, kReason),
          "if its work is done: a resume continues after the command"};
}

bool offers_call_done(const RunState& state, const StepState& failed) {
  const CallState* call = failed_command(state, failed);
  return call != nullptr && call->resource.empty() && !failed.marked && !is_failed_check(failed);
}

/// Returns the answers for a failed command that was not repeated.
std::vector<NextStep> steps_for_unconfirmed(const RunState& state, const std::string& run,
                                            const StepState& failed) {
  const bool looks_done = Error::from_json(state.error).detail.value("looks_done", false);
  std::vector<NextStep> steps{
      {continue_command(state, run, looks_done ? "--repeat " + shell_word(failed.path) : ""),
       "if it is safe to repeat: runs the failed command again from its start"},
      call_done_suggestion(run, failed),
      {command_text("cancel", {run}), "ends the run without repeating anything"}};
  if (looks_done) {
    std::swap(steps[0], steps[1]);
  }
  return steps;
}

void append_new_commands(std::vector<NextStep>& steps, const std::vector<NextStep>& more) {
  for (const NextStep& step : more) {
    if (std::ranges::find(steps, step.command, &NextStep::command) == steps.end()) {
      steps.push_back(step);
    }
  }
}

/// Adds the alternatives to a resume after a step of the recipe has failed.
void add_alternatives(std::vector<NextStep>& steps, const RunState& state, const std::string& run,
                      const StepState& failed) {
  for (const Rollback& rollback : open_rollbacks(state)) {
    append_new_commands(steps, {rewind_suggestion(state, run, rollback.restart,
                                                  "if the change was rolled back; then resume")});
  }
  append_new_commands(steps, reruns_for_missing_file(state, run, failed, error_of_step(failed)));
  const std::vector<NextStep> rewinds = ways_back(state, run, failed);
  if (!rewinds.empty() && error_of_step(failed).detail.contains("needs_rewind")) {
    steps.clear();  // a resume would read the same failure again
  }
  append_new_commands(steps, rewinds);
  if (!is_failed_check(failed)) {
    std::vector<NextStep> marks = steps_for_failed(failed, run);
    if (offers_call_done(state, failed)) {
      marks.front().rank = Rank::unlisted;  // it would omit the rest of the step
    }
    append_new_commands(steps, marks);
    if (is_stuck(state, failed) && !rewinds.empty()) {
      steps.pop_back();  // `skip` would continue with the earlier step's broken result
    }
  }
  if (is_stuck(state, failed)) {
    append_new_commands(
        steps, {ranked(Rank::alternative, {command_text("cancel", {run}), "cancels the run"})});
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

NextStep way_on(const RunState& state, const std::string& run, const StepState* failed) {
  const std::string at = failed == nullptr ? "" : " at " + shown_step(state, failed->path);
  const bool undoes = is_being_undone(state);
  return {continue_command(state, run), (undoes         ? "continues the undo"
                                         : state.cancel ? "continues the cancellation"
                                                        : "continues") +
                                            at};
}

NextStep forced_end(const std::string& run) {
  return {command_text("cancel", {run}, "--force"),
          "cancels the run without running anything else"};
}

std::vector<NextStep> steps_for_failed(const StepState& step, const std::string& run) {
  return {ranked(Rank::alternative, {command_text("mark", {run, step.path, "done"}, kReason),
                                     "if you completed the step manually"}),
          ranked(Rank::last_resort,
                 {command_text("skip", {run, step.path}, kReason), "skips the step"})};
}

std::vector<NextStep> steps_after_failure(const RunState& state, const std::string& run) {
  const StepState* failed = failed_step(state);
  if (failed != nullptr && Error::from_json(state.error).detail.contains("looks_done")) {
    return steps_for_unconfirmed(state, run, *failed);
  }
  const bool is_of_recipe =
      !undo_has_begun(state) && (failed == nullptr || !is_ending(failed->path));
  if (is_of_recipe) {
    if (std::vector<NextStep> steps = steps_if_rolled_back(state, run); !steps.empty()) {
      return steps;
    }
    if (std::vector<NextStep> steps = steps_if_caught(state, run, failed); !steps.empty()) {
      return steps;
    }
    if (std::vector<NextStep> steps = steps_if_failed_again(state, run, failed); !steps.empty()) {
      return steps;
    }
  }
  if (is_of_recipe && failed != nullptr && is_unapproved_gate(*failed)) {
    std::vector<NextStep> steps = {{continue_command(state, run), "asks for approval again"},
                                   {command_text("cancel", {run}), "cancels the run"}};
    add_undo(steps, state, run);
    return steps;
  }
  std::vector<NextStep> steps = {first_after_failure(state, run, failed)};
  const Json detail = Error::from_json(state.error).detail;
  if (failed != nullptr && detail.contains("replayed")) {
    steps.front().meaning = "continues after you fix the recipe";
    steps.insert(steps.begin(),
                 rerun_suggestion(state, run, {failed->path}, "starts the step over"));
  }
  if (const std::string& path = string_field(detail, "reused_in"); is_of_recipe && !path.empty()) {
    steps = {{command_text("cancel", {run}), "ends the run, which has failed again after --reuse"},
             {continue_command(state, run, "--repeat " + shell_word(path)),
              "if the reused result causes the failure: makes the calls again"},
             {continue_command(state, run), "if you have fixed another cause"}};
  }
  const std::vector<NextStep> marks = marks_with_result(state, run);
  steps.insert(steps.begin(), marks.begin(), marks.end());
  if (is_being_undone(state)) {
    steps.push_back({command_text("undo", {run}, "--accept-changes"),
                     "continues with a corrected recipe instead of its stored copy"});
  }
  if (failed != nullptr && is_of_recipe) {
    add_alternatives(steps, state, run, *failed);
  } else if (failed != nullptr) {
    append_new_commands(steps, steps_for_failed(*failed, run));
  }
  if (is_of_recipe) {
    add_retry_of_items(steps, state, run);
    add_undo(steps, state, run);
    add_steps_for_changed_files(steps, state, run);
  }
  if (failed != nullptr && is_of_recipe && offers_call_done(state, *failed)) {
    steps.push_back(call_done_suggestion(run, *failed));
  }
  return steps;
}

}  // namespace runbook
