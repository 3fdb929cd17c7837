#include "engine/base/fs/text_file.h"

#include <fmt/format.h>
#include <iconv.h>

#include <algorithm>
#include <cstdint>
#include <utility>

#include "engine/base/error.h"
#include "engine/base/fs/file.h"
#include "engine/base/text/byte_order_mark.h"
#include "engine/base/text/utf8.h"

namespace runbook {

namespace {

[[noreturn]] void refuse_text_file(std::string_view what, std::string_view problem) {
  refuse(Code::encoding_invalid, fmt::format("{}: {}", what, problem), {}, {{"reason", problem}});
}

/// iconv takes the byte order from the mark, and removes it.
std::string from_utf16(std::string bytes, std::string_view what) {
  std::string text(bytes.size() / 2 * 3, '\0');
  iconv_t converter = ::iconv_open("UTF-8", "UTF-16");
  if (reinterpret_cast<std::intptr_t>(converter) == -1) {
    refuse_text_file(what, "this system's iconv cannot convert UTF-16; save the file as UTF-8");
  }
  char* input = bytes.data();
  char* output = text.data();
  std::size_t unread = bytes.size();
  std::size_t unused = text.size();
  ::iconv(converter, &input, &unread, &output, &unused);
  ::iconv_close(converter);
  if (unread != 0) {
    refuse_text_file(
        what,
        "starts with a UTF-16 byte-order mark, but is not valid UTF-16; save the file as "
        "UTF-8");
  }
  text.resize(text.size() - unused);
  return text;
}

/// Removes a byte-order mark, and converts the text if the mark is that of UTF-16.
std::string unmarked(std::string bytes, std::string_view what) {
  if (bytes.starts_with("\xFF\xFE") || bytes.starts_with("\xFE\xFF")) {
    return from_utf16(std::move(bytes), what);
  }
  bytes.erase(0, bytes.size() - without_byte_order_mark(bytes).size());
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
  std::size_t kept = std::min(text.find('\r'), text.size());
  for (std::size_t at = kept; at < text.size(); ++at) {
    if (text[at] != '\r' || at + 1 == text.size() || text[at + 1] != '\n') {
      text[kept++] = text[at];
    }
  }
  text.resize(kept);
}

}  // namespace

std::string decoded_text(std::string bytes, std::string_view what) {
  std::string text = unmarked(std::move(bytes), what);
  if (const std::string problem = problem_of(text); !problem.empty()) {
    refuse_text_file(what, problem);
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
  return without_line_end(unmarked(std::move(bytes), "the file with the value"));
}

}  // namespace runbook
