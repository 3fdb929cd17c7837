#include "engine/cli/start/changed_parameter_prompt.h"

#include <fmt/core.h>

#include <algorithm>
#include <cstddef>
#include <string>
#include <variant>
#include <vector>

#include "engine/advice/decision.h"
#include "engine/base/advice_text.h"
#include "engine/base/text/shown_text.h"
#include "engine/cli/shared/repeated_calls.h"
#include "engine/cli/shared/terminal.h"
#include "engine/cli/start/choice_prompt.h"
#include "engine/operator/rerun_selection.h"
#include "engine/session/parameter_sources.h"
#include "engine/view/errors/decision_cards.h"
#include "engine/view/errors/failure_card.h"

namespace runbook {
namespace {

std::vector<Answer> answers_with_keys(const Error& error) {
  const Decision* advice = current_decision(error);
  std::vector<Answer> answers = advice == nullptr ? std::vector<Answer>() : advice->answers;
  std::erase_if(answers, [](const auto& answer) { return !answer.key; });
  return answers;
}

std::vector<Prompt::Choice> parameter_choices(const Error& error) {
  const Json& detail = error.detail;
  std::vector<Prompt::Choice> choices;
  for (const Answer& answer : answers_with_keys(error)) {
    choices.push_back(choice_of(answer.key.value(), answer.meaning));
  }
  if (detail.contains("selection")) {
    choices.push_back(choice_of(PromptKey::select, "repeats only the steps that you choose"));
  }
  choices.push_back(choice_of(PromptKey::leave,
                              detail.contains("secrets")
                                  ? "prints the commands, to repeat a step or cancel the run"
                                  : "prints the commands, to keep the old value or start over"));
  return choices;
}

void add_answered_names(std::vector<std::string>& list, const Json& names) {
  for (const std::string& name : names.get<std::vector<std::string>>()) {
    if (std::ranges::count(list, name) == 0) {
      list.push_back(name);
    }
  }
}

/// Gives the options the steps that the answer's command repeats or keeps.
void add_answered_steps(const Answer& answer, RunOptions& options) {
  for (const CommandLine::Option& option : answering_options(answer)) {
    if (option.flag == "--from") {
      options.from = option.step;
      options.is_from_prompt = true;
    } else if (option.flag == "--rerun" && std::ranges::count(options.rerun, option.step) == 0) {
      options.rerun.push_back(option.step);
    } else if (option.flag == "--reuse" && std::ranges::count(options.reuse, option.step) == 0) {
      options.reuse.push_back(option.step);
    }
  }
  if (answer.key != PromptKey::reuse && answer.key != PromptKey::proceed) {
    options.approve.clear();  // a gate that asks again shows other values
  }
}

/// Returns false if the question is left open.
bool select_parameter_reruns(Context& context, const Json& selection, RunOptions& options) {
  for (const Json& line : selection.at("lines")) {
    context.err.write(plain_text(line.get<std::string>()) + "\n");
  }
  context.err.write("The other steps keep the old value. To decide later, press Enter.\n");
  const Json& reruns = selection.at("reruns");
  std::vector<std::size_t> positions;
  for (std::string label = kSelectionLabel; positions.empty();
       label = fmt::format("type numbers from 1 to {}", reruns.size())) {
    const std::string typed = ask_line(context, label + ": ").value_or("");
    if (typed.find_first_not_of(' ') == std::string::npos) {
      return false;
    }
    positions = selected_entries(typed, reruns.size());
  }
  for (const std::size_t position : positions) {
    add_answered_names(options.rerun, reruns.at(position));
  }
  options.approve.clear();
  return true;
}

/// Returns whether -p has named the changed parameters, and no kept step has used them.
bool is_already_decided(const Error& error, const RunOptions& options) {
  const auto is_typed = [&options](const Json& name) {
    return is_typed_parameter(options, name.get<std::string>());
  };
  return answers_with_keys(error).front().key == PromptKey::proceed &&
         std::ranges::all_of(error.detail.at("parameters"), is_typed);
}

PromptKey ask_for_key(Context& context, const Error& error, const Style& style) {
  context.err.write(stop_findings(error, style, "Continue with the new value?"));
  // The answer that applies the change has no key if it needs a preparation.
  for (const Answer& answer : error.decision->answers) {
    const std::optional<CommandLine>& command = answer.command;
    if (!answer.key && command && command->needs_confirmation && command->command == "resume") {
      context.err.write(
          screen_paragraph(context, "Or leave, and run this command; " + answer.meaning + ":") +
          "  " + plain_text(context.state_option.line(*command)) + "\n");
    }
  }
  return ask_choice(context, parameter_choices(error));
}

}  // namespace

bool can_ask_about_parameters(const Context& context, const RunReport& report) {
  const OutputFormat format = output_format(context.arguments, true);
  return report.error && !answers_with_keys(*report.error).empty() && can_ask(context.arguments) &&
         format != OutputFormat::json && format != OutputFormat::quiet;
}

bool ask_about_changed_parameters(Context& context, const RunReport& report, RunOptions& options) {
  if (!report.error || !can_ask_about_parameters(context, report)) {
    return false;
  }
  const Error& error = *report.error;
  Style style = screen_style(context.arguments, output_format(context.arguments, true));
  style.width = context.err.size().columns;
  const PromptKey key =
      is_already_decided(error, options) ? PromptKey::proceed : ask_for_key(context, error, style);
  if (key == PromptKey::leave ||
      (key == PromptKey::select &&
       !select_parameter_reruns(context, error.detail.at("selection"), options))) {
    context.err.write(rejection_card(error, style, context.state_option, true, false));
    return false;
  }
  add_answered_names(
      options.may_change,
      error.detail.at(error.code == Code::secret_changed ? "secrets" : "parameters"));
  for (const Answer& answer : answers_with_keys(error)) {
    if (answer.key == key) {
      add_answered_steps(answer, options);
    }
  }
  options.seen = error.detail.at("head").get<Sequence>();  // the run was not locked meanwhile
  return true;
}

}  // namespace runbook
