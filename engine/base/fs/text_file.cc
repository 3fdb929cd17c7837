#include "engine/base/fs/text_file.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "engine/base/error.h"
#include "engine/base/fs/file.h"
#include "engine/base/text/utf8.h"

namespace runbook {

namespace {

constexpr std::string_view kUtf8Mark = "\xEF\xBB\xBF";
constexpr std::string_view kLittleEndianMark = "\xFF\xFE";
constexpr std::string_view kBigEndianMark = "\xFE\xFF";

/// nullopt if it is none: an odd byte, or half of a surrogate pair.
std::optional<std::string> from_utf16(std::string_view bytes, bool little_endian) {
  if (bytes.size() % 2 != 0) {
    return std::nullopt;
  }
  const auto unit = [&](std::size_t at) -> std::uint32_t {
    const std::uint32_t first = static_cast<unsigned char>(bytes[at]);
    const std::uint32_t second = static_cast<unsigned char>(bytes[at + 1]);
    return little_endian ? first | second << 8U : second | first << 8U;
  };
  std::string text;
  for (std::size_t at = 0; at < bytes.size(); at += 2) {
    std::uint32_t code_point = unit(at);
    if (code_point >= 0xD800 && code_point < 0xE000) {
      const std::uint32_t low = at + 2 < bytes.size() ? unit(at + 2) : 0;
      if (code_point >= 0xDC00 || low < 0xDC00 || low >= 0xE000) {
        return std::nullopt;
      }
      code_point = 0x10000 + ((code_point - 0xD800) << 10U) + (low - 0xDC00);
      at += 2;
    }
    append_utf8(text, code_point);
  }
  return text;
}

/// Without its mark, and from UTF-16 where the mark says so; what is no text stays as it is.
std::string unmarked(std::string bytes) {
  if (bytes.starts_with(kUtf8Mark)) {
    return bytes.substr(kUtf8Mark.size());
  }
  const bool little_endian = bytes.starts_with(kLittleEndianMark);
  if (little_endian || bytes.starts_with(kBigEndianMark)) {
    const std::string_view units = std::string_view(bytes).substr(kLittleEndianMark.size());
    return from_utf16(units, little_endian).value_or(bytes);
  }
  return bytes;
}

/// Where the text cannot be read, and why; empty if it can.
std::string problem_of(std::string_view text) {
  if (text.find('\0') != std::string_view::npos) {
    return "contains NUL bytes, so it is either a binary file or UTF-16 without a byte-order mark; "
           "save the file as UTF-8";
  }
  const std::size_t wrong = invalid_utf8(text);
  if (wrong == std::string_view::npos) {
    return {};
  }
  return fmt::format("line {} is not UTF-8; save the file as UTF-8",
                     std::ranges::count(text.substr(0, wrong), '\n') + 1);
}

/// \r\n and, in a file that has no other line ends, \r.
void unify_line_ends(std::string& text) {
  if (text.find('\n') == std::string::npos) {
    std::ranges::replace(text, '\r', '\n');
  }
  std::size_t kept = 0;
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (text[at] != '\r' || at + 1 == text.size() || text[at + 1] != '\n') {
      text[kept++] = text[at];
    }
  }
  text.resize(kept);
}

}  // namespace

std::string decoded_text(std::string bytes, std::string_view what) {
  std::string text = unmarked(std::move(bytes));
  if (const std::string problem = problem_of(text); !problem.empty()) {
    refuse(Code::encoding_invalid, fmt::format("{}: {}", what, problem), {}, {{"reason", problem}});
  }
  return text;
}

std::string clean_text(std::string bytes, std::string_view what) {
  std::string text = decoded_text(std::move(bytes), what);
  unify_line_ends(text);
  return text;
}

std::string read_text_file(const std::filesystem::path& path) {
  return clean_text(read_file(path), path.string());
}

std::string_view left_from_page(std::string_view text, std::size_t line) {
  for (; line > 1 && text.find('\n') != std::string_view::npos; --line) {
    text.remove_prefix(text.find('\n') + 1);
  }
  text = text.substr(0, text.find('\n'));
  if (trimmed(text).starts_with("```")) {
    return "``` is a Markdown code fence, not part of the data";
  }
  const std::size_t blank = text.find("\xC2\xA0");
  const bool is_in_quotes = std::ranges::count(text.substr(0, blank), '"') % 2 != 0;
  return blank == std::string_view::npos || is_in_quotes
             ? ""
             : "found a non-breaking space; use a regular space";
}

std::string without_line_end(std::string value) {
  const std::size_t end = value.find_last_not_of("\r\n") + 1;
  if (value.find_first_of("\r\n") >= end) {
    value.resize(end);
  }
  return value;
}

std::string value_in_file(std::string bytes) {
  return without_line_end(unmarked(std::move(bytes)));
}

}  // namespace runbook
