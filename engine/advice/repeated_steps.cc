#include "engine/advice/repeated_steps.h"

#include <fmt/core.h>

#include <algorithm>
#include <cstddef>
#include <map>
#include <set>
#include <string_view>

#include "engine/advice/repeat_from.h"
#include "engine/base/path.h"
#include "engine/journal/next_session.h"
#include "engine/journal/records/edited_values.h"
#include "engine/journal/records/input_records.h"
#include "engine/journal/records/kinds.h"
#include "engine/journal/rewind.h"
#include "engine/journal/shown_step.h"

namespace runbook {
namespace {

struct RepeatedName {
  std::string_view path;
  std::size_t steps = 0;  ///< more than one for a loop
  bool is_once = false;
  std::string shown{};
};

bool has_finished_work(const RunState& state, const StepState& step) {
  return !step.is_moved && !is_ending(step.path) &&
         (has_result(step.state) || has_finished_call(state, step));
}

/// Returns the outermost of these steps, or their loops, in the order of the run.
std::vector<RepeatedName> repeated_names(const RunState& state,
                                         const std::set<std::string_view>& paths) {
  std::set<std::string_view> partly_kept;
  for (const StepState& step : state.steps) {
    if (has_finished_work(state, step) && !is_under_any(step.path, paths)) {
      for (auto path = parent_path(step.path); partly_kept.insert(path).second;) {
        path = parent_path(path);
      }
    }
  }
  std::vector<RepeatedName> names;
  std::map<std::string_view, std::size_t> positions;
  for (const StepState& step : state.steps) {
    if (!paths.contains(step.path)) {
      continue;
    }
    std::string_view name;
    for (const StepState* outer = &step; outer != nullptr; outer = enclosing_step(state, *outer)) {
      if (outer->kind == Kind::item && !partly_kept.contains(parent_path(outer->path))) {
        name = parent_path(outer->path);
      } else if (paths.contains(outer->path)) {
        name = outer->path;
      }
    }
    const auto [position, is_new] = positions.try_emplace(name, names.size());
    RepeatedName& entry =
        is_new ? names.emplace_back(RepeatedName{.path = name, .shown = shown_step(state, name)})
               : names[position->second];
    entry.steps += is_under_any(parent_path(step.path), paths) ? 0U : 1U;
    entry.is_once = entry.is_once || has_non_idempotent_call(state, step);
  }
  return names;
}

/// Returns `"a", "b" and 3 more`, with at least one name. Two steps are always named.
std::string folded_names(const std::vector<RepeatedName>& names, std::size_t room) {
  std::string text;
  std::size_t omitted = 0;
  for (const RepeatedName& name : names) {
    if (text.empty() || names.size() == 2 ||
        (omitted == 0 && text.size() + name.shown.size() + 4 <= room)) {
      text += fmt::format("{}\"{}\"", text.empty() ? "" : ", ", name.shown);
    } else {
      omitted += name.steps;
    }
  }
  return omitted == 0 ? text : fmt::format("{} and {} more", text, omitted);
}

std::string folded_once_names(const std::vector<RepeatedName>& names) {
  constexpr std::size_t kRoom = 40;
  return fmt::format("{} ({} idempotent)", folded_names(names, kRoom),
                     names.size() == 1 ? "not" : "none is");
}

}  // namespace

std::string once_steps_text(const RunState& state, const Repetitions& repetitions) {
  std::set<std::string_view> paths;
  for (const auto& [effect, is_confirmed] : repetitions) {
    if (is_confirmed && effect.source != EffectSource::open_call) {
      paths.insert(effect.step->path);
    }
  }
  return paths.empty() ? "" : folded_once_names(repeated_names(state, paths));
}

std::string rewind_target(const RunState& state, const std::vector<const StepState*>& steps) {
  std::vector<const StepState*> all = steps;
  const auto add = [&all](const StepState* step) {
    all.insert(step->index < all.front()->index ? all.begin() : all.end(), step);
  };
  // An inserted step has run later than the steps that follow it in the recipe.
  for (const StepState* step : steps) {
    for (const StepState* next = step_after_insertion(state, step->path);
         next != nullptr && next->index < step->index;
         next = step_after_insertion(state, step->path)) {
      add(next);
      step = next;
    }
  }
  // Otherwise the repeated steps would label the corrected content with the old commit.
  for (const auto& [name, key, warning] : records::kReplayWarning.all(state)) {
    if (const StepState* step = state.find_step(name);
        step != nullptr && warning.kind == kOutdatedCommit && !warning.text.empty()) {
      add(step);
    }
  }
  std::string_view path = all.front()->path;
  for (; !parent_path(path).empty(); path = parent_path(path)) {
    const std::vector<std::string> forgotten = forgotten_by_rewind(state, path);
    const std::set<std::string_view> paths(forgotten.begin(), forgotten.end());
    if (std::ranges::all_of(all, [&](const auto* step) { return paths.contains(step->path); })) {
      break;
    }
  }
  return std::string(path);
}

}  // namespace runbook
