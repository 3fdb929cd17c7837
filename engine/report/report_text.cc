#include "engine/report/report_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <ctime>

#include "engine/base/duration.h"
#include "engine/base/text/shown_text.h"
#include "engine/base/text/valid_text.h"
#include "engine/base/text/value_outline.h"

namespace runbook {

namespace {

/// Replaces U+202A to U+202E and U+2066 to U+2069, which reorder the text that follows them.
std::string without_direction_controls(std::string text) {
  for (std::size_t at = text.find('\xe2'); at != std::string::npos && at + 2 < text.size();
       at = text.find('\xe2', at + 1)) {
    const auto last = static_cast<unsigned char>(text[at + 2]);
    if ((text[at + 1] == '\x80' && last >= 0xaa && last <= 0xae) ||
        (text[at + 1] == '\x81' && last >= 0xa6 && last <= 0xa9)) {
      text.replace(at, 3, "\xef\xbf\xbd");
    }
  }
  return text;
}

}  // namespace

std::string ReportText::cleaned(std::string_view text) const {
  return without_direction_controls(valid_text(mask_(plain_text(text))));
}

std::string ReportText::line(std::string_view text, std::size_t limit) const {
  return one_line(cleaned(text), limit);
}

std::string ReportText::block(std::string_view text, std::size_t limit) const {
  std::string shown = cleaned(text);
  shown.erase(shown.find_last_not_of('\n') + 1);
  if (shown.size() <= limit) {
    return shown;
  }
  std::size_t cut = limit;
  while (cut > 0 && (static_cast<unsigned char>(shown[cut]) & 0xC0U) == 0x80U) {
    --cut;
  }
  return fmt::format("{}\n[{} omitted]", shown.substr(0, cut),
                     report_count(shown.size() - cut, "more byte"));
}

std::string ReportText::value(const Json& value, std::size_t limit) const {
  if (!value.is_structured() || value.empty()) {
    return block(value_text(value), limit);
  }
  return block(fmt::format("{}", fmt::join(value_outline(value), "\n")), limit);
}

std::string displayable_text(std::string_view text) {
  return without_direction_controls(valid_text(plain_text(text)));
}

std::string report_count(std::size_t count, std::string_view noun) {
  return fmt::format("{} {}{}", count, noun, count == 1 ? "" : "s");
}

std::string report_duration(Timestamp from, Timestamp to) {
  return format_duration(std::chrono::milliseconds(std::max<Timestamp>(to - from, 0)));
}

std::string time_zone_text(Timestamp time) {
  const auto seconds = static_cast<std::time_t>(time / 1000);
  std::tm parts{};
  localtime_r(&seconds, &parts);
  std::array<char, 64> text{};
  return {text.data(), std::strftime(text.data(), text.size(), "%Z (%z)", &parts)};
}

}  // namespace runbook
