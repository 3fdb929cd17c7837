#pragma once
// Titles are what people see in place of step names. Sessions record them; everything else in the
// journal has only names.

#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "engine/journal/records/record.h"
#include "engine/journal/run_state.h"

namespace runbook {

/// Titles by step name. No two are equal.
using TitleTable = std::map<std::string, std::string>;

/// The key is a recipe's file. If a run has any such record, it has that of its own recipe.
inline constexpr records::RunRecord<TitleTable> kTitlesRecord{"later sources", "titles "};

/// The recorded titles of a run, and the paths that decide where they apply. It does not refer to
/// the run's state, and is empty if it shows every path as it is.
class StepTitles {
 public:
  StepTitles() = default;
  explicit StepTitles(const RunState& state);

  /// Stays up to date with a session.
  void follow(const Event& event, const RunState& state);
  /// Learns the paths of the run, even if it has no titles.
  void add_paths(const RunState& state);

  bool empty() const { return tables_.empty() && !is_undo_; }
  /// Returns the path with the title of each segment. Items of loops keep their names, and so does
  /// a step whose title is the name of a sibling. An undo step has only one "undo/", unless that
  /// would name another step.
  std::string shown(std::string_view path) const;
  /// Restores the "undo/" that shown() omits. Returns any other path as it is.
  std::string recorded_undo_path(std::string path) const;
  /// Returns the run's paths that occur in the text and have a title, the longest first.
  std::vector<std::string_view> titled_paths_in(std::string_view text) const;

  /// Returns whether the run has a step or group with this path.
  bool has_path(std::string_view path) const { return paths_.contains(path); }
  bool is_loop(std::string_view path) const;
  /// Returns the file of the recipe that names the steps directly below `parent`.
  const std::string& recipe_below(std::string_view parent) const;
  const TitleTable& table_of(const std::string& recipe) const;

 private:
  void add_path(std::string_view path, bool is_item);

  std::string titled(std::string_view path) const;

  bool is_undo_ = false;  ///< the latest session is that of an undo
  std::string recipe_;
  std::map<std::string, TitleTable> tables_;                  ///< by recipe
  std::map<std::string, std::string, std::less<>> children_;  ///< called recipes, by their paths
  std::set<std::string, std::less<>> paths_, loops_;
};

/// Returns StepTitles::shown() for one path. It visits every step of a run that has titles.
std::string shown_step(const RunState& state, std::string_view path);

}  // namespace runbook
