#include "engine/journal/loops/loop_progress.h"

#include <fmt/format.h>

#include <algorithm>

#include "engine/base/path.h"

namespace runbook {

std::string LoopProgress::text() const {
  const std::string failures = failed == 0 ? "" : fmt::format(", {} failed", failed);
  return total == 0 ? fmt::format("{} done{}", done, failures)
                    : fmt::format("{} of {} items done{}, {} left", done, total, failures,
                                  total - done - failed);
}

LoopsByPath loop_progress(const RunState& state) {
  LoopsByPath loops;
  for (const StepState& step : state.steps) {
    if (step.kind == Kind::item && !step.is_moved && step.state != State::pending) {
      LoopProgress& loop = loops[parent_path(step.path)];
      ++loop.started;
      loop.done += has_result(step.state) ? 1U : 0U;
      loop.failed += step.state == State::failed ? 1 : 0;
    }
  }
  for (const auto& [path, size] : state.loop_sizes) {
    if (const auto loop = loops.find(path); loop != loops.end()) {
      // Started items may have left the list since.
      loop->second.total = std::max<std::size_t>(size, loop->second.started);
    }
  }
  return loops;
}

std::vector<std::string> remaining_item_lines(const LoopsByPath& loops, std::string_view step) {
  std::vector<std::string> lines;
  for (auto path = parent_path(step); !path.empty(); path = parent_path(path)) {
    const auto loop = loops.find(path);
    if (loop != loops.end() && loop->second.started < loop->second.total) {
      lines.insert(lines.begin(), fmt::format("{}: {}", path, loop->second.text()));
    }
  }
  return lines;
}

}  // namespace runbook
