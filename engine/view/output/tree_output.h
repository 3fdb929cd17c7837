#pragma once
// The output of commands in the tree view: a window below each running step, and the lines that
// stay when a step ends.

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/view/output/output_tail.h"
#include "engine/view/view.h"

namespace runbook {

/// The space for some lines of output.
struct OutputRoom {
  std::size_t lines, rows, columns;
};

/// Returns the last lines that fit, each after `prefix`. The terminal wraps them, so that a URL can
/// be copied. The last line is cut if it does not fit on its own.
std::vector<StyledLine> fitted_output(const OutputTail::Lines& lines, std::string_view prefix,
                                      OutputRoom room, const Style& style);

class TreeOutput {
 public:
  /// `redactor` must outlive it.
  TreeOutput(const ViewOutput& settings, const Redactor& redactor)
      : is_verbose_(settings.is_verbose),
        is_brief_(settings.is_ci && !settings.is_verbose),
        redactor_(redactor) {}

  void add(const CommandOutput& output, Timestamp now);
  /// Returns the lines that stay below the event's own line. `style` has the terminal's width.
  std::string event(const Event& event, const RunState& state, const Style& style);

  [[nodiscard]] OutputTail::Lines window(std::string_view step, Timestamp now) const;
  /// Returns whether a window is only one row, as in CI.
  [[nodiscard]] bool is_brief() const { return is_brief_; }
  /// Returns the lines for the report of a failed step, if its log has some that must not stay.
  [[nodiscard]] std::optional<OutputTail::Lines> failure_lines(const std::string& step) const;

 private:
  std::string kept_text(const OutputTail& tail, const std::string& loop, const Style& style);

  bool is_verbose_, is_brief_;
  const Redactor& redactor_;
  std::map<std::string, OutputTail, std::less<>> tails_;  ///< by step
  std::map<std::string, OutputTail::Lines> failures_;
  std::map<std::string, std::size_t> shown_in_loop_;  ///< the number of steps with output
};

}  // namespace runbook
