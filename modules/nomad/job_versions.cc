#include "modules/nomad/job_versions.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "modules/content_check.h"
#include "modules/nomad/change.h"
#include "modules/nomad/deployed_job.h"
#include "modules/nomad/fields.h"
#include "modules/rollback_rule.h"

namespace runbook::nomad {
namespace {

using JobChangeState = tool::RunChange::State;

constexpr const char* kStopMark = "stop";

tool::ObjectRevision revision_of_job(const Json& job) {
  const bool is_stopped = flag_in(job, "Stop");
  return {number_in(job, "Version"), is_stopped ? tool::kNothingRunning : job_content(job),
          digest_of(job), flag_in(job, "Stable") && !is_stopped};
}

bool expects_deployment(const Json& job) {
  return string_field(job, "Type") == "service" &&
         std::ranges::any_of(field(job, "TaskGroups"), [](const Json& group) {
           return number_in(group, "Count") > 0 &&
                  number_in(field(group, "Update"), "MaxParallel") > 0;
         });
}

/// A failure does not count if Nomad has replaced the allocation by one of the same version.
bool has_failed_allocation(const std::vector<Json>& allocations) {
  return std::ranges::any_of(allocations, [&allocations](const Json& allocation) {
    const auto is_successor = [&allocation](const Json& other) {
      return field(other, "ID") == field(allocation, "NextAllocation");
    };
    return string_field(allocation, "ClientStatus") == "failed" &&
           std::ranges::none_of(allocations, is_successor);
  });
}

/// Only a successful deployment makes a version stable. A version that gets no deployment is judged
/// by its allocations.
bool works_without_deployment(const Json& job, const JobSnapshot& now) {
  const JobVersion version{string_field(job, "ID"), number_in(job, "JobModifyIndex"),
                           number_in(job, "Version")};
  return !flag_in(job, "Stop") && !expects_deployment(job) &&
         element_with(now.deployments, "JobSpecModifyIndex", version.index).is_null() &&
         !has_failed_allocation(all_allocations_of(version, now));
}

/// The oldest first.
std::vector<tool::ObjectRevision> job_history(const JobSnapshot& now) {
  std::vector<tool::ObjectRevision> history;
  for (auto job = now.versions.rbegin(); job != now.versions.rend(); ++job) {
    tool::ObjectRevision revision = revision_of_job(*job);
    revision.is_good = revision.is_good || works_without_deployment(*job, now);
    history.push_back(std::move(revision));
  }
  return history;
}

tool::RunChanges changes_of_call(Call& call, const Agent& agent) {
  return {call, deployed_job_id(call, {{"id", call.text("id")}, {"namespace", agent.space()}})};
}

/// Identifies the versions of changes that were interrupted, or whose content was not recorded. A
/// change can only have created the version after the one that it found. A purge restarts the
/// numbers, so that version must also have the change's mark.
Task<void> close_job_changes(tool::RunChanges& changes, Agent& agent, const Json& versions) {
  for (tool::RunChange& change : changes.all()) {
    const std::int64_t number = change.found.content.empty() ? 0 : change.found.number + 1;
    const Json& job = element_with(versions, "Version", number);
    if (job.is_null() || !change.left.content.empty() ||
        change.state == JobChangeState::without_effect) {
      continue;
    }
    const tool::ObjectRevision created = revision_of_job(job);
    std::optional<bool> is_own = flag_in(job, "Stop");
    if (change.mark != kStopMark) {
      const Json intent{{"id", job.at("ID")}, {"version", number}, {"mark", change.mark}};
      is_own = co_await has_mark(agent, intent);
    }
    if (change.state == JobChangeState::open) {
      if (is_own) {
        change.close(*is_own ? std::optional(created) : std::nullopt);
      }
    } else if (is_own.value_or(true) || created.exact == change.found.exact) {
      change.left = created;  // the retry of an unchanged job has no mark
    }
  }
}

}  // namespace

Task<void> record_job_change(Call& call, Agent& agent, Json intent, Json versions, bool is_stop) {
  JobSnapshot now;
  if (!versions.empty() && !flag_in(versions.front(), "Stable") &&
      !flag_in(versions.front(), "Stop") && !is_launched_later(versions.front())) {
    const std::string id = string_field(intent, "id");
    now.deployments = co_await agent.get(job_path(id, "/deployments"));
    now.allocations = co_await agent.get(job_path(id, "/allocations"));
  }
  now.versions = versions;
  tool::RunChange change = tool::change_after(job_history(now));
  change.mark = is_stop ? kStopMark : string_field(intent, "mark");
  tool::RunChanges changes(call, deployed_job_id(call, intent));
  co_await close_job_changes(changes, agent, versions);
  co_await changes.begin(std::move(change));
}

void record_job_outcome(Call& call, const Json& intent, bool has_created_version, const Json& job) {
  const tool::ObjectRevision created =
      job.is_null() ? tool::ObjectRevision() : revision_of_job(job);
  tool::RunChanges(call, deployed_job_id(call, intent))
      .finish(has_created_version ? std::optional(created) : std::nullopt);
}

void record_job_stop(Call& call, const Json& intent) {
  record_job_outcome(call, intent, true, {{"Version", field(intent, "version")}, {"Stop", true}});
}

bool has_job_changes(Call& call, const Json& intent) {
  return !tool::RunChanges(call, deployed_job_id(call, intent)).all().empty();
}

// ContentCheck alone would accept any content after a command, such as a test of the canaries.
Task<void> require_own_content(Call& call, Agent& agent, Json versions) {
  tool::RunChanges changes = changes_of_call(call, agent);
  co_await close_job_changes(changes, agent, versions);
  const std::string live = versions.empty() ? "" : job_content(versions.front());
  const bool is_restored = live == changes.restored().content;
  std::string expected = changes.restored().content;
  if (!changes.all().empty()) {
    const tool::RunChange& last = changes.all().back();
    if (last.state == JobChangeState::made) {
      expected = last.left.content;
    } else if (last.left.content.empty() && !is_restored) {
      expected = last.found.content;
    }
  }
  tool::ContentCheck(expected).require(live, Code::nomad_changed, "job " + call.text("id"),
                                       agent.command("job history -p", call.text("id")));
}

Task<std::optional<std::int64_t>> choose_version(Call& call, Agent& agent, JobSnapshot now) {
  tool::RunChanges changes = changes_of_call(call, agent);
  co_await close_job_changes(changes, agent, now.versions);
  const std::string id = call.text("id");
  const std::vector<tool::ObjectRevision> history = job_history(now);
  const tool::RollbackSubject subject{
      .name = "job " + id,
      .noun = "version",
      .live = history.empty() ? tool::ObjectRevision() : history.back(),
      .kept = history,
      .conflict_code = Code::nomad_changed,
      .missing_code = Code::nomad_not_found,
      .history_command = agent.command("job history -p", id),
      .rollback_command = agent.command("job revert", id) + " "};
  const std::int64_t number = changes.choose_target(subject).number;
  const bool has_target =
      call.has("version") ||
      std::ranges::count(changes.all(), JobChangeState::reverting, &tool::RunChange::state) > 0;
  if (!history.empty() && !call.has("version") && number == subject.live.number &&
      (subject.live.is_good || !has_target)) {
    tool::announce_no_rollback(call, subject.name, "version", number);
  }
  co_return has_target ? std::optional(number) : std::nullopt;
}

void finish_revert(Call& call) {
  tool::RunChanges(call, deployed_job_id(call, call.intent())).finish_rollback();
}

}  // namespace runbook::nomad
