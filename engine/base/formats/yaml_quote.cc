#include "engine/base/formats/yaml_quote.h"

#include <algorithm>

namespace runbook {

namespace {

constexpr std::string_view kBlanks = " \t\r\n";

/// Where the value itself begins: behind its tag, its anchor and comments.
std::size_t skip_properties(std::string_view text, std::size_t at) {
  while (at < text.size()) {
    const char c = text[at];
    if (c == '!' || c == '&' || c == '#') {
      at = text.find_first_of(c == '#' ? "\n" : kBlanks, at);
    } else if (kBlanks.find(c) != std::string_view::npos) {
      ++at;
    } else {
      return at;
    }
  }
  return text.size();
}

}  // namespace

std::size_t end_of_quote(std::string_view text, std::size_t at) {
  const char quote = text[at];
  for (++at; at < text.size(); ++at) {
    const bool is_doubled = quote == '\'' && text.substr(at).starts_with("''");
    if (is_doubled || (quote == '"' && text[at] == '\\')) {
      ++at;
    } else if (text[at] == quote) {
      return at + 1;
    }
  }
  return std::string_view::npos;
}

std::string_view quote_problem(std::string_view text, std::size_t begin) {
  begin = skip_properties(text, begin);
  if (begin == text.size() || (text[begin] != '"' && text[begin] != '\'')) {
    return {};
  }
  const std::size_t end = end_of_quote(text, begin);
  if (end == std::string_view::npos) {
    return "a quote is not closed";
  }
  const std::size_t next = std::min(text.find_first_not_of(" \t\r", end), text.size());
  const bool may_follow =
      next == text.size() || std::string_view("\n,]}:#").find(text[next]) != std::string_view::npos;
  const bool has_lines = text.substr(begin, end - begin).find('\n') != std::string_view::npos;
  return may_follow || !has_lines ? "" : "a quote is not closed, or text follows the closing quote";
}

}  // namespace runbook
