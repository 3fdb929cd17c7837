#include "engine/operator/conflict_prompt.h"

#include <fmt/core.h>

#include <algorithm>
#include <cctype>
#include <cstddef>
#include <iterator>
#include <sstream>
#include <string>
#include <utility>

#include "engine/advice/correction_plan.h"
#include "engine/advice/decision.h"
#include "engine/advice/invocation.h"
#include "engine/advice/plan_answers.h"
#include "engine/base/path.h"
#include "engine/base/text/shown_text.h"
#include "engine/journal/shown_step.h"
#include "engine/operator/plan_prompt.h"
#include "engine/session/chosen_answer.h"
#include "engine/session/conflict_report.h"
#include "engine/session/repeated_command.h"
#include "engine/session/session_options.h"

namespace runbook {
namespace {

/// Adds the first `rows` rows of the text.
void add_conflict_evidence(Prompt& prompt, const std::string& text, std::size_t rows) {
  constexpr std::size_t kColumns = 70;
  std::istringstream lines(plain_text(text));
  for (std::string line; std::getline(lines, line); rows -= 1 + line.size() / kColumns) {
    if (line.size() / kColumns >= rows) {
      if (rows > 0) {
        prompt.lines.push_back("  " + one_line(line, rows * kColumns));
      }
      prompt.lines.emplace_back("  (shortened; x prints the whole report)");
      break;
    }
    prompt.lines.push_back("  " + line);
  }
}

Prompt conflict_prompt(const RunState& state, const ReplayConflict& conflict,
                       const Decision& decision) {
  constexpr std::size_t kEvidenceRows = 12;
  Prompt prompt;
  prompt.lines = {shown_step(state, conflict.step) + (conflict.row().is_about_finished_work
                                                          ? " is no longer current"
                                                          : " conflicts with its earlier attempt")};
  add_conflict_evidence(prompt, conflict.shown_text() + "\n" + conflict.details, kEvidenceRows);
  prompt.add_answers(decision.answers);
  prompt.choices.push_back(choice_of(PromptKey::leave, "decide later; the state is saved"));
  prompt.lines.push_back(fmt::format("To fix the recipe, {}.", conflict.row().prevention));
  prompt.lines.emplace_back(decision.is_choice ? kMustChoose : "");
  return prompt;
}

/// Asks one question, and adds the answer to `next`. Returns false if it is left open.
Task<bool> ask_about_conflict(OperatorDialog& dialog, const ReplayConflict& conflict,
                              RunOptions& next) {
  const RunState& state = dialog.parts.session.state();
  const OperatorDialog::Turn turn(dialog, conflict.step, dialog.parts.session.root.cancel);
  const std::string& run = dialog.parts.run_id;
  const Decision decision = decision_of(
      state, run, conflict,
      complete({"resume", run}, invocation_of(next, run), CommandUse::after_session).options);
  Prompt shown = conflict_prompt(state, conflict, decision);
  shown.step = conflict.step;
  shown.stays = true;
  std::optional<std::string> typed;
  CommandLine::Options options;
  try {
    typed = co_await dialog.prompt(std::move(shown), turn.node());
  } catch (const Cancelled&) {
    co_return !dialog.parts.session.is_stopping();  // a mark or skip has decided it
  }
  for (const Answer& answer : decision.answers) {
    if (answer.key && is_key(typed, *answer.key)) {
      options = answering_options(answer);
    }
  }
  add_typed_options(next, options);
  if (!options.empty() &&
      (!next.from.empty() || (!next.rerun.empty() && conflict.row().is_about_finished_work))) {
    next.approve.clear();  // a gate that asks again shows other values
  }
  co_return !options.empty();
}

/// Asks about each undecided entry. Returns false if a question is left open.
Task<bool> ask_about_plan(OperatorDialog& dialog, const std::vector<ReplayConflict>& conflicts,
                          CorrectionPlan& plan) {
  const std::string& step = conflicts.front().step;
  const OperatorDialog::Turn turn(dialog, step, dialog.parts.session.root.cancel);
  std::vector<std::string> heading{correction_heading(conflicts)};
  while (const std::optional<std::size_t> position = next_question(plan)) {
    Prompt shown = plan_prompt(plan[*position]);
    shown.step = step;
    shown.lines.insert(shown.lines.begin(), heading.begin(), heading.end());
    heading.clear();
    std::optional<std::string> typed;
    try {
      typed = co_await dialog.prompt(std::move(shown), turn.node());
    } catch (const Cancelled&) {
      co_return false;
    }
    if (!apply_plan_reply(plan, *position, typed)) {
      co_return false;
    }
  }
  co_return true;
}

}  // namespace

Task<std::optional<RunOptions>> follow_plan(OperatorDialog& dialog, const RunOptions& options,
                                            const std::vector<ReplayConflict>& conflicts) {
  constexpr int kMostFollowedPlans = 5;  // a file that never stops changing must not cause a loop
  const Session& session = dialog.parts.session;
  if (session.is_stopping()) {
    co_return std::nullopt;
  }
  co_await dialog.parts.journal.durable();
  CorrectionPlan plan = correction_plan(session.state(), conflicts);
  RunOptions next = options_after_question(options, session.state());
  bool is_decided = false;
  if (!next_question(plan)) {
    is_decided = !plan.empty() && ++next.followed_plans <= kMostFollowedPlans;
  } else if (dialog.reporter.observer.can_ask()) {
    is_decided = co_await ask_about_plan(dialog, conflicts, plan);
  }
  if (!is_decided || session.is_stopping()) {
    co_return std::nullopt;
  }
  if (std::ranges::count(plan, CorrectionEntry::Verdict::rerun, &CorrectionEntry::verdict) > 0) {
    dialog.reporter.notice(
        fmt::format("{}, so this resume {}", correction_heading(conflicts), decided_text(plan)));
    // A gate that asks again shows other values.
    std::erase_if(next.approve, [&session](const std::string& gate) {
      return session.state().questions.contains(gate);
    });
  }
  add_typed_options(next, plan_options(plan));
  co_return next;
}

Task<std::optional<RunOptions>> decide_conflicts(OperatorDialog& dialog, const RunOptions& options,
                                                 const std::vector<ReplayConflict>& conflicts) {
  const Session& session = dialog.parts.session;
  if (!dialog.reporter.observer.can_ask() || session.is_stopping()) {
    co_return std::nullopt;
  }
  co_await dialog.parts.journal.durable();
  RunOptions next = options_after_question(options, session.state());
  bool has_answer = false;
  for (const ReplayConflict& conflict : conflicts) {
    const auto covers = [&conflict](const std::string& step) {
      return is_under(conflict.step, step);
    };
    // The plan depends on the other answers, so the next session asks about it.
    if (asks_about_correction(conflict) || std::ranges::any_of(next.rerun, covers) ||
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
