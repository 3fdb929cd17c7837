#pragma once
// Follows one version of a job until it runs, has ended or has failed, and says all the time why it
// is not so yet.

#include <cstdint>

#include "modules/nomad/agent.h"
#include "modules/nomad/verdict.h"

namespace runbook::nomad {

/// Returns what Nomad says of the job now. Throws as Agent::get().
Task<JobSnapshot> look_at(Agent& agent, std::string id);
/// Returns the versions that Nomad keeps, the newest first. There are none if there is no such job.
/// Throws likewise.
Task<Json> versions_of(Agent& agent, std::string id);

enum class RolloutGoal : std::uint8_t {
  healthy,   ///< canaries may still await their promotion
  replaced,  ///< canaries are promoted, and the allocations that they replace have stopped
};

/// Waits until the version runs or has ended, unless the call does not wait. If someone scales the
/// job meanwhile, it follows the scaled version. Returns { id, namespace, version, index, status,
/// deployment? }. Throws an Error with effect done: nomad_failed, nomad_reverted, nomad_changed,
/// nomad_not_found, nomad_unplaceable, nomad_timed_out, or what Nomad refuses to show.
Task<Json> follow(Call& call, Agent& agent, JobVersion version,
                  RolloutGoal goal = RolloutGoal::healthy);

/// Returns `own`, the options wait, watch and timeout, and those of with_agent().
std::vector<Option> with_rollout(std::vector<Option> own);
/// Returns the fields that run_job, promote and revert return.
std::vector<Field> rollout_fields();
/// Returns the errors of these primitives.
std::vector<Code> rollout_errors();

}  // namespace runbook::nomad
