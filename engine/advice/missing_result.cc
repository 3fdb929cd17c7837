#include "engine/advice/missing_result.h"

#include <fmt/core.h>

#include <cstddef>
#include <utility>

#include "engine/advice/after_failure.h"
#include "engine/base/error.h"
#include "engine/base/formats/decoded_result.h"
#include "engine/journal/next_session.h"
#include "engine/journal/open_call.h"

namespace runbook {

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
      RankedAnswer mark = mark_suggestion(
          run, failed.path, "call-done",
          fmt::format("if the step uses the result of {}: supplies it {}; then resume",
                      call_command(call),
                      lacks_value ? fmt::format("as '{}'", kDecodedResultForm)
                                  : "('{}' if no field matters)"));
      mark.options.insert(mark.options.begin(), {"--result JSON"});
      steps.insert(fails_again ? steps.begin() : steps.end(), std::move(mark));
    }
    return;
  }
}

}  // namespace runbook
