#include "engine/operator/conflict_prompt.h"

#include <algorithm>
#include <array>
#include <sstream>
#include <string>
#include <string_view>
#include <utility>

#include "engine/advice/conflict_answers.h"
#include "engine/base/path.h"
#include "engine/base/text/shown_text.h"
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
constexpr std::array<ConflictKey, 5> kConflictKeys{
    {{"--reuse", 'u', "re[u]se", &RunOptions::reuse},
     {"--repeat", 'p', "re[p]eat", &RunOptions::repeat},
     {"--new", 'w', "ne[w]", &RunOptions::as_new},
     {"rewind", 'd', "rewin[d]", &RunOptions::rerun},
     {"--rerun", 'o', "[o] rerun", &RunOptions::rerun}}};

const ConflictKey& key_of_answer(const ConflictAnswer& answer) {
  return *std::ranges::find(kConflictKeys, std::string_view(answer.name), &ConflictKey::flag);
}

void apply_conflict_answer(const OpenConflict& conflict, const ConflictAnswer& answer,
                           RunOptions& next) {
  if (answer.reruns.empty()) {
    (next.*key_of_answer(answer).steps).push_back(conflict.step);
    return;
  }
  next.rerun.insert(next.rerun.end(), answer.reruns.begin(), answer.reruns.end());
  next.approve.clear();  // a gate that asks again shows other values
}

Prompt conflict_prompt(const EngineParts& parts, const OpenConflict& conflict) {
  Prompt prompt;
  prompt.step = conflict.step;
  prompt.lines = {conflict.step + (stop_row(conflict.kind).is_about_finished_work
                                       ? " is no longer current"
                                       : " conflicts with its earlier attempt")};
  std::istringstream lines(plain_text(conflict.shown_text() + "\n" + conflict.details));
  for (std::string line; std::getline(lines, line);) {
    prompt.lines.push_back("  " + line);
  }
  prompt.lines.push_back("To fix the recipe, " + conflict_prevention(conflict.kind) + ".");
  prompt.lines.push_back(conflict_advice(conflict));
  for (const ConflictAnswer& answer : conflict_answers(parts.session.state(), conflict)) {
    if (!answer.is_selectable()) {
      prompt.lines.push_back(
          "Or leave, and run: " + conflict_command(conflict, answer, parts.run_id) + "  # " +
          answer.meaning);
      continue;
    }
    const ConflictKey& key = key_of_answer(answer);
    prompt.choices.push_back({key.key, key.word, answer.shown_meaning()});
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
  try {
    typed = co_await dialog.prompt(std::move(shown), turn.node());
  } catch (const Cancelled&) {
    co_return !dialog.parts.session.is_stopping();  // otherwise, marked or skipped elsewhere
  }
  for (const ConflictAnswer& answer : conflict_answers(dialog.parts.session.state(), conflict)) {
    if (answer.is_selectable() && typed == std::string(1, key_of_answer(answer).key)) {
      apply_conflict_answer(conflict, answer, next);
      co_return true;
    }
  }
  co_return false;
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
    if (std::ranges::any_of(next.rerun, covers)) {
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
