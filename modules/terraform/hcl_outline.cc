#include "modules/terraform/hcl_outline.h"

#include <algorithm>
#include <cctype>
#include <utility>

#include "engine/base/utf8.h"

namespace runbook::terraform {

namespace {

bool is_name_character(char c) {
  const auto byte = static_cast<unsigned char>(c);
  return std::isalnum(byte) != 0 || c == '_' || c == '-' || byte >= 0x80;
}

std::size_t line_length(std::string_view text) {
  return std::min(text.find('\n'), text.size());
}

/// `text` starts with "<<". The length excludes the newline after the closing marker.
std::size_t heredoc_length(std::string_view text) {
  std::size_t end = line_length(text);
  const std::size_t begin = text.starts_with("<<-") ? 3 : 2;
  const std::string_view marker = trimmed(text.substr(begin, end - begin));
  while (end < text.size()) {
    const std::string_view line = text.substr(end + 1, line_length(text.substr(end + 1)));
    end += 1 + line.size();
    if (trimmed(line) == marker) {
      break;
    }
  }
  return end;
}

/// Returns how far to advance inside a quoted string. `open` is the stack of open delimiters.
std::size_t advance_in_string(std::string_view text, std::string& open) {
  if (text.starts_with("$${") || text.starts_with("%%{")) {
    return 3;
  }
  if (text.starts_with("${") || text.starts_with("%{")) {
    open.push_back('{');
    return 2;
  }
  if (text.front() == '"') {
    open.pop_back();
  }
  return text.front() == '\\' ? 2 : 1;
}

/// Returns how far to advance outside quoted strings.
std::size_t advance_in_code(std::string_view text, std::string& open) {
  if (text.starts_with('#') || text.starts_with("//")) {
    return line_length(text);
  }
  if (text.starts_with("/*")) {
    return std::min(text.find("*/", 2), text.size()) + 2;
  }
  if (text.starts_with("<<")) {
    return heredoc_length(text);
  }
  const char c = text.front();
  if (c == '"' || c == '{' || c == '[' || c == '(') {
    open.push_back(c);
  } else if ((c == '}' || c == ']' || c == ')') && !open.empty()) {
    open.pop_back();
  }
  return 1;
}

/// Removes and returns the first token: a name, comment, string, heredoc, bracketed group or single
/// character. REQUIRES: `text` is not empty.
std::string_view take_token(std::string_view& text) {
  auto length =
      static_cast<std::size_t>(std::ranges::find_if_not(text, is_name_character) - text.begin());
  std::string open;
  while (length < text.size() && (length == 0 || !open.empty())) {
    const std::string_view rest = text.substr(length);
    length += open.ends_with('"') ? advance_in_string(rest, open) : advance_in_code(rest, open);
  }
  const std::string_view token = text.substr(0, length);
  text.remove_prefix(token.size());
  return token;
}

std::string take_expression(std::string_view& text) {
  std::string expression;
  while (!text.empty() && text.front() != '\n') {
    expression += take_token(text);
  }
  return std::string(trimmed(expression));
}

std::string without_delimiters(std::string_view token) {
  return std::string(token.substr(1, token.size() - 2));
}

}  // namespace

std::vector<HclItem> hcl_items(std::string_view body) {
  if (constexpr std::string_view kByteOrderMark = "\xEF\xBB\xBF";
      body.starts_with(kByteOrderMark)) {
    body.remove_prefix(kByteOrderMark.size());
  }
  std::vector<HclItem> items;
  HclItem item;
  while (!body.empty()) {
    const std::string_view token = take_token(body);
    if (token == "=" || token.front() == '{') {
      item.is_block = token != "=";
      item.text = item.is_block ? without_delimiters(token) : take_expression(body);
      items.push_back(std::exchange(item, {}));
    } else if (token.front() == '"' && item.label.empty()) {
      item.label = without_delimiters(token);
    } else if (is_name_character(token.front()) && item.label.empty()) {
      (item.name.empty() ? item.name : item.label) = token;
    }
  }
  return items;
}

}  // namespace runbook::terraform
