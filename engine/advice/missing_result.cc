#include "engine/advice/missing_result.h"

#include <algorithm>
#include <cstddef>

#include "engine/base/command_text.h"
#include "engine/base/error.h"
#include "engine/journal/open_call.h"
#include "engine/journal/step_titles.h"

namespace runbook {
namespace {

bool is_nil_result(const RawJson& result) {
  return result.empty() || result.text() == "null";
}

}  // namespace

std::vector<NextStep> marks_with_result(const RunState& state, const std::string& run) {
  constexpr const char* kFlags = "--result JSON --reason '...'";
  std::vector<NextStep> steps;
  const Error error = Error::from_json(state.error);
  if (error.code != Code::option_missing && error.message.find("nil") == std::string::npos) {
    return steps;
  }
  const auto call =
      std::find_if(state.calls.rbegin(), state.calls.rend(), [](const CallState& one) {
        return !one.forgotten && one.said_done.value_or(false) && is_nil_result(one.result);
      });
  const StepState* caller = call == state.calls.rend() ? nullptr : state.find_step(call->step);
  if (caller != nullptr && !has_result(caller->state)) {
    steps.push_back({command_text("mark", {run, caller->path, "call-done"}, kFlags),
                     "supplies the result of " + call_command(*call) +
                         ", which is nil ('{}' if no field matters); then resume"});
  }
  for (std::size_t index = state.steps.size(); index-- > 0;) {
    const StepState& step = state.steps[index];
    const bool was_marked = step.marked || &step == caller;
    if (was_marked && has_result(step.state) && is_nil_result(step.value)) {
      steps.push_back({command_text("mark", {run, step.path, "done"}, kFlags),
                       "supplies the result of " + shown_step(state, step.path) +
                           ", which is nil; then resume"});
      break;
    }
  }
  return steps;
}

}  // namespace runbook
