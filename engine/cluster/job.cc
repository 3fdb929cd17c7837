#include "engine/cluster/job.h"

#include <fmt/core.h>

#include <chrono>
#include <exception>
#include <memory>
#include <thread>
#include <utility>

#include "engine/base/fs/temporary_directory.h"
#include "engine/base/library_error.h"
#include "engine/cluster/job_request.h"
#include "engine/cluster/submission_record.h"
#include "engine/cluster/submit.h"
#include "engine/cluster/workspace.h"
#include "engine/files/file_archive.h"
#include "engine/journal/load.h"
#include "engine/journal/submission.h"
#include "engine/runner/runner.h"
#include "engine/session/answer_obstacles.h"
#include "engine/session/run_reporter.h"

namespace runbook {
namespace {

/// Returns the run's lock, and `state` as of that moment; null if the submission is not open.
std::unique_ptr<RunLock> wait_for_run(const ClusterContext& context, const std::string& run,
                                      std::uint32_t number, RunState& state) {
  std::unique_ptr<RunLock> lock;
  for (bool has_waited = false;;) {
    state = read_run_state(context.store, run);
    if (!is_submitted(state) || state.submission->number != number) {
      return nullptr;
    }
    if (lock) {
      return lock;
    }
    try {
      lock = context.store.lock_run(
          run, fmt::format("job {} on {}", state.submission->job, state.submission->cluster));
    } catch (const Error& error) {
      if (error.code != Code::run_locked) {
        throw;
      }
      if (!std::exchange(has_waited, true)) {
        context.print("Waiting: " + error.message);
      }
      std::this_thread::sleep_for(std::chrono::seconds(1));
    }
  }
}

/// Returns whether the submission is still open only because an answer arrived as its session
/// ended.
bool is_retried_for_answer(const RunState& state) {
  const bool has_run = !state.starts.empty() && state.starts.back() > state.submission->sequence;
  return has_run && !state.session_open && state.phase == RunPhase::waiting && !state.cancel;
}

/// The usual hints assume that the operator can change this machine.
Error job_rejection(Error error, const std::string& run, const Submission& submission,
                    const Redactor& redactor) {
  if (error.code == Code::tool_missing || error.code == Code::tool_version) {
    set_decision(error,
                 format_advice("add the tool to the image of clusters.{} in runbook.yaml, then {}",
                               submission.cluster, CommandLine{"resume"}));
  } else if (error.code == Code::parameters_invalid || error.code == Code::state_key_missing ||
             error.code == Code::secret_source_failed) {
    set_decision(
        error,
        format_advice(
            "a job gets its secrets from clusters.{}.secrets in runbook.yaml; check those and the "
            "cluster's secrets, then {}",
            submission.cluster, CommandLine{"resume"}));
  }
  return with_run_in_hint(advised_error(error.code, redactor.redact(error.message),
                                        {.text = redacted(redactor, hint_sentence(error))}),
                          run, JobRequest::from_json(submission.request).purpose);
}

}  // namespace

bool is_retried(const Error& error) {
  return error.code == Code::store_unreachable || error.code == Code::lease_lost ||
         error.code == Code::journal_unwritable || error.code == Code::journal_conflict;
}

std::optional<JobResult> execute_submission(const ClusterContext& context, const std::string& run,
                                            std::uint32_t number, RunObserver& observer,
                                            const std::function<void(RunOptions&)>& prepare) {
  Store& store = context.store;
  RunState state;
  const std::unique_ptr<RunLock> lock = wait_for_run(context, run, number, state);
  if (!lock) {
    return std::nullopt;
  }
  RunReport report{.run = run};
  try {
    if (is_retried_for_answer(state)) {
      reject_answer_obstacles(state, {});
    }
    const TemporaryDirectory scratch("runbook-job");
    RunOptions options;
    options.root = context.project.root;
    options.state_folder = context.project.state;
    apply_request(options, state, context.keys(), scratch.path());
    const std::string archive = string_field(state.submission->request, "files");
    const auto load = [&store](const std::string& blob) { return load_archive(store, blob); };
    install_files(options.root, archive, load, options.accept_files);
    restore_saved_files(options.root, archive, load,
                        [&] { return load_saved_files(*store.shared(), run); });
    prepare(options);
    report = drive(context.clock, store, context.modules, std::move(options), observer);
  } catch (const Error& error) {
    report.error = error;
  } catch (const std::exception& error) {
    report.error = error_of(error);
  }
  if (report.error && is_retried(*report.error) && report.phase == RunPhase::running) {
    throw Error(*report.error);
  }
  state = read_run_state(store, run);
  if (is_submitted(state) && report.phase == RunPhase::running && report.error) {
    report.error = job_rejection(*report.error, run, *state.submission, *observer.redactor);
    report.exit = code_info(report.error->code).exit;
    end_submission(context, run, *report.error);
    return JobResult{.report = std::move(report), .cluster = state.submission->cluster};
  }
  return JobResult{.report = std::move(report),
                   .needs_retry = is_submitted(state),
                   .cluster = state.submission->cluster};
}

}  // namespace runbook
