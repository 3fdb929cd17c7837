#pragma once
// Builds the descriptions and previews of a dry run. Sends no requests.

#include "modules/nomad/plan.h"
#include "modules/nomad/verdict.h"

namespace runbook::nomad {

std::string describe_run_job(Call& call);
std::string describe_stop_job(Call& call);
std::string describe_promote(Call& call);
std::string describe_revert(Call& call);
std::string describe_api_request(Call& call);

/// Returns what registering the job would change, one line each, without secrets.
std::string registration_note(const Call& call, const JobFile& file, const Plan& plan,
                              const Json& versions);

/// Returns the preview of a run_job call that creates the version after `versions`.
Preview new_version_preview(const Call& call, const Agent& agent, const JobFile& file,
                            const Json& versions, std::string note);

/// Returns the preview of a run_job call that sends nothing and follows the current version.
Preview current_version_preview(const Call& call, const Agent& agent, const Plan& plan,
                                const JobVersion& version, const Verdict& verdict);

}  // namespace runbook::nomad
