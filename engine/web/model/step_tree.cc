#include "engine/web/model/step_tree.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "engine/base/path.h"

namespace runbook::web {

namespace {

using NodeIndex = std::unordered_map<std::string_view, std::size_t>;

std::size_t find_or_add_node(std::vector<StepNode>& nodes, NodeIndex& index,
                             std::string_view path) {
  if (const auto found = index.find(path); found != index.end()) {
    return found->second;
  }
  const std::size_t parent = find_or_add_node(nodes, index, parent_path(path));
  nodes[parent].children.push_back(nodes.size());
  nodes.push_back({.path = path, .parent = parent});
  return index[path] = nodes.size() - 1;
}

}  // namespace

std::size_t urgency(std::string_view state) {
  static constexpr std::array<std::string_view, 9> kOrder = {"handled",   "pending", "cancelled",
                                                             "tolerated", "waiting", "interrupted",
                                                             "failed",    "unknown", "running"};
  if (state == "ok" || state == "skipped") {
    return 0;
  }
  return static_cast<std::size_t>(std::ranges::find(kOrder, state) - kOrder.begin()) + 1;
}

std::vector<StepNode> step_tree(const ReportSource& source) {
  std::vector<StepNode> nodes(1);
  NodeIndex index{{"", 0}};
  nodes.reserve(source.state.steps.size() * 2);
  index.reserve(source.state.steps.size());
  for (const StepState& step : source.state.steps) {
    if (step.is_moved) {
      continue;
    }
    StepNode& node = nodes[find_or_add_node(nodes, index, step.path)];
    node.step = &step;
    node.state = report_step_state(source, step);
    if (const auto& attempts = source.history.attempts[step.index]; !attempts.empty()) {
      node.time = {attempts.front().time.from, attempts.back().time.to};
    }
  }
  for (std::size_t at = nodes.size() - 1; at > 0; --at) {
    const StepNode& node = nodes[at];
    StepNode& parent = nodes[node.parent];
    if (parent.step == nullptr &&
        (parent.state == "skipped" || urgency(node.state) > urgency(parent.state))) {
      parent.state = node.state;
    }
    if (parent.time.from == 0) {
      parent.time = node.time;
    } else if (node.time.from != 0) {
      parent.time = {std::min(parent.time.from, node.time.from),
                     std::max(parent.time.to, node.time.to)};
    }
  }
  return nodes;
}

}  // namespace runbook::web
