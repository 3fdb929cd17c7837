#include "engine/journal/stops/repeat_from.h"

#include <algorithm>
#include <set>
#include <string_view>
#include <vector>

#include "engine/base/path.h"
#include "engine/base/text/shown_text.h"
#include "engine/journal/rewind.h"
#include "engine/journal/step_titles.h"
#include "engine/journal/stops/repeated_steps.h"
#include "engine/journal/undo_order.h"

namespace runbook {
namespace {

/// Names a later loop or group instead of its steps, and omits the steps around `first`.
std::string rerun_options_from(const RunState& state, const std::string& first,
                               const std::vector<std::string>& paths) {
  const StepTitles titles(state);
  std::set<std::string_view> named;
  std::string options;
  for (const std::string& path : paths) {
    const StepState* step = state.find_step(path);
    if (step == nullptr || step->is_moved || step->state == State::pending || is_ending(path) ||
        (path != first && is_under(first, path))) {
      continue;
    }
    std::string_view name = is_under(path, first) ? first : path;
    while (!parent_path(name).empty() && !is_under(first, parent_path(name))) {
      name = parent_path(name);
    }
    if (named.insert(name).second) {
      options += " --rerun " + shell_word(titles.shown(std::string(name)));
    }
  }
  return options;
}

}  // namespace

std::string options_to_repeat_from(const RunState& state, const std::string& step) {
  const bool has_succeeded = state.phase == RunPhase::ok;
  const auto is_inside = [&step](const StepState& other) { return is_under(other.path, step); };
  if ((state.finished && !has_succeeded) || state.cancel || undo_has_begun(state) ||
      std::ranges::none_of(state.steps, is_inside)) {
    return {};
  }
  const std::vector<std::string> paths = forgotten_by_rewind(state, step);
  const std::string names = once_steps_text(state, calls_made_again(state, step, paths));
  return (has_succeeded ? rerun_options_from(state, step, paths)
                        : " --from " + shell_word(shown_step(state, step)) + " --yes") +
         (names.empty() ? "" : "  # repeats " + names);
}

std::string completed_commit_warning(const RunState& state, const std::string& step,
                                     const std::string& text) {
  const std::string options = options_to_repeat_from(state, step);
  return options.empty() ? text.substr(0, text.find(kUseNewCommit)) : text + options;
}

}  // namespace runbook
