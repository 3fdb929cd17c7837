#include "engine/advice/command_scanner.h"

#include <algorithm>
#include <cctype>
#include <cstddef>
#include <utility>

#include "engine/base/advice_text.h"
#include "engine/base/text/ansi_c_quoting.h"
#include "engine/base/text/shown_text.h"

namespace runbook {
namespace {

// Lists of words, each between spaces.
constexpr std::string_view kWithLatestRun = " resume status logs show ";
constexpr std::string_view kWithOnlyRun = " resume status cancel undo rewind stop ";
constexpr std::string_view kWithRunAndStep = " mark skip approve deny answer logs show ";
constexpr std::string_view kStepOptions =
    " --to --from --until --rerun --new --same --removed --reuse --repeat --except --approve "
    "--answer ";
constexpr std::string_view kWithWords = " run list state store schedule services ";
/// Between other ordinary words, the remaining commands are prose: "the team runbook status page".
constexpr std::string_view kLinkingWords = " to and or then when if again run with ";

bool is_among(std::string_view word, std::string_view list) {
  return !word.empty() && list.find(" " + std::string(word) + " ") != std::string_view::npos;
}

bool is_ordinary_word(std::string_view word) {
  return !word.empty() && std::ranges::all_of(word, [](char c) { return c >= 'a' && c <= 'z'; });
}

bool is_prose_word(std::string_view word) {
  return is_ordinary_word(word) && !is_among(word, kLinkingWords);
}

struct ShellWord {
  std::string value;
  std::string_view typed;
  /// A placeholder such as $STEP or <step> is not a literal, and stays as it is.
  [[nodiscard]] bool is_literal() const {
    return !value.empty() && (typed != value || shell_word(value) == typed);
  }
};

/// Returns the word after the space at the start of the text, without punctuation at its end.
ShellWord next_word(std::string_view text) {
  ShellWord word;
  if (!text.starts_with(' ')) {
    return word;
  }
  text.remove_prefix(1);
  if (std::optional<AnsiCWord> quoted = read_ansi_c_word(text)) {
    return {.value = std::move(quoted->value), .typed = text.substr(0, quoted->length)};
  }
  std::size_t length = 0;
  while (text.starts_with('\'')) {
    const std::size_t close = text.find('\'', length + 1);
    if (text.substr(length).starts_with("\\'")) {
      word.value += '\'';
      length += 2;
    } else if (text.substr(length).starts_with('\'') && close != std::string_view::npos) {
      word.value += text.substr(length + 1, close - length - 1);
      length = close + 1;
    } else {
      break;
    }
  }
  if (const std::size_t end = text.find_first_of("\"$`\\\n", 1);
      text.starts_with('"') && end != std::string_view::npos && text[end] == '"') {
    word.value = text.substr(1, end - 1);
    length = end + 1;
  } else if (length == 0) {
    const std::string_view plain = text.substr(0, text.find_first_of(" \n\t;\"'`()]"));
    length = plain.find_last_not_of(".,:!?") + 1;
    word.value = plain.substr(0, length);
  }
  word.typed = text.substr(0, length);
  return word;
}

void skip_word(std::string_view& text, const ShellWord& word) {
  text.remove_prefix(word.typed.size() + 1);
}

CommandLine::Options read_options(std::string_view& text) {
  CommandLine::Options options;
  for (ShellWord flag; (flag = next_word(text)).typed.starts_with('-') && flag.typed != "--";) {
    skip_word(text, flag);
    CommandLine::Option& option =
        options.emplace_back(CommandLine::Option{.flag = std::string(flag.typed)});
    const ShellWord word = next_word(text);
    if (is_among(flag.value, kStepOptions) && word.is_literal()) {
      const std::size_t end = flag.value == "--answer"
                                  ? word.value.rfind('.', word.value.rfind('='))
                                  : std::string::npos;
      option.step = word.value.substr(0, end);
      option.suffix = word.value.substr(option.step.size());
    } else if (!word.typed.empty() && !word.typed.starts_with('-')) {
      option.flag += " " + std::string(word.typed);
    } else {
      continue;
    }
    skip_word(text, word);
  }
  return options;
}

/// Reads the command that follows "runbook", as far as its arguments are known.
std::optional<CommandLine> read_command(std::string_view& text, std::string_view before) {
  const ShellWord name = next_word(text);
  if (!is_ordinary_word(name.typed)) {
    return std::nullopt;
  }
  ShellWord word = next_word(text.substr(name.typed.size() + 1));
  before.remove_suffix(before.ends_with(' ') ? 1 : 0);
  if (is_prose_word(before.substr(before.find_last_of(" \n") + 1)) && is_prose_word(word.typed) &&
      !is_among(name.value, kWithWords)) {
    return std::nullopt;
  }
  skip_word(text, name);
  CommandLine found{.command = name.value};
  const auto take = [&](std::string& field) {
    if (word.is_literal() && !word.value.starts_with('-')) {
      field = word.value;
      skip_word(text, word);
      word = next_word(text);
    }
  };
  const bool has_step = is_among(name.value, kWithRunAndStep);
  if (name.value == "store" && !word.typed.empty() && !word.value.starts_with('-')) {
    found.command += " " + std::string(word.typed);  // --state follows its action
    skip_word(text, word);
  } else if (has_step || is_among(name.value, kWithOnlyRun)) {
    if (!is_ordinary_word(word.typed)) {
      take(found.run);
    }
    if (has_step && !found.run.empty()) {
      take(found.step);
    }
  }
  found.options = read_options(text);
  return found;
}

}  // namespace

bool selects_latest_run(std::string_view command) {
  return is_among(command, kWithLatestRun);
}

std::optional<CommandLine> take_command(std::string_view& text, std::string& prose) {
  constexpr std::string_view kProgram = "runbook";
  for (std::size_t at = 0; (at = text.find(kProgram)) != std::string_view::npos;) {
    const bool is_word = at == 0 || std::isalnum(static_cast<unsigned char>(text[at - 1])) == 0;
    prose += text.substr(0, at);
    text.remove_prefix(at + kProgram.size());
    if (std::optional<CommandLine> found = is_word ? read_command(text, prose) : std::nullopt) {
      return found;
    }
    prose += kProgram;
  }
  prose += text;
  return std::nullopt;
}

bool lacks_run(const CommandLine& found, std::string_view rest, const std::string& run) {
  if (!found.run.empty() || !selects_latest_run(found.command)) {
    return false;
  }
  if (found.options.empty()) {
    const std::string_view next = next_word(rest).typed;
    return (next.empty() && !rest.starts_with(" \"")) || is_among(next, kLinkingWords);
  }
  const std::string line = line_text(found) + std::string(rest.substr(0, rest.find("runbook")));
  return found.command == "resume" && (run.empty() || line.find(run) == std::string::npos);
}

std::vector<CommandLine> commands_in(std::string_view text) {
  std::vector<CommandLine> commands;
  std::string prose;
  while (std::optional<CommandLine> found = take_command(text, prose)) {
    commands.push_back(std::move(*found));
  }
  return commands;
}

CommandLine::Option typed_option(std::string_view flag, const std::string& value) {
  if (is_among(flag, kStepOptions) && !value.empty()) {
    return {.flag = std::string(flag), .step = value};
  }
  return option_with_value(flag, value);
}

std::optional<std::string> option_value(const CommandLine::Option& option) {
  const std::size_t space = option.flag.find(' ');
  if (space == std::string::npos) {
    return option.step + option.suffix;
  }
  const std::string_view typed = std::string_view(option.flag).substr(space + 1);
  const std::string value = shell_word(typed) == typed
                                ? std::string(typed)
                                : next_word(std::string_view(option.flag).substr(space)).value;
  return shell_word(value) == typed ? std::optional(value) : std::nullopt;
}

CommandLine::Options parse_options(const std::string& flags) {
  const std::string text = " " + flags;
  std::string_view rest = text;
  CommandLine::Options options = read_options(rest);
  if (!options.empty() && !rest.empty()) {  // a value ends with punctuation
    options.back() = {.flag = options_text({options.back()}) + std::string(rest)};
  }
  return options;
}

}  // namespace runbook
