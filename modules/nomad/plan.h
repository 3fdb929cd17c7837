#pragma once
// Asks a cluster what it would do with a job, without doing it.

#include "modules/nomad/job_file.h"

namespace runbook::nomad {

/// A plan for a job.
struct Plan {
  Json answer;
  std::int64_t index = 0;                ///< of the version that is there now; 0: none
  bool changed = false;                  ///< whether the job must be registered
  std::vector<std::string> differences;  ///< only for display, without secrets
  std::string unplaced;                  ///< why no node takes it
};

/// Returns the plan for a job that has these versions. Throws as Agent::send(), effect none.
Task<Plan> plan_of(Agent& agent, const JobFile& file, const Json& versions);

/// Returns when a periodic job is launched next, "2026-12-20T18:00:00Z", or null for other jobs.
Json next_launch_of(const Plan& plan);

}  // namespace runbook::nomad
