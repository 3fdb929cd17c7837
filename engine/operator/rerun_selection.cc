#include "engine/operator/rerun_selection.h"

#include <fmt/core.h>

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <optional>
#include <sstream>
#include <utility>

#include "engine/advice/input_answers.h"
#include "engine/advice/suggested_commands.h"

namespace runbook {
namespace {

/// Keeps the other finished steps by name, so that the run does not warn of them again.
CommandLine answer_of_selection(const RunState& state, const std::string& run,
                                const std::vector<CorrectionList::Entry>& entries,
                                const std::vector<std::string>& selected) {
  CommandLine answer{"resume", run, options_to_rerun(state, selected)};
  for (const CorrectionList::Entry& entry : entries) {
    for (const std::string& path : entry.members) {
      const StepState* step = state.find_step(path);
      const CommandLine::Option reuse{"--reuse", path};
      if (step != nullptr && step->state == State::ok && !entry.is_outdated &&
          std::ranges::count(selected, path) == 0 &&
          std::ranges::count(answer.options, reuse) == 0) {
        answer.options.push_back(reuse);
      }
    }
  }
  return answer;
}

}  // namespace

std::vector<std::size_t> selected_entries(std::string typed, std::size_t count) {
  std::ranges::replace(typed, ',', ' ');
  std::istringstream words(typed);
  std::vector<std::size_t> positions;
  for (std::string word; words >> word;) {
    std::istringstream range(word);
    std::size_t first = 0;
    range >> first;
    std::size_t last = first;
    if (!range.eof() && range.peek() == '-') {
      range.ignore() >> last;
    }
    if (range.fail() || !range.eof() || first == 0 || first > last || last > count) {
      return {};
    }
    for (; first <= last; ++first) {
      positions.push_back(first - 1);
    }
  }
  return positions;
}

std::vector<std::string> correction_prompt_lines(const RunState& state, std::size_t rows) {
  const CorrectionList list = correction_list(state);
  std::vector<std::string> lines = list.lines(state, rows);
  std::ranges::move(list.all_notes(), std::back_inserter(lines));
  return lines;
}

Task<CommandLine::Options> select_reruns(OperatorDialog& dialog, const RunState& state,
                                         std::string step, CancelPtr cancel) {
  const std::vector<CorrectionList::Entry> candidates = correction_list(state).entries;
  constexpr std::size_t kSelectionRows = 21;
  Prompt prompt;
  prompt.step = std::move(step);
  prompt.lines = correction_prompt_lines(state, kSelectionRows);
  prompt.label = kSelectionLabel;
  prompt.lines.emplace_back("The other steps keep the old content. To decide later, press Enter.");
  for (;;) {
    const std::optional<std::string> typed = co_await dialog.prompt(prompt, cancel);
    if (!typed || typed->find_first_not_of(' ') == std::string::npos) {
      co_return CommandLine::Options();
    }
    std::vector<std::string> paths;
    for (const std::size_t position : selected_entries(*typed, candidates.size())) {
      std::ranges::copy(candidates[position].members, std::back_inserter(paths));
    }
    if (!paths.empty()) {
      const CommandLine answer = answer_of_selection(state, dialog.parts.run_id, candidates, paths);
      dialog.reporter.notice(format_sentence("continuing as: {}", answer));
      co_return answer.options;
    }
    prompt.label = fmt::format("type numbers from 1 to {}", candidates.size());
  }
}

}  // namespace runbook
