#include "engine/base/text/ansi_c_quoting.h"

#include <fmt/format.h>

#include <charconv>

namespace runbook {
namespace {

constexpr std::string_view kControlLetters = "abtnvfr";  // from \a to \r

/// Removes the escape that follows a backslash from the text, and returns its meaning.
std::optional<char> take_ansi_c_escape(std::string_view& text) {
  const std::string_view digits = text.substr(0, 3);
  const char* const end = digits.data() + digits.size();
  unsigned char byte = 0;
  if (const auto read = std::from_chars(digits.data(), end, byte, 8);
      digits.size() == 3 && read.ptr == end && read.ec == std::errc()) {
    text.remove_prefix(3);
    return static_cast<char>(byte);
  }
  if (text.empty()) {
    return std::nullopt;
  }
  const char letter = text.front();
  text.remove_prefix(1);
  if (const std::size_t index = kControlLetters.find(letter); index != std::string_view::npos) {
    return static_cast<char>('\a' + index);
  }
  if (letter == 'E') {
    return '\x1b';
  }
  return letter == '\'' || letter == '\\' ? std::optional(letter) : std::nullopt;
}

}  // namespace

char control_letter(char32_t character) {
  return character >= U'\a' && character <= U'\r' ? kControlLetters[character - U'\a'] : '\0';
}

std::string ansi_c_quoted(std::string_view value, bool is_c_locale) {
  std::string text;
  for (const char c : value) {
    const auto byte = static_cast<unsigned char>(c);
    if (c == '\'' || c == '\\') {
      text += {'\\', c};
    } else if (c == '\x1b' || control_letter(byte) != '\0') {
      text += {'\\', c == '\x1b' ? 'E' : control_letter(byte)};
    } else if (byte < ' ' || byte == 0x7F || (byte > 0x7F && is_c_locale)) {
      text += fmt::format("\\{:03o}", byte);
    } else {
      text += c;
    }
  }
  return text;
}

std::optional<AnsiCWord> read_ansi_c_word(std::string_view text) {
  if (!text.starts_with("$'")) {
    return std::nullopt;
  }
  AnsiCWord word;
  for (std::string_view rest = text.substr(2); !rest.empty();) {
    const char c = rest.front();
    rest.remove_prefix(1);
    if (c == '\'') {
      word.length = text.size() - rest.size();
      return word;
    }
    const std::optional<char> meaning = c == '\\' ? take_ansi_c_escape(rest) : c;
    if (!meaning) {
      break;
    }
    word.value += *meaning;
  }
  return std::nullopt;
}

}  // namespace runbook
