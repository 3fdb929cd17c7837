#include "engine/journal/stops/conflict_answers.h"

#include <fmt/core.h>

#include <algorithm>
#include <array>

#include "engine/base/command_text.h"
#include "engine/base/path.h"
#include "engine/base/shown_text.h"
#include "engine/journal/open_call.h"
#include "engine/journal/rewind.h"
#include "engine/journal/stops/rollbacks.h"

namespace runbook {
namespace {

/// An empty meaning omits the answer.
struct ConflictWording {
  std::string_view kind;
  std::string_view reuse{}, repeat{};
  std::string_view advice{};  ///< if the earlier result can be reused
  std::string_view prevention =
      "move the call into its own step, whose result is always kept, or set on_replay = 'reuse' or "
      "'repeat' on this step";
};

constexpr std::array<ConflictWording, 8> kConflictWordings{{
    {.kind = "repeated_change",
     .reuse = "skips the change, which the earlier attempt made",
     .repeat = "makes the change again",
     .advice = "Choose reuse, unless the change has been reverted or corrected since."},
    {.kind = "changed_read",
     .reuse = "keeps the earlier result",
     .repeat = "reads again",
     .advice = "Choose reuse if the step needs the value from before its own changes, and repeat "
               "if the read checks something that must hold now.",
     .prevention = "move the read into its own step, whose result is always kept, or set on_replay "
                   "= 'reuse' or 'repeat' on this step"},
    {.kind = "caught_failure",
     .reuse = "keeps the earlier error, and takes the same branch",
     .repeat = "tries the call again",
     .advice = "Choose reuse if a later call took the place of the failed one, and repeat if the "
               "step still needs it."},
    {.kind = "changed_call",
     .reuse = "continues with the recorded call instead",
     .advice = "Choose reuse, unless both calls must take effect.",
     .prevention = "read or compute the call's arguments in an earlier step, whose result is "
                   "always kept. Put a call that you add in a new step"},
    {.kind = "deleted_job",
     .reuse = "keeps the Job",
     .repeat = "deletes the Job, so that it runs again",
     .advice = "Choose reuse, unless the Job must run a second time.",
     .prevention = "start the Job with kubectl.run_job, which attaches to it on resume"},
    {.kind = "repeated_work",
     .repeat = "runs the whole job again, including its completed work",
     .prevention = "make the job's tasks idempotent, and set on_replay = 'repeat' on this step"},
    {.kind = "partial_load",
     .repeat = "if nothing of the file is left applied: loads all of it",
     .prevention = "load the file in one transaction, and set on_replay = 'repeat' on this step"},
    {.kind = kRollbackKind,
     .reuse = "if nothing was rolled back: continues without repeating the change",
     .advice = "Choose reuse if those calls only reported the failure. After a rollback, cancel "
               "the run, or start over from the first step that was rolled back.",
     .prevention = "end a rollback with fail { 'rolled back', final = true }. If the calls only "
                   "report the failure, set on_replay = 'reuse' or 'repeat'"},
}};

const ConflictWording& wording_of(std::string_view kind) {
  const auto* found = std::ranges::find(kConflictWordings, kind, &ConflictWording::kind);
  return found == kConflictWordings.end() ? kConflictWordings.front() : *found;
}

std::string with_result(std::string_view meaning, const std::string& result) {
  return result.empty() ? std::string(meaning) : fmt::format("{} ({})", meaning, result);
}

void add_start_over(const RunState& state, const OpenConflict& conflict,
                    std::vector<ConflictAnswer>& answers) {
  const bool rewinds = !conflict.rewind_to.empty();
  const std::string& path = rewinds ? conflict.rewind_to : conflict.step;
  const auto is_inside = [&path](const StepState& step) { return is_under(step.path, path); };
  if (std::ranges::none_of(state.steps, is_inside)) {
    return;  // it was renamed
  }
  const std::vector<std::string> forgotten =
      rewinds ? forgotten_by_rewind(state, path) : forgotten_by_rerun(state, path);
  std::vector<std::string> repeated;
  for (const CallState* call : calls_made_again(state, path, forgotten)) {
    repeated.push_back(call_command(*call));
  }
  ConflictAnswer answer{"--rerun", "starts the step over"};
  if (rewinds) {
    answer = {"rewind", "lets a resume start over from " + path};
  }
  if (!repeated.empty()) {
    answer.meaning += ", which can repeat " + listed_calls(repeated);
    answer.repeats_calls = true;
  }
  answers.push_back(answer);
}

}  // namespace

std::vector<ConflictAnswer> conflict_answers(const RunState& state, const OpenConflict& conflict) {
  const ConflictWording& wording = wording_of(conflict.kind);
  const ConflictAnswer cancel{"cancel", "ends the run; a new run starts from its first step"};
  std::vector<ConflictAnswer> answers;
  if (conflict.kind == kRollbackKind) {
    answers.push_back(cancel);
  }
  if (conflict.can_reuse) {
    answers.push_back({"--reuse", with_result(wording.reuse, conflict.earlier)});
  }
  if (!wording.repeat.empty()) {
    answers.insert(conflict.prefers_repeat ? answers.begin() : answers.end(),
                   ConflictAnswer{"--repeat", with_result(wording.repeat, conflict.present)});
  }
  if (conflict.kind == "changed_call" && !is_under(conflict.step, "undo")) {  // undo has no --new
    answers.push_back({"--new", "makes the new call as well"});
  }
  if (conflict.kind == "repeated_work" || conflict.kind == "partial_load") {
    answers.push_back(cancel);
  } else {
    add_start_over(state, conflict, answers);
  }
  return answers;
}

std::string conflict_command(const OpenConflict& conflict, const ConflictAnswer& answer,
                             const std::string& run, const std::string& resume) {
  if (answer.is_flag()) {
    return fmt::format("{} {} {}", resume, answer.name, shell_word(conflict.step));
  }
  if (answer.name == "rewind") {
    return command_text("rewind", {run}, "--to " + shell_word(conflict.rewind_to));
  }
  return command_text(answer.name, {run});
}

std::string conflict_advice(const OpenConflict& conflict) {
  if (conflict.prefers_repeat && conflict.kind == "repeated_change") {
    return "Choose repeat if the later work rolled this change back after the failure.";
  }
  if (conflict.prefers_repeat) {
    return "Choose repeat if the step failed because of this result, which reuse would keep.";
  }
  if (!conflict.can_reuse) {
    return "The step cannot continue with its earlier result.";
  }
  return std::string(wording_of(conflict.kind).advice);
}

std::string conflict_prevention(std::string_view kind) {
  return std::string(wording_of(kind).prevention);
}

}  // namespace runbook
