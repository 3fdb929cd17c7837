#include "engine/view/progress_meter.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <utility>
#include <variant>

#include "engine/base/path.h"
#include "engine/journal/loops/loop_records.h"
#include "engine/journal/records/kinds.h"
#include "engine/view/text_width.h"

namespace runbook {
namespace {

constexpr Timestamp kMeterSecond = 1000;
constexpr Timestamp kLeastMeasured = 3 * kMeterSecond;
constexpr Timestamp kRateWindow = 20 * kMeterSecond;
constexpr std::uint64_t kLeastItems = 3;
/// Without a finished item for this many times the usual duration, the loop has no estimate.
constexpr double kStallFactor = 3;

double meter_seconds(Timestamp milliseconds) {
  return static_cast<double>(milliseconds) / kMeterSecond;
}

/// Returns "512 B", "3.4 MB" or "412 MB".
std::string transfer_size(double bytes) {
  constexpr std::array kUnits{"B", "kB", "MB", "GB", "TB"};
  std::size_t unit = 0;
  for (; bytes >= 999.5 && unit + 1 < kUnits.size(); ++unit) {
    bytes /= 1000;
  }
  return fmt::format("{:.{}f} {}", bytes, unit > 0 && bytes < 9.95 ? 1 : 0, kUnits.at(unit));
}

/// Returns "15 s", "2 min" or "1 h 20 min", rounded so that it does not flicker.
std::string rough_duration(double seconds) {
  if (seconds <= 55) {
    return fmt::format("{:.0f} s", std::max(std::ceil(seconds / 5), 1.0) * 5);
  }
  if (seconds < 59.5 * 60) {
    return fmt::format("{:.0f} min", seconds / 60);
  }
  if (seconds >= 10 * 3600) {
    return fmt::format("{:.0f} h", seconds / 3600);
  }
  const auto minutes = std::lround(seconds / 600) * 10;
  return minutes % 60 == 0 ? fmt::format("{} h", minutes / 60)
                           : fmt::format("{} h {} min", minutes / 60, minutes % 60);
}

std::string amount_text(const ActiveWork& work) {
  if (work.unit == WorkProgress::Unit::items) {
    return fmt::format("{}/{}", work.done, work.total);
  }
  const std::string done = transfer_size(static_cast<double>(work.done));
  return work.total == 0 ? done : done + "/" + transfer_size(static_cast<double>(work.total));
}

}  // namespace

void WorkMeter::update(const ActiveWork& work, Timestamp now) {
  const bool is_new = work.id != work_.id;
  const bool starts_over = is_new || work.done < work_.done || work.kept != work_.kept;
  if (now < now_) {  // the system clock was set back
    began_ -= now_ - now;
    batches_.size = 0;
  }
  const bool must_restart = starts_over || now < now_;
  work_ = work;
  now_ = now;
  if (is_new) {
    began_ = now;
  }
  if (must_restart) {
    first_ = latest_ = {.time = now, .done = work.done};
    recent_.clear();
  } else if (work.done != latest_.done) {
    latest_ = {.time = now, .done = work.done};
  }
  if (work.unit == WorkProgress::Unit::bytes &&
      (recent_.empty() || now - recent_.back().time >= kMeterSecond)) {
    recent_.push_back({.time = now, .done = work.done});
    while (recent_.size() > 2 && now - recent_.front().time > kRateWindow) {
      recent_.pop_front();
    }
  }
}

// Small first batches say little about larger ones, so the measurement starts again with those.
void WorkMeter::begin_batch(std::string number, std::uint64_t size, Timestamp now) {
  // The counts may be a second old, but the previous batch is known to be over.
  const std::uint64_t done = std::max(work_.done, batches_.done_after_current);
  const bool is_remainder = size < batches_.size && done + size >= work_.total;
  if (size != batches_.size && !is_remainder) {
    batches_ = {.number = {}, .size = size, .first_began = now};
  }
  batches_.number = std::move(number);
  batches_.current_began = now;
  batches_.done_before_current = done;
  batches_.done_after_current = done + size;
  ++batches_.started;
}

void WorkMeter::restart() {
  first_ = latest_ = {.time = now_, .done = work_.done};
  batches_.size = 0;
}

/// A loop with only max_failures or check records all its items as one batch.
bool WorkMeter::has_batches() const {
  return !batches_.number.empty() && batches_.size < work_.total;
}

std::optional<double> WorkMeter::bytes_per_second() const {
  if (recent_.empty() || recent_.back().time - recent_.front().time < kMeterSecond) {
    return std::nullopt;
  }
  return static_cast<double>(recent_.back().done - recent_.front().done) /
         meter_seconds(recent_.back().time - recent_.front().time);
}

std::optional<double> WorkMeter::seconds_left(std::size_t running) const {
  if (work_.done >= work_.total || now_ - first_.time < kLeastMeasured) {
    return std::nullopt;
  }
  if (work_.unit == WorkProgress::Unit::items) {
    return has_batches() ? seconds_left_of_batches() : seconds_left_of_items(running);
  }
  const double rate = bytes_per_second().value_or(0);
  if (rate <= 0 || now_ - latest_.time > kRateWindow / 2) {
    return std::nullopt;
  }
  return static_cast<double>(work_.total - work_.done) / rate;
}

// Once all remaining items are running, the rate of the others does not predict their end.
std::optional<double> WorkMeter::seconds_left_of_items(std::size_t running) const {
  const std::uint64_t measured = latest_.done - first_.done;
  const std::uint64_t remaining = work_.total - work_.done;
  if (measured < std::max<std::uint64_t>(kLeastItems, running) || remaining <= running) {
    return std::nullopt;
  }
  const double interval = meter_seconds(latest_.time - first_.time) / static_cast<double>(measured);
  const double item_duration = interval * static_cast<double>(std::max<std::size_t>(running, 1));
  const double idle = meter_seconds(now_ - latest_.time);
  if (idle > std::max(kStallFactor * item_duration, meter_seconds(kLeastMeasured))) {
    return std::nullopt;
  }
  return interval * static_cast<double>(remaining) - std::min(idle, item_duration);
}

// The time from the start of one batch to the start of the next includes the check.
std::optional<double> WorkMeter::seconds_left_of_batches() const {
  if (batches_.size == 0 || batches_.started < 2) {
    return std::nullopt;
  }
  const double duration = meter_seconds(batches_.current_began - batches_.first_began) /
                          static_cast<double>(batches_.started - 1);
  const double elapsed = meter_seconds(now_ - batches_.current_began);
  const std::uint64_t items = work_.total - std::min(batches_.done_before_current, work_.total);
  const double count = std::ceil(static_cast<double>(items) / static_cast<double>(batches_.size));
  const double left = count * duration - std::min(elapsed, duration);
  if (left <= 0 || elapsed > std::max(kStallFactor * duration, meter_seconds(kLeastMeasured))) {
    return std::nullopt;
  }
  return left;
}

std::string WorkMeter::text(std::size_t running, const Style& style, std::size_t columns) const {
  const std::string_view between = separator(style);
  std::string counts = amount_text(work_);
  if (work_.failed != 0) {
    counts += fmt::format("{}{} failed", between, work_.failed);
  }
  std::string detail;
  if (const std::optional<double> rate = bytes_per_second()) {
    detail = fmt::format("{}{}/s", between, transfer_size(*rate));
  } else if (has_batches()) {
    detail = fmt::format("{}batch {}", between, batches_.number);
  }
  std::vector<std::string> endings = {detail};
  if (const std::optional<double> seconds = seconds_left(running)) {
    const std::string time = rough_duration(*seconds);
    const std::string estimate = fmt::format("{}about {} left", between, time);
    endings = {detail + estimate, fmt::format("{}{}{} left", detail, between, time), estimate,
               fmt::format("{}{} left", between, time), fmt::format("{}~{}", between, time)};
  }
  for (const std::string& ending : endings) {
    if (text_columns(counts) + text_columns(ending) <= columns) {
      return counts + ending;
    }
  }
  return counts;
}

void ProgressMeter::event(const Event& event) {
  if (const auto* value = std::get_if<event::ValueRecorded>(&event.payload)) {
    if (const auto members = records::kBatchMembers.read(*value)) {
      meters_[event.step].begin_batch(value->key, members->size(), event.time);
    }
  } else if (std::holds_alternative<event::AnswerRecorded>(event.payload)) {
    restart(event.step);
  } else if (std::holds_alternative<event::SessionStarted>(event.payload)) {
    meters_.clear();
  }
}

void ProgressMeter::update(const std::vector<ActiveWork>& active, Timestamp now) {
  Meters updated;
  for (const ActiveWork& work : active) {
    auto known = meters_.extract(work.path);
    const auto place =
        known ? updated.insert(std::move(known)).position : updated.try_emplace(work.path).first;
    place->second.update(work, now);
  }
  meters_ = std::move(updated);
}

void ProgressMeter::restart(std::string_view step) {
  for (auto& [path, meter] : meters_) {
    if (step.empty() || is_under(step, path)) {
      meter.restart();
    }
  }
}

const WorkMeter* ProgressMeter::find(std::string_view path) const {
  const auto found = meters_.find(path);
  return found == meters_.end() || !found->second.has_counts() ? nullptr : &found->second;
}

}  // namespace runbook
