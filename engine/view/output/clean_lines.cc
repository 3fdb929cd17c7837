#include "engine/view/output/clean_lines.h"

#include <algorithm>
#include <cstddef>

#include "engine/view/text_width.h"

namespace runbook {
namespace {

/// A command may ask GitHub's runner to hide a value. The runner never gets that request.
constexpr std::string_view kMaskRequest = "::add-mask::";

unsigned char needs_cleaning(char byte) {
  const bool is_printable = static_cast<unsigned char>(byte - ' ') <= '~' - ' ';
  return static_cast<unsigned char>(!is_printable && byte != '\n');
}

// Compilers vectorize a loop of fixed length.
bool is_clean_output(std::string_view text) {
  constexpr std::size_t kBlock = 64;
  unsigned char found = text.find(kMaskRequest) == std::string_view::npos ? 0 : 1;
  for (; text.size() >= kBlock && found == 0; text.remove_prefix(kBlock)) {
    for (std::size_t at = 0; at < kBlock; ++at) {
      found |= needs_cleaning(text[at]);
    }
  }
  return found == 0 && std::ranges::none_of(text, needs_cleaning);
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
  if (lines.ends_with('\n') && is_clean_output(lines)) {
    return std::string(lines);
  }
  std::string clean;
  clean.reserve(lines.size() + 1);
  while (!lines.empty()) {
    clean.append(visible_part(take_output_line(lines))).push_back('\n');
  }
  return redactor.redact(clean);
}

std::string clean_unfinished_line(std::string_view line, const Redactor& redactor) {
  return Redactor::Stream(redactor).write(visible_part(line.substr(line.rfind('\n') + 1)));
}

}  // namespace runbook
