#pragma once
// The steps that a correction has outdated, and the work that may depend on them.

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "engine/journal/records/input_changes.h"

namespace runbook {

/// Returns whether the steps are in different items of one loop.
bool are_in_sibling_items(const RunState& state, const StepState& left, const StepState& right);

/// A snapshot of the records. `state` must outlive it. All lists are in the order of the run, and
/// omit the steps inside a listed one.
class OutdatedSteps {
 public:
  using Steps = InputHistory::Steps;

  explicit OutdatedSteps(const RunState& state);

  const InputHistory& history() const { return history_; }
  /// The changes that --may-change allows are included only if there are no others.
  const std::vector<InputChange>& changes() const { return changes_; }
  /// Includes a failed step that has only applied one of the changed files.
  const Steps& outdated() const { return outdated_; }
  /// The other steps since then whose result or finished calls may have the old content.
  const Steps& later() const { return later_; }
  /// Whether the later steps may need the change. The finished items of a corrected list do not.
  bool has_consumers() const { return has_consumers_; }
  bool has_outdated_effect() const { return has_outdated_effect_; }
  /// Whether the outdated steps have only read, and list finished items of a loop.
  bool corrects_list() const { return has_listed_items_ && !has_outdated_effect_; }

 private:
  void find_outdated();
  void add_outdated(const StepState& step);
  void find_later_work();
  bool applies_declared_input(const StepState& step) const;
  bool has_output(const StepState& step) const;
  const StepState* earlier_outdated(const StepState& step) const;
  bool is_in_listed_item(const StepState& step);

  const RunState& state_;
  InputHistory history_;
  std::vector<InputChange> changes_;
  std::set<std::string> declared_files_;
  Steps outdated_, later_;
  std::set<std::string_view> outdated_paths_, enclosing_paths_;
  std::set<std::string_view> with_effects_;  ///< with the paths above them
  /// The first outdated step with a side effect or a result under each path, and under "".
  std::map<std::string_view, const StepState*> first_under_;
  std::optional<std::set<std::string>> unlisted_keys_;  ///< computed at first use
  bool has_outdated_effect_ = false;
  bool has_consumers_ = false;
  bool has_listed_items_ = false;
};

}  // namespace runbook
