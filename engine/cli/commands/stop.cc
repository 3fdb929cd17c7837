// runbook stop [RUN]: stops a run so that it can be resumed, and waits until it has stopped.

#include <fmt/format.h>

#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <thread>
#include <utility>
#include <vector>

#include "engine/advice/next_commands.h"
#include "engine/advice/suggested_commands.h"
#include "engine/base/advice.h"
#include "engine/base/advice_text.h"
#include "engine/base/id.h"
#include "engine/base/identity.h"
#include "engine/base/text/shown_text.h"
#include "engine/cli/shared/chosen_run.h"
#include "engine/cli/shared/cluster_session.h"
#include "engine/cli/shared/command.h"
#include "engine/cli/shared/if_head.h"
#include "engine/cli/shared/state_folder.h"
#include "engine/cli/shared/steering_command.h"
#include "engine/cluster/launcher.h"
#include "engine/cluster/submission_record.h"
#include "engine/journal/fold.h"
#include "engine/journal/load.h"
#include "engine/journal/submission.h"
#include "engine/operator/reply.h"
#include "engine/operator/stop_request.h"
#include "engine/session/run_search.h"
#include "engine/session/stale_view.h"
#include "engine/store/driver_text.h"
#include "engine/store/run_owner.h"
#include "engine/store/shared_store.h"
#include "engine/view/errors/card.h"

namespace runbook {
namespace {

/// Returns a line that lists the latest session's steps in this state; empty if there are none.
std::string session_steps_line(std::string_view label, const RunState& run, State state) {
  std::vector<std::string_view> paths;
  for (const StepState& step : run.steps) {
    if (step.session == run.sessions && step.state == state) {
      paths.emplace_back(step.path);
    }
  }
  return paths.empty()
             ? ""
             : one_line(fmt::format("{} ({}): {}", label, paths.size(), fmt::join(paths, ", ")),
                        400) +
                   "\n";
}

/// Returns the run that the command names, or else the only one that the caller has running.
std::string run_to_stop(Store& store, const Project& project, const Arguments& arguments) {
  if (arguments.has("run")) {
    return choose_run_to_change(store, project, arguments.text("run")).id;
  }
  std::vector<std::string> running;
  for (const RunRow& row : store.select_runs({.states = unfinished_states(), .only_own = true})) {
    const RunOwner owner = find_run_owner(store, row.id);
    if (owner.driver.pid != 0 || owner.silent || is_submitted(row)) {
      running.push_back(row.id);
    }
  }
  if (running.empty()) {
    throw advised_error(Code::run_not_found, "none of your runs is running",
                        format_advice("to list everyone's running runs: {}",
                                      CommandLine{.command = "runs", .options = {{"--running"}}}));
  }
  if (running.size() > 1) {
    throw advised_error(
        Code::run_ambiguous,
        fmt::format("several of your runs are running: {}", fmt::join(running, ", ")),
        format_advice("name one, for example: {}", CommandLine{"stop", running.front()}));
  }
  return running.front();
}

class StopCommand {
 public:
  explicit StopCommand(const Context& context)
      : context_(context),
        project_(existing_project(context.arguments)),
        store_(open_store(project_, OpenMode::read_write)),
        run_(run_to_stop(*store_, project_, context.arguments)),
        state_(read_run_state(*store_, run_)),
        was_cancelled_(state_.cancel.has_value()),
        request_{.actor = actor_name(),
                 .is_immediate = context.arguments.has("now"),
                 .is_from_web = context.arguments.has(kFromWebArgument)} {}

  void run() {
    require_seen(run_, if_head_argument(context_.arguments),
                 state_.starts.empty() ? 0 : state_.starts.back());
    while (!poll()) {
      std::this_thread::sleep_for(std::chrono::milliseconds(project_.shared ? 300 : 30));
    }
    print_outcome();
  }

 private:
  /// Returns true once nothing executes the run or is expected to.
  bool poll() {
    receive_reply();
    const RunOwner owner = find_run_owner(*store_, run_);
    read_new_events();
    if (owner.driver.pid == 0 && !owner.silent) {
      return !is_submitted(state_) || withdraw_job();
    }
    if (message_.empty() || (!is_accepted_ && !request_.applies_to(state_))) {
      send();
    } else if (owner.silent) {
      throw silent_owner_error(run_, *owner.silent, "executing");
    } else if (!is_accepted_) {
      check_delivery(owner.driver);
    }
    return false;
  }

  void send() {
    request_.session = state_.sessions;
    request_.submission = is_submitted(state_) ? state_.submission->number : 0;
    request_.reply_to = new_uuid();
    message_ = dump_json(request_.to_json());
    store_->put_message(run_, message_);
    sent_ = context_.clock.steady();
  }

  void receive_reply() {
    if (message_.empty() || is_accepted_) {
      return;
    }
    if (const std::optional<std::string> reply = take_reply(*store_, request_.reply_to)) {
      context_.err.write(one_line(read_reply(*reply)) + "\n" +
                         session_steps_line("Running", state_, State::running));
      is_accepted_ = true;
    }
  }

  /// Throws if another command has overtaken the stop.
  void read_new_events() {
    store_->read_events(run_, state_.last, [this](StoredEvent& stored) {
      Event event = decode(std::move(stored));
      if (event.sequence == state_.last + 1) {
        apply(state_, event);
      }
    });
    if (state_.cancel && !was_cancelled_) {
      throw advised_error(
          Code::run_finished,
          fmt::format("run {} was cancelled by {} before it stopped", run_, state_.cancel->actor),
          format_advice("{}", CommandLine{"status", run_}));
    }
    if (is_accepted_ && (state_.session_open || is_submitted(state_)) &&
        !request_.applies_to(state_)) {
      throw advised_error(Code::run_locked, fmt::format("run {} has already been resumed", run_),
                          format_advice("to see by whom, run: {}", CommandLine{"status", run_}));
    }
  }

  void check_delivery(const Driver& driver) const {
    if (context_.clock.steady() - sent_ > std::chrono::minutes(1)) {
      throw advised_error(
          Code::run_locked,
          fmt::format("{} is executing run {} but is not responding", driver_text(driver), run_),
          format_advice("the run may still stop. To check, run: {}", CommandLine{"status", run_}));
    }
  }

  /// Ends a submission whose job is not executing the run. Returns false if the job was quicker.
  bool withdraw_job() {
    std::unique_ptr<RunLock> lock;
    try {
      lock = store_->lock_run(run_, request_.actor);
    } catch (const Error& error) {
      if (error.code != Code::run_locked) {
        throw;
      }
      return false;
    }
    read_new_events();
    if (is_submitted(state_)) {
      const ClusterContext cluster = cluster_context(context_, project_, *store_);
      end_submission(cluster, run_, request_.error());
      remove_job(cluster, *state_.submission);
      has_withdrawn_job_ = true;
    }
    return true;
  }

  void print_outcome() const {
    const RunPhase phase = phase_now(state_, false);
    if (state_.finished && !has_withdrawn_job_) {
      throw advised_error(
          Code::run_finished,
          fmt::format("run {} ended before it could be stopped: {}", run_, phase_name(phase)),
          format_advice("{}", CommandLine{"status", run_}));
    }
    context_.err.write(session_steps_line("Started but not finished", state_, State::interrupted));
    const bool has_stopped =
        has_withdrawn_job_ ||
        (!message_.empty() && phase == RunPhase::interrupted && !state_.session_open);
    context_.err.write(has_stopped ? fmt::format("Run {} has stopped.\n", run_)
                                   : fmt::format("Run {} is not running. Its state is {}.\n", run_,
                                                 phase_name(phase)));
    const CommandLine next = has_stopped ? continuation(state_, run_) : CommandLine{"status", run_};
    print_next(context_, next_command_lines(context_.state_option.line(next)));
  }

  const Context& context_;
  const Project project_;
  const std::unique_ptr<Store> store_;
  const std::string run_;
  RunState state_;
  const bool was_cancelled_;
  StopRequest request_;
  std::string message_;  ///< empty until the request is sent
  std::chrono::steady_clock::time_point sent_;
  bool is_accepted_ = false;
  bool has_withdrawn_job_ = false;
};

int stop_named_run(Context& context) {
  StopCommand(context).run();
  return 0;
}

}  // namespace

Command stop_command() {
  return {"Everyday",
          "stop",
          "stop a run after its running steps; it can be resumed",
          {{"run", "",
            "run ID or prefix, @last, @failed, or a recipe to select its latest run (default: your "
            "only running run)",
            CommandParameter::Count::optional},
           {"--now", "", "interrupt the running steps; the outcome of their calls may be unknown"},
           kIfHeadParameter,
           kStateParameter},
          stop_named_run};
}

}  // namespace runbook
