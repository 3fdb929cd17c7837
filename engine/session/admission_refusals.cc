// The errors of admission.h.

#include <fmt/core.h>

#include <algorithm>
#include <cstdint>

#include "engine/advice/next_commands.h"
#include "engine/advice/suggested_commands.h"
#include "engine/base/ci_job.h"
#include "engine/base/command_text.h"
#include "engine/base/text/shown_text.h"
#include "engine/journal/open_call.h"
#include "engine/journal/stops/open_conflicts.h"
#include "engine/journal/stops/unattended.h"
#include "engine/journal/submission.h"
#include "engine/journal/undo_order.h"
#include "engine/journal/waits/suspended_waits.h"
#include "engine/session/admission.h"
#include "engine/session/start_command.h"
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
    return Error(
        Code::outcome_unknown,
        fmt::format("run {} was interrupted, and the outcome of this operation is unknown: {}", run,
                    what),
        fmt::format("to see the details, run: {}\nto check the outcome and continue, run: {}\nto "
                    "handle unknown outcomes automatically in later runs, set the step option "
                    "on_unknown = \"fail\" or \"rerun\" (the option does not apply to payments)",
                    command_text("status", {run}), render_command(continuation(state, run))),
        Json{{"run", run}});
  }
  if (const auto waits = suspended_waits(state); !waits.empty() && phase != RunPhase::failed) {
    return Error(
        Code::run_suspended, fmt::format("run {} is waiting: {}", run, waits_summary(waits)),
        "to check again, run: " + render_command(continuation(state, run)), Json{{"run", run}});
  }
  if (phase == RunPhase::waiting) {
    return Error(Code::input_needed, fmt::format("run {} is waiting for operator input", run),
                 fmt::format("to see the pending question, run: {}", command_text("status", {run})),
                 Json{{"run", run}});
  }
  return std::nullopt;
}

Error submitted_run_error(const RunRow& run, const std::string& lock, const Json& detail) {
  return {lock.empty() ? Code::unfinished_run : Code::lock_held,
          fmt::format(
              "run {} {}, and is waiting for its job on a cluster", run_with_starter(run),
              lock.empty() ? "of this recipe is unfinished" : "holds the lock \"" + lock + "\""),
          fmt::format("check the job:    {}\nor cancel it:     {}",
                      command_text("status", {run.id}), command_text("cancel", {run.id})),
          detail};
}

}  // namespace

std::string run_with_starter(const RunRow& run) {
  return run.is_own ? run.id : fmt::format("{} (started by {})", run.id, one_line(run.started_by));
}

Error Rival::refusal(const std::string& start) const {
  if (lost) {
    return lost->error();
  }
  if (silent_starter) {
    return silent_owner_error(run.id, *silent_starter, "being started");
  }
  Json detail{{"run", run.id}, {"way_on", way_on}};
  if (driver.pid == 0 && is_submitted(run)) {
    return submitted_run_error(run, lock, detail);
  }
  if (driver.pid != 0 && !lock.empty()) {
    return {Code::lock_held,
            fmt::format("lock \"{}\" is held by run {}, which is still running{}", lock,
                        run_with_starter(run),
                        driver.host.empty() ? "" : " on " + one_line(driver.host)),
            fmt::format("follow it: {}", command_text("logs", {run.id}, "-f")), detail};
  }
  const std::string another = "keep it and start another: " + start;
  if (driver.pid != 0) {
    return {
        Code::unfinished_run,
        fmt::format("run {} of this recipe is already running ({})", run_with_starter(run),
                    driver_text(driver)),
        fmt::format("follow it:        {}\nor {}", command_text("logs", {run.id}, "-f"), another),
        detail};
  }
  const std::string unseen =
      payments.empty() ? "" : fmt::format("; resuming checks the outcome of {}", payments);
  const std::string cancel = command_text("cancel", {run.id});
  std::string ways =
      fmt::format("continue it:      {}\nor cancel it:     {}", next_command, cancel);
  if (current_ci_job() && payments.empty()) {  // a resume would deploy the earlier job's commit
    ways = fmt::format("cancel it:        {}\nor continue it:   {}", cancel, next_command);
  }
  const std::string restart = can_restart ? as_restart_command(start) : "";
  const std::string or_restart = restart.empty() ? "" : "\nor cancel it and start over: " + restart;
  if (!restart.empty() && !repeats.empty()) {
    detail["repeating_restart"] = restart;
  }
  const std::string note = repeats.empty() ? "" : "\nnote:" + repeats.substr(1);
  if (!lock.empty()) {
    return {Code::unfinished_run,
            fmt::format("unfinished run {} holds the lock \"{}\"{}", run_with_starter(run), lock,
                        unseen),
            start.empty() ? ways
                          : fmt::format("{}\nand then start:   {}{}{}", ways, start, or_restart,
                                        restart.empty() ? "" : note),
            detail};
  }
  return {Code::unfinished_run,
          fmt::format(
              "an unfinished run of this recipe exists: {} ({}since {}){}", run.id,
              run.is_own ? "" : fmt::format("started by {}, stopped ", one_line(run.started_by)),
              format_timestamp(run.updated), unseen),
          fmt::format("{}{}\nor {}{}", ways, or_restart, another, note), detail};
}

Error Rival::refusal_with_lock(const std::string& start) const {
  Error error = refusal(start);
  Rival holder = *this;
  holder.lock = run.lock;
  error.hint = holder.refusal(start).hint;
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
    return {Code::run_locked,
            fmt::format("{} is already running ({})", subject, driver_text(driver)),
            fmt::format("follow it: {}", command_text("logs", {run.id}, "-f")), detail};
  }
  if (phase == RunPhase::cancelled || phase == RunPhase::undone) {
    return {Code::once_for_ended, fmt::format("{} was {}", subject, phase_name(phase)),
            "to run the recipe again for this value, repeat the command with --fresh (and without "
            "--continue)" +
                repeats,
            detail};
  }
  return {Code::unfinished_run, subject + " already exists", "repeat the command", detail};
}

std::optional<Error> refusal_to_end(const RunState& state, const std::string& run) {
  if (const auto conflicts = unanswered_conflicts(state); !conflicts.empty()) {
    return Error(Code::replay_conflict,
                 fmt::format("run {} needs a decision about step \"{}\": {}", run,
                             conflicts.front().step, conflicts.front().text),
                 fmt::format("to list the answers, run: {}\nto cancel the run instead: {}",
                             command_text("status", {run}), command_text("cancel", {run})),
                 Json{{"run", run}});
  }
  return unknown_or_waiting_error(state, run, phase_now(state, false));
}

std::optional<Error> refusal_to_restart(const RunState& state, const std::string& run) {
  if (is_submitted(state)) {
    return Error(Code::run_locked, fmt::format("run {} is waiting for its job on a cluster", run),
                 "check the job: " + command_text("status", {run}), Json{{"run", run}});
  }
  if (is_being_undone(state)) {
    return Error(Code::undo_begun, fmt::format("run {} is being undone", run),
                 "continue the undo: " + render_command(continuation(state, run)),
                 Json{{"run", run}});
  }
  // A replay conflict also has the phase `unknown`, but a restart answers it.
  const RunPhase phase = phase_now(state, false);
  const bool is_conflict = phase == RunPhase::unknown && !unanswered_conflicts(state).empty();
  return unknown_or_waiting_error(state, run, is_conflict ? RunPhase::interrupted : phase);
}

}  // namespace runbook
