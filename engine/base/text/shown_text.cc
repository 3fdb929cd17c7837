#include "engine/base/text/shown_text.h"

#include <algorithm>
#include <optional>

#include "engine/base/session_masking.h"
#include "engine/base/text/ansi_c_quoting.h"
#include "engine/base/text/utf8.h"

namespace runbook {

namespace {

/// Length of the escape sequence that begins at text[0] == ESC: CSI to its final byte, OSC to BEL
/// or ESC \, otherwise two bytes.
std::size_t escape_length(std::string_view text) {
  if (text.size() < 2) {
    return text.size();
  }
  if (text[1] == '[') {
    std::size_t end = 2;
    while (end < text.size() && (text[end] < '@' || text[end] > '~')) {
      ++end;
    }
    return std::min(end + 1, text.size());
  }
  if (text[1] == ']') {
    const std::size_t end = text.find_first_of("\a\x1b", 2);
    if (end == std::string_view::npos) {
      return text.size();
    }
    return std::min(text[end] == '\a' ? end + 1 : end + 2, text.size());
  }
  std::size_t end = 1;  // intermediate bytes, as in the ESC ( B of `tput sgr0`
  while (end + 1 < text.size() && text[end] >= ' ' && text[end] <= '/') {
    ++end;
  }
  return end + 1;
}

/// Returns whether the last character is one of U+0080…U+009F: among them are the 8-bit forms of
/// what begins with an escape.
bool ends_with_c1_control(std::string_view text) {
  const std::string_view last = text.substr(text.size() - std::min<std::size_t>(text.size(), 2));
  return last.starts_with('\xc2') && last.back() < '\xa0';
}

bool is_plain_word(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
         std::string_view("_@%+=:,./-").find(c) != std::string_view::npos;
}

/// The text of a tagged value: the digits of a bigint, the name of a secret.
std::optional<std::string> tag_text(const Json& value) {
  if (!value.is_object() || value.size() != 1 || !value.begin().value().is_string()) {
    return std::nullopt;
  }
  const std::string text = value.begin().value().get<std::string>();
  if (value.begin().key() == "$bigint") {
    return text;
  }
  return value.begin().key() == "$secret" ? std::optional("[secret " + text + "]") : std::nullopt;
}

Json without_tags(const Json& value) {
  if (const std::optional<std::string> text = tag_text(value)) {
    return *text;
  }
  const Json::json_pointer items("/$list/values");  // engine/lua/named_list.h
  Json plain = value.contains("$list") && value.contains(items) ? value.at(items) : value;
  for (Json& part : plain) {
    part = part.is_structured() ? without_tags(part) : part;
  }
  return plain;
}

}  // namespace

std::string plain_text(std::string_view text) {
  std::string plain;
  plain.reserve(text.size());
  while (!text.empty()) {
    const char c = text.front();
    if (c >= ' ' && c <= '~') {
      const auto printable = static_cast<std::size_t>(
          std::ranges::find_if(text, [](char next) { return next < ' ' || next > '~'; }) -
          text.begin());
      plain.append(text.substr(0, printable));
      text.remove_prefix(printable);
      continue;
    }
    if (c == '\x1b') {
      text.remove_prefix(escape_length(text));
      continue;
    }
    const auto code = static_cast<unsigned char>(c);
    if (c == '\n' || c == '\t' || (code >= 0x20 && code != 0x7f)) {
      plain.push_back(c);
    }
    if (ends_with_c1_control(plain)) {  // also one whose bytes stood apart
      plain.resize(plain.size() - 2);
    }
    text.remove_prefix(1);
  }
  return plain;
}

std::string one_line(std::string_view text, std::size_t limit) {
  // Twice: a secret may contain control characters, and a tool may print colour codes inside one.
  std::string line = mask_session_secrets(plain_text(mask_session_secrets(text)));
  while (!line.empty() && line.back() == '\n') {
    line.pop_back();
  }
  std::replace(line.begin(), line.end(), '\n', ' ');
  if (line.size() > limit) {
    std::size_t cut = limit;
    while (cut > 0 && (static_cast<unsigned char>(line[cut]) & 0xC0U) == 0x80U) {
      --cut;
    }
    line.resize(cut);
    line += "...";
  }
  return line;
}

std::string value_text(const Json& value) {
  const Json shown = without_tags(value);
  if (shown.is_string()) {
    return plain_text(shown.get_ref<const std::string&>());
  }
  const auto json = [&shown](bool in_ascii) {
    return shown.dump(-1, ' ', in_ascii, Json::error_handler_t::replace);
  };
  const std::string text = json(false);  // has DEL and U+0080…U+009F as they are
  return plain_text(text) == text ? text : json(true);
}

std::string shell_word(std::string_view text) {
  if (!text.empty() && std::all_of(text.begin(), text.end(), is_plain_word)) {
    return std::string(text);
  }
  if (has_control_character(text)) {
    // Both forms are among secret_forms(). Only the second escapes U+0080…U+009F.
    const std::string escaped = ansi_c_quoted(text, false);
    return "$'" + (has_control_character(escaped) ? ansi_c_quoted(text, true) : escaped) + "'";
  }
  std::string quoted = "'";
  for (const char c : text) {
    if (c == '\'') {
      quoted += "'\\''";
    } else {
      quoted.push_back(c);
    }
  }
  return quoted + "'";
}

}  // namespace runbook
