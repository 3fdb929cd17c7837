#pragma once
// each and parallel: items that run beside each other, as steps of their own.

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "engine/step/loops/batches.h"
#include "engine/step/session.h"

namespace runbook {

/// A rolling change: items run in batches, and a failure never cancels an item that has started.
struct Rollout {
  std::vector<ItemCount> batches;
  ItemCount max_failures;  ///< over all batches
  bool canary = false;     ///< no failure is tolerated in the first batch
  StepSpec check;          ///< the step after each batch, without its name
  /// Returns the body of that step; `succeeded` has the members that ended ok. Empty: no check.
  std::function<Body(const Batch& batch, std::vector<std::size_t> succeeded)> check_body;
  /// Receives each tolerated failure, also a recorded one, with the index of its item.
  std::function<void(std::size_t item, const Error& error)> on_tolerated;
};

struct FanOutSpec {
  std::string segment;       ///< its name, checked as StepSpec::segment
  std::size_t jobs = 0;      ///< how many items run at once; 0: all
  bool keep_going = false;   ///< a failed item does not cancel the others
  std::string renamed_from;  ///< the old name in the same scope, or a whole path
  std::optional<Rollout> rollout{};
};
struct FanOutItem {
  StepSpec step;  ///< its kind must be Kind::item
  Body body;
};

/// Runs the items, and returns their results in the order of `items`. The first failure cancels the
/// others and is thrown; with keep_going all items end, and Error(items_failed) lists the failures.
/// A rollout throws that error once it exceeds max_failures; a tolerated item has an empty result.
/// Throws Error(step_name_taken) if two items are one, and else as open_group() and run_step() do.
Task<std::vector<RawJson>> run_items(Session& session, Scope& outer, FanOutSpec spec,
                                     std::vector<FanOutItem> items);

}  // namespace runbook
