#pragma once
// Divides the items of a rolling change into batches. The members of a batch are recorded when it
// starts, so a changed list or changed sizes affect only the batches that have not started.

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "engine/step/session.h"

namespace runbook {

/// A number of items, or a percentage of them.
struct ItemCount {
  double value = 0;
  bool is_percent = false;

  /// Returns the number for a list of `total` items. A percentage is rounded down.
  std::size_t of(std::size_t total) const;
};

/// Reads the option `max_failures`: 2 or "10%". Throws Error(option_invalid).
ItemCount read_max_failures(const Json& value);
/// Reads the option `batches`: one size, or a list such as { 1, 2, "25%" }. Throws likewise.
std::vector<ItemCount> read_batch_sizes(const Json& value);

struct Batch {
  std::size_t number = 0;            ///< from 1
  std::vector<std::size_t> members;  ///< indexes into the list of items
  bool is_last = false;
};

class Batches {
 public:
  /// `scope` is the loop's, and `names` are the segments of its items. The last of `sizes` is
  /// repeated; without sizes, one batch has all items. `session` and `scope` must outlive it.
  Batches(Session& session, const Scope& scope, std::vector<ItemCount> sizes,
          std::vector<std::string> names);

  /// Returns the next batch, and records it if it is new; nullopt after the last one. Throws
  /// RecordEnds for a new batch if the session only replays.
  std::optional<Batch> next();

 private:
  std::vector<std::size_t> take_recorded(const std::vector<std::string>& names);
  std::vector<std::size_t> take_new();

  Session& session_;
  const Scope& scope_;
  std::vector<ItemCount> sizes_;
  std::vector<std::string> names_;
  std::unordered_map<std::string, std::size_t> waiting_;  ///< name → index, until it is in a batch
  std::size_t first_waiting_ = 0;                         ///< no item before this index is waiting
  std::size_t number_ = 0;                                ///< of the latest batch
};

}  // namespace runbook
