#include "engine/advice/missing_file.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <string_view>
#include <utility>

#include "engine/advice/repeating_commands.h"
#include "engine/journal/locations/working_directories.h"
#include "engine/journal/step_titles.h"

namespace runbook {
namespace {

bool reports_missing_file(const Error& error) {
  constexpr std::array<std::string_view, 3> kPhrases{"o such file", "ENOENT", "does not exist"};
  const std::string lines = error.detail.contains("lines") ? dump_json(error.detail["lines"]) : "";
  const std::string text = error.message + lines;
  return error.code == Code::file_not_found ||
         std::ranges::any_of(kPhrases, [&text](std::string_view phrase) {
           return text.find(phrase) != std::string::npos;
         });
}

}  // namespace

std::vector<NextStep> reruns_for_missing_file(const RunState& state, const std::string& run,
                                              const StepState& failed, const Error& error) {
  constexpr std::size_t kMostReruns = 3;
  std::vector<NextStep> steps;
  if (!reports_missing_file(error)) {
    return steps;
  }
  bool is_incomplete = false;
  for (const std::string& path : preceding_work(state, failed, state.steps.size())) {
    const StepState* step = state.find_step(path);
    if (step == nullptr || !was_elsewhere(state, step->started)) {
      continue;
    }
    NextStep rerun = rerun_suggestion(
        state, run, {path}, "if " + shown_step(state, path) + " created the missing file");
    if (rerun.repeats_calls || steps.size() == kMostReruns) {
      is_incomplete = true;
    } else {
      steps.push_back(std::move(rerun));
    }
  }
  if (is_incomplete) {
    steps.push_back({continue_command(state, run, "--rerun STEP"),
                     "runs only the step that created the missing file again"});
  }
  return steps;
}

}  // namespace runbook
