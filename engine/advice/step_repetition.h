#pragma once
// Whether one step may run again without a question, and which options would allow that.

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "engine/advice/effect_order.h"
#include "engine/journal/records/input_records.h"
#include "engine/journal/run_state.h"

namespace runbook {

struct RerunObstacles {
  std::string risk{};               ///< a clause about the step; empty for an ordinary side effect
  std::string options{};            ///< those that remove all obstacles; empty if none do
  std::vector<std::string> tags{};  ///< as in RepetitionRisks

  bool empty() const { return risk.empty() && options.empty(); }
};

/// A snapshot of the records. Both arguments must outlive it.
class StepRepetition {
 public:
  StepRepetition(const RunState& state, const InputHistory& history);

  /// Returns whether the step's own calls may have had a side effect, or have a `stdout_file`.
  bool has_effect(const StepState& step) const;
  /// Returns whether it has that, or an outcome that later steps may have used.
  bool has_output(const StepState& step) const;
  /// Omits the steps inside it and around it.
  RerunObstacles own_obstacles(const StepState& step) const;
  /// Includes the finished steps around it, which a rerun executes again.
  RerunObstacles obstacles(const StepState& step) const;
  bool has_top_level_random_value() const { return with_random_values_.contains(""); }

 private:
  RerunObstacles missing_options(const StepState& step, bool repeats_calls) const;
  std::string permanent_risk(const StepState& step) const;

  const RunState& state_;
  const InputHistory& history_;
  mutable std::optional<EffectOrder> order_;  ///< computed at first use
  std::set<std::string, std::less<>> with_random_values_;
  std::map<std::string, std::vector<std::string>> tags_;  ///< by step
};

}  // namespace runbook
