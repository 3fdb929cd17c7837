#include "engine/base/default_hints.h"

#include <algorithm>
#include <cstddef>
#include <string>

namespace runbook {
namespace {

std::string take_marked_word(std::string_view& text) {
  std::string word(text.substr(0, text.find(' ')));
  text.remove_prefix(std::min(word.size() + 1, text.size()));
  return word;
}

/// `text` follows the name of the program, and has its options last.
CommandLine read_marked_command(std::string_view text) {
  CommandLine command{.command = take_marked_word(text)};
  if (command.command == "store") {  // --state follows its action
    command.command += " " + take_marked_word(text);
  }
  while (!text.empty()) {
    const std::string word = take_marked_word(text);
    if (word.starts_with('-')) {
      command.options.push_back({word});
    } else if (word == "STEP") {
      (command.options.empty() ? command.step : command.options.back().step) = word;
    } else if (!command.options.empty()) {
      command.options.back().flag += " " + word;
    } else if (word == "RUN") {
      command.run = word;
    } else {
      command.words.push_back(word);
    }
  }
  return command;
}

}  // namespace

Sentence read_marked_hint(std::string_view hint) {
  constexpr std::string_view kStart = "{runbook ";
  Sentence sentence;
  for (std::size_t at = 0; (at = hint.find(kStart)) != std::string_view::npos;) {
    sentence.append(std::string(hint.substr(0, at)));
    hint.remove_prefix(at + kStart.size());
    const std::string_view command = hint.substr(0, hint.find('}'));
    sentence.append(read_marked_command(command));
    hint.remove_prefix(std::min(command.size() + 1, hint.size()));
  }
  sentence.append(std::string(hint));
  return sentence;
}

}  // namespace runbook
