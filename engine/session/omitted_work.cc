#include "engine/session/omitted_work.h"

#include <fmt/format.h>

#include <algorithm>

#include "engine/base/path.h"
#include "engine/base/text/shown_text.h"

namespace runbook {

std::string kept_finally_warning(const RunState& state, const std::vector<std::string>& reruns) {
  if (std::ranges::all_of(reruns, is_ending)) {
    return {};
  }
  std::vector<std::string> kept;
  std::string flags;
  for (const StepState& step : state.steps) {
    const auto repeats = [&step](const std::string& rerun) { return is_under(step.path, rerun); };
    if (step.kind == Kind::finally && step.state == State::ok &&
        std::ranges::none_of(reruns, repeats)) {
      kept.push_back(step.path);
      flags += " --rerun " + shell_word(step.path);
    }
  }
  if (kept.empty()) {
    return {};
  }
  return fmt::format(
      "these finally handlers have finished and will not run again: {}. To repeat them "
      "with all their side effects, resume with{}",
      fmt::join(kept, ", "), flags);
}

}  // namespace runbook
