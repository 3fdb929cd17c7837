#pragma once
// Arranges the steps of a run by their paths. Groups and loops are nodes, although they are not
// steps.

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "engine/report/report_steps.h"

namespace runbook::web {

struct StepNode {
  std::string_view path;
  const StepState* step = nullptr;  ///< null for a group
  std::size_t parent = 0;
  std::vector<std::size_t> children{};
  std::string state = "skipped";  ///< of a group: the most urgent state in it
  TimeInterval time{};            ///< includes the children
};

/// Returns the nodes, which refer to the source's state. Node 0 is the root. A node comes after its
/// parent, and keeps its index while the run grows.
std::vector<StepNode> step_tree(const ReportSource& source);
/// Returns how much a state needs attention; 0 for ok and skipped.
std::size_t urgency(std::string_view state);

}  // namespace runbook::web
