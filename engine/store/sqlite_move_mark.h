#pragma once
// The mark that closes a state.db whose runs are moved to a shared store. It has a format number
// that older versions reject, and triggers that stop processes which have the file open already.

#include <optional>
#include <string>

#include "engine/base/error.h"
#include "engine/store/sqlite.h"

namespace runbook {

struct MoveMark {
  std::string id;  ///< random; the shared store records the move's outcome under it
  std::string url;
  std::string project;
  bool is_finished = false;
};

/// Returns nullopt unless the store is closed.
std::optional<MoveMark> read_move_mark(Database& database);
/// Closes the store, or updates its mark. REQUIRES: a transaction, and the current format or a
/// mark.
void write_move_mark(Database& database, const MoveMark& mark);
/// Opens the store again, with the format that it had. REQUIRES: a transaction, and a mark.
void remove_move_mark(Database& database);

/// Returns the Error(store_moved) for the database file at `path`.
Error moved_store_error(const std::string& path, const MoveMark& mark);

}  // namespace runbook
