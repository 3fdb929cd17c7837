#include "engine/cluster/expired_run.h"

#include <fmt/core.h>

#include <memory>
#include <vector>

#include "engine/base/error.h"
#include "engine/base/identity.h"
#include "engine/cluster/job_request.h"
#include "engine/cluster/submission_record.h"
#include "engine/journal/load.h"
#include "engine/journal/submission.h"
#include "engine/journal/waits/expired_questions.h"
#include "engine/session/admission.h"
#include "engine/session/answer_obstacles.h"

namespace runbook {
namespace {

/// Returns the ID of the schedule's own run that blocks the tick; otherwise an empty string.
std::string blocking_earlier_tick(const ClusterContext& context, const Json& schedule,
                                  const Tick& tick) {
  Admission asked{.run = {}, .alone_of_recipe = schedule.at("fresh") != true, .is_tick = true};
  asked.run.recipe = tick.recipe;
  asked.run.once_for = tick.once_for;
  asked.run.lock = schedule.at("lock");
  const std::optional<Rival> rival = find_rival(context.store, context.project, asked);
  if (!rival || rival->run.once_for == tick.once_for ||
      !rival->run.once_for.ends_with(" " + string_field(schedule, "scope"))) {
    return {};
  }
  return rival->run.id;
}

/// As after an answer, the job must not retry a failed step, and needs the run's volume.
bool can_fail_in_tick(const RunState& state, const Json& schedule, Timestamp now) {
  if (!runs_on_cluster(state) || is_submitted(state) || state.phase != RunPhase::waiting ||
      expired_questions(state, now).empty()) {
    return false;
  }
  const JobRequest request = JobRequest::from_json(state.submission->request);
  return request.purpose == Purpose::run && schedule.at("cluster") == state.submission->cluster &&
         request.volume == JobRequest::from_json(schedule.at("request")).volume &&
         answer_obstacles(state, {}).empty();
}

}  // namespace

std::optional<ExpiredRun> take_expired_run(const ClusterContext& context, const Json& schedule,
                                           const Tick& tick, const std::string& job) {
  const std::string run = blocking_earlier_tick(context, schedule, tick);
  if (run.empty()) {
    return std::nullopt;
  }
  RunState state = read_run_state(context.store, run);
  if (is_submitted(state) && state.submission->number > 1 && state.submission->job == job) {
    return ExpiredRun{run, state.submission->number};
  }
  const Timestamp now = context.clock.now();
  if (!can_fail_in_tick(state, schedule, now)) {
    return std::nullopt;
  }
  std::unique_ptr<RunLock> lock;
  try {
    lock = context.store.lock_run(run, actor_name());
  } catch (const Error& error) {
    if (error.code != Code::run_locked) {
      throw;
    }
    return std::nullopt;  // an operator was quicker
  }
  state = read_run_state(context.store, run);
  if (!can_fail_in_tick(state, schedule, now)) {
    return std::nullopt;
  }
  std::vector<Event> events;
  for (const std::string& step : expired_questions(state, now)) {
    events.push_back(expiry_event(state, step));
  }
  Submission next = state.submission.value();
  ++next.number;
  next.job = job;
  events.push_back({.payload = submission_event(next, true)});
  append_directly(context.store, run, context.clock, events);
  context.print(fmt::format("A question of run {} has expired. Finishing that run first.", run));
  return ExpiredRun{run, next.number};
}

}  // namespace runbook
