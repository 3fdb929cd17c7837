// The errors of admission.h.

#include <fmt/core.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <utility>

#include "engine/advice/next_commands.h"
#include "engine/advice/plan_answers.h"
#include "engine/advice/suggested_commands.h"
#include "engine/base/advice_text.h"
#include "engine/base/ci_job.h"
#include "engine/base/text/shown_text.h"
#include "engine/journal/open_call.h"
#include "engine/journal/stops/open_conflicts.h"
#include "engine/journal/stops/unattended.h"
#include "engine/journal/submission.h"
#include "engine/journal/undo_order.h"
#include "engine/journal/waits/suspended_waits.h"
#include "engine/session/admission.h"
#include "engine/store/driver_text.h"
#include "engine/store/run_owner.h"

namespace runbook {
namespace {

std::optional<Error> unknown_or_waiting_error(const RunState& state, const std::string& run,
                                              RunPhase phase) {
  const auto open = std::ranges::find_if(state.open_calls, [&state](std::uint32_t index) {
    const CallState& call = state.calls[index];
    return !call.resource.empty() || !is_unattended_step(state, call.step);
  });
  if (open != state.open_calls.end() || phase == RunPhase::unknown) {
    const std::string what = open == state.open_calls.end() ? std::string("one of its steps")
                                                            : open_call_text(state.calls[*open]);
    return answered_error(
        Code::outcome_unknown,
        fmt::format("run {} was interrupted, and the outcome of this operation is unknown: {}", run,
                    what),
        {{"to see the details", {CommandLine{"status", run}}},
         {"to check the outcome and continue", {continuation(state, run)}},
         {"to handle unknown outcomes automatically in later runs, set the step option "
          "on_unknown = \"fail\" or \"rerun\" (the option does not apply to payments)"}},
        Json{{"run", run}});
  }
  if (const auto waits = suspended_waits(state); !waits.empty() && phase != RunPhase::failed) {
    return answered_error(Code::run_suspended,
                          fmt::format("run {} is waiting: {}", run, waits_summary(waits)),
                          {{"to check again", {continuation(state, run)}}}, Json{{"run", run}});
  }
  if (phase == RunPhase::waiting) {
    return answered_error(
        Code::input_needed, fmt::format("run {} is waiting for operator input", run),
        {{"to see the pending question", {CommandLine{"status", run}}}}, Json{{"run", run}});
  }
  return std::nullopt;
}

Error submitted_run_error(const RunRow& run, const std::string& lock, const Json& detail) {
  return advised_error(
      lock.empty() ? Code::unfinished_run : Code::lock_held,
      fmt::format(
          "run {} {}, and is waiting for its job on a cluster", run_with_starter(run),
          lock.empty() ? "of this recipe is unfinished" : "holds the lock \"" + lock + "\""),
      {.answers = {{"check the job", {CommandLine{"status", run.id}}},
                   {"or cancel it", {CommandLine{"cancel", run.id}}}}},
      detail);
}

Answer answer_to_follow(const std::string& run) {
  return {"follow it", {CommandLine{"logs", run, {{"-f"}}}}};
}

void add_start_answer(Decision& advice, const char* meaning, const NewRunCommands& commands) {
  if (commands.start) {
    advice.answers.push_back({meaning, {*commands.start}});
  }
}

constexpr const char* kStartAnother = "or keep it and start another";

/// Returns the answers for a rival that no process executes.
Decision idle_rival_advice(const Rival& rival, const NewRunCommands& commands) {
  const CommandLine cancel{"cancel", rival.run.id};
  Decision advice{.answers = {{"continue it", {rival.next_command}}, {"or cancel it", {cancel}}}};
  if (current_ci_job() &&
      rival.payments.empty()) {  // a resume would deploy the earlier job's commit
    advice.answers = {{"cancel it", {cancel}}, {"or continue it", {rival.next_command}}};
  }
  if (!rival.lock.empty()) {
    add_start_answer(advice, "and then start", commands);
  }
  const bool offers_restart = rival.can_restart && commands.restart;
  if (offers_restart) {
    CommandLine restart = *commands.restart;
    restart.needs_confirmation = !rival.repeats.empty();
    advice.answers.push_back({"or cancel it and start over", {std::move(restart)}});
    // People paste the first command, and neither answer is a safe default. --continue is no
    // answer, because with other parameters it also starts a new run.
    CommandLine choice = *commands.restart;
    std::ranges::replace(choice.options, CommandLine::Option{"--restart"},
                         CommandLine::Option{kAnswerPlaceholder});
    advice.answers.insert(
        advice.answers.begin(),
        {fmt::format("replace {} with --restart{} to do all steps again, or use the resume below "
                     "to finish that run with its original parameters",
                     kAnswerPlaceholder, rival.repeats.empty() ? "" : " --yes"),
         {std::move(choice)}});
  }
  if (rival.lock.empty()) {
    add_start_answer(advice, kStartAnother, commands);
  }
  if (!rival.repeats.empty() && (offers_restart || rival.lock.empty())) {
    advice.notes = {rival.repeats};
  }
  return advice;
}

}  // namespace

NewRunCommands commands_beside_rival(const Invocation& invocation) {
  return {fresh_start_command(invocation), restart_command(invocation, CommandUse::start_beside)};
}

std::string run_with_starter(const RunRow& run) {
  return run.is_own ? run.id : fmt::format("{} (started by {})", run.id, one_line(run.started_by));
}

Error Rival::refusal(const NewRunCommands& commands) const {
  if (lost) {
    return lost->error();
  }
  if (silent_starter) {
    return silent_owner_error(run.id, *silent_starter, "being started");
  }
  const Json detail{{"run", run.id}, {"way_on", way_on}};
  if (driver.pid == 0 && is_submitted(run)) {
    return submitted_run_error(run, lock, detail);
  }
  if (driver.pid != 0 && !lock.empty()) {
    return answered_error(Code::lock_held,
                          fmt::format("lock \"{}\" is held by run {}, which is still running{}",
                                      lock, run_with_starter(run),
                                      driver.host.empty() ? "" : " on " + one_line(driver.host)),
                          {answer_to_follow(run.id)}, detail);
  }
  if (driver.pid != 0) {
    Decision advice{.answers = {answer_to_follow(run.id)}};
    add_start_answer(advice, kStartAnother, commands);
    return advised_error(Code::unfinished_run,
                         fmt::format("run {} of this recipe is already running ({})",
                                     run_with_starter(run), driver_text(driver)),
                         std::move(advice), detail);
  }
  const std::string unseen =
      payments.empty() ? "" : fmt::format("; resuming checks the outcome of {}", payments);
  if (!lock.empty()) {
    return advised_error(Code::unfinished_run,
                         fmt::format("unfinished run {} holds the lock \"{}\"{}",
                                     run_with_starter(run), lock, unseen),
                         idle_rival_advice(*this, commands), detail);
  }
  return advised_error(
      Code::unfinished_run,
      fmt::format(
          "an unfinished run of this recipe exists: {} ({}since {}){}", run.id,
          run.is_own ? "" : fmt::format("started by {}, stopped ", one_line(run.started_by)),
          format_timestamp(run.updated), unseen),
      idle_rival_advice(*this, commands), detail);
}

Error Rival::refusal_with_lock(const Invocation& invocation) const {
  const NewRunCommands commands{start_command(invocation), restart_command(invocation)};
  Rival holder = *this;
  holder.lock = run.lock;
  const Error of_holder = holder.refusal(commands);
  Error error = refusal(commands);
  error.hint = of_holder.hint;
  error.decision = of_holder.decision;
  return error;
}

Rival Rival::for_start(const std::string& new_environment) const {
  Rival rival = *this;
  rival.can_restart = can_restart && environment == new_environment;
  return rival;
}

std::string run_environment(const Json& profile, const std::string& cluster) {
  std::string flags =
      profile.is_string() ? "--profile " + shell_word(profile.get<std::string>()) : "";
  if (!cluster.empty()) {
    flags += (flags.empty() ? "--on " : " --on ") + shell_word(cluster);
  }
  return flags;
}

std::string run_environment(const RunState& state) {
  return run_environment(state.created.profile,
                         runs_on_cluster(state) ? state.submission->cluster : "");
}

Error OnceForRun::refusal() const {
  if (silent_starter) {
    return silent_owner_error(run.id, *silent_starter, "being started");
  }
  const auto phase = static_cast<RunPhase>(run.state);
  const std::string subject = fmt::format("run {} for {}", run.id, one_line(run.once_for));
  const Json detail{{"run", run.id}};
  if (driver.pid != 0) {
    return answered_error(Code::run_locked,
                          fmt::format("{} is already running ({})", subject, driver_text(driver)),
                          {answer_to_follow(run.id)}, detail);
  }
  if (phase == RunPhase::cancelled || phase == RunPhase::undone) {
    return answered_error(
        Code::once_for_ended, fmt::format("{} was {}", subject, phase_name(phase)),
        {{"to run the recipe again for this value, repeat the command with --fresh (and without "
          "--continue)" +
          repeats}},
        detail);
  }
  return answered_error(Code::unfinished_run, subject + " already exists", {{"repeat the command"}},
                        detail);
}

std::optional<Error> refusal_to_end(const RunState& state, const std::string& run) {
  if (const auto conflicts = unanswered_conflicts(state); !conflicts.empty()) {
    return answered_error(Code::replay_conflict,
                          fmt::format("run {} needs a decision about step \"{}\": {}", run,
                                      conflicts.front().step, conflicts.front().text),
                          {{"to list the answers", {CommandLine{"status", run}}},
                           {"to cancel the run instead", {CommandLine{"cancel", run}}}},
                          Json{{"run", run}});
  }
  return unknown_or_waiting_error(state, run, phase_now(state, false));
}

std::optional<Error> refusal_to_restart(const RunState& state, const std::string& run) {
  if (is_submitted(state)) {
    return answered_error(Code::run_locked,
                          fmt::format("run {} is waiting for its job on a cluster", run),
                          {{"check the job", {CommandLine{"status", run}}}}, Json{{"run", run}});
  }
  if (is_being_undone(state)) {
    return answered_error(Code::undo_begun, fmt::format("run {} is being undone", run),
                          {{"continue the undo", {continuation(state, run)}}}, Json{{"run", run}});
  }
  // A replay conflict also has the phase `unknown`, but a restart answers it.
  const RunPhase phase = phase_now(state, false);
  const bool is_conflict = phase == RunPhase::unknown && !unanswered_conflicts(state).empty();
  return unknown_or_waiting_error(state, run, is_conflict ? RunPhase::interrupted : phase);
}

}  // namespace runbook
