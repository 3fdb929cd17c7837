#pragma once
// The steps that run now, as the lines of a tree that fits the terminal.

#include <string>
#include <vector>

#include "engine/view/formats/tree_steps.h"
#include "engine/view/output/tree_output.h"
#include "engine/view/progress_meter.h"
#include "engine/view/style.h"
#include "engine/view/view.h"

namespace runbook {

struct TreeFrame {
  ScreenSize size;
  Timestamp now = 0;
  Timestamp began = 0;    ///< of the session
  std::size_t taken = 0;  ///< lines that a question needs below
  const ProgressMeter* meter = nullptr;
  const TreeOutput* output = nullptr;
};

/// Returns the rendered lines; none if no step runs. They take at most two thirds of the terminal's
/// height, unless it is small, or more is needed for one row of each step's output.
std::vector<std::string> tree_lines(const TreeSteps& steps, const TreeFrame& frame,
                                    const Style& style);
/// Returns "3 done · 1 failed · 2 running"; empty if all of them are 0.
std::string counts_text(const StepCounts& progress, std::size_t running, const Style& style);
/// Returns the line that stays of a step: "✓ prepare    3.1s  remark" and a newline. Only the
/// remark is cut.
std::string ended_line(State state, std::string_view path, std::string_view duration,
                       std::string_view remark, const Style& style, std::size_t columns);

}  // namespace runbook
