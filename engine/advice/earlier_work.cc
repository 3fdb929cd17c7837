#include "engine/advice/earlier_work.h"

#include <fmt/core.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstddef>
#include <string_view>
#include <utility>

#include "engine/advice/after_failure.h"
#include "engine/advice/conflict_answers.h"
#include "engine/advice/correction_plan.h"
#include "engine/advice/outdated_work.h"
#include "engine/advice/repeating_commands.h"
#include "engine/advice/suggested_commands.h"
#include "engine/base/error.h"
#include "engine/base/path.h"
#include "engine/journal/locations/working_directories.h"
#include "engine/journal/next_session.h"
#include "engine/journal/records/input_records.h"
#include "engine/journal/shown_step.h"
#include "engine/journal/undo_order.h"

namespace runbook {
namespace {

/// Returns up to `limit` finished steps or loops before the failed step, the nearest first.
std::vector<std::string> preceding_work(const RunState& state, const StepState& failed,
                                        std::size_t limit) {
  std::vector<std::string> paths;
  for (std::size_t index = failed.index; index > 0 && paths.size() < limit; --index) {
    const StepState& step = state.steps[index - 1];
    const bool acts = step.kind == Kind::step || step.kind == Kind::item;
    const StepState* outer = enclosing_step(state, step);
    if (!acts || step.state != State::ok || step.is_moved || is_ending(step.path) ||
        (outer != nullptr && !is_under(failed.path, outer->path))) {
      continue;
    }
    const std::string_view path =
        step.kind == Kind::item ? parent_path(step.path) : std::string_view(step.path);
    if (!is_under(failed.path, path) && std::ranges::find(paths, path) == paths.end()) {
      paths.emplace_back(path);
    }
  }
  return paths;
}

/// Returns the condition under which a finished step inside a failed one has to run again.
std::string reason_to_start_over(const RunState& state, const StepState& kept) {
  for (const StepState& step : state.steps) {
    if (step.kind != Kind::step || step.state != State::ok || step.index > kept.index ||
        step.started < kept.finished) {
      continue;
    }
    const StepState* outer = enclosing_step(state, step);
    if (outer == nullptr || is_under(kept.path, outer->path)) {
      return "if the kept work needs the new result of " + shown_step(state, step.path);
    }
  }
  return "if the kept work is outdated or was reverted";
}

/// The engine's own errors count by their code and detail. The phrases are those of other programs.
bool reports_missing_file(const Error& error) {
  if (error.code == Code::spawn_failed && error.detail.contains("errno")) {
    return error.detail.at("errno") == ENOENT;
  }
  constexpr std::array<std::string_view, 3> kPhrases{"o such file", "ENOENT", "does not exist"};
  const std::string lines = error.detail.contains("lines") ? dump_json(error.detail["lines"]) : "";
  const std::string text = error.message + lines;
  return error.code == Code::file_not_found ||
         std::ranges::any_of(kPhrases, [&text](std::string_view phrase) {
           return text.find(phrase) != std::string::npos;
         });
}

/// After --reuse, no resume mentions the change again, although the failure may need it.
void add_rewind_to_reused_step(RankedAnswers& steps, const RunState& state,
                               const std::string& run) {
  const StepState* first = nullptr;
  for (const auto& entry : records::kChangesAccepted.all(state)) {
    const StepState* step = state.find_step(entry.scope);
    if (step != nullptr && has_result(step->state) && entry.value > step->finished &&
        (first == nullptr || step->index < first->index)) {
      first = step;
    }
  }
  if (first != nullptr && state.open_calls.empty()) {  // rewind rejects an unknown outcome
    steps.push_back(rewind_suggestion(state, run, first->path,
                                      fmt::format("if {} needs the change that it was kept without",
                                                  shown_step(state, first->path))));
  }
}

}  // namespace

const StepState* item_around(const RunState& state, const StepState* step) {
  while (step != nullptr && step->kind != Kind::item) {
    step = enclosing_step(state, *step);
  }
  return step;
}

Error error_of_step(const StepState& step) {
  return Error::from_json(step.value.empty() ? Json() : step.value.parse());
}

bool is_stuck(const RunState& state, const StepState& failed) {
  const bool was_resumed = !state.starts.empty() && failed.first_started < state.starts.back();
  return was_resumed || error_of_step(failed).detail.contains("needs_rewind");
}

RankedAnswers ways_back(const RunState& state, const std::string& run, const StepState& failed) {
  RankedAnswers steps;
  if (!state.open_calls.empty()) {
    return steps;  // rewind rejects an unknown outcome
  }
  const bool needs_rewind = error_of_step(failed).detail.contains("needs_rewind");
  if (is_stuck(state, failed) || partly_done_call(state, failed) != nullptr) {
    for (const std::string& path : preceding_work(state, failed, is_stuck(state, failed) ? 3 : 1)) {
      steps.push_back(
          rewind_suggestion(state, run, path, "if " + shown_step(state, path) + " must run again"));
      // A command that fails again may fail on its own partial work, which an earlier step removes.
      const bool is_printed = needs_rewind || (steps.size() == 1 && is_stuck(state, failed) &&
                                               partly_done_call(state, failed) != nullptr);
      steps.back().rank = is_printed ? RankedAnswer::Rank::main : RankedAnswer::Rank::unlisted;
    }
  }
  const NextSession next = next_session(state);
  for (const StepState* kept : next.nested) {
    if (const std::string& outer = enclosing_step(state, *kept)->path;
        is_under(failed.path, outer)) {
      steps.push_back(rewind_suggestion(
          state, run, outer,
          reason_to_start_over(state, *kept) + ": starts " + shown_step(state, outer) + " over"));
      steps.back().rank = RankedAnswer::Rank::alternative;
      break;
    }
  }
  return steps;
}

RankedAnswers starts_before_interrupted(const RunState& state, const std::string& run,
                                        const StepState& step) {
  RankedAnswers starts;
  if (state.cancel || undo_has_begun(state) || is_ending(step.path)) {
    return starts;
  }
  constexpr std::size_t kMostStarts = 3;
  const InputHistory history(state);
  for (const std::string& path : preceding_work(state, step, kMostStarts)) {
    const auto has_acted = [&](const StepState& one) {
      return is_under(one.path, path) && history.may_have_effect(one);
    };
    if (std::ranges::none_of(state.steps, has_acted)) {
      continue;  // a step that only reads removes nothing
    }
    const std::string meaning = fmt::format(
        "if \"{}\" removes the partial work, first mark the call not-done, and then start from "
        "that step",
        shown_step(state, path));
    RankedAnswer start = rewind_suggestion(state, run, path, meaning);
    if (std::exchange(start.is_blocked, false)) {
      start.condition.clear();  // the meaning names the mark, which is the previous answer
    }
    start.follows_previous = true;
    start.command = "resume";
    start.options = {{"--from", path}};
    start.rank = starts.empty() ? RankedAnswer::Rank::main : RankedAnswer::Rank::unlisted;
    starts.push_back(std::move(start));
  }
  return starts;
}

RankedAnswers reruns_for_missing_file(const RunState& state, const std::string& run,
                                      const StepState& failed, const Error& error) {
  constexpr std::size_t kMostReruns = 3;
  RankedAnswers steps;
  if (!reports_missing_file(error)) {
    return steps;
  }
  bool is_incomplete = false;
  for (const std::string& path : preceding_work(state, failed, state.steps.size())) {
    const StepState* step = state.find_step(path);
    if (step == nullptr || !was_on_other_host(state, step->started)) {
      continue;
    }
    RankedAnswer rerun = rerun_suggestion(
        state, run, {path}, "if " + shown_step(state, path) + " created the missing file");
    if (rerun.repeats_calls || steps.size() == kMostReruns) {
      is_incomplete = true;
    } else {
      steps.push_back(std::move(rerun));
    }
  }
  if (is_incomplete) {
    steps.push_back(continuing(state, run, "runs only the step that created the missing file again")
                        .with("--rerun STEP"));
  }
  return steps;
}

void add_steps_for_changed_files(RankedAnswers& steps, const RunState& state,
                                 const std::string& run) {
  CorrectionPlan plan = correction_plan(state);
  if (plan.empty()) {
    add_rewind_to_reused_step(steps, state, run);
    return;
  }
  const OutdatedSteps work(state);
  const InputChange& change = work.changes().front();
  RankedAnswer answer = plan_answer(continuing(state, run), std::move(plan));
  answer.condition = "because " + change.text() + ": ";
  steps.insert(change.is_allowed ? steps.end() : steps.begin(), answer);
}

}  // namespace runbook
