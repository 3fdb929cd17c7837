#pragma once
// Keeps the deployments that modules report in the journal, and lists those that a resume checks.

#include <memory>
#include <string>
#include <vector>

#include "engine/journal/records/deployment_records.h"
#include "engine/step/replay/rules/deployment_log.h"
#include "engine/step/session.h"

namespace runbook {

/// `attempt` is null in a probe. Both must outlive the log.
std::unique_ptr<DeploymentLog> make_deployment_log(Session& session, const Attempt* attempt);

/// Durably records that the run is about to execute a command, which may change any deployment.
Task<void> record_command(Session& session);

/// The run's changes of one deployment, one for each step, oldest first. It is never empty. It may
/// include calls that left the deployment unchanged.
using DeploymentHistory = std::vector<records::ContentChangeEntry>;

/// Returns the deployments whose last change a resume keeps, in the order of those changes.
std::vector<DeploymentHistory> kept_deployments(const RunState& state);

/// Ends the checks of the deployment with this record key, until the run changes it again.
void stop_checking_deployment(Session& session, const std::string& key);

}  // namespace runbook
