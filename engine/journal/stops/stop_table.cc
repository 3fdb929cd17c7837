#include "engine/journal/stops/stop_table.h"

#include <algorithm>
#include <cstddef>

namespace runbook {

const StopRow& stop_row(StopKind kind) {
  return stop_table()[static_cast<std::size_t>(kind)];
}

std::string stop_name(StopKind kind) {
  return std::string(stop_row(kind).name);
}

StopKind stored_stop_kind(std::string_view name) {
  const std::span<const StopRow> rows = stop_table();
  const auto found = std::ranges::find(rows, name, &StopRow::name);
  return found == rows.end() ? StopKind::repeated_change : found->kind;
}

bool must_stop(StopKind kind, const StopCase& found) {
  const StopRow& row = stop_row(kind);
  const bool is_decided =
      row.on_replay == StopRow::Policy::decides && found.on_replay != OnReplay::ask;
  return !is_decided && (found.has_terminal || !row.only_at_terminal);
}

}  // namespace runbook
