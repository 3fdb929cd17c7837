#include "engine/operator/rerun_selection.h"

#include <fmt/core.h>

#include <algorithm>
#include <cstddef>
#include <optional>
#include <sstream>
#include <utility>

#include "engine/advice/input_answers.h"
#include "engine/advice/repeating_commands.h"
#include "engine/journal/step_titles.h"

namespace runbook {
namespace {

/// Reads numbers and ranges, such as "1 3-5". Returns none if any part is invalid.
std::vector<std::string> selected_paths(std::string typed,
                                        const std::vector<RerunCandidate>& candidates) {
  std::ranges::replace(typed, ',', ' ');
  std::istringstream words(typed);
  std::vector<std::string> paths;
  for (std::string word; words >> word;) {
    std::istringstream range(word);
    std::size_t first = 0;
    range >> first;
    std::size_t last = first;
    if (!range.eof() && range.peek() == '-') {
      range.ignore() >> last;
    }
    if (range.fail() || !range.eof() || first == 0 || first > last || last > candidates.size()) {
      return {};
    }
    for (; first <= last; ++first) {
      paths.push_back(candidates[first - 1].path);
    }
  }
  return paths;
}

}  // namespace

std::vector<std::string> rerun_candidate_lines(const RunState& state, const std::string& run) {
  constexpr std::size_t kMostLines = 30;
  const std::vector<RerunCandidate> candidates = rerun_candidates(state);
  std::vector<std::string> lines;
  for (const RerunCandidate& candidate : candidates) {
    if (lines.size() == kMostLines) {
      lines.push_back(fmt::format("  and the later steps up to number {}", candidates.size()));
      break;
    }
    const Suggestion rerun = rerun_suggestion(state, run, {candidate.path},
                                              candidate.is_outdated ? "outdated" : "later");
    lines.push_back(fmt::format("  {}. {}  ({})", lines.size() + 1,
                                shown_step(state, candidate.path), rerun.meaning));
  }
  return lines;
}

Task<std::vector<Suggestion::Option>> select_reruns(OperatorDialog& dialog, std::string step,
                                                    CancelPtr cancel) {
  const RunState& state = dialog.parts.session.state();
  const std::vector<RerunCandidate> candidates = rerun_candidates(state);
  Prompt prompt;
  prompt.step = std::move(step);
  prompt.label = "numbers of the steps to run again, such as 1 3-5 (none: decide later)";
  for (;;) {
    const std::optional<std::string> typed = co_await dialog.prompt(prompt, cancel);
    if (!typed || typed->find_first_not_of(' ') == std::string::npos) {
      co_return std::vector<Suggestion::Option>();
    }
    if (const std::vector<std::string> paths = selected_paths(*typed, candidates); !paths.empty()) {
      co_return options_to_rerun(state, paths);
    }
    prompt.lines = {fmt::format("Type numbers from 1 to {}.", candidates.size())};
  }
}

}  // namespace runbook
