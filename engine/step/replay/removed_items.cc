#include "engine/step/replay/removed_items.h"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

#include "engine/base/path.h"
#include "engine/journal/records/input_records.h"
#include "engine/step/replay/replay_conflicts.h"

namespace runbook {
namespace {

bool has_finished_work(const RunState& state, const InputHistory& history, const StepState& item) {
  return std::ranges::any_of(state.steps.under(item.path), [&](const StepState* step) {
    return (step->state == State::ok && history.may_have_effect(*step)) ||
           has_finished_call(state, *step);
  });
}

/// Returns the steps outside the list that precede one of its `items`, but have started after it.
InputHistory::Steps steps_run_again(const RunState& state, const InputHistory::Steps& items,
                                    Sequence accepted) {
  const std::string_view loop = parent_path(items.back()->path);
  InputHistory::Steps steps;
  Sequence earliest = items.back()->started;
  auto item = items.rbegin();
  for (std::size_t index = items.back()->index + 1; index-- > 0;) {
    const StepState& step = state.steps[index];
    if (item != items.rend() && *item == &step) {
      earliest = std::min(earliest, (*item++)->started);
    } else if (step.started > std::max(earliest, accepted) && parent_path(step.path) != loop) {
      steps.push_back(&step);
    }
  }
  std::ranges::reverse(steps);
  return steps;
}

bool was_input_read_again(const InputHistory::Steps& run_again, const InputHistory& history,
                          const StepState& item) {
  return std::ranges::any_of(run_again, [&](const StepState* step) {
    const bool is_rerun = step->index < item.index && step->started > item.started;
    const StepUsage* usage = is_rerun ? history.usage_of(*step) : nullptr;
    if (usage == nullptr) {
      return false;
    }
    // An enclosing step runs again in every resume, and may list only the work that is left.
    return !usage->inputs.empty() || !usage->reads.files.empty() ||
           !is_under(item.path, step->path);
  });
}

/// Returns none if the list has no item that has yet to start.
InputHistory::Steps find_removed_items(const Session& session, const std::string& loop,
                                       std::size_t size) {
  const RunState& state = session.state();
  const Sequence accepted = records::kRemovalAccepted.find(state, loop).value_or(0);
  InputHistory::Steps removed;
  std::size_t known = 0;
  for (const StepState* step : state.steps.under(loop)) {
    if (step->state == State::pending || parent_path(step->path) != loop) {
      continue;
    }
    if (session.view.requested.contains(step, step->path)) {
      ++known;
    } else if (step->kind == Kind::item) {
      removed.push_back(step);
    }
  }
  if (removed.empty() || known >= size) {
    return {};
  }
  const InputHistory history(state);
  const InputHistory::Steps run_again = steps_run_again(state, removed, accepted);
  std::erase_if(removed, [&](const StepState* item) {
    return !was_input_read_again(run_again, history, *item) ||
           !has_finished_work(state, history, *item);
  });
  return removed;
}

}  // namespace

bool may_have_removed_items(const Session& session, const std::string& loop) {
  return session.settings.resumed && !session.settings.replay_only && session.dry_run == nullptr &&
         !is_ending(loop) && session.state().loop_sizes.contains(loop);
}

Task<void> check_removed_items(Session& session, std::string loop, std::size_t size) {
  if (find_removed_items(session, loop, size).empty()) {
    co_return;
  }
  if (session.replayed.next.empty()) {
    session.replayed.next = loop;
  }
  co_await session.prepare_to_act();  // takes the answer, or finds that the file has changed again
  const InputHistory::Steps removed = find_removed_items(session, loop, size);
  if (removed.empty()) {
    co_return;
  }
  ReplayConflict conflict;
  conflict.kind = StopKind::removed_item;
  conflict.step = removed.front()->path;
  conflict.text = fmt::format(
      "the list of \"{}\" no longer has {}, whose work is done. A new item may repeat that work "
      "under another key",
      loop, listed_steps(removed));
  Error error(Code::replay_conflict, conflict.text, {}, conflict_fields_json(conflict));
  error.path = conflict.step;
  session.open_conflicts.push_back(std::move(conflict));
  throw SessionStop(RunPhase::unknown, error);
}

}  // namespace runbook
