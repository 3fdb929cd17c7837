#include "engine/cluster/follower.h"

#include <fmt/format.h>

#include <algorithm>
#include <csignal>
#include <cstdint>
#include <deque>
#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <variant>

#include "engine/advice/suggested_commands.h"
#include "engine/base/duration.h"
#include "engine/cluster/launcher.h"
#include "engine/cluster/session_messages.h"
#include "engine/io/loop.h"
#include "engine/io/terminal/signals.h"
#include "engine/journal/fold.h"
#include "engine/journal/log_reader.h"
#include "engine/journal/submission.h"
#include "engine/operator/typed_secrets.h"
#include "engine/step/step_log.h"

namespace runbook {
namespace {

using namespace std::chrono_literals;

constexpr std::chrono::milliseconds kFollowTick = 100ms;
constexpr int kTicksPerPoll = 3;
constexpr std::chrono::milliseconds kInspectionInterval = 5s;
constexpr std::chrono::milliseconds kLongestRelease = 3s;

/// The end of a log can arrive after the end of its step.
constexpr std::chrono::milliseconds kLongestLogDelay = 5s;

struct FollowedLog {
  LogReader reader;
  std::chrono::steady_clock::time_point polled_until = std::chrono::steady_clock::time_point::max();
};

class RunFollower {
 public:
  RunFollower(const ClusterContext& context, const FollowedRun& followed,
              std::chrono::milliseconds start_timeout, RunObserver& view)
      : context_(context),
        run_(followed.run),
        shown_(followed.after),
        start_timeout_(start_timeout),
        view_(view),
        logs_(context.project.state / "runs" / run_ / "logs"),
        messages_(logs_),
        vault_(run_, *view.redactor) {}

  Task<void> follow(Loop& loop, const Signals& signals, RunReport& report) {
    view_.begun(run_);
    std::optional<RunReport> end;
    for (int tick = 0; !end && signals.signal() == 0; ++tick) {
      if (tick % kTicksPerPoll == 0) {
        end = poll_through_outage();
      }
      view_.tick(context_.clock.now());
      co_await loop.sleep(end ? 0ms : kFollowTick, nullptr);
    }
    report = end.value_or(RunReport{.exit = signals.signal() == SIGINT ? 130 : 143});
    loop.stop();
  }

 private:
  std::optional<RunReport> poll_through_outage() {
    try {
      std::optional<RunReport> end = poll();
      is_store_down_ = false;
      return end;
    } catch (const Error& error) {
      if (error.code != Code::store_unreachable) {
        return ended_by(error);
      }
      if (!std::exchange(is_store_down_, true)) {
        view_.notice(error.message + "; waiting for the database. Press Ctrl-C to detach");
      }
      restart_timers();
      return std::nullopt;
    }
  }

  /// Events are shown one poll late, so that the messages between them have arrived.
  std::optional<RunReport> poll() {
    const bool is_executing = context_.store.driver_of(run_).pid != 0;
    const Sequence known = state_.last;
    read_events();
    context_.store.shared()->fetch_logs(run_);
    messages_.read(first_session_, state_.sessions);
    if (state_.last != known || (is_executing && !has_ended_)) {
      restart_timers();
    }
    // The job uploads its last logs before it releases the run.
    if (has_ended_ && (!is_executing || context_.clock.steady() - active_ > kLongestRelease)) {
      show_new_output();
      show_until(state_.last);
      show_new_output();
      return ending();
    }
    show_until(known);
    show_new_output();
    return has_ended_ ? std::nullopt : watch_job();
  }

  /// Stops at the end of the submission: later submissions belong to other commands.
  void read_events() {
    context_.store.read_events(run_, state_.last, [this](StoredEvent& stored) {
      Event event = decode(std::move(stored));
      if (event.sequence != state_.last + 1 ||
          (has_ended_ && !std::holds_alternative<event::RunFinished>(event.payload))) {
        return;
      }
      const bool was_submitted = is_submitted(state_);
      apply(state_, event);
      if (event.sequence <= shown_) {
        first_session_ = state_.sessions + 1;
        return;
      }
      if (purpose_.empty() && (was_submitted || is_submitted(state_))) {
        purpose_ = string_field(state_.submission->request, "purpose");
      }
      // A rewind or a warning can precede the submission.
      has_ended_ = has_ended_ || (was_submitted && !is_submitted(state_));
      if (!state_.submission || runs_on_cluster(state_)) {
        unshown_.push_back(std::move(event));
      }
    });
  }

  void show_until(Sequence last) {
    if (!unshown_.empty()) {  // placeholders are then shown as [secret NAME]
      declare_recorded_secrets(vault_, state_);
    }
    for (; !unshown_.empty() && unshown_.front().sequence <= last; unshown_.pop_front()) {
      messages_.show_until(shown_, view_);
      shown_ = unshown_.front().sequence;
      if (view_.is_live()) {
        follow_log(unshown_.front());
      }
      view_.event(unshown_.front(), state_);
    }
    messages_.show_until(shown_, view_);
  }

  /// Shows the output that precedes the event.
  void follow_log(const Event& event) {
    const bool starts = std::holds_alternative<event::StepStarted>(event.payload);
    for (auto [log, end] = followed_.equal_range(event.step); log != end; ++log) {
      show_output(log->first, log->second);
      if (std::holds_alternative<event::StepFinished>(event.payload)) {
        log->second.polled_until = context_.clock.steady() + kLongestLogDelay;
      }
    }
    if (const StepState* step = state_.find_step(event.step); starts && step != nullptr) {
      const std::string name = step_log_name(step->index + 1, step->path, event.attempt);
      followed_.emplace(event.step, FollowedLog{{logs_ / name, false}});
    }
  }

  void show_output(const std::string& step, FollowedLog& log) {
    for (std::string lines = log.reader.read(); !lines.empty(); lines = log.reader.read()) {
      view_.output({step, lines});
    }
  }

  void show_new_output() {
    for (auto& [step, log] : followed_) {
      if (has_ended_ || context_.clock.steady() < log.polled_until) {
        show_output(step, log);
      }
    }
  }

  void restart_timers() {
    active_ = inspected_ = context_.clock.steady();
    job_.reset();
  }

  /// Asks the cluster while no session is live. An answer counts one poll later, because the job
  /// may have finished its work while the cluster was being asked.
  std::optional<RunReport> watch_job() {
    const Submission& submission = *state_.submission;
    if (job_ && job_->is_over()) {
      return job_failure(Code::job_lost, "will not continue", "submit a new job");
    }
    if (job_ && inspected_ - active_ >= start_timeout_) {
      return job_failure(
          Code::job_not_started, "has not started within " + format_duration(start_timeout_),
          "the job can still start; raise start_timeout if it needs more time\nto replace it");
    }
    if (job_ && !job_->reason.empty() && std::exchange(reason_, job_->reason) != job_->reason) {
      view_.notice(fmt::format("job {} is {}", submission.job, job_->text()));
    }
    if (context_.clock.steady() - inspected_ >= std::min(kInspectionInterval, start_timeout_)) {
      job_ = inspect_job(context_, submission);
      inspected_ = context_.clock.steady();
    }
    return std::nullopt;
  }

  RunReport job_failure(Code code, const std::string& problem, const char* remedy) const {
    return ended_by(advised_error(
        code,
        fmt::format("job {} on {} {} ({}){}{}", state_.submission->job, state_.submission->cluster,
                    problem, job_->text(), job_->output.empty() ? "" : "\n", job_->output),
        format_advice("{}{}{}: {}\nor cancel the run: {}", ForeignText{job_->hint},
                      job_->hint.empty() ? "" : "\n", remedy, continuation(state_, run_),
                      CommandLine{"cancel", run_})));
  }

  static RunReport ended_by(const Error& error) {
    return {.exit = code_info(error.code).exit, .error = error};
  }

  RunReport ending() const {
    RunReport report{.phase = state_.phase, .exit = state_.exit};
    if (!runs_on_cluster(state_)) {
      report = ended_by(advised_error(Code::run_locked,
                                      fmt::format("run {} was {} by {}@{}, outside the cluster",
                                                  run_, state_.cancel ? "cancelled" : "taken over",
                                                  state_.session.user, state_.session.host),
                                      format_advice("{}", CommandLine{"status", run_})));
    } else if (!state_.submission->error.is_null()) {
      report = ended_by(Error::from_json(state_.submission->error));
    } else if (!state_.error.is_null()) {
      report.error = Error::from_json(state_.error);
    }
    if (report.exit == 0 && string_field(state_.submission->request, "purpose") != purpose_) {
      report.exit = 143;  // a cancel or an undo has replaced the followed job
    }
    report.is_remote = true;
    return report;
  }

  const ClusterContext& context_;
  const std::string run_;
  Sequence shown_;
  const std::chrono::milliseconds start_timeout_;
  RunObserver& view_;
  const std::filesystem::path logs_;
  MessageReader messages_;
  SecretVault vault_;

  RunState state_;
  std::deque<Event> unshown_;
  std::multimap<std::string, FollowedLog> followed_;  ///< by step, one for each attempt
  std::uint32_t first_session_ = 1;
  std::string purpose_;  ///< of the first followed submission
  bool has_ended_ = false;
  bool is_store_down_ = false;
  std::chrono::steady_clock::time_point active_;  ///< the last sign of a live session
  std::chrono::steady_clock::time_point inspected_;
  std::optional<JobStatus> job_;  ///< the cluster's answer, if it is newer than active_
  std::string reason_;            ///< the last one that was shown
};

}  // namespace

RunReport follow_run(const ClusterContext& context, const FollowedRun& followed,
                     std::chrono::milliseconds start_timeout, RunObserver& view) {
  RunFollower follower(context, followed, start_timeout, view);
  RunReport report;
  Loop loop(context.clock);
  const Signals signals(loop, [](StopLevel /*level*/, int /*signal*/) {});
  loop.spawn(follower.follow(loop, signals, report));
  loop.run();
  report.run = followed.run;
  return report;
}

}  // namespace runbook
