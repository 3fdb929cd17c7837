#include "engine/step/loops/batches.h"

#include <fmt/core.h>

#include <algorithm>
#include <charconv>
#include <utility>

#include "engine/journal/loops/loop_records.h"
#include "engine/journal/records/kinds.h"

namespace runbook {
namespace {

constexpr double kWholePercent = 100;

std::optional<ItemCount> read_item_count(const Json& value) {
  if (value.is_number_integer() && value >= 0) {
    return ItemCount{.value = value.get<double>(), .is_percent = false};
  }
  if (!value.is_string()) {
    return std::nullopt;
  }
  const std::string_view text = value.get_ref<const std::string&>();
  double percent = 0;
  const auto [end, error] = std::from_chars(text.begin(), text.end(), percent);
  const bool is_in_range = percent >= 0 && percent <= kWholePercent;
  if (error != std::errc() || std::string_view(end, text.end()) != "%" || !is_in_range) {
    return std::nullopt;
  }
  return ItemCount{.value = percent, .is_percent = true};
}

}  // namespace

std::size_t ItemCount::of(std::size_t total) const {
  const auto all = static_cast<double>(total);
  return static_cast<std::size_t>(is_percent ? value * all / kWholePercent : std::min(value, all));
}

ItemCount read_max_failures(const Json& value) {
  const std::optional<ItemCount> count = read_item_count(value);
  if (!count) {
    refuse(Code::option_invalid,
           fmt::format("max_failures must be a number of items or a percentage such as \"10%\", "
                       "not {}",
                       value.dump()));
  }
  return *count;
}

std::vector<ItemCount> read_batch_sizes(const Json& value) {
  const bool is_list = value.is_array() && !value.empty();
  std::vector<ItemCount> sizes;
  for (const Json& entry : is_list ? value : Json::array({value})) {
    const std::optional<ItemCount> size = read_item_count(entry);
    if (!size || size->value <= 0) {
      refuse(Code::option_invalid,
             fmt::format("a size in batches must be a positive number of items or a percentage "
                         "such as \"25%\", not {}",
                         entry.dump()));
    }
    sizes.push_back(*size);
  }
  return sizes;
}

Batches::Batches(Session& session, const Scope& scope, std::vector<ItemCount> sizes,
                 std::vector<std::string> names)
    : session_(session), scope_(scope), sizes_(std::move(sizes)), names_(std::move(names)) {
  for (std::size_t index = 0; index < names_.size(); ++index) {
    waiting_.emplace(names_[index], index);
  }
}

std::optional<Batch> Batches::next() {
  while (!waiting_.empty()) {
    const auto recorded =
        records::kBatchMembers.find(session_.state(), scope_.path, std::to_string(++number_));
    std::vector<std::size_t> members = recorded ? take_recorded(*recorded) : take_new();
    if (!members.empty()) {  // else all its items have left the list
      return Batch{.number = number_, .members = std::move(members), .is_last = waiting_.empty()};
    }
  }
  return std::nullopt;
}

std::vector<std::size_t> Batches::take_recorded(const std::vector<std::string>& names) {
  std::vector<std::size_t> members;
  for (const std::string& name : names) {
    if (const auto item = waiting_.extract(name)) {
      members.push_back(item.mapped());
    }
  }
  return members;
}

std::vector<std::size_t> Batches::take_new() {
  if (session_.settings.replay_only) {
    throw RecordEnds();
  }
  std::size_t size = names_.size();
  if (!sizes_.empty()) {
    size = std::max<std::size_t>(sizes_[std::min(number_, sizes_.size()) - 1].of(size), 1);
  }
  std::vector<std::size_t> members;
  std::vector<std::string> names;
  for (; members.size() < size && !waiting_.empty(); ++first_waiting_) {
    if (waiting_.erase(names_[first_waiting_]) != 0) {
      members.push_back(first_waiting_);
      names.push_back(names_[first_waiting_]);
    }
  }
  session_.journal.append(records::kBatchMembers.event(names, std::to_string(number_)), scope_.path,
                          scope_.attempt->number);
  return members;
}

}  // namespace runbook
