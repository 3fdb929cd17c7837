#include "engine/cli/shared/store_comparison.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>

#include "engine/cli/shared/chosen_run.h"
#include "engine/store/run_cursor.h"

namespace runbook {
namespace {

/// Returns the start of the chain hash after an event; nullopt if the run has no such event.
std::optional<std::int64_t> chain_link_at(Store& store, const std::string& run, Sequence sequence) {
  std::optional<std::int64_t> link;
  store.read_events(run, sequence - 1, [&](const StoredEvent& event) {
    if (event.sequence == sequence) {
      link = event.link;
    }
  });
  return link;
}

}  // namespace

std::vector<std::string> diverged_runs(Store& local, Store& shared) {
  const std::optional<RunRow> newest = find_newest_run(local, {});
  if (!newest) {
    return {};
  }
  std::map<std::string, Digest> moved_heads;
  for (const RunRow& row : shared.select_runs({.after = {{newest->created + 1, 0}}})) {
    moved_heads[row.id] = row.head_hash;
  }
  const std::vector<RunRow> rows = local.list_runs();
  if (std::ranges::none_of(rows, [&](const RunRow& row) { return moved_heads.contains(row.id); })) {
    return {};
  }
  const auto is_moved = [&](const RunRow& row) {
    const auto moved = moved_heads.find(row.id);
    if (moved == moved_heads.end()) {
      return !is_unfinished(row) && shared.is_id_taken(row.id);  // pruned after the move
    }
    return moved->second == row.head_hash ||
           chain_link_at(shared, row.id, row.head) == chain_link_at(local, row.id, row.head);
  };
  std::vector<std::string> diverged;
  for (const RunRow& row : rows) {
    if (!is_moved(row)) {
      diverged.push_back(row.id);
    }
  }
  return diverged;
}

bool is_copy_of_moved_store(Store& local, Store& shared) {
  const std::optional<RunRow> newest = find_newest_run(local, {});
  if (!newest) {
    return false;
  }
  const std::optional<RunRow> moved = shared.find_run(newest->id);
  return moved && moved->created == newest->created && diverged_runs(local, shared).empty();
}

}  // namespace runbook
