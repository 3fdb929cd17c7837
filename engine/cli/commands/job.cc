// runbook job RUN NUMBER, runbook job SCHEDULE: the command of a job on a cluster.

#include "engine/cluster/job.h"

#include <fmt/format.h>

#include <charconv>
#include <chrono>
#include <cstdint>
#include <cstdlib>
#include <exception>
#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "engine/base/advice.h"
#include "engine/base/advice_text.h"
#include "engine/base/error.h"
#include "engine/base/fs/temporary_directory.h"
#include "engine/base/state_keys.h"
#include "engine/cli/commands/tick_notifications.h"
#include "engine/cli/commands/tick_overrun.h"
#include "engine/cli/shared/cluster_session.h"
#include "engine/cli/shared/notifier.h"
#include "engine/cli/shared/recipe_outline.h"
#include "engine/cli/shared/run_check.h"
#include "engine/cli/shared/session.h"
#include "engine/cluster/expired_run.h"
#include "engine/cluster/job_supervisor.h"
#include "engine/cluster/job_webhooks.h"
#include "engine/cluster/schedule.h"
#include "engine/cluster/schedule_tick.h"
#include "engine/cluster/session_messages.h"
#include "engine/cluster/volumes.h"
#include "engine/recipe/project_store.h"
#include "engine/view/errors/failure_card.h"
#include "engine/view/formats/plain.h"

namespace runbook {
namespace {

std::string job_variable(const char* name) {
  const char* value = std::getenv(name);
  if (value == nullptr || *value == 0) {
    throw advised_error(
        Code::usage, fmt::format("{} is not set: this command is for cluster jobs", name),
        format_advice(
            "to submit a job: {}",
            CommandLine{.command = "run", .options = {{"--on CLUSTER"}}, .words = {"RECIPE"}}));
  }
  return value;
}

/// The store's settings come from the environment, because the files are in the store.
Project job_project(const std::filesystem::path& root) {
  return waiting_for_database(
      {root, root / ".runbook",
       shared_store_settings(root / ".runbook", job_variable("RUNBOOK_STATE"))});
}

/// The cluster retries all codes from kExitToRetry on, except that of --timeout.
int exit_without_retry(int exit) {
  return exit < kExitToRetry || exit == 124 ? exit : 1;
}

int execute_job(Context& context, const std::string& run, std::uint32_t number) {
  std::filesystem::create_directories(job_variable("RUNBOOK_WORKSPACE"));
  const auto workspace = std::filesystem::canonical(job_variable("RUNBOOK_WORKSPACE"));
  const Project project = job_project(workspace / run);
  const std::unique_ptr<Store> store = open_store(project, OpenMode::read_write);
  const ClusterContext cluster = cluster_context(context, project, *store);
  const std::unique_ptr<View> view = make_plain_view({.out = context.out,
                                                      .err = context.err,
                                                      .log_file = log_files(project),
                                                      .clock = &context.clock});
  MessageWriter observer(*view, run_folder(project, run) / "logs");
  Notifier notifier(context, read_job_webhooks().profile);
  context.out.redact_with(observer.redactor);
  context.err.redact_with(observer.redactor);
  notifier.mask_with(observer.redactor);

  const std::optional<JobResult> result =
      execute_submission(cluster, run, number, observer, [&](RunOptions& options) {
        std::filesystem::current_path(project.root);
        go_on_with(options, project, *store, store->find_run(run).value());
        notifier.choose_profile_for(*store, options);
        notifier.check_webhooks();
        enable_run_check(options, context);
        enable_outline(options, context.modules);
      });
  if (result) {
    view->end(result->report);
    notifier.set_cluster(result->cluster);
    // Kubernetes replaces an evicted job, but Nomad does not replace a drained one.
    if (!result->needs_retry || context.arguments.has("exit-zero")) {
      notifier.report_end(*store, result->report);
    }
  } else {
    cluster.print(fmt::format("Nothing to do: submission {} of run {} is superseded or has ended.",
                              number, run));
  }
  if (result && result->needs_retry) {
    return kExitToRetry;
  }
  clean_job_workspace(cluster, run, workspace);
  return !result || context.arguments.has("exit-zero") ? 0
                                                       : exit_without_retry(result->report.exit);
}

/// Records and notifies a tick that has no run. Returns the exit code.
int report_missed_tick(Context& context, const ClusterContext& cluster, const Json& schedule,
                       const Tick& tick, const Error& cause) {
  context.err.write(error_lines(cause, {}));
  record_missed_tick(cluster, tick, cause);
  notify_missed_tick(context, cluster, schedule, tick, cause);
  // Each retry would send the notification again.
  return context.arguments.has("exit-zero") ? 0 : exit_without_retry(code_info(cause.code).exit);
}

/// A store cannot be opened with a malformed key. Removes such a key, and returns its error.
std::optional<Error> remove_malformed_key() {
  try {
    StateKeys::from_environment();
    return std::nullopt;
  } catch (const Error& error) {
    unsetenv(kStateKeyVariable);
    return error;
  }
}

int execute_tick(Context& context, const std::string& id) {
  const std::optional<Error> malformed_key = remove_malformed_key();
  const TemporaryDirectory directory("runbook-schedule");
  const Project project = job_project(std::filesystem::canonical(directory.path()));
  // A reader can record the tick's failure even if the project rejects the job's key.
  std::unique_ptr<Store> reader = open_store(project, OpenMode::read_only);
  const Json schedule = read_schedule(*reader, id);
  const std::string job = job_variable("RUNBOOK_JOB");
  const char* uid = std::getenv("RUNBOOK_JOB_UID");
  const Tick tick = tick_of_job(schedule, job, uid == nullptr ? "" : uid, context.clock.now());
  std::optional<std::string> run;
  try {
    if (malformed_key) {
      throw Error(*malformed_key);
    }
    const std::unique_ptr<Store> store = open_store(project, OpenMode::read_write);
    const ClusterContext cluster = cluster_context(context, project, *store);
    if (const std::optional<ExpiredRun> expired = take_expired_run(cluster, schedule, tick, job)) {
      if (execute_job(context, expired->run, expired->submission) == kExitToRetry) {
        return kExitToRetry;
      }
      std::filesystem::current_path(project.root);  // that run's directory may have been deleted
    }
    run = start_scheduled_run(cluster, schedule, tick, job);
  } catch (const Error& error) {
    if (is_retried(error)) {
      throw;
    }
    return report_missed_tick(context, cluster_context(context, project, *reader), schedule, tick,
                              error);
  }
  reader.reset();
  return run ? execute_job(context, *run, 1) : 0;
}

void watch_tick(Context& context, const EngineWatch& engine) {
  try {
    const TemporaryDirectory directory("runbook-schedule");
    report_overruns(context, job_project(std::filesystem::canonical(directory.path())),
                    context.arguments.text("run"), job_variable("RUNBOOK_JOB"), engine);
  } catch (const std::exception& error) {
    if (!engine.ends_within(std::chrono::seconds(10))) {  // otherwise it has reported the same
      context.warn("unwatched_overrun",
                   fmt::format("an overrun of this job will not be reported: {}", error.what()));
    }
  }
}

std::uint32_t submission_number(const std::string& text) {
  std::uint32_t number = 0;
  const char* end = text.data() + text.size();
  if (std::from_chars(text.data(), end, number).ptr != end || number == 0) {
    throw Error(Code::usage, "job: the submission's number must be a positive integer");
  }
  return number;
}

int cluster_job(Context& context) {
  const Arguments& arguments = context.arguments;
  job_variable("RUNBOOK_WORKSPACE");
  const bool is_tick = !arguments.has("number");
  std::function<void(const EngineWatch&)> watcher;
  if (is_tick) {
    watcher = [&context](const EngineWatch& engine) { watch_tick(context, engine); };
  }
  fork_job_engine(watcher);
  try {
    if (!is_tick) {
      return execute_job(context, arguments.text("run"),
                         submission_number(arguments.text("number")));
    }
    return execute_tick(context, arguments.text("run"));
  } catch (const Error& error) {
    context.err.write(error_lines(error, {}));
    if (is_tick) {
      notify_job_webhooks(context, job_variable("RUNBOOK_JOB"), error);
    }
    return is_retried(error) ? kExitToRetry : exit_without_retry(code_info(error.code).exit);
  }
}

}  // namespace

Command job_command() {
  using enum CommandParameter::Count;
  return {"",
          "job",
          "execute a submitted or scheduled run (used by cluster jobs)",
          {{"run", "", "ID of the run, or of the schedule's record", required},
           {"number", "", "number of the run's submission; omitted for a schedule", optional},
           {"--exit-zero", "", "exit with 0 whenever the submission has ended, also by a failure",
            optional}},
          cluster_job};
}

}  // namespace runbook
