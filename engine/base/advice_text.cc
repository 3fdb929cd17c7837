#include "engine/base/advice_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <utility>

#include "engine/base/command_text.h"
#include "engine/base/default_hints.h"
#include "engine/base/text/shown_text.h"

namespace runbook {
namespace {

std::string answer_in_hint(const Advice::Answer& answer, std::size_t column) {
  std::string meaning = meaning_text(answer);
  if (answer.commands.empty()) {
    return meaning;
  }
  std::vector<std::string> lines;
  lines.reserve(answer.commands.size());
  for (const Advice::Line& line : answer.commands) {
    lines.push_back(line_text(line));
  }
  switch (answer.layout) {
    case Advice::Layout::below:
      return fmt::format("{}:\n  {}", meaning, fmt::join(lines, "\n  "));
    case Advice::Layout::listed:
      return fmt::format("{}\n  {}", meaning, fmt::join(lines, "\n  "));
    case Advice::Layout::commented:
      return fmt::format("{}  # {}", fmt::join(lines, "\n"), meaning);
    case Advice::Layout::appended:
    case Advice::Layout::beside:
      break;
  }
  if (!meaning.empty()) {
    meaning += ": ";
    meaning.resize(std::max(meaning.size(), column), ' ');
  }
  return fmt::format("{}{}", meaning, fmt::join(lines, "\n"));
}

}  // namespace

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
  std::vector<std::string> words{command.run, command.step};
  std::erase(words, "");
  words.insert(words.end(), command.words.begin(), command.words.end());
  return (command.preparation.empty() ? "" : command.preparation + " && ") +
         command_text(command.command, words, options_text(command.options)) +
         (command.comment.empty() ? "" : "  # " + command.comment);
}

std::string line_text(const Advice::Line& line) {
  const auto* command = std::get_if<CommandLine>(&line);
  return command != nullptr ? line_text(*command) : std::get<ShellLine>(line).text;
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

std::string meaning_text(const Advice::Answer& answer) {
  constexpr std::string_view kPlace = "{}";
  std::string text = answer.meaning;
  if (answer.mentioned) {
    text.replace(text.rfind(kPlace), kPlace.size(), line_text(*answer.mentioned));
  }
  return text;
}

std::string hint_text(const Advice& advice) {
  std::vector<std::string> lines = advice.findings;
  if (!advice.text.empty()) {
    lines.insert(lines.begin(), sentence_text(advice.text));
  }
  for (const Advice::Answer& answer : advice.answers) {
    if (answer.layout == Advice::Layout::appended && !lines.empty()) {
      lines.back() += "   " + answer_in_hint(answer, 0);
    } else {
      lines.push_back(answer_in_hint(answer, advice.column));
    }
  }
  for (const std::string& note : advice.notes) {
    lines.push_back("note: " + note);
  }
  return fmt::format("{}", fmt::join(lines, "\n"));
}

void set_advice(Error& error, Advice advice) {
  error.hint = hint_text(advice);
  error.advice = std::make_shared<const Advice>(std::move(advice));
}

Error advised_error(Code code, std::string message, Advice advice, Json detail) {
  Error error(code, std::move(message), {}, std::move(detail));
  if (!hint_text(advice).empty()) {  // otherwise, the code's default hint applies
    set_advice(error, std::move(advice));
  }
  return error;
}

void refuse_with_advice(Code code, std::string message, Advice advice, Json detail) {
  throw advised_error(code, std::move(message), std::move(advice), std::move(detail))
      .with_effect(EffectDone::none);
}

Error answered_error(Code code, std::string message, std::vector<Advice::Answer> answers,
                     Json detail) {
  return advised_error(code, std::move(message), {.answers = std::move(answers)},
                       std::move(detail));
}

void add_answer(Error& error, Advice::Answer answer) {
  const Advice* current = current_advice(error);
  Advice advice = current != nullptr ? *current : Advice{.text = hint_sentence(error)};
  advice.answers.push_back(std::move(answer));
  set_advice(error, std::move(advice));
}

bool has_default_hint(const Error& error) {
  return error.hint == code_info(error.code).hint;
}

Sentence hint_sentence(const Error& error) {
  if (has_default_hint(error)) {
    return read_marked_hint(code_info(error.code).marked_hint);
  }
  const Advice* advice = current_advice(error);
  return advice != nullptr && sentence_text(advice->text) == error.hint
             ? advice->text
             : Sentence(ForeignText{error.hint});
}

const Advice* current_advice(const Error& error) {
  return error.advice && hint_text(*error.advice) == error.hint ? error.advice.get() : nullptr;
}

}  // namespace runbook
