#include "engine/operator/replaced_results.h"

#include <fmt/core.h>

#include "engine/base/advice.h"
#include "engine/base/advice_text.h"
#include "engine/base/error.h"
#include "engine/base/text/shown_text.h"
#include "engine/journal/given_up.h"
#include "engine/journal/history.h"
#include "engine/journal/shown_step.h"
#include "engine/operator/settled_call.h"

namespace runbook {

bool has_own_result(const StepState& step) {
  return has_result(step.state) && !step.value.empty() &&
         (step.state == State::ok || !step.value.parse().is_null());
}

void reject_succeeded_step(const RunState& state, const std::string& run, const StepState& step) {
  const bool is_unresolved = step.marked && !open_calls_under(state, step.path).empty();
  if (step.state != State::ok || is_unresolved) {
    return;
  }
  const std::string name = typed_step(state, step.path);
  const bool can_withdraw = step.marked && replayed_outer_step(state, step) == nullptr;
  throw advised_error(Code::record_protected,
                      fmt::format("\"{}\" {}. Nothing was changed", name,
                                  step.marked ? "is marked done" : "has already succeeded"),
                      can_withdraw
                          ? format_advice("to withdraw that mark first: {}",
                                          CommandLine{.command = "mark",
                                                      .run = run,
                                                      .options = {{"--reason '...'"}},
                                                      .step = name,
                                                      .words = {"not-done"}})
                          : format_advice("check the step's name: {}", CommandLine{"status", run}));
}

std::string result_note(const RunState& state, const StepState& step, const Json* marked,
                        bool driven) {
  const StepState* success = last_success(state, step);
  if (success == nullptr) {
    return {};
  }
  const std::string result = result_text(*success);
  const std::string value = driven ? "" : " (" + result + ")";
  if (success != &step) {
    const bool is_lost = marked != nullptr && marked->is_null() && result != "nil";
    return is_lost ? fmt::format(
                         "\nIts result is now nil. To restore its earlier result{}, repeat "
                         "this command with --result.",
                         value)
                   : "";
  }
  const bool is_kept = marked != nullptr && !step.value.empty() && *marked == step.value.parse();
  return fmt::format("\nThe step had already finished, and its result{} is {}", value,
                     is_kept             ? "kept."
                     : marked != nullptr ? "replaced."
                                         : "discarded. Its changes remain.");
}

}  // namespace runbook
