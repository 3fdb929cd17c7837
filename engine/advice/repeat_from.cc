#include "engine/advice/repeat_from.h"

#include <algorithm>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include "engine/advice/invocation.h"
#include "engine/advice/repeated_steps.h"
#include "engine/base/advice_text.h"
#include "engine/base/path.h"
#include "engine/journal/permitted_commands.h"
#include "engine/journal/records/edited_values.h"
#include "engine/journal/repeated_work.h"
#include "engine/journal/rewind.h"
#include "engine/journal/shown_step.h"

namespace runbook {
namespace {

/// Names a later loop or group instead of its steps, and omits the steps around `first`.
CommandLine::Options rerun_options_from(const RunState& state, const std::string& first,
                                        const std::vector<std::string>& paths) {
  std::set<std::string_view> named;
  CommandLine::Options options;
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
      options.push_back({"--rerun", typed_step(state, std::string(name))});
    }
  }
  return options;
}

}  // namespace

std::optional<CommandLine> command_to_repeat_from(const RunState& state, const std::string& run,
                                                  const std::string& step) {
  const bool has_succeeded = state.phase == RunPhase::ok;
  const auto is_inside = [&step](const StepState& other) { return is_under(other.path, step); };
  if (!is_permitted(state, RunCommand::rerun) || std::ranges::none_of(state.steps, is_inside)) {
    return {};
  }
  const std::vector<std::string> paths = forgotten_by_rewind(state, step);
  const Repetitions repetitions = repeated_by_rewind(state, step, paths);
  if (call_blocking_rewind(repetitions) != nullptr) {
    return {};  // the run's own answers start with the marks of that call
  }
  const std::string names = once_steps_text(state, repetitions);
  CommandLine::Options options = has_succeeded
                                     ? rerun_options_from(state, step, paths)
                                     : with_confirmation({{"--from", typed_step(state, step)}});
  if (options.empty()) {
    return std::nullopt;
  }
  return CommandLine{.command = "resume",
                     .run = run,
                     .options = std::move(options),
                     .comment = names.empty() ? "" : "repeats " + names};
}

std::string completed_commit_warning(const RunState& state, const std::string& step,
                                     const std::string& text) {
  const std::optional<CommandLine> command = command_to_repeat_from(state, {}, step);
  if (!command) {
    return text.substr(0, text.find(kUseNewCommit));
  }
  return text + " " + options_text(command->options) +
         (command->comment.empty() ? "" : "  # " + command->comment);
}

}  // namespace runbook
