#include "engine/session/new_results.h"

#include <fmt/format.h>

#include <algorithm>

#include "engine/advice/kept_steps.h"
#include "engine/advice/repeated_steps.h"
#include "engine/advice/repeating_commands.h"
#include "engine/advice/suggested_commands.h"
#include "engine/base/advice_text.h"
#include "engine/base/path.h"
#include "engine/journal/records/edited_values.h"
#include "engine/journal/records/kinds.h"
#include "engine/journal/repeated_work.h"
#include "engine/journal/rewind.h"

namespace runbook {
namespace {

constexpr std::size_t kNamed = 8;

/// The finished steps behind `again` that have not been done since it was.
std::vector<std::string> done_before(const RunState& state, const StepState& again) {
  std::vector<std::string> steps;
  for (const std::string& path : forgotten_by_rewind(state, again.path)) {
    const StepState* step = state.find_step(path);
    if (step != nullptr && has_result(step->state) && step->finished < again.started &&
        !is_under(path, again.path)) {
      steps.push_back(path);
    }
  }
  return steps;
}

/// A run that is over is not rewound, and neither is an interrupted call.
CommandLine command_for(const RunState& state, const std::string& run, const std::string& step,
                        const std::vector<std::string>& behind, bool is_over) {
  const Repetitions rewound = repeated_by_rewind(state, step, forgotten_by_rewind(state, step));
  const bool reruns = is_over || call_blocking_rewind(rewound) != nullptr;
  CommandLine command =
      reruns ? continuation(state, run) : CommandLine{"resume", run, {{"--from", step}}};
  for (std::size_t i = 0; reruns && i < behind.size(); ++i) {
    command.options.push_back({"--rerun", behind[i]});
  }
  return command_with_repeats(state, std::move(command));
}

}  // namespace

std::vector<Sentence> new_results(const RunState& state, const std::string& run,
                                  const std::vector<FormerResult>& former, bool is_over) {
  std::vector<Sentence> sentences;
  for (const FormerResult& result : former) {
    const StepState* step = state.find_step(result.step);
    if (step == nullptr || !has_result(step->state) || step->value == result.value) {
      continue;
    }
    const std::vector<std::string> behind = done_before(state, *step);
    if (behind.empty()) {
      continue;
    }
    const auto named =
        behind.begin() + static_cast<std::ptrdiff_t>(std::min(behind.size(), kNamed));
    const std::size_t left = behind.size() - std::min(behind.size(), kNamed);
    sentences.push_back(format_sentence(
        "the result of {} has changed. These steps completed with the old result and were not "
        "rerun: {}{}. To run {} again, with all side effects: {}",
        step->path, fmt::format("{}", fmt::join(behind.begin(), named, ", ")),
        left == 0 ? "" : fmt::format(" and {} more", left), behind.size() == 1 ? "it" : "them",
        command_for(state, run, step->path, behind, is_over)));
  }
  return sentences;
}

Sentence kept_steps_warning(const RunState& state, const std::string& run, bool is_over) {
  auto [repeated, kept] = steps_kept_after_rerun(state, true);
  std::erase_if(kept, [&state](const StepState* step) {  // it has a warning of its own
    return records::kReplayWarning.exists(state, step->path, "changed_parameter ");
  });
  if (kept.empty() || !has_result(repeated->state) ||
      !records::kEditWarning.find(state).value_or("").empty()) {
    return {};
  }
  std::vector<std::string> paths;
  for (const StepState* step : kept) {
    paths.push_back(step->path);
  }
  return format_sentence(
      R"({} finished before "{}" ran again, and may have the old content. To repeat {}: {})",
      listed_steps(kept), repeated->path, kept.size() == 1 ? "it" : "them",
      command_for(state, run, rewind_target(state, kept), paths, is_over));
}

}  // namespace runbook
