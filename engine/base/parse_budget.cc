#include "engine/base/parse_budget.h"

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <utility>

#include "engine/base/error.h"

namespace runbook {
namespace {

constexpr std::size_t kAllocationOverhead = 16;
constexpr std::size_t kValueBytes = sizeof(Json) * 3 / 2;  // an array has spare capacity

ParseBudget*& current_parse_budget() {
  thread_local ParseBudget* budget = nullptr;
  return budget;
}

std::size_t string_heap_bytes(std::string_view text) {
  return text.size() > std::string().capacity() ? text.size() + kAllocationOverhead : 0;
}

}  // namespace

void refuse_parsed_size(std::string_view what, std::size_t limit) {
  refuse(
      Code::out_of_memory,
      fmt::format("{}: the parsed data needs more than {} MB (limits.memory)", what, limit >> 20),
      "process the data with an external program, or raise the limit: recipe { limits = { "
      "memory = '1GB' } }");
}

ParseBudget::ParseBudget(std::size_t limit, std::string_view what)
    : outer_(std::exchange(current_parse_budget(), this)), limit_(limit), what_(what) {}

ParseBudget::~ParseBudget() {
  current_parse_budget() = outer_;
}

void ParseBudget::charge(std::size_t bytes) {
  if (ParseBudget* budget = current_parse_budget()) {
    budget->used_ += bytes;
    budget->lookahead_ = 0;
    budget->check();
  }
}

void ParseBudget::charge_value(const Json& value) {
  std::size_t bytes = kValueBytes;
  if (value.is_string()) {
    bytes += sizeof(std::string) + kAllocationOverhead +
             string_heap_bytes(value.get_ref<const std::string&>());
  } else if (value.is_binary()) {
    bytes += sizeof(Json::binary_t) + 2 * kAllocationOverhead + value.get_binary().size();
  } else if (value.is_structured()) {
    bytes += sizeof(Json::object_t) + kAllocationOverhead;
  }
  charge(bytes);
}

void ParseBudget::charge_key(std::string_view key) {
  constexpr std::size_t kMapNodeBytes = 72;
  charge(kMapNodeBytes + string_heap_bytes(key));
}

void ParseBudget::charge_lookahead(std::size_t bytes) {
  if (ParseBudget* budget = current_parse_budget()) {
    budget->lookahead_ += bytes;
    budget->check();
  }
}

Json& ParseBudget::append(Json& list, Json value) {
  auto& items = list.get_ref<Json::array_t&>();
  const ParseBudget* budget = current_parse_budget();
  if (budget != nullptr && items.size() == items.capacity()) {
    const std::size_t affordable = (budget->limit_ - budget->used_) / kValueBytes + 1;
    items.reserve(items.size() + std::min(items.size(), affordable));
  }
  return items.emplace_back(std::move(value));
}

void ParseBudget::check() const {
  if (used_ + lookahead_ > limit_) {
    refuse_parsed_size(what_, limit_);
  }
}

}  // namespace runbook
