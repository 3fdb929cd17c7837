#include "engine/operator/unstarted_step.h"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>
#include <utility>
#include <vector>

#include "engine/base/advice.h"
#include "engine/base/advice_text.h"
#include "engine/base/error.h"
#include "engine/base/path.h"
#include "engine/journal/next_session.h"
#include "engine/journal/rewind.h"

namespace runbook {
namespace {

void reject_group(const RunState& state, const std::string& run, const std::string& path) {
  bool has_steps = false;
  std::vector<std::string> open;  // the outermost steps without a result
  for (const StepState& step : state.steps) {
    if (step.attempts == 0 || !is_under(step.path, path)) {
      continue;
    }
    has_steps = true;
    const StepState* outer = enclosing_step(state, step);
    if (!has_result(step.state) && (outer == nullptr || !is_under(outer->path, path))) {
      open.push_back(step.path);
    }
  }
  if (!has_steps) {
    return;
  }
  if (open.empty()) {
    throw Error(Code::step_not_found,
                fmt::format("{} is a group of steps, all of which already have a result", path));
  }
  throw advised_error(
      Code::step_not_found,
      fmt::format("{} is a group of steps; these steps have no result yet: {}", path,
                  fmt::join(open, ", ")),
      format_advice("{}", CommandLine{"skip", run, {{"--reason '...'"}}, open.front()}));
}

}  // namespace

void check_unstarted_name(const RunState& state, const std::string& run, const std::string& path) {
  for (const std::string_view segment : path_segments(path)) {
    name_segment(segment);
  }
  name_segment(last_segment(path));  // "a/" has an empty one at its end
  reject_group(state, run, path);
}

std::string similar_started_step(const RunState& state, const std::string& path) {
  const std::string loop(parent_path(path));
  const auto started = std::ranges::count_if(state.steps, [&loop](const StepState& step) {
    return step.attempts > 0 && parent_path(step.path) == loop;
  });
  const auto size = state.loop_sizes.find(loop);
  const bool has_later_items =
      size != state.loop_sizes.end() && std::cmp_less(started, size->second);
  return has_later_items ? "" : near_step(state, path);
}

void reject_started_group(const RunState& state, const std::string& run, const StepState& record) {
  if (record.attempts == 0 && !has_operator_decision(record)) {
    reject_group(state, run, record.path);
  }
}

void reject_mark_of_unstarted(const RunState& state, const std::string& path) {
  const auto is_inside = [&path](const StepState& step) { return is_under(step.path, path); };
  if (std::ranges::none_of(state.steps, is_inside)) {
    throw advised_error(
        Code::step_not_found,
        fmt::format("the run has no step \"{}\"{}", path, similar_started_step(state, path)),
        format_advice("check the name with {}. A step that has not started can only be skipped",
                      CommandLine{"status"}));
  }
}

}  // namespace runbook
