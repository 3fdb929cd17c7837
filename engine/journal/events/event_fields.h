#pragma once
// Goes through the fields of an event's payload: the members that event.h lists, without those that
// are columns of their own.

#include <algorithm>
#include <array>
#include <cstddef>
#include <type_traits>
#include <utility>

#include "engine/journal/events/event.h"

namespace runbook {

/// Returns the names in a list such as "step, reason". REQUIRES: it has `count` of them.
template <std::size_t count>
constexpr std::array<std::string_view, count> split_names(std::string_view list) {
  std::array<std::string_view, count> names;
  for (std::string_view& name : names) {
    const std::size_t end = std::min(list.find(','), list.size());
    name = list.substr(0, end);
    list.remove_prefix(std::min(end + 2, list.size()));
  }
  return names;
}

/// Calls `visit(name, member)` for each field, until it returns true.
template <typename Event, typename Visit>
void visit_fields(Event& event, Visit visit) {
  using Layout = event::Layout<std::remove_const_t<Event>>;
  const auto members = Layout::members(event);
  constexpr std::size_t kCount = std::tuple_size_v<std::remove_const_t<decltype(members)>>;
  static constexpr auto kNames = split_names<kCount>(Layout::kMembers);
  const auto visit_one = [&]<std::size_t index>(std::integral_constant<std::size_t, index>) {
    using Member = std::remove_cvref_t<decltype(std::get<index>(members))>;
    if constexpr (std::is_enum_v<Member> || kNames[index] == "body") {
      return false;  // the columns state, kind and body
    } else {
      return visit(kNames[index], std::get<index>(members));
    }
  };
  [&]<std::size_t... index>(std::index_sequence<index...>) {
    static_cast<void>((visit_one(std::integral_constant<std::size_t, index>()) || ...));
  }
  (std::make_index_sequence<kCount>());
}

}  // namespace runbook
