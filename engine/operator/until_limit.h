#pragma once
// Holds back the steps that --until excludes. The session ends once only such steps are left.

#include <cstddef>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "engine/journal/expected_steps.h"
#include "engine/session/run_options.h"
#include "engine/step/expected_requests.h"
#include "engine/step/session.h"

namespace runbook {

class UntilLimit {
 public:
  /// Does nothing without --until, or in a cancel or an undo. `options` must outlive it.
  UntilLimit(Session& session, const RunOptions& options);
  UntilLimit(const UntilLimit&) = delete;
  UntilLimit& operator=(const UntilLimit&) = delete;

  /// Returns the current path of the step of --until.
  const std::string& step() const { return until_; }
  /// Returns whether a step was held back. Concurrent steps may still be running.
  bool is_reached() const { return !first_held_.empty(); }
  /// Returns Error(step_not_found) if the run never reached the step of --until.
  std::optional<Error> missed() const;

 private:
  const RecipeOutline& outline();
  void note_reached(const std::string& path);
  void find_after_edit();
  void follow(const std::string& path);
  bool holds(const std::string& step);
  bool is_past(const std::string& step);
  bool is_left_out_before(const std::string& step);
  bool has_arrived() const;
  bool has_passed_outer_step() const;
  bool has_ended() const;

  Session& session_;
  const RunState& state_;
  const RunOptions& options_;
  std::string until_;
  std::vector<std::string> reruns_;  ///< a copy, because the session clears the option
  std::optional<RecipeOutline> outline_;
  std::optional<ExpectedRequests> expected_;
  std::optional<bool> had_ended_;  ///< has_ended(), which is constant until the recipe arrives
  std::set<std::string> reached_;  ///< of --until and the paths above it, in this session
  std::string last_reached_;
  std::string first_held_;
  std::size_t known_edits_ = 0;
  bool is_gone_ = false;      ///< an edit has removed the step
  bool is_left_out_ = false;  ///< the recipe has passed its place
};

}  // namespace runbook
