#include "engine/advice/decision_commands.h"

#include <algorithm>
#include <cstddef>

#include "engine/advice/after_failure.h"
#include "engine/advice/repeating_commands.h"
#include "engine/base/command_text.h"
#include "engine/base/error.h"
#include "engine/base/path.h"
#include "engine/base/text/shown_text.h"
#include "engine/journal/next_session.h"
#include "engine/journal/submission.h"
#include "engine/journal/undo_order.h"
#include "engine/journal/waits/suspended_waits.h"

namespace runbook {
namespace {

/// `runbook status` lists the other steps.
constexpr std::size_t kStepsNamed = 3;

std::vector<const StepState*> steps_in(const RunState& state, State wanted) {
  std::vector<const StepState*> steps;
  for (const StepState& step : state.steps) {
    if (step.state == wanted && steps.size() < kStepsNamed) {
      steps.push_back(&step);
    }
  }
  return steps;
}

/// Returns whether a probe ran but could not determine the outcome yet.
bool is_inconclusive(const Json& error) {
  return error.is_object() && error.contains("detail") && error["detail"].is_object() &&
         error["detail"].value("looked", Json()) == true;
}

bool can_look_again(const StepState* step) {
  return !step->value.empty() && is_inconclusive(step->value.parse());
}

/// Adds the commands that decide the outcome of this step.
void add_words(std::vector<NextStep>& steps, const RunState& state, const std::string& run,
               const StepState& step) {
  const std::string& path = step.path;
  if (const auto open = state.open_calls_of(path); !open.empty()) {
    const std::string& primitive = open.front()->primitive;
    if (!has_unfinished_call(step)) {
      steps.push_back(
          {command_text("mark", {run, path, "call-done"}, kReason),
           "only if " + primitive + " finished, or you finished it: the step continues"});
    }
    const bool is_unsafe = !step.value.empty() &&
                           Error::from_json(step.value.parse()).detail.contains("rerun_is_unsafe");
    if (is_unsafe && !state.cancel) {
      if (can_look_again(&step)) {
        steps.front().rank = NextStep::Rank::alternative;  // the probe has found partial work
      }
      steps.push_back({command_text("cancel", {run}), "ends the run without repeating anything"});
    }
    steps.push_back(
        {command_text("mark", {run, path, "not-done"}, kReason),
         is_unsafe ? "only if the work under \"evidence\" may be done twice: runs the call again"
                   : "only if it did not finish: it starts over, and partial changes remain"});
  } else if (!is_under(path, "undo")) {
    steps.push_back({command_text("resume", {run}, "--new " + shell_word(path)),
                     "treats the changed call as new and executes it"});
  }
  steps.push_back({command_text("mark", {run, path, "done"}, kReason),
                   "marks the whole step done without running it"});
  steps.push_back(
      rerun_suggestion(state, run, {path}, "runs the whole step again, regardless of the outcome"));
}

/// A cancelled or undone run executes only its `finally` and undo steps.
bool is_still_done(const RunState& state, std::string_view path) {
  const bool undoes = is_being_undone(state);
  return (!state.cancel && !undoes) || is_under(path, "finally") ||
         (undoes && is_under(path, "undo"));
}

std::string answer_command(const Question& question, const std::string& run,
                           const std::string& path) {
  std::vector<std::string> words = {run, path};
  for (const auto& field : question.asked.fields.items()) {
    words.push_back(field.key() + "=...");
  }
  return command_text("answer", words);
}

}  // namespace

std::vector<NextStep> steps_for_unknown(const RunState& state, const std::string& run) {
  std::vector<const StepState*> unknown = steps_in(state, State::unknown);
  std::erase_if(unknown, [&](const StepState* step) { return !is_still_done(state, step->path); });
  bool can_check = unknown.empty() || std::ranges::any_of(unknown, can_look_again);
  const std::string& path = string_field(state.error, "path");
  const auto open = state.open_calls_of(path);
  if (unknown.empty() && is_still_done(state, path) && !open.empty()) {
    unknown.push_back(state.find_step(path));  // the recipe no longer reaches this step
    can_check = is_inconclusive(state.error) || !open.front()->resource.empty();
  }
  std::vector<NextStep> steps;
  if (can_check) {
    steps.push_back({continue_command(state, run),
                     state.cancel ? "checks the outcome again, then cancels the run"
                                  : "checks the outcome again"});
  }
  for (const StepState* step : unknown) {
    add_words(steps, state, run, *step);
  }
  if (state.cancel) {
    steps.push_back(forced_end(run));
  }
  return steps;
}

std::vector<NextStep> steps_for_waiting(const RunState& state, const std::string& run,
                                        Timestamp now) {
  std::vector<NextStep> steps;
  for (const StepState* step : steps_in(state, State::waiting)) {
    const auto question = state.questions.find(step->path);
    if (question == state.questions.end() || !question->second.is_open(now)) {
      continue;
    }
    const std::string who =
        question->second.asked.excludes_starter()
            ? "; someone other than " + one_line(state.created.user) + " must run it"
            : "";
    if (question->second.asked.fields.is_object()) {
      steps.push_back(
          {answer_command(question->second, run, step->path), "submits the answer" + who});
    } else {
      steps.push_back({command_text("approve", {run, step->path}), "approves the gate" + who});
      steps.push_back(
          ranked(steps.size() == 1 ? NextStep::Rank::main : NextStep::Rank::alternative,
                 {command_text("deny", {run, step->path}), "denies the gate: the step fails"}));
    }
  }
  if (!suspended_waits(state).empty()) {
    steps.push_back({continue_command(state, run), "checks again, and continues if possible"});
    if (!held_failures(state).empty()) {
      steps.push_back(
          {continue_command(state, run, "--retry-failed"), "also retries the failed items"});
    }
  } else if (steps.empty() || !runs_on_cluster(state)) {  // a job cannot prompt
    steps.push_back({continue_command(state, run), "continues, and prompts again if necessary"});
  }
  return steps;
}

}  // namespace runbook
