#pragma once
// Finds the side effects of steps before and after a failure. The journal has only once calls, so
// a session remembers its other side effects, and assumes some in the steps of earlier sessions.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "engine/journal/stops/rollbacks.h"

namespace runbook {

class StepChanges {
 public:
  /// `state` must outlive this.
  explicit StepChanges(const RunState& state) : state_(state) {}

  /// Notes that a side effect begins. `name` has no arguments.
  void add(const std::string& step, std::string name);
  /// Notes an idempotent change of an earlier attempt that the step does not make again.
  void add_skipped(const std::string& step, std::string name, Sequence made);
  bool has_skipped(const std::string& step) const;

  /// Returns the last changes before the failure that a resume would not repeat, as a rollback
  /// without `effects`. Ignores the other items of the loops around `failed`.
  std::optional<Rollback> latest_before(Sequence failure, const std::string& failed) const;
  /// Names the side effects of the steps that have started since the failure, except those in
  /// `ignored`.
  std::vector<std::string> since(Sequence failure, const std::vector<std::string>& ignored,
                                 bool names_steps = false) const;

 private:
  struct SkippedChange {
    std::string name;
    Sequence made = 0;
  };

  /// Returns an empty string if the step had no side effect, apart from once calls.
  std::string other_effect(const StepState& step) const;

  const RunState& state_;
  std::unordered_map<std::uint32_t, std::string> last_effects_;  ///< by the index of the step
  std::unordered_map<std::uint32_t, SkippedChange> skipped_;  ///< the first one, by the same index
};

/// Returns the outermost step or loop that contains `path` but not `excluded`; else `path`.
std::string outermost_work(const RunState& state, std::string_view path, std::string_view excluded);

}  // namespace runbook
