#include "engine/view/progress_lines.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <string_view>

#include "engine/base/duration.h"
#include "engine/base/path.h"

namespace runbook {
namespace {

constexpr Timestamp kProgressInterval = 60'000;
constexpr std::size_t kMostProgressLines = 5;

std::string progress_line(const std::string& path, const WorkMeter& meter, Timestamp now,
                          const Transitions& transitions, const Style& style) {
  const RunningSteps running = transitions.running_in(path);
  std::string line = fmt::format("{} {}", path, meter.text(running.count, style));
  if (running.count != 0 && now - running.oldest_started >= kProgressInterval / 2) {
    line += fmt::format("{}{} running for {}", separator(style), last_segment(running.oldest),
                        format_duration(std::chrono::milliseconds(now - running.oldest_started)));
  }
  return line;
}

}  // namespace

void ProgressLines::set_asking(bool is_asking) {
  is_asking_ = is_asking;
  meter_.restart();
}

std::vector<std::string> ProgressLines::update(const std::vector<ActiveWork>& active, Timestamp now,
                                               const Transitions& transitions) {
  meter_.update(active, now);
  printed_ = std::min(printed_, now);  // the system clock may have been set back
  if (is_asking_ || now - printed_ < kProgressInterval) {
    return {};
  }
  std::vector<const ProgressMeter::Meters::value_type*> due;
  for (const auto& entry : meter_.all()) {
    if (entry.second.age() >= kProgressInterval) {
      due.push_back(&entry);
    }
  }
  std::ranges::stable_sort(due, {},  // outer loops first
                           [](const auto* entry) { return std::ranges::count(entry->first, '/'); });
  std::vector<std::string> lines;
  for (const auto* entry : due) {
    printed_ = now;
    if (lines.size() == kMostProgressLines) {
      lines.push_back(fmt::format("and {} more", due.size() - kMostProgressLines));
      break;
    }
    lines.push_back(progress_line(entry->first, entry->second, now, transitions, style_));
  }
  return lines;
}

}  // namespace runbook
