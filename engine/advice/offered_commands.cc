#include "engine/advice/offered_commands.h"

#include <algorithm>
#include <cstddef>
#include <functional>
#include <iterator>
#include <utility>
#include <vector>

#include "engine/advice/after_failure.h"
#include "engine/advice/command_scanner.h"
#include "engine/advice/conflict_answers.h"
#include "engine/advice/invocation.h"
#include "engine/advice/kept_steps.h"
#include "engine/advice/next_commands.h"
#include "engine/advice/repeated_steps.h"
#include "engine/advice/repeating_commands.h"
#include "engine/advice/repetition_risks.h"
#include "engine/advice/run_warnings.h"
#include "engine/advice/start_arguments.h"
#include "engine/advice/suggested_commands.h"
#include "engine/base/error.h"
#include "engine/base/path.h"
#include "engine/journal/fold.h"
#include "engine/journal/records/edited_values.h"
#include "engine/journal/records/input_changes.h"
#include "engine/journal/repeated_work.h"
#include "engine/journal/stops/open_conflicts.h"
#include "engine/journal/stops/stop_table.h"
#include "engine/journal/waits/open_requests.h"

namespace runbook {
namespace {

/// Returns whether an upgrade has changed the steps of an installed recipe. The operator cannot
/// know its former steps, so a new run is the usual answer.
bool lacks_work_of_installed_recipe(const RunState& state) {
  const Error error = Error::from_json(state.error);
  return error.code == Code::step_renamed && error.detail.contains("is_installed");
}

void add_restart(RankedAnswers& steps, const RunState& state, const std::string& run) {
  const std::string arguments = restart_arguments(state);
  const bool can_help = state.phase == RunPhase::failed || !unanswered_conflicts(state).empty() ||
                        Error::from_json(state.error).code == Code::service_gone ||
                        lacks_work_of_installed_recipe(state);
  const bool differs_from_resume = arguments.find(" -p ") != std::string::npos ||
                                   std::ranges::any_of(state.steps, has_result, &StepState::state);
  if (arguments.empty() || !can_help || !differs_from_resume ||
      is_ending(string_field(state.error, "path"))) {
    return;
  }
  const bool is_keyed = !state.created.once_for.is_null();
  steps.push_back(
      {.command = "run",
       .run = is_keyed ? run : "",
       .meaning = "cancels this run and starts over" + new_run_repeats(state, "; may repeat "),
       .options = {{arguments}, {is_keyed ? "--fresh" : "--restart"}},
       .repeats_calls = confirms_new_run(state)});
  if (lacks_work_of_installed_recipe(state)) {
    steps.back().meaning.insert(0, "after an upgrade of runbook: ");
    const bool must_not_lead = steps.back().repeats_calls && steps.size() > 1;
    std::rotate(steps.begin() + (must_not_lead ? 1 : 0), steps.end() - 1, steps.end());
  }
}

/// A session that has stopped at another target names the --may-change that accepts it in its hint.
void add_acceptance_of_target(RankedAnswers& steps, const Error& error) {
  if (error.code != Code::target_unconfirmed || steps.front().command != "resume") {
    return;
  }
  for (const CommandLine& hinted : commands_in(error.hint)) {
    if (hinted.command == "resume" && has_option(hinted.options, "--may-change")) {
      steps.front().meaning = "continues after you have restored the environment";
      RankedAnswer accept = steps.front().with(hinted.options);
      accept.meaning = "if the run must act on the present target: continues with it";
      steps.insert(std::next(steps.begin()), std::move(accept));
      return;
    }
  }
}

bool needs_yes(const RunState& state, const RankedAnswer& step) {
  if (step.has("--from") || step.has("--to")) {
    return !repetition_risks(state, step.options).is_harmless();
  }
  return step.has("--restart") && (step.repeats_calls || !open_requests(state).empty());
}

/// The first command looks like a default, so `status` takes that place if no answer is harmless.
RankedAnswers as_printed(const RunState& state, RankedAnswers steps, bool confirms) {
  if (steps.empty()) {
    return steps;
  }
  const RankedAnswer& first = steps.front();
  const bool is_doubtful =
      first.command != "cancel" && !first.is_recommended && needs_yes(state, first);
  for (RankedAnswer& step : steps) {
    if (confirms && !step.has("--dry-run") && needs_yes(state, step)) {
      step.options = with_confirmation(std::move(step.options));
      step.needs_confirmation = true;
    }
  }
  if (is_doubtful) {
    steps.front().is_choice = true;
    steps.insert(steps.begin(), status_suggestion(steps.front().run));
  }
  add_marks_of_blocking_call(steps, state);
  return steps;
}

}  // namespace

void add_marks_of_blocking_call(RankedAnswers& steps, const RunState& state) {
  const auto blocked = std::ranges::find_if(steps, &RankedAnswer::is_blocked);
  const CallState* call =
      blocked == steps.end() ? nullptr : call_blocking_command(state, blocked->options);
  if (call == nullptr || std::ranges::count(steps, call->step, &RankedAnswer::step) > 0) {
    return;
  }
  const auto mark = [&](const char* verdict, const char* condition) {
    RankedAnswer command =
        mark_suggestion(blocked->run, call->step, verdict,
                        std::string("marks the interrupted call, only if it ") + condition);
    command.rank = blocked->rank;
    command.is_choice = true;
    return command;
  };
  const RankedAnswers marks{mark("call-done", "has finished"), mark("not-done", "had no effect")};
  steps.insert(blocked, marks.begin(), marks.end());
}

RankedAnswer status_suggestion(const std::string& run) {
  return {.command = "status",
          .run = run,
          .meaning = "check the finished work first",
          .is_choice = true};
}

RankedAnswers unattended_steps(const RunState& state, RankedAnswers steps) {
  return as_printed(state, std::move(steps), true);
}

RankedAnswers offered_steps(const RunState& state, const std::string& run, RankedAnswers steps,
                            bool confirms) {
  if (steps.empty() || state.session_open) {
    return steps;
  }
  const Error error = Error::from_json(state.error);
  if (const std::vector<CommandLine> hinted = commands_in(error.hint);
      error.code == Code::recipe_failed && hinted.size() == 1 && hinted[0].command == "cancel" &&
      !state.cancel) {
    std::erase_if(steps, [](const RankedAnswer& step) { return step.command == "cancel"; });
    steps.insert(steps.begin(),
                 RankedAnswer{"cancel", run, "ends the run, as the hint says"}.with(
                     with_kept_options({"cancel", run}, kept_options(state, run)).options));
  }
  add_acceptance_of_target(steps, error);
  add_rewind_to_kept_step(steps, state, run);
  add_rerun_of_kept_reaction(steps, state, run);
  add_skip_of_repeated_check(steps, state, run);
  add_restart(steps, state, run);
  // The options of a session that has stopped at a conflict. A gate that asks again shows other
  // values.
  const Invocation stopped =
      Invocation{.options = parse_options(unanswered_conflicts(state).empty()
                                              ? ""
                                              : string_field(error.detail, "flags"))}
          .without("--approve");
  for (RankedAnswer& step : steps) {
    if (const auto from = answer_options(state, step); step.command == "rewind" && !from.empty()) {
      step.command = "resume";
      step.options = continuing(state, run).with(stopped.options).with(from).options;
    }
  }
  return as_printed(state, std::move(steps), confirms);
}

RankedAnswers printed_steps(RankedAnswers steps) {
  const bool can_restart = !steps.empty() && steps.back().command == "run";
  if (!steps.empty() && !steps.front().plan.empty() && steps.front().is_choice) {
    return {steps.front()};  // people paste the first command that works
  }
  const bool has_status = !steps.empty() && steps.front().command == "status";
  const bool has_marks = std::ranges::any_of(steps, &RankedAnswer::is_blocked);
  const std::size_t limit = 3U + (has_status ? 1U : 0U) + (has_marks ? 2U : 0U);
  RankedAnswers printed;
  bool is_printed = false;
  for (const RankedAnswer& step : steps) {
    const bool is_minor =
        step.rank != RankedAnswer::Rank::main && ((step.command == "undo" && printed.size() > 1) ||
                                                  step.has("--reason") || step.command == "cancel");
    const bool has_room = step.follows_previous ? is_printed : printed.size() < limit;
    is_printed = has_room && step.rank != RankedAnswer::Rank::unlisted &&
                 !(can_restart && is_minor && !printed.empty());
    if (is_printed) {
      printed.push_back(step);
    }
  }
  return printed;
}

}  // namespace runbook
