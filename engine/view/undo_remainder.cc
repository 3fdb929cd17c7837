#include "engine/view/undo_remainder.h"

#include <fmt/format.h>

#include <vector>

#include "engine/advice/next_commands.h"
#include "engine/base/command_text.h"
#include "engine/base/text/shown_text.h"
#include "engine/journal/step_titles.h"
#include "engine/journal/undo_order.h"

namespace runbook {
namespace {

std::string kept_state_text(const RunState& state) {
  std::vector<std::string> keys;
  for (const auto& [key, value] : state.state_puts) {
    if (!value.is_null()) {
      keys.push_back(one_line(key));
    }
  }
  if (keys.empty()) {
    return {};
  }
  return fmt::format(
      "Project state is not reverted automatically. This run wrote: {}\nTo remove a key: {}\n",
      fmt::join(keys, ", "), command_text("state", {"remove", "KEY"}));
}

}  // namespace

std::string undo_remainder_text(const RunState& state, const std::string& run,
                                bool include_failed) {
  std::string text;
  const StepTitles titles(state);
  bool can_include = false;
  for (const StepState* step : partly_done_steps(state)) {
    if (!step->has_undo || !include_failed) {
      can_include = can_include || step->has_undo;
      text += fmt::format("  {}  ({}{})\n", titles.shown(step->path),
                          state_name(step_state_now(*step, false)),
                          step->has_undo ? "" : ", no undo function");
    }
  }
  if (!text.empty()) {
    text.insert(0, "These steps did not finish and are not undone. They may have made changes:\n");
  }
  if (can_include) {
    text += fmt::format("To call their undo functions with nil as the result: {}\n",
                        command_text("undo", {run}, "--include-failed"));
  }
  return text + kept_state_text(state);
}

}  // namespace runbook
