#include "engine/advice/decision_commands.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <utility>

#include "engine/advice/after_failure.h"
#include "engine/advice/earlier_work.h"
#include "engine/advice/repeating_commands.h"
#include "engine/advice/suggested_commands.h"
#include "engine/base/error.h"
#include "engine/base/path.h"
#include "engine/base/text/shown_text.h"
#include "engine/journal/loops/loop_records.h"
#include "engine/journal/loops/tolerated_items.h"
#include "engine/journal/next_session.h"
#include "engine/journal/shown_step.h"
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
bool is_inconclusive(const Error& error) {
  return error.detail.contains("looked") && error.detail.at("looked") == true;
}

bool can_look_again(const StepState* step) {
  return is_inconclusive(error_of_step(*step));
}

/// Returns whether the session stopped because a changed call replaces a payment that was mined.
bool replaces_payment(const RunState& state) {
  return state.error.is_object() &&
         Error::from_json(state.error).detail.contains("replaces_payment");
}

/// Adds the commands that decide the outcome of this step.
void add_words(RankedAnswers& steps, const RunState& state, const std::string& run,
               const StepState& step) {
  const std::string& path = step.path;
  if (const auto open = state.open_calls_of(path); !open.empty() && !replaces_payment(state)) {
    const std::string& primitive = open.front()->primitive;
    if (!has_unfinished_call(step)) {
      steps.push_back(mark_suggestion(
          run, path, "call-done",
          "only if " + primitive + " finished, or you finished it: the step continues"));
    }
    const bool is_unsafe = error_of_step(step).detail.contains("rerun_is_unsafe");
    if (is_unsafe && !state.cancel) {
      if (can_look_again(&step)) {
        steps.front().rank = RankedAnswer::Rank::alternative;  // the probe has found partial work
      }
      steps.push_back({"cancel", run, "ends the run without repeating anything"});
    }
    steps.push_back(mark_suggestion(
        run, path, "not-done",
        is_unsafe || has_unfinished_call(step)
            ? "only if the work under \"evidence\" may be done twice: runs the call again"
            : "only if it did not finish: it starts over, and partial changes remain"));
    if (open.front()->resource.empty()) {
      append(steps, starts_before_interrupted(state, run, step));
    }
  } else if (!is_under(path, "undo")) {
    steps.push_back(
        RankedAnswer{"resume", run, "treats the changed call as new and executes it"}.with("--new",
                                                                                           path));
  }
  steps.push_back(
      mark_suggestion(run, path, "done", "marks the whole step done without running it"));
  steps.push_back(
      replaces_payment(state)
          ? continuing(state, run, "after you restore the arguments: keeps the mined transaction")
          : rerun_suggestion(state, run, {path},
                             "runs the whole step again, regardless of the outcome"));
}

/// A cancelled or undone run executes only its `finally` and undo steps.
bool is_still_done(const RunState& state, std::string_view path) {
  const bool undoes = is_being_undone(state);
  return (!state.cancel && !undoes) || is_under(path, "finally") ||
         (undoes && is_under(path, "undo"));
}

RankedAnswers steps_for_tolerated(const RunState& state, const std::string& run) {
  const std::vector<const StepState*> items = tolerated_items(state);
  if (items.empty()) {
    return {{"resume", run, "finishes the run"}};
  }
  const std::string retried = items.size() == 1 ? shown_step(state, items.front()->path)
                                                : fmt::format("the {} failed items", items.size());
  RankedAnswers steps = steps_for_failed(*items.front(), run);
  steps[0].meaning = "if you completed the item manually";
  steps[1].meaning = "skips the item";
  return {RankedAnswer{"resume", run, "retries " + retried}.with("--retry-failed"),
          steps[0],
          steps[1].ranked(RankedAnswer::Rank::main),
          {"cancel", run, "ends the run without a retry, and runs its cleanup"}};
}

/// A gate whose values change in every session asks again after each `approve`, and two such gates
/// take turns. One resume can approve all of them.
void add_approval_of_changing_gates(RankedAnswers& steps, const RunState& state,
                                    const std::string& run) {
  RankedAnswer resume = continuing(
      state, run,
      "if the values change in every session: approves whatever these gates then show; to avoid "
      "that, read such a value in a step");
  std::ptrdiff_t repetitions = 0;
  bool is_waiting = false;
  for (const StepState& step : state.steps) {
    const auto found = state.questions.find(step.path);
    if (step.kind != Kind::gate || found == state.questions.end() || !found->second.former_result ||
        found->second.asked.excludes_starter()) {
      continue;
    }
    const Question& question = found->second;
    const auto approvals =
        std::ranges::count(question.decisions, "approved", &QuestionDecision::verdict);
    if (approvals > 0 && question.decisions.back().verdict == "approved") {
      resume.options.push_back({"--approve", step.path});
      repetitions += approvals;
      is_waiting = is_waiting || !question.answer;
    }
  }
  if (is_waiting && repetitions > 1) {
    steps.push_back(std::move(resume));
  }
}

}  // namespace

RankedAnswers steps_for_unknown(const RunState& state, const std::string& run) {
  std::vector<const StepState*> unknown = steps_in(state, State::unknown);
  std::erase_if(unknown, [&](const StepState* step) { return !is_still_done(state, step->path); });
  bool can_check = unknown.empty() || std::ranges::any_of(unknown, can_look_again);
  const std::string& path = string_field(state.error, "path");
  const auto open = state.open_calls_of(path);
  if (unknown.empty() && is_still_done(state, path) && replaces_payment(state)) {
    unknown.push_back(state.find_step(path));
    can_check = false;
  } else if (unknown.empty() && is_still_done(state, path) && !open.empty()) {
    unknown.push_back(state.find_step(path));  // the recipe no longer reaches this step
    can_check = is_inconclusive(Error::from_json(state.error)) || !open.front()->resource.empty();
  }
  RankedAnswers steps;
  if (can_check) {
    steps.push_back(continuing(state, run,
                               state.cancel ? "checks the outcome again, then cancels the run"
                                            : "checks the outcome again"));
  }
  for (const StepState* step : unknown) {
    add_words(steps, state, run, *step);
  }
  for (RankedAnswer& step : steps) {
    step.is_choice = !can_check;
  }
  return steps;
}

RankedAnswers steps_for_waiting(const RunState& state, const std::string& run, Timestamp now) {
  RankedAnswers steps;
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
      steps.push_back({"answer", run, "submits the answer" + who, step->path});
      for (const auto& field : question->second.asked.fields.items()) {
        steps.back().words.push_back(field.key() + "=...");
      }
    } else {
      steps.push_back({"approve", run, "approves the gate" + who, step->path});
      steps.push_back(
          RankedAnswer{"deny", run, "denies the gate: the step fails", step->path}.ranked(
              steps.size() == 1 ? RankedAnswer::Rank::main : RankedAnswer::Rank::alternative));
    }
  }
  add_approval_of_changing_gates(steps, state, run);
  if (!suspended_waits(state).empty()) {
    steps.push_back(continuing(state, run, "checks again, and continues if possible"));
    if (!held_failures(state).empty()) {
      steps.push_back(
          continuing(state, run, "also retries the failed items").with("--retry-failed"));
    }
  } else if (steps.empty() || !runs_on_cluster(state)) {  // a job cannot prompt
    steps.push_back(continuing(state, run, "continues, and prompts again if necessary"));
  }
  return steps;
}

RankedAnswers steps_for_submitted(const RunState& state, const std::string& run, bool is_job_over) {
  RankedAnswers steps{continuing(state, run, "replaces the job with a new one"),
                      {"cancel", run, "cancels the run and removes the job"}};
  if (!is_job_over) {
    steps.insert(steps.begin(), RankedAnswer{"logs", run, "waits for the job"}.with("-f"));
  }
  return steps;
}

RankedAnswers steps_for_lost_events(const std::string& run) {
  return {{.command = "explain",
           .meaning = "shows how to avoid repeating the lost steps",
           .words = {code_text(Code::store_restored)}},
          RankedAnswer{"skip", run, "first, for each step that had finished", "STEP"}.with(
              "--reason TEXT"),
          {"store accept-restore", run, "accepts the loss"}};
}

bool is_in_tolerated_item(const RunState& state, std::string_view path) {
  for (; !path.empty(); path = parent_path(path)) {
    const StepState* step = state.find_step(path);
    if (step != nullptr && is_tolerated(state, *step)) {
      return true;
    }
  }
  return false;
}

const StepState* first_tolerated_cause(const RunState& state) {
  const std::vector<const StepState*> items = tolerated_items(state);
  if (items.empty() || string_field(state.error, "code") != code_text(Code::items_tolerated)) {
    return nullptr;
  }
  const Json error = items.front()->value.parse();
  const StepState* inner = state.find_step(string_field(error, "path"));
  return inner == nullptr ? items.front() : inner;
}

void add_retry_of_items(RankedAnswers& steps, const RunState& state, const std::string& run) {
  const std::vector<const StepState*> items = tolerated_items(state);
  if (!items.empty() && !steps.empty() && steps.front().is_same_command(continuing(state, run))) {
    const std::string failures = items.size() == 1
                                     ? "failure of " + shown_step(state, items.front()->path)
                                     : fmt::format("failures ({})", items.size());
    steps.insert(
        steps.begin() + 1,
        continuing(state, run, "also retries the tolerated " + failures).with("--retry-failed"));
  }
}

RankedAnswers steps_for_loops(const RunState& state, const std::string& run) {
  if (state.session_open || undo_has_begun(state)) {
    return {};
  }
  const std::string_view code = string_field(state.error, "code");
  if (code == code_text(Code::items_tolerated)) {
    return steps_for_tolerated(state, run);
  }
  if (code != code_text(Code::limit_unmatched)) {
    return {};
  }
  const RankedAnswer corrected{"resume", run, "continues with a corrected pattern"};
  const RankedAnswer optional{"resume", run,
                              "continues after you set limit = 'optional' on the loop"};
  return {can_correct_limit(state) ? corrected.with("--limit PATTERN") : optional,
          {"cancel", run, "cancels the run"}};
}

}  // namespace runbook
