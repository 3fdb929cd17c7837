#include "engine/cluster/submit.h"

#include <fmt/format.h>

#include <cstdint>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "engine/advice/suggested_commands.h"
#include "engine/base/ci_job.h"
#include "engine/base/identity.h"
#include "engine/base/numbers/hash.h"
#include "engine/base/text/shown_text.h"
#include "engine/cluster/file_selection.h"
#include "engine/cluster/lost_jobs.h"
#include "engine/cluster/submission_record.h"
#include "engine/cluster/submitted_files.h"
#include "engine/journal/load.h"
#include "engine/journal/pending_until.h"
#include "engine/journal/records/kinds.h"
#include "engine/journal/submission.h"
#include "engine/resume/run_rewind.h"
#include "engine/session/admission.h"
#include "engine/session/answer_obstacles.h"
#include "engine/session/context/git_state.h"
#include "engine/session/held_runs.h"
#include "engine/session/location/working_directory.h"
#include "engine/session/opened_run.h"
#include "engine/session/parameter_sources.h"
#include "engine/session/recorded_files.h"
#include "engine/session/repeated_command.h"
#include "engine/session/session_record.h"
#include "engine/session/stale_view.h"
#include "engine/store/lost_events.h"

namespace runbook {
namespace {

constexpr const char* kNotCreated = "job_not_created";  // in the detail of a submission's error

Submission new_submission(const ClusterLauncher& launcher, const std::string& run,
                          std::uint32_t number, JobRequest request) {
  if (launcher.settings().workspace == JobWorkspace::ephemeral) {
    request.workspace = JobWorkspace::ephemeral;
    request.volume.clear();
  } else if (request.volume.empty()) {
    request.workspace = JobWorkspace::volume;
    request.volume = "runbook-" + run;
  }
  request.settings = setting_fingerprints(launcher.settings());
  Json recorded = request.to_json();
  if (const std::optional<CiJob> ci = current_ci_job()) {
    recorded[kCiJob] = *ci;
  }
  return {.number = number,
          .cluster = launcher.settings().name,
          .job = submission_job_name(run, number),
          .place = launcher.place(),
          .request = std::move(recorded)};
}

/// A failed request may still have created the job. Ends the submission, so that such a job does
/// nothing. Returns false if the job has already started, or the run was submitted again.
bool withdraw_submission(const ClusterContext& context, const std::string& run,
                         std::uint32_t number, const Error& cause) {
  try {
    const std::unique_ptr<RunLock> lock = context.store.lock_run(run, actor_name());
    const RunState state = read_run_state(context.store, run);
    const bool has_started =
        !state.starts.empty() && state.starts.back() > state.submission->sequence;
    if (!is_submitted(state) || state.submission->number != number || has_started) {
      return false;
    }
    end_submission(context, run, cause);
    return true;
  } catch (const Error& error) {
    if (error.code != Code::run_locked) {
      throw;
    }
    return false;
  }
}

Error job_not_created(const std::string& run, const Submission& submission, const Error& error) {
  Error cause(error.code,
              fmt::format("cannot create the job of run {} on {}: {}", run, submission.cluster,
                          error.message),
              error.hint, Json{{kNotCreated, run}});
  set_decision(cause, format_advice("{}\nto submit the job again: {}", hint_sentence(error),
                                    CommandLine{"resume"}));
  return with_run_in_hint(cause, run, JobRequest::from_json(submission.request).purpose);
}

void create_job(const ClusterContext& context, const ClusterLauncher& launcher,
                const std::string& run, const Submission& submission) {
  Json job = launcher.describe_job(submission.job, {run, std::to_string(submission.number)},
                                   string_field(submission.request, "volume"));
  job["run"] = run;
  try {
    launcher.call("submit", job);
  } catch (const Error& error) {
    const Error cause = job_not_created(run, submission, error);
    if (withdraw_submission(context, run, submission.number, cause)) {
      throw Error(cause);
    }
  }
  context.print(fmt::format("Submitted run {} to {} ({}) as job {}.", run, submission.cluster,
                            submission.place, submission.job));
}

/// Returns whether a submission continues the previous request, with its flags and its progress.
bool keeps_request(const ClusterContext& context, const RunState& state, Purpose purpose,
                   const Json& flags, Resubmission kind) {
  if (!runs_on_cluster(state)) {
    return false;
  }
  const JobRequest previous = JobRequest::from_json(state.submission->request);
  const bool has_stopped_for_input =
      kind == Resubmission::after_input && state.submission->sessions > 0;
  return previous.purpose == purpose && (has_stopped_for_input || has_unfinished_request(state)) &&
         (flags.empty() || flags == decrypt_flags(context.keys(), previous.flags));
}

/// Returns whether the cluster may still start the submission's job.
bool may_have_job(const Submission& submission) {
  return submission.is_open || (!submission.error.is_null() &&
                                !run_without_job(Error::from_json(submission.error)).empty());
}

/// REQUIRES: the run's lock.
void check_resubmission(const ClusterContext& context, const RunOptions& options, bool continues) {
  const RunRow row = context.store.find_run(options.run).value();
  if (finished_run(context.store, options) && options.rerun.empty() && !continues) {
    throw Error(Code::run_finished, fmt::format("run {} has already ended: {}", row.id,
                                                phase_name(static_cast<RunPhase>(row.state))));
  }
  if (options.purpose != Purpose::cancel) {
    if (const auto lost = find_lost_events(context.store, row.id)) {
      throw lost->error();
    }
    if (const std::optional<Rival> rival = admit(context.store, context.project, {.run = row})) {
      throw rival->refusal({});
    }
  }
}

/// Throws Error(store_restored) if the cluster has lost jobs; a cancel deletes them instead.
/// Returns the error if the cluster cannot be asked, but throws it if a job may be at work, which
/// must then not be superseded.
std::optional<Error> check_lost_jobs(const ClusterContext& context, const ClusterLauncher& launcher,
                                     const RunOptions& options, const RunState& state) {
  std::vector<std::string> jobs;
  try {
    jobs = find_lost_jobs(context, launcher, options.run);
  } catch (const Error& error) {
    if (is_submitted(state)) {
      throw;
    }
    return error;
  }
  if (!jobs.empty()) {
    const Error lost = lost_jobs_error(launcher, options.run, jobs);
    if (options.purpose != Purpose::cancel) {
      throw Error(lost);
    }
    context.warn("lost_jobs", lost.message);
    delete_lost_jobs(context, launcher, options.run);
  }
  return std::nullopt;
}

/// Puts the present files and parameters into the request, as far as `kind` asks for them. Returns
/// the events that record them.
std::vector<Payload> renew_inputs(const ClusterContext& context, const ClusterSettings& cluster,
                                  const RunOptions& options, const RunState& state,
                                  Resubmission kind, JobRequest& request) {
  std::vector<Payload> events;
  if (kind == Resubmission::update || !runs_on_cluster(state)) {
    events = record_files_again(context, cluster, options, state, request);
  }
  if (kind != Resubmission::after_input && resolves_parameters_again(options)) {
    if (const auto values =
            resolved_parameters(context, cluster, options, state, kind == Resubmission::update)) {
      request.values = encrypt_flags(*context.store.shared(), *values);
    }
    if (!options.parameter_files.empty()) {
      events.emplace_back(parameter_files_event(options, state));
    }
  }
  return events;
}

}  // namespace

FollowedRun submit_new_run(const ClusterContext& context, const ClusterLauncher& launcher,
                           const RunOptions& options) {
  const RunDraft draft = draft_run(context, launcher.settings(), options);
  const FileArchive files = select_files(context, launcher.settings(), options, draft.paths);
  const std::string archive = encrypt_archive(context.keys(), pack_archive(files));
  const Submission first =
      new_submission(launcher, draft.id, 1,
                     {.files = to_hex(sha256(archive)),
                      .flags = encrypt_flags(*context.store.shared(), session_flags(options)),
                      .paths = draft.paths,
                      .git = inspect_git(options.root),
                      .checkout = working_directory_ids(options),
                      .until = options.until});
  record_submitted_run(context, draft, first, archive);
  context.print(fmt::format("Recorded {}.", archive_summary(files)));
  create_job(context, launcher, draft.id, first);
  return {draft.id, 0};
}

FollowedRun submit_again(const ClusterContext& context, const ClusterLauncher& launcher,
                         const RunOptions& options, Resubmission kind, std::string_view marked) {
  const std::string& run = options.run;
  const Json flags = session_flags(options, typed_parameters(context, launcher.settings(), options,
                                                             kind == Resubmission::update));
  std::unique_ptr<RunLock> lock =
      is_run_held(options) ? take_held_lock(options) : context.store.lock_run(run, actor_name());
  require_head(context.store, run, options.seen);
  const RunState state = read_run_state(context.store, run);
  if (kind == Resubmission::after_input && !runs_on_cluster(state)) {
    throw Error(Code::run_locked, fmt::format("run {} was resumed outside the cluster", run));
  }
  const std::optional<Submission>& previous = state.submission;
  JobRequest request = previous ? JobRequest::from_json(previous->request) : JobRequest();
  const bool continues = keeps_request(context, state, options.purpose, flags, kind);
  check_resubmission(context, options, continues);
  auto differences = cluster_setting_differences(state, launcher.settings());
  if (kind == Resubmission::after_input) {
    if (!continues) {  // the job would lose options such as --timeout
      auto dropped = context_differences(recorded_context(state).value_or(SessionContext()),
                                         {.options = SessionContext::Values()});
      std::erase_if(dropped, [](const auto& option) { return option.name == "--until"; });
      differences.insert(differences.end(), dropped.begin(), dropped.end());
    }
    reject_answer_obstacles(state, {.differences = differences, .marked = marked});
  }
  for (const ContextDifference& difference : differences) {
    context.warn("changed_job_context", difference.sentence());
  }
  const std::optional<Error> cluster_error = check_lost_jobs(context, launcher, options, state);
  if (continues && flags.empty() && !request.flags.empty()) {
    context.print(fmt::format("The new job keeps the options of job {}.", previous->job));
  }
  request.is_attended = options.is_attended;
  request.until = options.until.empty() ? pending_until(state) : options.until;
  request.consented_sessions =
      std::max(request.consented_sessions, std::min(options.consented_sessions, state.sessions));
  if (!continues) {
    request.purpose = options.purpose;
    request.flags = encrypt_flags(*context.store.shared(), flags);
  }
  std::vector<Payload> events =
      renew_inputs(context, launcher.settings(), options, state, kind, request);
  const Submission next =
      new_submission(launcher, run, previous ? previous->number + 1 : 1, std::move(request));
  if (!options.from.empty()) {  // recorded here, so that a restarted job cannot rewind again
    events.emplace_back(rewind_event(state, run, options.from));
  }
  events.emplace_back(submission_event(next, continues));
  std::optional<Error> cause;
  if (cluster_error) {  // the submission keeps its options for the next resume
    cause = job_not_created(run, next, *cluster_error);
    cause->detail[kFirstUnusedJob] = first_unused_job(state);
    events.emplace_back(records::kSubmissionEnd.event(cause->to_json()));
  }
  append_run_events(context, run, events);
  if (!options.from.empty()) {
    context.print("note: " + rewound_notice(state, options));
  }
  if (cause) {
    throw Error(*cause);
  }
  lock.reset();
  if (previous && may_have_job(*previous)) {
    remove_job(context, *previous);
  }
  create_job(context, launcher, run, next);
  return {run, state.last};
}

bool has_unfinished_request(const RunState& state) {
  if (!runs_on_cluster(state)) {
    return false;
  }
  // These rejections are caused by the job's environment or an operator, and not by its flags.
  const auto code = parse_code(string_field(state.submission->error, "code"));
  return may_have_job(*state.submission) || state.sessions == 0 || code == Code::tool_missing ||
         code == Code::tool_version || code == Code::state_key_missing ||
         code == Code::secret_source_failed || code == Code::store_too_new ||
         code == Code::run_stopped;
}

std::string run_without_job(const Error& error) {
  return string_field(error.detail, kNotCreated);
}

Error with_run_in_hint(Error error, const std::string& run, Purpose purpose) {
  if (!error.detail.contains("run")) {  // otherwise the hint is about that run
    complete_hint(error, {.continuation = continuation_of(purpose), .run = run});
  }
  return error;
}

}  // namespace runbook
