#include "engine/plan/readable_quotes.h"

#include <cstddef>
#include <optional>
#include <string_view>

#include "engine/base/text/ansi_c_quoting.h"

namespace runbook {
namespace {

/// Removes the single-quoted word at the start of `text`, and returns its value.
std::string take_single_quoted_word(std::string_view& text) {
  std::string value;
  for (;;) {
    const std::size_t end = text.find('\'', 1);
    if (text.starts_with('\'') && end != std::string_view::npos) {
      value += text.substr(1, end - 1);
      text.remove_prefix(end + 1);
    } else if (text.size() > 1 && text.front() == '\\') {
      value += text[1];
      text.remove_prefix(2);
    } else {
      return value;
    }
  }
}

std::string double_quoted_word(std::string_view value) {
  std::string word = "\"";
  for (const char c : value) {
    if (c == '"' || c == '$' || c == '`' || c == '\\') {
      word += '\\';
    }
    word += c;
  }
  return word + '"';
}

}  // namespace

std::string text_with_readable_quotes(const PlanItem& item) {
  const bool is_bare_script =
      item.primitive.ends_with(".sh") && item.text.find("bash -c '") == std::string::npos;
  if (is_bare_script || item.text.find("'\\''") == std::string::npos) {
    return item.text;
  }
  std::string out;
  for (std::string_view rest = item.text; !rest.empty();) {
    if (const std::optional<AnsiCWord> word = read_ansi_c_word(rest)) {
      out += rest.substr(0, word->length);
      rest.remove_prefix(word->length);
      continue;
    }
    if (rest.front() != '\'' || rest.find('\'', 1) == std::string_view::npos) {
      out += rest.front();
      rest.remove_prefix(1);
      continue;
    }
    const std::string_view start = rest;
    const std::string value = take_single_quoted_word(rest);
    if (value.find('\'') == std::string::npos) {
      out += start.substr(0, start.size() - rest.size());
    } else {
      out += double_quoted_word(value);
    }
  }
  return out;
}

}  // namespace runbook
