#include "engine/view/text_width.h"

#include <algorithm>

#include <utf8proc.h>

#include "engine/base/text/shown_text.h"
#include "engine/base/text/utf8.h"

namespace runbook {

namespace {

struct ScreenCharacter {
  std::size_t bytes = 1;
  std::size_t columns = 1;
};

/// A byte that is not UTF-8 takes one column, as does each ASCII character.
ScreenCharacter first_character(std::string_view text) {
  utf8proc_int32_t code_point = 0;
  const auto bytes = utf8proc_iterate(reinterpret_cast<const utf8proc_uint8_t*>(text.data()),
                                      static_cast<utf8proc_ssize_t>(text.size()), &code_point);
  if (bytes <= 1) {
    return {};
  }
  return {static_cast<std::size_t>(bytes),
          static_cast<std::size_t>(utf8proc_charwidth(code_point))};
}

bool is_ascii(std::string_view text) {
  return std::all_of(text.begin(), text.end(),
                     [](char c) { return static_cast<unsigned char>(c) < 0x80; });
}

/// Nearly all text is: then there is nothing to be done.
bool is_printable_ascii(std::string_view text) {
  return std::all_of(text.begin(), text.end(), [](char c) { return c >= ' ' && c < 0x7f; });
}

std::string_view ellipsis(bool unicode) {
  return unicode ? "…" : "~";
}

/// Bytes of the longest beginning of `text` of at most `columns`.
std::size_t fitting_bytes(std::string_view text, std::size_t columns) {
  std::size_t used = 0;
  std::size_t at = 0;
  while (at < text.size()) {
    const ScreenCharacter character = first_character(text.substr(at));
    used += character.columns;
    if (used > columns) {
      break;
    }
    at += character.bytes;
  }
  return at;
}

}  // namespace

std::size_t text_columns(std::string_view text) {
  if (is_ascii(text)) {
    return text.size();
  }
  std::size_t columns = 0;
  while (!text.empty()) {
    const ScreenCharacter character = first_character(text);
    columns += character.columns;
    text.remove_prefix(character.bytes);
  }
  return columns;
}

std::size_t text_rows(std::string_view text, std::size_t columns) {
  std::size_t rows = 0;
  for (; !text.empty(); ++rows) {
    text.remove_prefix(first_columns(text, columns).size());
  }
  return std::max<std::size_t>(rows, 1);
}

std::string screen_text(std::string_view text, bool unicode) {
  if (is_printable_ascii(text)) {
    return std::string(text);
  }
  std::string line = plain_text(text);
  std::replace_if(
      line.begin(), line.end(), [](char c) { return c == '\n' || c == '\t'; }, ' ');
  for (std::size_t bad = invalid_utf8(line); bad != std::string::npos; bad = invalid_utf8(line)) {
    line[bad] = '?';
  }
  if (is_ascii(line)) {
    return line;
  }
  std::string clean;
  for (std::string_view rest = line; !rest.empty();) {
    const std::string_view character = rest.substr(0, first_character(rest).bytes);
    rest.remove_prefix(character.size());
    if (character.size() > 1 && !unicode) {
      clean += '?';
    } else if (!has_control_character(character)) {
      clean += character;
    }
  }
  return clean;
}

std::string screen_lines(std::string_view text) {
  std::string lines = plain_text(text);
  for (std::size_t at = 0, bad = 0;
       (bad = invalid_utf8(std::string_view(lines).substr(at))) != std::string::npos; at += bad) {
    lines[at + bad] = '?';
  }
  return lines;
}

std::string cut_end(std::string_view text, std::size_t columns, bool unicode) {
  if (text.size() <= columns || text_columns(text) <= columns) {
    return std::string(text);
  }
  if (columns == 0) {
    return {};
  }
  return std::string(text.substr(0, fitting_bytes(text, columns - 1))).append(ellipsis(unicode));
}

std::string cut_middle(std::string_view text, std::size_t columns, bool unicode) {
  if (text.size() <= columns || text_columns(text) <= columns || columns < 3) {
    return cut_end(text, columns, unicode);
  }
  const std::size_t tail = (columns - 1) / 2;
  return std::string(text.substr(0, fitting_bytes(text, columns - 1 - tail)))
      .append(ellipsis(unicode))
      .append(last_columns(text, tail));
}

std::string_view first_columns(std::string_view text, std::size_t columns) {
  return text.substr(0, fitting_bytes(text, columns));
}

std::string_view last_columns(std::string_view text, std::size_t columns) {
  std::size_t left = text_columns(text);
  while (left > columns) {
    const ScreenCharacter character = first_character(text);
    left -= character.columns;
    text.remove_prefix(character.bytes);
  }
  return text;
}

}  // namespace runbook
