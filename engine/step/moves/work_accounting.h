#pragma once
// Finds the recorded work that the recipe no longer requests.

#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "engine/step/expected_requests.h"
#include "engine/step/session.h"

namespace runbook {

class WorkAccounting {
 public:
  explicit WorkAccounting(Session& session) : session_(session), state_(session.state()) {}
  static WorkAccounting& of(Session& session);

  /// Returns the steps whose work is missing, in the order of their paths. `acting` is the step
  /// that is about to act, and is empty at the end of the recipe.
  std::vector<const StepState*> find(const std::string& acting);
  /// Records that later sessions need not look again, if only unused skips are left.
  void record_if_complete();
  /// Returns the evaluation of the recipe, and makes it if there is none.
  const ExpectedRequests& expected();

  /// Returns whether any work at or below the path is not accounted for yet.
  bool has_pending(std::string_view path);
  /// Notes an item of a loop that has begun, whose renamed_from applies when the item starts.
  void expect_rename(const StepRequest& item);
  /// Call it before the records move.
  void note_rename(const std::string& from, const std::string& to);
  /// Call it before an attempt's result is recorded.
  void note_step_end(const std::string& path);

 private:
  struct Place;
  using Paths = std::set<std::string, PathOrder>;

  void refresh();
  void add_earlier_work();
  void add(const StepState& step, const std::string& path);
  void remove(const std::string& path);
  std::vector<std::string> pending_under(std::string_view path) const;
  void evaluate();
  void select_due();
  std::vector<const StepState*> examine_due();
  std::size_t own_position();
  Place place_of(const StepState& step);
  Place place_in_replayed_step(std::string_view path, bool is_left_out);
  Place place_by_evaluation(std::string_view path);

  Session& session_;
  const RunState& state_;
  std::size_t edits_ = 0;    ///< for which `pending_` was collected
  std::size_t scanned_ = 0;  ///< the steps that were searched for skips
  Paths pending_;            ///< not accounted for yet
  Paths skips_;              ///< those of them that are skips or marks in advance
  Paths due_;                ///< those that the next find() examines
  std::multimap<std::size_t, std::string> later_;  ///< by their position in `expected_`
  Paths entered_;                                  ///< a step has acted at or below these
  Paths declared_;                                 ///< see expect_rename()
  std::string acting_;
  std::optional<ExpectedRequests> expected_;
  std::size_t evaluations_ = 0;
  std::size_t last_position_ = 0;  ///< of the latest acting step that `expected_` has
};

}  // namespace runbook
