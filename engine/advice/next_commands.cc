#include "engine/advice/next_commands.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <utility>

#include "engine/advice/after_failure.h"
#include "engine/advice/conflict_answers.h"
#include "engine/advice/decision_commands.h"
#include "engine/advice/kept_options.h"
#include "engine/advice/loop_commands.h"
#include "engine/advice/repeating_commands.h"
#include "engine/base/command_text.h"
#include "engine/base/error.h"
#include "engine/base/path.h"
#include "engine/base/text/shown_text.h"
#include "engine/journal/next_session.h"
#include "engine/journal/step_titles.h"
#include "engine/journal/submission.h"
#include "engine/journal/undo_order.h"
#include "engine/journal/waits/suspended_waits.h"

namespace runbook {

namespace {

/// What the last session's error says beside its message. A recipe may raise an error of any
/// number with any detail: what is no object counts as an empty one.
Json detail_of(const RunState& state) {
  Json detail = state.error.is_object() ? state.error.value("detail", Json()) : Json();
  return detail.is_object() ? detail : Json::object();
}

/// Returns the names in this list of the last error's detail; none if that error has another code.
std::vector<std::string> names_in_detail(const RunState& state, Code code, const char* list) {
  std::vector<std::string> names;
  if (string_field(state.error, "code") != code_text(code)) {
    return names;
  }
  const Json entries = detail_of(state).value(list, Json::array());
  for (const Json& name : entries) {
    if (name.is_string()) {
      names.push_back(name.get<std::string>());
    }
  }
  return names;
}

/// Returns "OPTION NAME OPTION NAME ..." for those names.
std::string options_for(const RunState& state, Code code, const char* list,
                        std::string_view option) {
  std::string options;
  for (const std::string& name : names_in_detail(state, code, list)) {
    options += fmt::format("{}{} {}", options.empty() ? "" : " ", option, shell_word(name));
  }
  return options;
}

/// A `finally` may still be in the way of its end, or the target of one, or what may still happen.
std::vector<NextStep> steps_for_cancelled(const RunState& state, const std::string& run,
                                          RunPhase phase) {
  std::vector<NextStep> steps = {{command_text("resume", {run}), "continues the cancellation"}};
  const StepState* failed = phase == RunPhase::failed ? failed_step(state) : nullptr;
  if (failed != nullptr && is_under(failed->path, "finally")) {
    const std::vector<NextStep> more = steps_for_failed(*failed, run);
    steps.insert(steps.end(), more.begin(), more.end());
  }
  steps.push_back(forced_end(run));
  return steps;
}

/// A secret has another value now, and the recipe does not say that it may, as `flags` would.
std::vector<NextStep> steps_for_changed_secret(const RunState& state, const std::string& run,
                                               const std::string& flags) {
  std::vector<NextStep> steps = {
      {continue_command(state, run, flags),
       "if the secret was rotated: continues with the new value"},
      {continue_command(state, run), "continues after you restore the original value"}};
  if (state.cancel) {
    steps.push_back(forced_end(run));
  }
  return steps;
}

/// The caller passes another value to a recipe that has already done work with the old one.
std::vector<NextStep> steps_for_changed_parameter(const RunState& state, const std::string& run) {
  std::vector<NextStep> steps = {
      {continue_command(state, run), "continues after you restore the old value"}};
  const std::string flags =
      options_for(state, Code::parameters_changed, "parameters", "--may-change");
  if (!flags.empty()) {
    steps.push_back({continue_command(state, run, flags),
                     "keeps the finished work and continues with the new value"});
  }
  return steps;
}

/// A new step that looks like a former one.
std::vector<NextStep> steps_for_renamed(const RunState& state, const std::string& run) {
  const Json detail = detail_of(state);
  const std::string step = shell_word(string_field(detail, "step"));
  const std::string_view old = string_field(detail, "renamed_from");
  if (detail.contains("moved_call")) {
    return {
        {command_text("resume", {run}, "--same " + step),
         fmt::format("if the call was moved from \"{}\": does not repeat it", old)},
        {command_text("resume", {run}, "--new " + step), "if it is a different call: executes it"}};
  }
  return {{command_text("resume", {run}, "--same " + step),
           fmt::format("if the step was renamed from \"{}\": keeps its recorded work", old)},
          {command_text("resume", {run}, "--new " + step), "if it is a new step: runs it"}};
}

/// Another run has the lock that this one needs. Until it is over, a resume is refused.
std::vector<NextStep> steps_for_rival(const RunState& state) {
  const Json detail = detail_of(state);
  const std::string other(string_field(detail, "run"));
  if (string_field(state.error, "code") == code_text(Code::lock_held)) {
    return {
        {command_text("logs", {other}, "-f"),
         "shows the output of the run that holds the lock; resume this run after that run ends"}};
  }
  const std::string_view way_on = string_field(detail, "way_on");
  return {{command_text(way_on.empty() ? "resume" : way_on, {other}),
           "finishes the run that holds the lock; then resume this run"},
          {command_text("cancel", {other}),
           "cancels the run that holds the lock; then resume this run"}};
}

bool has_rival(const RunState& state) {
  const std::string_view code = string_field(state.error, "code");
  return (code == code_text(Code::unfinished_run) || code == code_text(Code::lock_held)) &&
         !string_field(detail_of(state), "run").empty();
}

/// A session that only stopped for an answer has not used its --cancel-on-failure yet. A resume
/// without options keeps all those of a submitted job.
bool keeps_cancel_on_failure(const RunState& state) {
  const Json& options = state.session.options;
  return state.phase == RunPhase::waiting && !is_submitted(state) && !state.cancel &&
         suspended_waits(state).empty() && options.is_object() &&
         options.value("cancel_on_failure", false);
}

std::vector<NextStep> steps_for_phase(const RunState& state, const std::string& run, RunPhase phase,
                                      Timestamp now) {
  if (state.finished || phase == RunPhase::running) {
    return {};
  }
  if (phase == RunPhase::unknown) {
    const std::vector<NextStep> answers = steps_for_conflicts(state, run);
    return answers.empty() ? steps_for_unknown(state, run) : answers;
  }
  if (const std::string flags = options_for(state, Code::secret_changed, "secrets", "--may-change");
      !flags.empty()) {
    return steps_for_changed_secret(state, run, flags);
  }
  if (state.cancel) {
    return steps_for_cancelled(state, run, phase);
  }
  if (phase == RunPhase::waiting) {
    return steps_for_waiting(state, run, now);
  }
  if (string_field(state.error, "code") == code_text(Code::step_renamed) &&
      !string_field(detail_of(state), "step").empty()) {
    return steps_for_renamed(state, run);
  }
  if (std::vector<NextStep> steps = steps_for_loops(state, run); !steps.empty()) {
    return steps;
  }
  if (string_field(state.error, "code") == code_text(Code::parameters_changed)) {
    return steps_for_changed_parameter(state, run);
  }
  if (has_rival(state)) {
    return steps_for_rival(state);
  }
  if (string_field(state.error, "code") == code_text(Code::service_gone)) {
    const std::string step = string_field(state.error, "path");
    const auto starters = names_in_detail(state, Code::service_gone, "started_by");
    return {rerun_suggestion(
        state, run, {step},
        fmt::format("reruns {} to restart the service, then continues", shown_step(state, step)),
        [&](const CallState& call) { return std::ranges::count(starters, call.primitive) > 0; })};
  }
  if (const auto lost = names_in_detail(state, Code::target_changed, "again"); !lost.empty()) {
    return {rerun_suggestion(state, run, lost, "reruns only the steps whose effects were lost",
                             [](const CallState& call) { return !call.resource.empty(); })};
  }
  if (string_field(state.error, "code") == code_text(Code::target_changed) &&
      phase != RunPhase::failed) {
    return {{continue_command(state, run), "continues after you have followed the hint"},
            {command_text("cancel", {run}, "--force"), "if the target is gone: ends the run"}};
  }
  return phase == RunPhase::failed ? steps_after_failure(state, run)
                                   : std::vector{way_on(state, run, nullptr)};
}

}  // namespace

RunPhase phase_now(const RunState& state, bool driven) {
  if (driven || is_submitted(state)) {
    return RunPhase::running;
  }
  return state.session_open ? RunPhase::interrupted : state.phase;
}

State step_state_now(const StepState& step, bool driven) {
  return step.state == State::running && !driven ? State::interrupted : step.state;
}

std::vector<NextStep> next_steps(const RunState& state, const std::string& run, RunPhase phase,
                                 Timestamp now) {
  std::vector<NextStep> steps = steps_for_phase(state, run, phase, now);
  if (!steps.empty() && steps.front().repeats_calls) {
    const std::string cancel = command_text("cancel", {run});
    std::erase_if(steps, [&](const NextStep& step) { return step.command == cancel; });
    steps.insert(steps.begin(), {cancel, "ends the run without repeating anything"});
  }
  for (NextStep& step : steps) {
    step.command = with_kept_options(state, run, step.command);
  }
  return steps;
}

std::vector<NextStep> printed_steps(std::vector<NextStep> steps) {
  constexpr std::size_t kPrintedSteps = 3;
  std::erase_if(steps, [](const NextStep& step) { return step.rank == NextStep::Rank::unlisted; });
  std::ranges::stable_sort(steps, {}, &NextStep::rank);
  steps.resize(std::min(steps.size(), kPrintedSteps));
  return steps;
}

bool is_ended_next(const RunState& state, const Json& error) {
  const Json& options = state.session.options;
  const bool is_of_cancel = options.is_object() && options.value("cancel", false);
  return state.cancel && !is_of_cancel && !is_under(string_field(error, "path"), "finally");
}

std::vector<std::string> look_commands(const RunState& state, const std::string& run,
                                       RunPhase phase) {
  const StepState* failed = phase == RunPhase::failed ? failed_step(state) : nullptr;
  if (phase == RunPhase::failed && failed == nullptr) {
    failed = first_tolerated_cause(state);
  }
  return failed == nullptr ? std::vector<std::string>()
                           : std::vector{command_text("logs", {run, failed->path}),
                                         command_text("show", {run, failed->path})};
}

std::string continue_command(const RunState& state, const std::string& run,
                             std::string_view options) {
  const bool undoes = is_undo_submitted(state) || is_being_undone(state);
  std::string flags(options);
  if (!undoes && keeps_cancel_on_failure(state)) {
    flags += flags.empty() ? "--cancel-on-failure" : " --cancel-on-failure";
  }
  return with_kept_options(state, run, command_text(undoes ? "undo" : "resume", {run}, flags));
}

std::vector<std::string> next_commands(const RunState& state, const std::string& run,
                                       RunPhase phase, Timestamp now) {
  std::vector<std::string> commands;
  for (NextStep& step : next_steps(state, run, phase, now)) {
    if (!step.repeats_calls) {
      commands.push_back(std::move(step.command));
    }
  }
  return commands;
}

}  // namespace runbook
