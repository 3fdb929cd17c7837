#include "engine/advice/kept_steps.h"

#include <fmt/core.h>

#include <algorithm>
#include <iterator>
#include <set>
#include <string_view>

#include "engine/advice/after_failure.h"
#include "engine/advice/earlier_work.h"
#include "engine/advice/outdated_work.h"
#include "engine/advice/repeated_steps.h"
#include "engine/advice/repeating_commands.h"
#include "engine/base/error.h"
#include "engine/base/path.h"
#include "engine/journal/history.h"
#include "engine/journal/records/change_options.h"
#include "engine/journal/records/edited_values.h"
#include "engine/journal/records/input_records.h"
#include "engine/journal/rewind.h"
#include "engine/journal/undo_order.h"

namespace runbook {
namespace {

bool repeats_side_effect(const RunState& state, const InputHistory& history,
                         const StepState& step) {
  if (!state.former_records.contains(step.path) || step.is_moved || is_ending(step.path) ||
      has_operator_decision(step) || only_waits(step.kind)) {
    return false;
  }
  return std::ranges::any_of(executions_of(state, step), [&](const StepState* record) {
    return record != &step && record->state == State::ok && history.may_have_effect(*record);
  });
}

std::vector<const StepState*> kept_behind(const RunState& state, const InputHistory& history,
                                          const StepState& repeated, bool is_for_warning) {
  // --reuse is recorded before the steps of its session start.
  const Sequence since =
      has_result(repeated.state) ? state.starts.at(repeated.session - 1) : state.starts.back();
  std::vector<const StepState*> kept;
  std::set<std::string_view> listed{repeated.path};
  for (const std::string& path : forgotten_by_rewind(state, repeated.path)) {
    const StepState* step = state.find_step(path);
    if (step == nullptr || step->state != State::ok || step->marked || step->is_moved ||
        only_waits(step->kind) || is_ending(path) || is_under(repeated.path, path) ||
        is_under_any(path, listed) || is_inserted_before(state, path, repeated)) {
      continue;
    }
    if (are_in_sibling_items(state, repeated, *step) || !has_kept_output(state, history, {path})) {
      continue;  // the steps inside it are examined on their own
    }
    listed.insert(step->path);
    const bool is_declared =
        is_for_warning && inherited_option(state, path, &ChangeOptions::on_change).value == "reuse";
    if (history.current_at(*step) < since && !is_declared) {
      kept.push_back(step);
    }
  }
  return kept;
}

}  // namespace

bool has_kept_output(const RunState& state, const InputHistory& history,
                     const std::vector<std::string>& paths) {
  return std::ranges::any_of(paths, [&](const std::string& path) {
    const StepState& step = *state.find_step(path);
    return history.may_have_effect(step) || step.state != State::ok ||
           (!step.value.empty() && step.value.text() != "null");
  });
}

KeptAfterRerun steps_kept_after_rerun(const RunState& state, bool is_for_warning) {
  if (state.former_records.empty()) {
    return {};
  }
  const InputHistory history(state);
  std::set<std::string_view> loops;  // one item stands for its loop, which may be long
  for (const StepState& step : state.steps) {
    const StepState* item = item_around(state, &step);
    if (!repeats_side_effect(state, history, step) ||
        (item != nullptr && !loops.insert(parent_path(item->path)).second)) {
      continue;
    }
    if (auto kept = kept_behind(state, history, step, is_for_warning); !kept.empty()) {
      return {&step, std::move(kept)};
    }
  }
  return {};
}

void add_rewind_to_kept_step(RankedAnswers& steps, const RunState& state, const std::string& run) {
  if (state.phase != RunPhase::failed || state.cancel || undo_has_begun(state) ||
      !state.open_calls.empty() || !steps.front().plan.empty()) {
    return;
  }
  const auto [repeated, kept] = steps_kept_after_rerun(state, true);
  if (kept.empty() || !has_result(repeated->state)) {
    return;
  }
  const std::string first = rewind_target(state, kept);
  const auto has_same_target = [&first](const RankedAnswer& step) {
    return step.command == "rewind" && step.options.front().step == first;
  };
  steps.erase(std::remove_if(std::next(steps.begin()), steps.end(), has_same_target), steps.end());
  if (!has_same_target(steps.front())) {
    const std::string meaning =
        fmt::format(R"(if "{}" needs the new output of "{}")", first, repeated->path);
    steps.insert(std::next(steps.begin()), rewind_suggestion(state, run, first, meaning));
  }
}

void add_skip_of_repeated_check(RankedAnswers& steps, const RunState& state,
                                const std::string& run) {
  const StepState* failed = state.phase == RunPhase::failed ? failed_step(state) : nullptr;
  const StepState* earlier = failed == nullptr ? nullptr : last_success(state, *failed);
  if (earlier == nullptr || state.cancel || undo_has_begun(state) || is_ending(failed->path)) {
    return;
  }
  const InputHistory history(state);
  if (history.may_have_effect(*failed) || history.may_have_effect(*earlier) ||
      (!earlier->value.empty() && earlier->value.text() != "null") ||
      std::ranges::none_of(state.steps, [&](const StepState& step) {
        return step.started > earlier->finished && step.started < failed->started &&
               step.index > failed->index && history.may_have_effect(step);
      })) {
    return;
  }
  std::erase_if(steps, [](const RankedAnswer& step) { return step.command == "skip"; });
  const RankedAnswer skip{
      "skip", run,
      "if this check holds only before the later steps have run: omits it; then resume",
      failed->path};
  steps.insert(std::next(steps.begin()), skip.with("--reason '...'"));
}

void add_rerun_of_kept_reaction(RankedAnswers& steps, const RunState& state,
                                const std::string& run) {
  if (state.phase != RunPhase::failed || state.cancel || undo_has_begun(state) || steps.empty()) {
    return;
  }
  const Json detail = Error::from_json(state.error).detail;
  if (!detail.contains("kept_reaction")) {
    return;
  }
  auto paths = detail.at("kept_reaction").at("steps").get<std::vector<std::string>>();
  std::erase_if(paths, [&state](const std::string& path) {
    const StepState* step = state.find_step(path);
    return step == nullptr || step->state == State::pending;
  });
  if (!paths.empty()) {
    steps.insert(std::next(steps.begin()),
                 rerun_suggestion(state, run, paths, "if the failure must be handled again"));
  }
}

}  // namespace runbook
