#include "engine/module/env_file.h"

#include <fmt/format.h>

#include <algorithm>

#include "engine/base/error.h"
#include "engine/base/text/utf8.h"

namespace runbook {
namespace {

constexpr std::string_view kBlanks = " \t";
constexpr std::size_t kNone = std::string_view::npos;

std::string_view line_at(std::string_view text, std::size_t at) {
  return text.substr(at, std::min(text.find('\n', at), text.size()) - at);
}

/// Whether a value may end before `rest` of its line.
bool ends_value(std::string_view rest) {
  const std::size_t next = rest.find_first_not_of(kBlanks);
  return next == kNone || (next > 0 && rest[next] == '#');
}

/// The quote that closes what begins `text` with one; npos if none does. On the first line any
/// quote may, before which a value can end: "a "b" c" and 'C:\' are values. Further lines belong to
/// it only if they have the quote that closes it.
std::size_t closing_quote(std::string_view text) {
  const char quote = text.front();
  const std::string_view line = line_at(text, 0);
  std::size_t escaped = kNone;
  for (std::size_t at = line.find(quote, 1); at != kNone; at = line.find(quote, at + 1)) {
    if (ends_value(line.substr(at + 1))) {
      if (line[at - 1] != '\\') {
        return at;
      }
      escaped = std::min(escaped, at);
    }
  }
  if (line.find(quote, 1) != kNone) {
    return escaped;
  }
  std::size_t at = text.find(quote, line.size());
  while (at != kNone && text[at - 1] == '\\') {
    at = text.find(quote, at + 1);
  }
  return at != kNone && ends_value(line_at(text, at + 1)) ? at : kNone;
}

std::string_view without_comment(std::string_view line) {
  for (std::size_t at = line.find('#'); at != kNone; at = line.find('#', at + 1)) {
    if (at > 0 && kBlanks.find(line[at - 1]) != kNone) {
      return line.substr(0, at);
    }
  }
  return line;
}

/// Without blanks around it, also those that text copied from a page has.
std::string_view without_blanks(std::string_view text) {
  constexpr std::string_view kNoBreakBlank = "\xC2\xA0";
  for (text = trimmed(text); text.starts_with(kNoBreakBlank); text = trimmed(text)) {
    text.remove_prefix(kNoBreakBlank.size());
  }
  for (; text.ends_with(kNoBreakBlank); text = trimmed(text)) {
    text.remove_suffix(kNoBreakBlank.size());
  }
  return text;
}

bool is_quote(char c) {
  return c == '"' || c == '\'';
}

/// All that stands behind the = in `text`; sets `end` behind the value's last line.
EnvValue read_value(std::string_view text, std::size_t& end) {
  const std::string_view line = line_at(text, 0);
  end = line.size();
  const std::string_view plain = without_blanks(line);
  const bool has_quote = !plain.empty() && is_quote(plain.front());
  if (has_quote) {
    const auto begin = static_cast<std::size_t>(plain.data() - line.data());
    const std::string_view quoted = text.substr(begin);
    if (const std::size_t close = closing_quote(quoted); close != kNone) {
      end = begin + close + line_at(quoted, close).size();
      return {
          .name = {}, .value = std::string(quoted.substr(1, close - 1)), .quote = plain.front()};
    }
  }
  return {.name = {},
          .value = std::string(without_blanks(without_comment(line))),
          .is_unclosed = has_quote};
}

EnvValue read_value_as_first(std::string_view text, std::size_t& end) {
  const std::string_view line = line_at(text, 0);
  end = line.size();
  const std::string_view value = trimmed(line);
  const bool quoted = value.size() >= 2 && is_quote(value.front()) && value.front() == value.back();
  return {.name = {}, .value = std::string(quoted ? value.substr(1, value.size() - 2) : value)};
}

bool has_pair(std::string_view text, char first, std::string_view seconds) {
  for (std::size_t at = text.find(first); at != kNone; at = text.find(first, at + 1)) {
    if (at + 1 < text.size() && seconds.find(text[at + 1]) != kNone) {
      return true;
    }
  }
  return false;
}

/// Returns the kind of substitution in a value that is not in single quotes; empty if it has none.
std::string_view substitution_in(std::string_view text) {
  constexpr std::string_view kStartOfVariable =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_$@*#?!-";
  if (has_pair(text, '$', "{")) {
    return "${…}";
  }
  if (has_pair(text, '$', "(") || std::ranges::count(text, '`') > 1) {
    return "a command substitution";
  }
  return has_pair(text, '$', kStartOfVariable) ? "a $ reference" : "";
}

}  // namespace

std::vector<EnvValue> parse_env_file(std::string_view text, EnvRules rules) {
  std::vector<EnvValue> values;
  for (std::size_t at = 0, number = 1; at < text.size(); ++at, ++number) {
    const std::string_view line = line_at(text, at);
    std::string_view name = trimmed(line.substr(0, line.find('=')));
    if (name.empty() ? trimmed(line).empty() : name.front() == '#') {
      at += line.size();
      continue;
    }
    const bool is_exported = name.starts_with("export ") || name.starts_with("export\t");
    if (is_exported) {
      name = trimmed(name.substr(7));
    }
    if (name.empty() || line.find('=') == kNone) {
      refuse(Code::parameters_invalid,
             fmt::format("line {} does not have the form NAME=VALUE", number));
    }
    const std::size_t behind = at + line.find('=') + 1;
    std::size_t end = 0;
    EnvValue value = rules == EnvRules::today ? read_value(text.substr(behind), end)
                                              : read_value_as_first(text.substr(behind), end);
    value.name = name;
    value.line = number;
    value.is_exported = is_exported;
    values.push_back(std::move(value));
    number += static_cast<std::size_t>(std::ranges::count(text.substr(behind, end), '\n'));
    at = behind + end;
  }
  return values;
}

std::string shown_name(const EnvValue& value) {
  const bool is_padding = value.quote == '\0' && (value.value.empty() || value.value == "=");
  const bool is_base64 = (value.name.size() + 1 + value.value.size()) % 4 == 0 &&
                         value.name.find_first_of("_-. ") == kNone &&
                         value.name.find_first_of("abcdefghijklmnopqrstuvwxyz") != kNone &&
                         value.name.find_first_of("ABCDEFGHIJKLMNOPQRSTUVWXYZ") != kNone;
  return is_padding && is_base64 ? fmt::format("the name in line {}", value.line) : value.name;
}

std::string shell_difference(const EnvValue& value) {
  const std::string& text = value.value;
  if (value.quote != '\0' && text.find(value.quote) != kNone) {
    return "contains the kind of quote that encloses it: write one pair of quotes around the whole "
           "value, of a kind that it does not contain, or use a JSON or YAML file";
  }
  if (value.quote == '\'') {
    return {};
  }
  const std::string_view literally =
      text.find('\'') == kNone ? "put it in single quotes" : "use a JSON or YAML file";
  if (const std::string_view substitution = substitution_in(text); !substitution.empty()) {
    return fmt::format(
        "contains {}, which is not expanded: write the value in full. If it is meant literally, {}",
        substitution, literally);
  }
  if (value.quote == '"' ? has_pair(text, '\\', "abfnrtv0\\$`\n") : text.find('\\') != kNone) {
    return fmt::format(
        "contains a backslash, which escapes nothing: for a newline, break the line inside quotes. "
        "If it is meant literally, {}",
        literally);
  }
  return {};
}

}  // namespace runbook
