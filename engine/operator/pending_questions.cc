#include "engine/operator/pending_questions.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <functional>
#include <map>
#include <system_error>
#include <utility>

#include "engine/advice/gate_evidence.h"
#include "engine/advice/run_warnings.h"
#include "engine/base/identity.h"
#include "engine/base/path.h"
#include "engine/journal/loops/loop_progress.h"
#include "engine/journal/shown_step.h"
#include "engine/journal/waits/earlier_decisions.h"
#include "engine/journal/waits/self_approval.h"
#include "engine/operator/prompts.h"
#include "engine/operator/typed_answer.h"

namespace runbook {
namespace {

/// Offers the log of the latest step before a gate that has one. Steps in the gate's own item or
/// group come first, because other items may have run in between.
void offer_previous_log(const Session& session, Prompt& prompt) {
  const RunState& state = session.state();
  const Sequence opened = state.find_step(prompt.step)->started;
  std::map<Sequence, const StepState*, std::greater<>> earlier;
  for (const StepState& step : state.steps) {
    if (step.started < opened || step.session == state.sessions) {
      earlier.emplace(step.started, &step);
    }
  }
  for (std::string_view scope = prompt.step; !scope.empty();) {
    scope = parent_path(scope);
    for (const auto& [started, step] : earlier) {
      const std::filesystem::path log =
          session.logs.file(step->index + 1, step->path, step->attempts);
      if (std::error_code absent;
          is_under(step->path, scope) && std::filesystem::exists(log, absent)) {
        const std::string meaning =
            fmt::format("show all output of \"{}\"", shown_step(state, step->path));
        prompt.choices.insert(prompt.choices.end() - 1, choice_of(PromptKey::output, meaning))
            ->log = log.string();
        return;
      }
    }
  }
}

void add_expected_steps(Prompt& prompt, const RunOptions& options, const RunState& state) {
  const std::string steps =
      options.expected_steps ? expected_steps_text(options.expected_steps(state)) : "";
  if (!steps.empty()) {
    prompt.lines.push_back("  Expected next: " + steps);
  }
}

/// Tests and dry runs have no database role, so they are given the roles that may answer.
void assume_roles(const std::vector<std::string>& asked, Instruction& said) {
  for (const std::string& name : asked) {
    if (name.starts_with(kRolePrefix)) {
      said.roles.push_back(name.substr(kRolePrefix.size()));
    }
  }
}

/// In a test whoever is asked answers.
void speak_for(const std::vector<std::string>& asked, Instruction& said) {
  for (const std::string& name : asked) {
    if (name.starts_with('@')) {
      said.groups.push_back(name.substr(1));
    } else if (!name.starts_with(kRolePrefix)) {
      said.actor = name + said.actor.substr(said.actor.rfind('@'));
    }
  }
}

}  // namespace

PendingQuestions::PendingQuestions(OperatorDialog& dialog, const RunOptions& options)
    : dialog_(dialog), parts_(dialog.parts), options_(options) {
  parts_.session.ask = [this](const std::string& step, CancelPtr cancel) {
    return ask(step, std::move(cancel));
  };
}

const Question& PendingQuestions::question_of(const std::string& step) const {
  return parts_.journal.state().questions.find(step)->second;
}

bool PendingQuestions::may_only_deny(const std::string& step) const {
  return is_self_approval(parts_.journal.state(), question_of(step).asked, actor_name());
}

Task<void> PendingQuestions::ask(std::string step, CancelPtr cancel) {
  const OperatorDialog::Asking asking(dialog_);
  if (answer_by_flags(step, question_of(step)) || !dialog_.reporter.observer.can_ask()) {
    co_return;
  }
  co_await dialog_.wait_for_turn(cancel);
  const OperatorDialog::Turn turn(dialog_, step, cancel);
  if (question_of(step).asked.fields.is_null() || may_only_deny(step)) {
    co_await ask_verdict(step, turn.node());
  } else {
    co_await ask_fields(step, turn.node());
  }
}

/// Returns the texts of --answer STEP.field=value for this step. A step's name may hold dots and
/// equals signs, a field's neither.
Json PendingQuestions::answers_in_flags(const std::string& step) const {
  Json answers;
  for (const std::string& flag : options_.answers) {
    const std::size_t equals = flag.find('=', step.size());
    if (!flag.starts_with(step + ".") || equals == std::string::npos) {
      continue;
    }
    const std::string field = flag.substr(step.size() + 1, equals - step.size() - 1);
    if (field.find_first_of(". ") == std::string::npos) {
      answers[field] = flag.substr(equals + 1);
    }
  }
  return answers;
}

/// Returns false if the flags leave something to be asked, and somebody can be. Stops the session
/// if one of them is wrong: that is no error of the recipe.
bool PendingQuestions::answer_by_flags(const std::string& step, const Question& question) {
  Instruction said = dialog_.instruction(Instruction::Kind::approve, step);
  if (options_.call_answers != nullptr || options_.dry_run != nullptr) {
    assume_roles(question.asked.by, said);
  }
  if (options_.call_answers != nullptr) {
    speak_for(question.asked.by, said);
  }
  if (std::ranges::find(options_.deny, step) != options_.deny.end()) {
    said.kind = Instruction::Kind::deny;
  } else if (question.asked.fields.is_null()) {
    if (std::ranges::find(options_.approve, step) == options_.approve.end()) {
      return false;
    }
    if (parts_.session.reasked_gates.contains(step)) {
      dialog_.reporter.notice(
          fmt::format("--approve {} does not count, because files have changed since it asked. To "
                      "accept such changes in advance, add --reuse for this gate",
                      step));
      return false;
    }
  } else {
    said.kind = Instruction::Kind::answer;
    said.answers = answers_in_flags(step);
    const bool is_complete =
        std::ranges::all_of(question_fields(question), [&](const Parameter& field) {
          return said.answers.contains(field.name) || !field.required || !field.fallback.is_null();
        });
    if (said.answers.is_null() || (!is_complete && dialog_.reporter.observer.can_ask())) {
      return false;
    }
  }
  if (options_.submission != 0 && question.asked.excludes_starter()) {
    // The job's account says nothing about who typed the flag.
    dialog_.reporter.notice(fmt::format(
        "{} needs a second person, so a cluster job ignores --approve and --answer for it", step));
    return false;
  }
  std::vector<std::string> earlier = earlier_decision_lines(question);
  const RunState& state = parts_.journal.state();
  if (const auto stale = stale_evidence(state, parts_.run_id, *state.find_step(step));
      !stale.warning.empty()) {
    earlier.push_back("Warning: " + stale.warning);
  }
  try {
    dialog_.take(said);
  } catch (const Error& error) {
    throw SessionStop(RunPhase::waiting, error);
  }
  for (const std::string& line : earlier) {
    dialog_.reporter.notice(fmt::format("{}: {}", step, line));
  }
  return true;
}

Task<void> PendingQuestions::ask_verdict(std::string step, CancelPtr cancel) {
  Prompt shown = verdict_prompt(*parts_.journal.state().find_step(step), question_of(step),
                                parts_.loop.clock().now());
  for (const std::string& line :
       remaining_item_lines(loop_progress(parts_.journal.state()), step)) {
    shown.lines.push_back("  " + line);
  }
  add_expected_steps(shown, options_, parts_.journal.state());
  const RunState& state = parts_.journal.state();
  if (const auto stale = stale_evidence(state, parts_.run_id, *state.find_step(step));
      !stale.warning.empty()) {
    shown.lines.push_back("Warning: " + stale.warning + " To refresh it, leave and run:");
    shown.add_command(stale.command);
  }
  for (const std::string& line : warning_lines(state, kMostRepeatedWarnings)) {
    shown.lines.push_back("Warning: " + line);
  }
  if (parts_.session.before_call) {  // with --step, one y too many must not approve a gate
    shown.choices.front().is_yes = false;
  }
  offer_previous_log(parts_.session, shown);
  if (may_only_deny(step)) {
    std::erase_if(shown.choices, [](const Prompt::Choice& choice) {
      return choice.key == static_cast<char>(PromptKey::approve);
    });
    shown.lines.emplace_back("  You started this run, so another user must answer.");
  }
  const std::optional<std::string> key = co_await dialog_.prompt(std::move(shown), cancel);
  if (!is_key(key, PromptKey::approve) && !is_key(key, PromptKey::deny)) {
    co_return;  // left open
  }
  Instruction said = dialog_.instruction(Instruction::Kind::approve, step);
  if (is_key(key, PromptKey::deny)) {
    said.kind = Instruction::Kind::deny;
    Prompt why = comment_prompt(step);
    const std::optional<std::string> comment = co_await dialog_.prompt(std::move(why), cancel);
    said.reason = comment.value_or("");
  }
  dialog_.try_take(said);
}

/// Returns the text, empty for the default; nullopt if the question is left open.
Task<std::optional<std::string>> PendingQuestions::ask_field(std::string step, Parameter field,
                                                             bool is_first, CancelPtr cancel) {
  const RunState& state = parts_.journal.state();
  const bool may_be_empty = !field.required || !field.fallback.is_null();
  for (;;) {
    Prompt shown = field_prompt(*state.find_step(step), question_of(step), field, is_first,
                                parts_.loop.clock().now());
    if (std::exchange(is_first, false)) {
      add_expected_steps(shown, options_, state);
    }
    std::optional<std::string> text = co_await dialog_.prompt(std::move(shown), cancel);
    if (!text || (text->empty() && may_be_empty)) {
      co_return text;
    }
    const std::string problem =
        text->empty() ? "is required" : answer_problem(field, *text, state.created.root);
    if (problem.empty()) {
      co_return text;
    }
    dialog_.reporter.notice(field.name + " " + problem);
  }
}

Task<void> PendingQuestions::ask_fields(std::string step, CancelPtr cancel) {
  Instruction said = dialog_.instruction(Instruction::Kind::answer, step);
  said.answers = answers_in_flags(step);
  if (said.answers.is_null()) {
    said.answers = Json::object();
  }
  const std::vector<Parameter> fields = question_fields(question_of(step));
  bool is_first = true;
  for (const Parameter& field : fields) {
    if (said.answers.contains(field.name)) {
      continue;
    }
    std::optional<std::string> text = co_await ask_field(step, field, is_first, cancel);
    is_first = false;
    if (!text) {
      co_return;
    }
    if (!text->empty()) {
      said.answers[field.name] = std::move(*text);
    }
  }
  dialog_.try_take(said);
}

void PendingQuestions::keep_approvals() {
  const auto& questions = parts_.journal.state().questions;
  for (const std::string& step : options_.approve) {
    const auto gate = questions.find(step);
    if (gate == questions.end() || !gate->second.is_open(parts_.loop.clock().now())) {
      continue;
    }
    try {
      answer_by_flags(step, gate->second);
    } catch (const SessionStop& rejected) {
      dialog_.reporter.notice(rejected.error.message);
    }
  }
}

void PendingQuestions::report_unused_flags() const {
  const auto& questions = parts_.journal.state().questions;
  const auto report = [this](const char* flag, const std::string& step) {
    dialog_.reporter.notice(
        fmt::format("{} {} was not used: no step with this name asked for input", flag, step));
  };
  for (const std::string& step : options_.approve) {
    if (!questions.contains(step)) {
      report("--approve", step);
    }
  }
  for (const std::string& answer : options_.answers) {
    const auto is_meant = [&](const auto& question) {
      return answer.starts_with(question.first + ".");
    };
    if (std::ranges::none_of(questions, is_meant)) {
      report("--answer", answer.substr(0, answer.find('=')));
    }
  }
}

}  // namespace runbook
