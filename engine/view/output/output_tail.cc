#include "engine/view/output/output_tail.h"

#include <algorithm>
#include <map>
#include <string_view>

#include "engine/view/output/clean_lines.h"

namespace runbook {
namespace {

constexpr std::size_t kTailLines = 20;
constexpr std::size_t kTailParts = 24;
/// More than a view shows of one line, so the view marks the cut.
constexpr std::size_t kTailLineBytes = 8192;

std::string_view last_output_lines(std::string_view text) {
  std::size_t start = text.size();
  for (std::size_t count = 0; count < kTailLines && start > 0; ++count) {
    start = text.substr(0, start - 1).rfind('\n') + 1;
  }
  return text.substr(start);
}

}  // namespace

OutputTail::Part& OutputTail::part_of(const CommandOutput& output, Timestamp now) {
  for (Part& part : parts_) {
    if (part.source == output.source && part.is_stdout == output.is_stdout) {
      return part;
    }
  }
  if (parts_.size() == kTailParts) {
    auto dropped = std::ranges::find_if(
        parts_, [](const Part& part) { return part.has_ended() && !part.may_stay(); });
    dropped = dropped == parts_.end() ? parts_.begin() : dropped;
    dropped_count_ += dropped->may_stay() ? dropped->count : 0;
    has_dropped_use_ = has_dropped_use_ || dropped->is_used();
    parts_.erase(dropped);
  }
  return parts_.emplace_back(Part{output.source, output.is_stdout, now});
}

void OutputTail::add(const CommandOutput& output, const Redactor& redactor, Timestamp now) {
  Part& part = part_of(output, now);
  if (output.is_unfinished) {
    part.unfinished = clean_unfinished_line(output.text, redactor).substr(0, kTailLineBytes);
    return;
  }
  part.unfinished.clear();
  for (std::string_view rest = output.text; !rest.empty(); take_output_line(rest)) {
    ++part.count;
  }
  const std::string clean = clean_lines(last_output_lines(output.text), redactor);
  for (std::string_view rest = clean; !rest.empty();) {
    part.lines.push_back({++added_, std::string(take_output_line(rest).substr(0, kTailLineBytes))});
    if (part.lines.size() > kTailLines) {
      part.lines.pop_front();
    }
  }
}

OutputTail::Lines OutputTail::merged(const std::function<bool(const Part&)>& is_wanted) const {
  std::multimap<std::uint64_t, const std::string*> ordered;
  for (const Part& part : parts_) {
    if (!is_wanted(part)) {
      continue;
    }
    for (const Line& line : part.lines) {
      ordered.emplace(line.order, &line.text);
    }
    if (!part.unfinished.empty() && !part.has_ended()) {
      ordered.emplace(added_ + 1, &part.unfinished);
    }
  }
  Lines lines;
  std::size_t left = ordered.size();
  for (const auto& [order, text] : ordered) {
    if (left-- <= kTailLines) {
      lines.push_back(*text);
    }
  }
  return lines;
}

std::string OutputTail::last_line() const {
  for (const Part& part : parts_) {
    if (!part.lines.empty() && part.lines.back().order == added_) {
      return part.lines.back().text;
    }
  }
  return {};
}

OutputTail::Lines OutputTail::unfinished() const {
  Lines lines;
  for (const Part& part : parts_) {
    if (!part.unfinished.empty() && !part.has_ended()) {
      lines.push_back(part.unfinished);
    }
  }
  return lines;
}

OutputTail::Lines OutputTail::window(Timestamp now) const {
  return merged([now](const Part& part) {
    return now - part.since >= 1'000 && (part.has_ended() ? part.may_stay() : !part.is_used());
  });
}

OutputTail::Lines OutputTail::kept() const {
  return merged(&Part::may_stay);
}

std::size_t OutputTail::kept_count() const {
  std::size_t count = dropped_count_;
  for (const Part& part : parts_) {
    count += part.may_stay() ? part.count : 0;
  }
  return count;
}

std::optional<OutputTail::Lines> OutputTail::without_used_stdout() const {
  if (!has_dropped_use_ && std::ranges::none_of(parts_, &Part::is_used)) {
    return std::nullopt;
  }
  return merged([](const Part& part) { return !part.is_used(); });
}

}  // namespace runbook
