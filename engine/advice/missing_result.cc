#include "engine/advice/missing_result.h"

#include <fmt/core.h>

#include <cstddef>

#include "engine/advice/after_failure.h"
#include "engine/base/error.h"
#include "engine/base/formats/decoded_result.h"
#include "engine/journal/next_session.h"
#include "engine/journal/open_call.h"
#include "engine/journal/shown_step.h"

namespace runbook {
namespace {

bool is_nil_result(const RawJson& result) {
  return result.empty() || result.text() == "null";
}

RankedAnswer mark_with_result(const std::string& run, const StepState& step, const char* verdict,
                              const std::string& meaning) {
  RankedAnswer mark = mark_suggestion(run, step.path, verdict, meaning + "; then resume");
  mark.options.insert(mark.options.begin(), {"--result JSON"});
  return mark;
}

/// Returns null if no mark, of a step or of one of its calls, has left a step without a result.
const StepState* last_step_without_result(const RunState& state) {
  const StepState* last = nullptr;
  const auto consider = [&last](const StepState* step) {
    if (step != nullptr && (step->kind == Kind::step || step->kind == Kind::item) &&
        has_result(step->state) && is_nil_result(step->value) &&
        (last == nullptr || step->finished > last->finished)) {
      last = step;
    }
  };
  for (const StepState& step : state.steps) {
    consider(step.marked ? &step : nullptr);
  }
  for (const CallState& call : state.calls) {
    if (!call.forgotten && call.said_done.value_or(false) && is_nil_result(call.result)) {
      consider(state.find_step(call.step));
    }
  }
  return last;
}

}  // namespace

void add_mark_with_result(RankedAnswers& steps, const RunState& state, const std::string& run,
                          const StepState& failed) {
  const bool fails_again = Error::from_json(state.error).detail.contains("replayed");
  if (!fails_again && partly_done_call(state, failed) != nullptr) {
    return;  // a mark would mean that call
  }
  for (std::size_t index = state.calls.size(); index-- > 0;) {
    const CallState& call = state.calls[index];
    if (call.step != failed.path || call.forgotten || !call.said_done.value_or(false)) {
      continue;
    }
    const Json result = call.result.empty() ? Json() : call.result.parse();
    const bool lacks_value = lacks_decoded_value(call.arguments, result);
    if (lacks_value || result.is_null()) {
      const std::string form =
          lacks_value ? fmt::format("as '{}'", kDecodedResultForm) : "('{}' if no field matters)";
      const std::string meaning = fmt::format("if the step uses the result of {}: supplies it {}",
                                              call_command(call), form);
      steps.insert(fails_again ? steps.begin() : steps.end(),
                   mark_with_result(run, failed, "call-done", meaning));
    }
    return;
  }
}

void add_mark_with_step_result(RankedAnswers& steps, const RunState& state, const std::string& run,
                               const StepState* failed) {
  const Code code = Error::from_json(state.error).code;
  const bool is_in_code =
      code == Code::lua_error || code == Code::option_missing || code == Code::option_invalid;
  if (const StepState* step = is_in_code ? last_step_without_result(state) : nullptr) {
    const std::string meaning =
        fmt::format("if the recipe uses the result of \"{}\", which is nil: supplies it",
                    shown_step(state, step->path));
    // Between steps, a resume replays the same results, and so fails in the same way.
    steps.insert(failed == nullptr ? steps.begin() : steps.end(),
                 mark_with_result(run, *step, "done", meaning));
  }
}

}  // namespace runbook
