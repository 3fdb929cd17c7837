#include "engine/operator/conflict_prompt.h"

#include <fmt/core.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <iterator>
#include <sstream>
#include <string>
#include <string_view>
#include <utility>

#include "engine/advice/conflict_answers.h"
#include "engine/advice/input_answers.h"
#include "engine/advice/next_commands.h"
#include "engine/advice/suggested_commands.h"
#include "engine/advice/titled_text.h"
#include "engine/base/path.h"
#include "engine/base/text/shown_text.h"
#include "engine/operator/rerun_selection.h"
#include "engine/session/conflict_report.h"

namespace runbook {
namespace {

struct ConflictKey {
  std::string_view flag;
  char key;
  const char* word;
  std::vector<std::string> RunOptions::*steps;
};

/// No answer has the key r: most of the words start with it, and a single key counts after a
/// pause.
constexpr std::array<ConflictKey, 9> kConflictKeys{
    {{"--reuse", 'u', "re[u]se", &RunOptions::reuse},
     {"--repeat", 'p', "re[p]eat", &RunOptions::repeat},
     {"--new", 'w', "ne[w]", &RunOptions::as_new},
     {"rewind", 'd', "rewin[d]", nullptr},
     {"--from", 'f', "[f]rom", nullptr},
     {"--rerun", 'o', "[o] rerun", &RunOptions::rerun},
     {"--rerun-with-later-steps", 'l', "[l]ater", &RunOptions::rerun},
     {"--rerun-all-outdated-steps", 'a', "[a]ll", &RunOptions::rerun},
     {"--rerun-everything", 'e', "[e]verything", &RunOptions::rerun}}};
constexpr char kSelectKey = 's';

const ConflictKey& key_of(std::string_view name) {
  return *std::ranges::find(kConflictKeys, name, &ConflictKey::flag);
}

Suggestions prompt_answers(const EngineParts& parts, const OpenConflict& conflict) {
  const RunState& state = parts.session.state();
  return with_from_answer(state, conflict_answers(state, parts.run_id, conflict));
}

/// The list of steps gets the rows that the rest of the prompt leaves on a screen of 80 by 30.
void add_correction_list(Prompt& prompt, const RunState& state) {
  constexpr std::size_t kPromptRows = 21;
  std::size_t rows = 0;
  for (const std::string& line : prompt.lines) {
    rows += 1 + line.size() / 70;
  }
  for (const Prompt::Choice& choice : prompt.choices) {
    rows += 1 + choice.meaning.size() / 62;
  }
  std::ranges::move(correction_prompt_lines(state, kPromptRows - std::min(rows, kPromptRows)),
                    std::back_inserter(prompt.lines));
}

Prompt conflict_prompt(const EngineParts& parts, const OpenConflict& conflict) {
  const RunState& state = parts.session.state();
  const bool is_correction = asks_about_correction(state, conflict);
  const std::string text = titled_message(StepTitles(state), conflict.shown_text());
  Prompt prompt;
  prompt.step = conflict.step;
  prompt.lines = {conflict.step + (conflict.row().is_about_finished_work
                                       ? " is no longer current"
                                       : " conflicts with its earlier attempt")};
  if (is_correction) {
    prompt.lines = {one_line(conflict.shown_text(), kLongestCorrection)};
  }
  std::istringstream lines(plain_text((is_correction ? "" : text + "\n") + conflict.details));
  for (std::string line; std::getline(lines, line);) {
    prompt.lines.push_back("  " + line);
  }
  const Suggestions answers = prompt_answers(parts, conflict);
  for (const Suggestion& answer : answers) {
    if (!answer_options(state, conflict, answer).empty()) {
      const ConflictKey& key = key_of(answer_name(answer));
      const std::string meaning = answer.shown_meaning();
      prompt.choices.push_back({key.key, key.word, meaning.substr(0, meaning.find(kAddRerun))});
    } else if (!is_correction || answer.command != "cancel") {
      prompt.lines.push_back("Or leave, and run this command (" + answer.meaning + "):");
      prompt.lines.push_back("  " + render_command(answer, {}, StepTitles(state)));
    }
  }
  if (is_correction && correction_list(state).entries.size() > 1) {
    prompt.choices.insert(must_choose(answers) ? prompt.choices.begin() : prompt.choices.end(),
                          {kSelectKey, "[s]elect", "repeats the steps whose numbers you type"});
  }
  prompt.choices.push_back({'x', "[x] leave",
                            is_correction ? "prints the commands, to start over or decide later"
                                          : "decide later; the state is saved"});
  if (is_correction) {
    add_correction_list(prompt, state);
  } else {
    prompt.lines.push_back(fmt::format("To fix the recipe, {}.", conflict.row().prevention));
  }
  prompt.lines.emplace_back(must_choose(answers) ? kMustChoose : "");
  return prompt;
}

/// Adds the answer to `next`. Returns false if the question is left open.
Task<bool> ask_about_conflict(OperatorDialog& dialog, const OpenConflict& conflict,
                              RunOptions& next) {
  const OperatorDialog::Turn turn(dialog, conflict.step, dialog.parts.session.root.cancel);
  Prompt shown = conflict_prompt(dialog.parts, conflict);
  std::optional<std::string> typed;
  std::vector<Suggestion::Option> options;
  try {
    typed = co_await dialog.prompt(std::move(shown), turn.node());
    if (typed == std::string(1, kSelectKey)) {
      options = co_await select_reruns(dialog, conflict.step, turn.node());
    }
  } catch (const Cancelled&) {
    co_return !dialog.parts.session.is_stopping();  // otherwise, marked or skipped elsewhere
  }
  const RunState& state = dialog.parts.session.state();
  for (const Suggestion& answer : prompt_answers(dialog.parts, conflict)) {
    if (const auto found = answer_options(state, conflict, answer);
        options.empty() && !found.empty() &&
        typed == std::string(1, key_of(answer_name(answer)).key)) {
      options = found;
    }
  }
  for (const Suggestion::Option& option : options) {
    if (option.flag == "--from") {
      next.from = option.step;
    } else {
      (next.*key_of(option.flag).steps).push_back(option.step);
    }
  }
  if (!options.empty() && !(next.rerun.empty() && next.from.empty()) &&
      conflict.row().is_about_finished_work) {
    next.approve.clear();  // a gate that asks again shows other values
  }
  co_return !options.empty();
}

}  // namespace

Task<std::optional<RunOptions>> decide_conflicts(OperatorDialog& dialog, const RunOptions& options,
                                                 const std::vector<OpenConflict>& conflicts) {
  const Session& session = dialog.parts.session;
  if (!dialog.reporter.observer.can_ask() || session.is_stopping()) {
    co_return std::nullopt;
  }
  co_await dialog.parts.journal.durable();
  RunOptions next = options_after_question(options, session.state());
  bool has_answer = false;
  for (const OpenConflict& conflict : conflicts) {
    const auto covers = [&conflict](const std::string& step) {
      return is_under(conflict.step, step);
    };
    if (std::ranges::any_of(next.rerun, covers) ||
        (has_answer && std::ranges::count(next.reuse, conflict.step) > 0)) {
      continue;
    }
    const bool is_answered = co_await ask_about_conflict(dialog, conflict, next);
    if (!is_answered) {
      break;
    }
    has_answer = true;
    if (!next.from.empty()) {
      break;  // the next session asks the questions that the rewind leaves
    }
  }
  if (!has_answer || session.is_stopping()) {
    co_return std::nullopt;
  }
  co_return next;
}

}  // namespace runbook
