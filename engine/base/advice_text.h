#pragma once
// Renders commands and advice as text, and attaches advice to an error.

#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "engine/base/decision.h"
#include "engine/base/error.h"

namespace runbook {

/// Returns an option whose value is not a step.
CommandLine::Option option_with_value(std::string_view flag, const std::string& value);
/// Returns the option's flag without its value.
std::string_view option_name(const CommandLine::Option& option);
bool has_option(const CommandLine::Options& options, std::string_view name);

std::string options_text(const CommandLine::Options& options);
/// Returns the line for a shell, with its preparation and its comment.
std::string line_text(const CommandLine& command);
/// Returns a line that is printed as it is, such as a Git command.
CommandLine shell_line(std::string text);
std::string sentence_text(const Sentence& sentence);
/// Applies `change` to each text, including the arguments of commands.
Sentence with_changed_texts(Sentence sentence,
                            const std::function<std::string(const std::string&)>& change);
/// Returns the findings, the answers and the notes, as Error::hint has them. Each command has a
/// line of its own.
std::string hint_text(const Decision& advice);

/// REQUIRES: `format` has one "{}" for each argument.
Sentence sentence_with(std::string_view format, const std::vector<Sentence>& arguments);
/// Like fmt::format(), but each argument is a Sentence, or one of its parts. Commands stay data.
template <typename... Arguments>
Sentence format_sentence(std::string_view format, Arguments... arguments) {
  return sentence_with(format, {Sentence(std::move(arguments))...});
}
/// The same for a hint. The report of a stop (exit code 10 to 12) needs answers instead.
template <typename... Arguments>
Decision format_advice(std::string_view format, Arguments... arguments) {
  return {.text = format_sentence(format, std::move(arguments)...)};
}

/// Sets the error's advice, and renders its hint from that.
void set_decision(Error& error, Decision advice);
Error advised_error(Code code, std::string message, Decision advice, Json detail = nullptr);
/// Like refuse(), with advice.
[[noreturn]] void refuse_with_advice(Code code, std::string message, Decision advice,
                                     Json detail = nullptr);
/// Like advised_error(), for advice that has only answers.
Error answered_error(Code code, std::string message, std::vector<Answer> answers,
                     Json detail = nullptr);
/// Appends an answer to the error's hint.
void add_answer(Error& error, Answer answer);
/// Returns whether the hint is that of the error's code.
bool has_default_hint(const Error& error);
/// Returns the hint, with its commands as data if it is the default or from format_advice().
Sentence hint_sentence(const Error& error);
/// Returns null if the error has no advice, or if its hint has been changed since.
const Decision* current_decision(const Error& error);

}  // namespace runbook
