#include "modules/nomad/hcl_items.h"

#include <algorithm>
#include <string>

#include "engine/base/utf8.h"

namespace runbook::nomad {

namespace {

/// Returns the length of the comment that `text` starts with, without a final newline; 0 if none.
std::size_t comment_length(std::string_view text) {
  if (text.starts_with('#') || text.starts_with("//")) {
    return std::min(text.size(), text.find('\n'));
  }
  if (text.starts_with("/*")) {
    const std::size_t end = text.find("*/", 2);
    return end == std::string_view::npos ? text.size() : end + 2;
  }
  return 0;
}

/// The same for a heredoc.
std::size_t heredoc_length(std::string_view text) {
  if (!text.starts_with("<<")) {
    return 0;
  }
  const std::size_t begin = text.starts_with("<<-") ? 3 : 2;
  std::size_t end = text.find('\n');
  const std::string_view marker = trimmed(text.substr(begin, end - begin));
  while (end != std::string_view::npos) {
    const std::size_t line = end + 1;
    end = text.find('\n', line);
    if (trimmed(text.substr(line, end - line)) == marker) {
      break;
    }
  }
  return std::min(text.size(), end);
}

/// Consumes a token inside a quoted string and returns its length. `open` is the stack of unclosed
/// quotes and brackets.
std::size_t scan_string(std::string_view text, std::string& open) {
  if (text.starts_with("$${") || text.starts_with("%%{")) {
    return 3;
  }
  if (text.starts_with("${") || text.starts_with("%{")) {
    open += '{';
    return 2;
  }
  if (text.front() == '"') {
    open.pop_back();
  }
  return text.front() == '\\' ? 2 : 1;
}

/// The same outside of strings.
std::size_t scan_expression(std::string_view text, std::string& open) {
  if (const std::size_t skipped = std::max(comment_length(text), heredoc_length(text))) {
    return skipped;
  }
  if (std::string_view("\"{[(").find(text.front()) != std::string_view::npos) {
    open += text.front();
  } else if (std::string_view("}])").find(text.front()) != std::string_view::npos &&
             !open.empty()) {
    open.pop_back();
  }
  return 1;
}

/// Reads the item that `source` starts with. It ends at the first newline outside of all brackets.
HclItem first_item(std::string_view source) {
  std::string open;
  std::size_t at = 0;
  std::size_t body_begin = 0;
  std::size_t body_end = 0;
  while (at < source.size() && (source[at] != '\n' || !open.empty())) {
    if (source[at] == '{' && open.empty()) {
      body_begin = body_end = at + 1;
    } else if (source[at] == '}' && open == "{") {
      body_end = at;
    }
    const std::string_view rest = source.substr(at);
    at += open.ends_with('"') ? scan_string(rest, open) : scan_expression(rest, open);
  }
  HclItem item;
  item.text = source.substr(0, at);
  item.name = item.text.substr(0, item.text.find_first_of(" \t\"={"));
  std::string_view rest = trimmed(item.text.substr(item.name.size()));
  item.is_attribute = rest.starts_with('=');
  if (!item.is_attribute) {
    rest.remove_prefix(rest.starts_with('"') ? 1 : 0);
    item.label = rest.substr(0, rest.find_first_of(" \t\"{"));
    item.body = source.substr(body_begin, body_end - body_begin);
  }
  return item;
}

}  // namespace

std::vector<HclItem> hcl_items(std::string_view source) {
  std::vector<HclItem> items;
  for (source = trimmed(source); !source.empty(); source = trimmed(source)) {
    std::size_t length = comment_length(source);
    if (length == 0) {
      items.push_back(first_item(source));
      length = items.back().text.size();
    }
    source.remove_prefix(length);
  }
  return items;
}

}  // namespace runbook::nomad
