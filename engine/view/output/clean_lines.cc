#include "engine/view/output/clean_lines.h"

#include <algorithm>
#include <cstddef>
#include <utility>

#include "engine/base/text/utf8.h"
#include "engine/view/text_width.h"

namespace runbook {
namespace {

/// A command may ask GitHub's runner to hide a value. The runner never gets that request.
constexpr std::string_view kMaskRequest = "::add-mask::";

constexpr unsigned char kControlByte = 0x01;  ///< also 0xc2, which starts the C1 controls
constexpr unsigned char kNonAsciiByte = 0x80;

unsigned char output_byte_class(char character) {
  const auto byte = static_cast<unsigned char>(character);
  const auto is_space = static_cast<unsigned>(byte == '\n' || byte == '\t');
  const unsigned is_control = (static_cast<unsigned>(byte < ' ') ^ is_space) |
                              static_cast<unsigned>(byte == 0x7f) |
                              static_cast<unsigned>(byte == 0xc2);
  return static_cast<unsigned char>(is_control | (byte & kNonAsciiByte));
}

// Compilers vectorize a loop that has a fixed length and no branches.
bool is_clean_output(std::string_view text) {
  constexpr std::size_t kBlock = 64;
  unsigned char found = 0;
  std::string_view rest = text;
  for (; rest.size() >= kBlock; rest.remove_prefix(kBlock)) {
    for (std::size_t at = 0; at < kBlock; ++at) {
      found |= output_byte_class(rest[at]);
    }
  }
  for (const char byte : rest) {
    found |= output_byte_class(byte);
  }
  return (found & kControlByte) == 0 && (found == 0 || is_utf8(text)) &&
         text.find(kMaskRequest) == std::string_view::npos;
}

/// A shortcut for the usual escape sequences. Stops at the first other one.
std::string without_color_codes(std::string_view text) {
  std::string plain;
  plain.reserve(text.size());
  for (std::size_t start = 0; (start = text.find("\x1b[")) != std::string_view::npos;) {
    std::size_t end = start + 2;
    while (end < text.size() && text[end] >= '0' && text[end] <= ';') {
      ++end;
    }
    if (end == text.size() || (text[end] != 'm' && text[end] != 'K')) {
      break;
    }
    plain.append(text.substr(0, start));
    text.remove_prefix(end + 1);
  }
  plain.append(text);
  return plain;
}

/// Returns the last part between carriage returns that has any text.
std::string visible_part(std::string_view line) {
  std::string part;
  while (part.empty() && !line.empty()) {
    const std::size_t start = line.find('\r') == std::string_view::npos ? 0 : line.rfind('\r') + 1;
    part = screen_lines(line.substr(start));
    line = line.substr(0, std::max<std::size_t>(start, 1) - 1);
  }
  if (const std::size_t request = part.find(kMaskRequest); request != std::string::npos) {
    part.replace(request + kMaskRequest.size(), std::string::npos, "***");
  }
  return part;
}

}  // namespace

std::string_view take_output_line(std::string_view& lines) {
  const std::string_view line = lines.substr(0, lines.find('\n'));
  lines.remove_prefix(std::min(line.size() + 1, lines.size()));
  return line;
}

std::string clean_lines(std::string_view lines, const Redactor& redactor) {
  std::string clean = without_color_codes(lines);
  if (clean.ends_with('\n') && is_clean_output(clean)) {
    return clean.size() == lines.size() ? std::move(clean) : redactor.redact(clean);
  }
  clean.clear();
  while (!lines.empty()) {
    clean.append(visible_part(take_output_line(lines))).push_back('\n');
  }
  return redactor.redact(clean);
}

std::string clean_unfinished_line(std::string_view line, const Redactor& redactor) {
  return Redactor::Stream(redactor).write(visible_part(line.substr(line.rfind('\n') + 1)));
}

}  // namespace runbook
