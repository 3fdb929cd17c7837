#include "engine/base/advice_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <utility>

#include "engine/base/command_text.h"
#include "engine/base/default_hints.h"
#include "engine/base/text/shown_text.h"

namespace runbook {
void Sentence::append(Part part) {
  const auto* text = std::get_if<std::string>(&part);
  const auto* foreign = std::get_if<ForeignText>(&part);
  if ((text != nullptr && text->empty()) || (foreign != nullptr && foreign->text.empty())) {
    return;
  }
  if (text != nullptr && !parts.empty() && std::holds_alternative<std::string>(parts.back())) {
    std::get<std::string>(parts.back()) += *text;
  } else {
    parts.push_back(std::move(part));
  }
}

Sentence& Sentence::operator+=(const Sentence& more) {
  for (const Part& part : more.parts) {
    append(part);
  }
  return *this;
}

CommandLine::Option option_with_value(std::string_view flag, const std::string& value) {
  return {.flag = fmt::format("{} {}", flag, shell_word(value))};
}

std::string_view option_name(const CommandLine::Option& option) {
  return std::string_view(option.flag).substr(0, option.flag.find(' '));
}

bool has_option(const CommandLine::Options& options, std::string_view name) {
  return std::ranges::count(options, name, option_name) > 0;
}

std::string options_text(const CommandLine::Options& options) {
  std::string text;
  for (const auto& [flag, step, suffix] : options) {
    text += (text.empty() ? "" : " ") + flag;
    text += step.empty() ? "" : " " + shell_word(step + suffix);
  }
  return text;
}

std::string line_text(const CommandLine& command) {
  if (command.command.empty()) {
    return command.preparation;
  }
  std::vector<std::string> words{command.run, command.step};
  std::erase(words, "");
  words.insert(words.end(), command.words.begin(), command.words.end());
  return (command.preparation.empty() ? "" : command.preparation + " && ") +
         command_text(command.command, words, options_text(command.options)) +
         (command.comment.empty() ? "" : "  # " + command.comment);
}

CommandLine shell_line(std::string text) {
  return {.preparation = std::move(text)};
}

std::string sentence_text(const Sentence& sentence) {
  std::string text;
  for (const Sentence::Part& part : sentence.parts) {
    if (const auto* command = std::get_if<CommandLine>(&part)) {
      text += line_text(*command);
    } else if (const auto* foreign = std::get_if<ForeignText>(&part)) {
      text += foreign->text;
    } else {
      text += std::get<std::string>(part);
    }
  }
  return text;
}

Sentence with_changed_texts(Sentence sentence,
                            const std::function<std::string(const std::string&)>& change) {
  const auto apply = [&change](auto&... texts) { ((texts = change(texts)), ...); };
  for (Sentence::Part& part : sentence.parts) {
    if (auto* command = std::get_if<CommandLine>(&part)) {
      apply(command->step, command->preparation, command->comment);
      std::ranges::for_each(command->words, apply);
      for (CommandLine::Option& option : command->options) {
        apply(option.flag, option.step, option.suffix);
      }
    } else if (auto* foreign = std::get_if<ForeignText>(&part)) {
      apply(foreign->text);
    } else {
      apply(std::get<std::string>(part));
    }
  }
  return sentence;
}

Sentence sentence_with(std::string_view format, const std::vector<Sentence>& arguments) {
  constexpr std::string_view kPlace = "{}";
  Sentence sentence;
  for (const Sentence& argument : arguments) {
    const std::size_t at = format.find(kPlace);
    RB_CHECK(at != std::string_view::npos);
    sentence.append(std::string(format.substr(0, at)));
    sentence += argument;
    format.remove_prefix(at + kPlace.size());
  }
  sentence.append(std::string(format));
  return sentence;
}

std::string hint_text(const Decision& advice) {
  std::vector<std::string> lines = advice.findings;
  if (!advice.text.empty()) {
    lines.insert(lines.begin(), sentence_text(advice.text));
  }
  for (const Answer& answer : advice.answers) {
    if (!answer.meaning.empty()) {
      lines.push_back(answer.meaning + (answer.command ? ":" : ""));
    }
    if (answer.command) {
      lines.push_back("  " + line_text(*answer.command));
    }
  }
  for (const std::string& note : advice.notes) {
    lines.push_back("note: " + note);
  }
  return fmt::format("{}", fmt::join(lines, "\n"));
}

void set_decision(Error& error, Decision advice) {
  error.hint = hint_text(advice);
  error.decision = std::make_shared<const Decision>(std::move(advice));
}

Error advised_error(Code code, std::string message, Decision advice, Json detail) {
  Error error(code, std::move(message), {}, std::move(detail));
  if (!hint_text(advice).empty()) {  // otherwise, the code's default hint applies
    set_decision(error, std::move(advice));
  }
  return error;
}

void refuse_with_advice(Code code, std::string message, Decision advice, Json detail) {
  throw advised_error(code, std::move(message), std::move(advice), std::move(detail))
      .with_effect(EffectDone::none);
}

Error answered_error(Code code, std::string message, std::vector<Answer> answers, Json detail) {
  return advised_error(code, std::move(message), {.answers = std::move(answers)},
                       std::move(detail));
}

void add_answer(Error& error, Answer answer) {
  const Decision* current = current_decision(error);
  Decision advice = current != nullptr ? *current : Decision{.text = hint_sentence(error)};
  advice.answers.push_back(std::move(answer));
  set_decision(error, std::move(advice));
}

bool has_default_hint(const Error& error) {
  return error.hint == code_info(error.code).hint;
}

Sentence hint_sentence(const Error& error) {
  if (has_default_hint(error)) {
    return read_marked_hint(code_info(error.code).marked_hint);
  }
  const Decision* advice = current_decision(error);
  return advice != nullptr && sentence_text(advice->text) == error.hint
             ? advice->text
             : Sentence(ForeignText{error.hint});
}

const Decision* current_decision(const Error& error) {
  return error.decision && hint_text(*error.decision) == error.hint ? error.decision.get()
                                                                    : nullptr;
}

}  // namespace runbook
