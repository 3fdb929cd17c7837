#include "modules/hcl.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>

#include "engine/base/formats/hcl_text.h"
#include "engine/base/text/byte_order_mark.h"
#include "engine/base/text/utf8.h"

namespace runbook {

namespace {

bool is_hcl_name_character(char c) {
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
  auto length = static_cast<std::size_t>(std::ranges::find_if_not(text, is_hcl_name_character) -
                                         text.begin());
  std::string open;
  while (length < text.size() && (length == 0 || !open.empty())) {
    const std::string_view rest = text.substr(length);
    length += open.ends_with('"') ? advance_in_string(rest, open) : advance_in_code(rest, open);
  }
  const std::string_view token = text.substr(0, length);
  text.remove_prefix(token.size());
  return token;
}

std::string_view take_expression(std::string_view& text) {
  const std::string_view start = text;
  while (!text.empty() && text.front() != '\n') {
    take_token(text);
  }
  return trimmed(start.substr(0, start.size() - text.size()));
}

std::string_view without_delimiters(std::string_view token) {
  return token.substr(1, token.size() - 2);
}

/// Removes and returns the item that `text` starts with. REQUIRES: `text` is not empty.
HclItem take_item(std::string_view& text) {
  const std::string_view start = text;
  HclItem item;
  item.name = take_token(text);
  while (!text.empty() && text.front() != '\n') {
    const std::string_view token = take_token(text);
    if (token == "=") {
      item.is_attribute = item.label.empty();
      item.body = take_expression(text);
    } else if (token.front() == '{') {
      item.body = without_delimiters(token);
    } else if (item.label.empty() && token.front() == '"') {
      item.label = without_delimiters(token);
    } else if (item.label.empty() && is_hcl_name_character(token.front())) {
      item.label = token;
    }
  }
  item.text = start.substr(0, start.size() - text.size());
  return item;
}

/// Returns the source without its comments and the literal text of its strings and heredocs.
std::string hcl_code(std::string_view text) {
  std::string code;
  std::string open;                       // '<' stands for a heredoc
  std::vector<std::size_t> heredoc_ends;  // as lengths of the remaining text
  while (!text.empty()) {
    std::size_t length = 1;
    char kept = ' ';
    if (open.ends_with('<') && text.size() <= heredoc_ends.back()) {
      open.pop_back();
      heredoc_ends.pop_back();
    } else if (open.ends_with('<')) {
      length = text.front() == '"' || text.front() == '\\' ? 1 : advance_in_string(text, open);
    } else if (open.ends_with('"')) {
      length = advance_in_string(text, open);
    } else if (text.starts_with("<<")) {
      open.push_back('<');
      heredoc_ends.push_back(text.size() - heredoc_length(text));
    } else {
      length = advance_in_code(text, open);
      kept = length == 1 ? text.front() : ' ';
    }
    code.push_back(kept);
    text.remove_prefix(std::min(length, text.size()));
  }
  return code;
}

}  // namespace

bool hcl_calls_any(std::string_view source, std::initializer_list<std::string_view> functions) {
  const std::string code = hcl_code(source);
  for (std::string_view rest = code; !rest.empty();) {
    if (!is_hcl_name_character(rest.front())) {
      rest.remove_prefix(1);
    } else if (std::ranges::count(functions, take_token(rest)) > 0 &&
               trimmed(rest).starts_with('(')) {
      return true;
    }
  }
  return false;
}

std::vector<HclItem> hcl_items(std::string_view source) {
  source = without_byte_order_mark(source);
  std::vector<HclItem> items;
  for (source = trimmed(source); !source.empty(); source = trimmed(source)) {
    if (source.starts_with('#') || source.starts_with("//") || source.starts_with("/*")) {
      take_token(source);
    } else {
      items.push_back(take_item(source));
    }
  }
  return items;
}

std::string as_hcl(const Json& variables) {
  dump_json(variables);  // refuses what is not UTF-8, and names it
  std::string text;
  for (const auto& [name, value] : variables.items()) {
    text += fmt::format("{} = {}\n", name, hcl_from_json(value.dump()));
  }
  return text;
}

}  // namespace runbook
