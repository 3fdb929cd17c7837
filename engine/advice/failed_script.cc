#include "engine/advice/failed_script.h"

#include "engine/advice/after_failure.h"
#include "engine/advice/suggested_commands.h"
#include "engine/base/error.h"
#include "engine/journal/stops/failed_command.h"
#include "engine/journal/stops/rollbacks.h"

namespace runbook {
namespace {

/// Returns whether a plain resume is certain to stop at the step's script, and at no rollback
/// first.
bool script_needs_answer(const RunState& state, const StepState& failed) {
  const CallState* call = failed_command(state, failed);
  if (call == nullptr || failed.marked || !is_partly_done_script(state, *call)) {
    return false;
  }
  const bool has_record = Error::from_json(call->error).detail.contains("finished");
  return (!has_record || Error::from_json(state.error).detail.contains("needs_answer")) &&
         !call->arguments.contains("creates") && !is_partial_load(*call) &&
         open_rollbacks(state).empty();
}

}  // namespace

RankedAnswer repeat_of_failed_command(const RunState& state, const std::string& run) {
  RankedAnswer repeat = continuing(
      state, run, "if it is safe to repeat: runs the failed command again from its start");
  repeat.repeats_failed_command = true;
  return repeat;
}

RankedAnswers steps_for_partial_script(const RunState& state, const std::string& run,
                                       const StepState& failed) {
  RankedAnswer status{"status", run, "shows how far the script got; then choose an answer"};
  status.is_choice = true;
  return {
      status,
      repeat_of_failed_command(state, run).with("--repeat", failed.path),
      mark_suggestion(run, failed.path, "call-done",
                      "if you have done the rest yourself: a resume continues after the script"),
      {"skip", run, "omits the rest of the step", failed.path, {}, {{"--reason '...'"}}}};
}

RankedAnswers answers_for_failed_script(const RunState& state, const std::string& run) {
  const StepState* failed = state.phase == RunPhase::failed ? failed_step(state) : nullptr;
  return failed != nullptr && script_needs_answer(state, *failed)
             ? steps_for_partial_script(state, run, *failed)
             : RankedAnswers();
}

}  // namespace runbook
