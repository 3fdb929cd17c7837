#include "engine/operator/conflict_prompt.h"

#include <fmt/core.h>

#include <algorithm>
#include <cctype>
#include <cstddef>
#include <iterator>
#include <sstream>
#include <string>
#include <string_view>
#include <utility>

#include "engine/advice/answer_keys.h"
#include "engine/advice/conflict_answers.h"
#include "engine/advice/correction_answers.h"
#include "engine/advice/input_answers.h"
#include "engine/advice/invocation.h"
#include "engine/advice/next_commands.h"
#include "engine/advice/outdated_work.h"
#include "engine/advice/repeating_commands.h"
#include "engine/advice/repetition_risks.h"
#include "engine/advice/suggested_commands.h"
#include "engine/base/path.h"
#include "engine/base/text/shown_text.h"
#include "engine/operator/rerun_selection.h"
#include "engine/session/conflict_report.h"
#include "engine/session/session_options.h"

namespace runbook {
namespace {

constexpr char kSelectKey = 's';

/// Returns the list that receives the step of an answer's option.
std::vector<std::string>& answered_steps(RunOptions& options, std::string_view flag) {
  const auto table = session_option_table();
  return options.*std::get<SessionOption::List>(
                      std::ranges::find(table, flag, &SessionOption::flag)->member);
}

/// An early step may clean up what the failed one has left, so a harmless start from the first step
/// is the last answer.
void add_answer_from_first_step(const RunState& state, const std::string& run,
                                Suggestions& answers) {
  const OutdatedSteps work(state);
  const auto is_earlier_work = [&work](const StepState& step) {
    return step.index < work.outdated().front()->index && has_result(step.state) &&
           work.history().may_have_effect(step);
  };
  if (work.outdated().empty() || !state.open_calls.empty() ||
      std::ranges::count(state.steps, State::failed, &StepState::state) == 0 ||
      std::ranges::none_of(state.steps, is_earlier_work)) {
    return;
  }
  const Suggestion answer{
      .command = "resume",
      .run = run,
      .options = {{"--from", std::string(path_segments(state.steps[0].path)[0])}},
      .name = "--from-first-step",
      .condition = "starts over, as a script would: "};
  if (repetition_risks(state, answer).is_harmless()) {
    answers.push_back(with_repeated_work(state, answer));
  }
}

/// The answers that apply a correction are first, unless they repeat a finished once call.
Suggestions prompt_answers(const RunState& state, const std::string& run,
                           const OpenConflict& conflict) {
  Suggestions answers = with_change_applied_first(state, conflict_answers(state, run, conflict));
  std::stable_partition(answers.begin(), answers.end(), [](const Suggestion& answer) {
    return answer.applies_change && !answer.repeats_calls;
  });
  if (asks_about_correction(state, conflict)) {
    add_answer_from_first_step(state, run, answers);
  }
  return answers;
}

/// Adds an answer that needs a preparation, and so has no key. The screen shows what it repeats, so
/// the command needs no further confirmation.
void add_applying_command(Prompt& prompt, const Suggestion& answer) {
  CommandLine command = answer.line();
  command.options = with_confirmation(std::move(command.options));
  std::string meaning = answer.answer_meaning();
  meaning.front() = static_cast<char>(std::toupper(static_cast<unsigned char>(meaning.front())));
  prompt.lines.push_back(fmt::format("{}. Leave, {}and run:", meaning,
                                     answer.preparation.empty() ? "" : "delete any pushed tag, "));
  prompt.add_command(std::move(command));
}

std::size_t prompt_line_rows(const std::string& line) {
  return 1 + line.size() / 70;
}

/// Returns the rows that the prompt leaves on a screen of 80 by 30.
std::size_t free_prompt_rows(const Prompt& prompt) {
  constexpr std::size_t kPromptRows = 21;
  std::size_t rows = 0;
  for (const std::string& line : prompt.lines) {
    rows += prompt_line_rows(line);
  }
  for (const Prompt::Choice& choice : prompt.choices) {
    rows += 1 + choice.meaning.size() / 62;
  }
  return kPromptRows - std::min(rows, kPromptRows);
}

/// Inserts the text below the heading, as far as it fits in `rows`.
void add_conflict_evidence(Prompt& prompt, const std::string& text, std::size_t rows) {
  std::vector<std::string> shown;
  std::istringstream lines(plain_text(text));
  for (std::string line; std::getline(lines, line); rows -= prompt_line_rows(line)) {
    if (prompt_line_rows(line) > rows) {
      if (rows > 0) {
        shown.push_back("  " + one_line(line, rows * 70));
      }
      shown.emplace_back("  (shortened; x prints the whole report)");
      break;
    }
    shown.push_back("  " + line);
  }
  prompt.lines.insert(prompt.lines.begin() + 1, shown.begin(), shown.end());
}

void add_correction_lines(Prompt& prompt, const RunState& state, const OpenConflict& conflict,
                          const Suggestion& applying) {
  const CorrectionList list = correction_list(state);
  if (list.entries.size() > 1) {
    prompt.choices.insert(std::ranges::find(prompt.choices, 'b', &Prompt::Choice::key),
                          {kSelectKey, "[s]elect", "repeats only the steps that you choose"});
  }
  prompt.choices.push_back(
      {'x', "[x] leave", "prints the commands, to start over or decide later"});
  prompt.lines.insert(prompt.lines.begin() + 1, list.notes.begin(), list.notes.end());
  add_conflict_evidence(prompt, conflict.details, free_prompt_rows(prompt) / 2);
  if (list.has_entries_unnamed_by(applying)) {
    std::ranges::move(list.lines(state, free_prompt_rows(prompt)),
                      std::back_inserter(prompt.lines));
  }
}

}  // namespace

Prompt conflict_prompt(const RunState& state, const std::string& run,
                       const OpenConflict& conflict) {
  const bool is_correction = asks_about_correction(state, conflict);
  Prompt prompt;
  prompt.step = conflict.step;
  prompt.stays = true;
  prompt.lines = {conflict.step + (conflict.row().is_about_finished_work
                                       ? " is no longer current"
                                       : " conflicts with its earlier attempt")};
  if (is_correction) {
    prompt.lines = {correction_heading(conflict.shown_text())};
  }
  const Suggestions answers = prompt_answers(state, run, conflict);
  for (const Suggestion& answer : answers) {
    if (!answer_options(state, answer).empty()) {
      const AnswerKey& key = answer_key(answer_name(answer));
      prompt.choices.push_back({key.key, key.word, answer.answer_meaning()});
    } else if (answer.applies_change) {
      add_applying_command(prompt, answer);
    } else if (!is_correction || answer.command != "cancel") {
      prompt.lines.push_back("Or leave, and run this command; " + answer.shown_meaning() + ":");
      prompt.add_command(answer.line());
    }
  }
  if (is_correction) {
    const auto applying = std::ranges::find_if(answers, &Suggestion::applies_change);
    add_correction_lines(prompt, state, conflict,
                         applying == answers.end() ? answers.front() : *applying);
    return prompt;
  }
  prompt.choices.push_back({'x', "[x] leave", "decide later; the state is saved"});
  prompt.lines.push_back(fmt::format("To fix the recipe, {}.", conflict.row().prevention));
  const std::string text = conflict.shown_text();
  // It also gets the rows that a correction needs for its notes.
  add_conflict_evidence(prompt, text + "\n" + conflict.details, free_prompt_rows(prompt) + 3);
  prompt.lines.emplace_back(must_choose(answers) ? kMustChoose : "");
  return prompt;
}

std::vector<Suggestion::Option> options_for_key(const RunState& state, const std::string& run,
                                                const OpenConflict& conflict,
                                                const std::string& key) {
  for (const Suggestion& answer : prompt_answers(state, run, conflict)) {
    if (auto options = answer_options(state, answer);
        !options.empty() && key == std::string(1, answer_key(answer_name(answer)).key)) {
      return options;
    }
  }
  return {};
}

namespace {

/// Asks one question, and adds the answer to `next`. Returns false if it is left open.
Task<bool> ask_about_conflict(OperatorDialog& dialog, const OpenConflict& conflict,
                              RunOptions& next) {
  const RunState& state = dialog.parts.session.state();
  const OperatorDialog::Turn turn(dialog, conflict.step, dialog.parts.session.root.cancel);
  Prompt shown = conflict_prompt(state, dialog.parts.run_id, conflict);
  std::optional<std::string> typed;
  std::vector<Suggestion::Option> options;
  try {
    typed = co_await dialog.prompt(std::move(shown), turn.node());
    if (typed == std::string(1, kSelectKey)) {
      options = co_await select_reruns(dialog, state, conflict.step, turn.node());
    }
  } catch (const Cancelled&) {
    co_return !dialog.parts.session.is_stopping();  // a mark or skip has decided it
  }
  if (options.empty() && typed) {
    options = options_for_key(state, dialog.parts.run_id, conflict, *typed);
  }
  for (const Suggestion::Option& option : options) {
    if (option.flag == "--from") {
      next.from = option.step;
      next.is_from_prompt = true;
    } else {
      answered_steps(next, option.flag).push_back(option.step);
    }
  }
  if (!options.empty() &&
      (!next.from.empty() || (!next.rerun.empty() && conflict.row().is_about_finished_work))) {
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
