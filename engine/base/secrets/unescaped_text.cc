#include "engine/base/secrets/unescaped_text.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdint>
#include <optional>
#include <utility>

#include "engine/base/text/utf8.h"

namespace runbook {

namespace {

constexpr std::size_t kLongestEntity = 10;  // "&#x10FFFF;"
constexpr std::size_t kLongestColorCode = 64;
constexpr std::string_view kEscapeStarts = "%\\&\x1b";

/// What stands at the beginning of a text. `length` 0: no escape; npos: one that is cut off.
struct Escape {
  std::size_t length = 0;
  std::string meaning;
};
constexpr std::size_t kCutOff = std::string_view::npos;

std::optional<std::uint32_t> number(std::string_view digits, int base) {
  std::uint32_t value = 0;
  const auto [end, error] =
      std::from_chars(digits.data(), digits.data() + digits.size(), value, base);
  return error == std::errc() && end == digits.data() + digits.size() && !digits.empty()
             ? std::optional(value)
             : std::nullopt;
}

bool is_surrogate(std::uint32_t value) {
  return value >= 0xD800 && value < 0xE000;
}

/// `count` hexadecimal digits behind `before` characters, as a byte or a character.
Escape read_digits(std::string_view text, std::size_t before, std::size_t count) {
  const std::string_view digits = text.substr(before, count);
  const std::optional<std::uint32_t> value = number(digits, 16);
  if (digits.size() < count) {
    return {value || digits.empty() ? kCutOff : 0, {}};
  }
  if (!value || *value > 0x10FFFF || is_surrogate(*value)) {
    return {};
  }
  Escape escape{before + count, {}};
  if (count == 2) {
    escape.meaning = static_cast<char>(*value);
  } else {
    append_utf8(escape.meaning, *value);
  }
  return escape;
}

/// \uD83D\uDE00 is one character. `before`: the backslashes and the u.
Escape read_unicode(std::string_view text, std::size_t before) {
  const std::optional<std::uint32_t> high = number(text.substr(before, 4), 16);
  if (text.size() < before + 4 || !high || !is_surrogate(*high)) {
    return read_digits(text, before, 4);
  }
  const std::size_t length = 2 * (before + 4);
  const std::string_view second = text.substr(before + 4, length - before - 4);
  const std::optional<std::uint32_t> low =
      second.size() < before + 4 ? std::nullopt : number(second.substr(before), 16);
  if (!low || *high >= 0xDC00 || *low < 0xDC00 || !is_surrogate(*low)) {
    return {text.size() < length ? kCutOff : 0, {}};
  }
  Escape escape{length, {}};
  append_utf8(escape.meaning, 0x10000 + ((*high - 0xD800) << 10U) + (*low - 0xDC00));
  return escape;
}

/// A non-ASCII byte as three octal digits, after `before` backslashes.
Escape read_octal(std::string_view text, std::size_t before) {
  const std::string_view digits = text.substr(before, 3);
  const std::optional<std::uint32_t> value = number(digits, 8);
  if (!value) {
    return {before, "\\"};
  }
  if (digits.size() < 3) {
    return {kCutOff, {}};
  }
  const std::string backslash = before > 1 && before % 2 == 1 ? "\\" : "";
  return {before + 3, backslash + static_cast<char>(*value)};
}

/// YAML folds a quoted string with a backslash, a newline and an indentation.
Escape read_folded_line(std::string_view text) {
  const std::size_t end = text.find_first_not_of(' ', 2);
  return end == 2 ? Escape{2, "\n"} : Escape{end, {}};  // npos is kCutOff
}

/// However many backslashes: JSON in a string of JSON has them doubled.
Escape read_backslashes(std::string_view text) {
  const std::size_t count = std::min(text.find_first_not_of('\\'), text.size());
  if (count == text.size()) {
    return {kCutOff, {}};
  }
  constexpr std::array<std::pair<char, char>, 6> kControls = {
      {{'n', '\n'}, {'r', '\r'}, {'t', '\t'}, {'b', '\b'}, {'f', '\f'}, {'v', '\v'}}};
  const char what = text[count];
  if (what == 'u') {
    return read_unicode(text, count + 1);
  }
  if (what == 'x' || (what == 'U' && text.substr(count + 1, 1).find_first_not_of('0') != 0)) {
    return read_digits(text, count + 1, what == 'x' ? 2 : 8);
  }
  if (what == '2' || what == '3') {
    return read_octal(text, count);
  }
  if (what == '\n' && count == 1) {
    return read_folded_line(text);
  }
  for (const auto& [letter, meaning] : kControls) {
    if (what == letter) {
      return {count + 1, std::string(1, meaning)};
    }
  }
  const bool is_letter =
      (what >= 'a' && what <= 'z') || (what >= 'A' && what <= 'Z') || (what >= '0' && what <= '9');
  return is_letter || count % 2 == 0 ? Escape{count, "\\"}
                                     : Escape{count + 1, std::string(1, what)};
}

Escape read_entity(std::string_view text) {
  const std::size_t end = text.substr(0, kLongestEntity).find_first_of("; \n\"'<&", 1);
  if (end == std::string_view::npos) {
    return {text.size() < kLongestEntity ? kCutOff : 0, {}};
  }
  const std::string_view name = text.substr(1, end - 1);
  if (text[end] != ';') {
    return {};
  }
  constexpr std::array<std::pair<std::string_view, char>, 5> kNames = {
      {{"amp", '&'}, {"lt", '<'}, {"gt", '>'}, {"quot", '"'}, {"apos", '\''}}};
  for (const auto& [known, meaning] : kNames) {
    if (name == known) {
      return {end + 1, std::string(1, meaning)};
    }
  }
  if (!name.starts_with('#')) {
    return {};
  }
  const bool is_hex = name.size() > 1 && (name[1] == 'x' || name[1] == 'X');
  const std::optional<std::uint32_t> value = number(name.substr(is_hex ? 2 : 1), is_hex ? 16 : 10);
  if (!value || *value > 0x10FFFF || is_surrogate(*value)) {
    return {};
  }
  Escape escape{end + 1, {}};
  append_utf8(escape.meaning, *value);
  return escape;
}

/// A color code stands for nothing. Tools such as grep put them inside a word.
Escape read_color_code(std::string_view text) {
  if (text.size() > 1 && text[1] != '[') {
    return {};
  }
  const std::size_t end = text.substr(0, kLongestColorCode).find_first_not_of("0123456789:;", 2);
  if (end == std::string_view::npos) {
    return {text.size() < kLongestColorCode ? kCutOff : 0, {}};
  }
  return {text[end] == 'm' || text[end] == 'K' ? end + 1 : 0, {}};
}

Escape read_escape(std::string_view text) {
  return text.front() == '%'    ? read_digits(text, 1, 2)
         : text.front() == '\\' ? read_backslashes(text)
         : text.front() == '&'  ? read_entity(text)
                                : read_color_code(text);
}

/// Finds the characters that can begin an escape. Each is searched for separately,
/// which is much faster than find_first_of().
class EscapeStarts {
 public:
  explicit EscapeStarts(std::string_view text) : text_(text) {
    for (std::size_t i = 0; i < kEscapeStarts.size(); ++i) {
      next_[i] = text.find(kEscapeStarts[i]);
    }
  }
  /// Returns the first at or after `from`, or the size of the text. `from` must not decrease.
  std::size_t next(std::size_t from) {
    std::size_t first = text_.size();
    for (std::size_t i = 0; i < kEscapeStarts.size(); ++i) {
      if (next_[i] < from) {
        next_[i] = text_.find(kEscapeStarts[i], from);
      }
      first = std::min(first, next_[i]);
    }
    return first;
  }

 private:
  std::string_view text_;
  std::array<std::size_t, kEscapeStarts.size()> next_{};
};

/// Returns the last replacement that begins at or before `at`; null if there is none.
const UnescapedText::Replacement* replacement_before(const UnescapedText& text, std::size_t at) {
  const auto after =
      std::ranges::upper_bound(text.replacements, at, {}, &UnescapedText::Replacement::begin);
  return after == text.replacements.begin() ? nullptr : &*(after - 1);
}

}  // namespace

std::size_t UnescapedText::origin(std::size_t at) const {
  const Replacement* last = replacement_before(*this, at);
  if (last == nullptr) {
    return at;
  }
  return at < last->end ? last->origin : last->origin_end + (at - last->end);
}

std::size_t UnescapedText::end_of(std::size_t at) const {
  const Replacement* last = replacement_before(*this, at - 1);
  if (last == nullptr) {
    return at;
  }
  return last->origin_end + (std::max(at, last->end) - last->end);
}

bool may_have_escapes(std::string_view text) {
  return EscapeStarts(text).next(0) < text.size();
}

UnescapedText unescape(std::string_view text, bool is_end) {
  UnescapedText result;
  result.text.reserve(text.size());
  EscapeStarts starts(text);
  std::size_t copied = 0;
  std::size_t at = starts.next(0);
  while (at < text.size()) {
    const Escape escape = read_escape(text.substr(at));
    if (escape.length == kCutOff && !is_end) {
      break;
    }
    if (escape.length == 0 || escape.length == kCutOff) {
      at = starts.next(at + 1);
      continue;
    }
    result.text += text.substr(copied, at - copied);
    const std::size_t begin = result.text.size();
    result.text += escape.meaning;
    copied = at + escape.length;
    result.replacements.push_back({begin, result.text.size(), at, copied});
    at = starts.next(copied);
  }
  result.text += text.substr(copied, at - copied);
  return result;
}

}  // namespace runbook
