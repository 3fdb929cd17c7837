#include "engine/operator/conflict_prompt.h"

#include <fmt/core.h>

#include <algorithm>
#include <array>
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
constexpr std::array<ConflictKey, 8> kConflictKeys{
    {{"--reuse", 'u', "re[u]se", &RunOptions::reuse},
     {"--repeat", 'p', "re[p]eat", &RunOptions::repeat},
     {"--new", 'w', "ne[w]", &RunOptions::as_new},
     {"rewind", 'd', "rewin[d]", &RunOptions::rerun},
     {"--rerun", 'o', "[o] rerun", &RunOptions::rerun},
     {"--rerun-with-later-steps", 'l', "with [l]ater steps", &RunOptions::rerun},
     {"--rerun-all-outdated-steps", 'a', "[a]ll outdated steps", &RunOptions::rerun},
     {"--rerun-everything", 'e', "[e]verything", &RunOptions::rerun}}};
constexpr char kSelectKey = 's';

const ConflictKey& key_of(std::string_view name) {
  return *std::ranges::find(kConflictKeys, name, &ConflictKey::flag);
}

/// Returns whether there are several steps to select from.
bool add_rerun_candidates(Prompt& prompt, const EngineParts& parts, const OpenConflict& conflict) {
  const RunState& state = parts.session.state();
  if (!asks_about_correction(state, conflict)) {
    return false;
  }
  if (const std::string doubt = doubt_about_rerun(state); !doubt.empty()) {
    prompt.lines.push_back("  " + plain_text(titled_message(StepTitles(state), doubt)));
  }
  const std::vector<std::string> lines = rerun_candidate_lines(state, parts.run_id);
  if (lines.size() < 2) {
    return false;
  }
  prompt.lines.emplace_back("These steps can run again:");
  prompt.lines.insert(prompt.lines.end(), lines.begin(), lines.end());
  return true;
}

Prompt conflict_prompt(const EngineParts& parts, const OpenConflict& conflict) {
  Prompt prompt;
  prompt.step = conflict.step;
  const RunState& state = parts.session.state();
  prompt.lines = {conflict.step + (conflict.row().is_about_finished_work
                                       ? " is no longer current"
                                       : " conflicts with its earlier attempt")};
  std::istringstream lines(plain_text(titled_message(StepTitles(state), conflict.shown_text()) +
                                      "\n" + conflict.details));
  for (std::string line; std::getline(lines, line);) {
    prompt.lines.push_back("  " + line);
  }
  const bool can_select = add_rerun_candidates(prompt, parts, conflict);
  prompt.lines.push_back(fmt::format("To fix the recipe, {}.", conflict.row().prevention));
  const Suggestions answers = conflict_answers(state, parts.run_id, conflict);
  if (must_choose(answers)) {
    prompt.lines.emplace_back(kMustChoose);
  }
  for (const Suggestion& answer : answers) {
    if (answer_options(state, conflict, answer).empty()) {
      prompt.lines.push_back("Or leave, and run: " + render_command(answer) + "  # " +
                             answer.meaning);
      continue;
    }
    const ConflictKey& key = key_of(answer_name(answer));
    prompt.choices.push_back({key.key, key.word, answer.shown_meaning()});
  }
  if (can_select) {
    prompt.choices.push_back({kSelectKey, "[s]elect", "choose the steps by their numbers"});
  }
  prompt.choices.push_back({'x', "[x] leave", "decide later; the state is saved"});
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
  for (const Suggestion& answer : conflict_answers(state, dialog.parts.run_id, conflict)) {
    if (const auto found = answer_options(state, conflict, answer);
        options.empty() && !found.empty() &&
        typed == std::string(1, key_of(answer_name(answer)).key)) {
      options = found;
    }
  }
  for (const Suggestion::Option& option : options) {
    (next.*key_of(option.flag).steps).push_back(option.step);
  }
  if (!options.empty() && !next.rerun.empty() && conflict.row().is_about_finished_work) {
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
  }
  if (!has_answer || session.is_stopping()) {
    co_return std::nullopt;
  }
  co_return next;
}

}  // namespace runbook
