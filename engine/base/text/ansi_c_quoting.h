#pragma once
// Bash's $'…' quoting, which can write control characters on one printable line.

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

namespace runbook {

/// Returns the letter by which C escapes a control character, or NUL if it has none.
char control_letter(char32_t character);

/// Returns the inside of $'…', as Bash prints it. In the C locale, it also escapes all non-ASCII
/// bytes.
std::string ansi_c_quoted(std::string_view value, bool is_c_locale);

struct AnsiCWord {
  std::string value;
  std::size_t length = 0;  ///< of the word, with its quotes
};

/// Reads the $'…' at the start of the text. Returns nothing if there is none, or if it has an
/// escape that ansi_c_quoted() does not write.
std::optional<AnsiCWord> read_ansi_c_word(std::string_view text);

}  // namespace runbook
