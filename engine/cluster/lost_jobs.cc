#include "engine/cluster/lost_jobs.h"

#include <fmt/format.h>

#include "engine/base/advice_text.h"
#include "engine/base/json.h"
#include "engine/journal/load.h"
#include "engine/journal/submission.h"
#include "engine/store/restore_advice.h"

namespace runbook {
namespace {

bool has_open_job_succeeded(const ClusterContext& context, const ClusterLauncher& launcher,
                            const std::string& run, const RunState& state) {
  if (!is_submitted(state) || !has_job_succeeded(launcher, state.submission->job)) {
    return false;
  }
  return read_run_state(context.store, run).last == state.last;  // it did not just finish
}

}  // namespace

std::string submission_job_name(const std::string& run, std::uint32_t number) {
  return fmt::format("runbook-{}-{}", run, number);
}

std::uint32_t first_unused_job(const RunState& state) {
  if (!state.submission) {
    return 1;
  }
  const Json& error = state.submission->error;
  if (error.contains("detail") && error.at("detail").contains(kFirstUnusedJob)) {
    return error.at("detail").at(kFirstUnusedJob);
  }
  return state.submission->number + 1;
}

std::vector<std::string> find_lost_jobs(const ClusterContext& context,
                                        const ClusterLauncher& launcher, const std::string& run) {
  const std::uint32_t next = first_unused_job(read_run_state(context.store, run));
  const Json found = launcher.call("job_numbers", {{"run", run}, {"next", next}});
  // Read again, because a colleague may have submitted one of those jobs in the meantime.
  const RunState state = read_run_state(context.store, run);
  std::vector<std::string> jobs;
  if (has_open_job_succeeded(context, launcher, run, state)) {
    jobs.push_back(state.submission->job);
  }
  for (const std::uint32_t number : found.at("numbers").get<std::vector<std::uint32_t>>()) {
    if (number >= first_unused_job(state)) {
      jobs.push_back(submission_job_name(run, number));
    }
  }
  return jobs;
}

Error lost_jobs_error(const ClusterLauncher& launcher, const std::string& run,
                      const std::vector<std::string>& jobs) {
  return advised_error(
      Code::store_restored,
      fmt::format("the database has lost events of run {}: it does not record the work of job "
                  "{} on {}. It may have been restored from a backup",
                  run, fmt::join(jobs, " and job "), launcher.settings().name),
      lost_events_advice(
          run, "check which steps took effect, because they would run again; the job's log is in " +
                   launcher.place()),
      Json{{"run", run}});
}

void delete_lost_jobs(const ClusterContext& context, const ClusterLauncher& launcher,
                      const std::string& run) {
  for (const std::string& job : find_lost_jobs(context, launcher, run)) {
    launcher.call("remove", {{"name", job}, {"purge", true}});
    context.print(fmt::format("Deleted job {} from {}.", job, launcher.settings().name));
  }
}

}  // namespace runbook
