#include "engine/recipe/env_file.h"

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
std::string read_value(std::string_view text, std::size_t& end) {
  const std::string_view line = line_at(text, 0);
  end = line.size();
  const std::string_view plain = without_blanks(line);
  if (!plain.empty() && is_quote(plain.front())) {
    const auto begin = static_cast<std::size_t>(plain.data() - line.data());
    const std::string_view quoted = text.substr(begin);
    if (const std::size_t close = closing_quote(quoted); close != kNone) {
      end = begin + close + line_at(quoted, close).size();
      return std::string(quoted.substr(1, close - 1));
    }
  }
  return std::string(without_blanks(without_comment(line)));
}

std::string read_value_as_first(std::string_view text, std::size_t& end) {
  const std::string_view line = line_at(text, 0);
  end = line.size();
  const std::string_view value = trimmed(line);
  const bool quoted = value.size() >= 2 && is_quote(value.front()) && value.front() == value.back();
  return std::string(quoted ? value.substr(1, value.size() - 2) : value);
}

}  // namespace

std::vector<EnvValue> parse_env_file(std::string_view text, EnvRules rules) {
  std::vector<EnvValue> values;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const std::string_view line = line_at(text, at);
    std::string_view name = trimmed(line.substr(0, line.find('=')));
    if (name.empty() ? trimmed(line).empty() : name.front() == '#') {
      at += line.size();
      continue;
    }
    if (name.starts_with("export ") || name.starts_with("export\t")) {
      name = trimmed(name.substr(7));
    }
    if (name.empty() || line.find('=') == kNone) {
      refuse(Code::parameters_invalid,
             fmt::format("line {} does not have the form NAME=VALUE",
                         std::ranges::count(text.substr(0, at), '\n') + 1));
    }
    const std::size_t behind = at + line.find('=') + 1;
    std::size_t end = 0;
    std::string value = rules == EnvRules::today ? read_value(text.substr(behind), end)
                                                 : read_value_as_first(text.substr(behind), end);
    values.push_back({std::string(name), std::move(value)});
    at = behind + end;
  }
  return values;
}

}  // namespace runbook
