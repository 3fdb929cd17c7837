#include "engine/advice/repeating_commands.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "engine/base/command_text.h"
#include "engine/base/path.h"
#include "engine/base/text/shown_text.h"
#include "engine/journal/locations/left_files.h"
#include "engine/journal/next_session.h"
#include "engine/journal/open_call.h"
#include "engine/journal/rewind.h"

namespace runbook {
namespace {

NextStep with_repeated_calls(NextStep step, const std::vector<const CallState*>& calls) {
  if (const std::string names = finished_call_names(calls); !names.empty()) {
    step.repeats_calls = true;
    step.meaning += "; repeats " + names;
  }
  return step;
}

}  // namespace

NextStep rerun_suggestion(const RunState& state, const std::string& run,
                          const std::vector<std::string>& steps, std::string meaning,
                          const IsLostCall& is_lost) {
  std::string flags;
  for (const std::string& step : steps) {
    flags += (flags.empty() ? "--rerun " : " --rerun ") + shell_word(step);
  }
  std::vector<const CallState*> calls;
  for (const CallState& call : state.calls) {
    const auto contains_call = [&](const std::string& step) { return is_under(call.step, step); };
    if (!call.forgotten && std::ranges::any_of(steps, contains_call)) {
      calls.push_back(&call);
    }
  }
  if (is_lost != nullptr) {
    std::erase_if(calls, [&is_lost](const CallState* call) { return is_lost(*call); });
  }
  return with_repeated_calls({continue_command(state, run, flags), std::move(meaning)}, calls);
}

NextStep rewind_suggestion(const RunState& state, const std::string& run, const std::string& to,
                           std::string meaning) {
  const auto is_inside = [&to](const StepState& step) { return is_under(step.path, to); };
  if (std::ranges::none_of(state.steps, is_inside)) {  // it was renamed
    return {command_text("rewind", {run}, "--to STEP"), std::move(meaning)};
  }
  const std::vector<std::string> forgotten = forgotten_by_rewind(state, to);
  const std::vector<const CallState*> calls = calls_made_again(state, to, forgotten);
  const std::string files = rewritten_files(state, forgotten);
  const bool is_harmless = calls.empty() && files.empty();
  const std::string flags = "--to " + shell_word(to) + (is_harmless ? " --yes" : "");
  if (!files.empty()) {
    meaning += "; overwrites " + files;
  }
  return with_repeated_calls({command_text("rewind", {run}, flags), std::move(meaning)}, calls);
}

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

}  // namespace runbook
