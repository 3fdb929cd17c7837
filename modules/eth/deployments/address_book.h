#pragma once
// Decides which records of a name apply to the chain of a call. A fork or a restarted development
// chain has the same chain ID, and often the same genesis block.

#include "modules/eth/deployments/records.h"

namespace runbook::eth {

/// Returns the finished deployments of the call's name on this chain, the oldest first. Waits for a
/// pending one. Throws Error(deployment_pending), and Error(deployment_missing) if a live chain
/// does not have the code of the newest. Always asks the real node, not the fork of a plan.
Task<std::vector<DeploymentRecord>> find_deployments(Call& call, ChainIdentity chain);

/// Does the same, and returns with the name's lease. Completes or removes pending records, and
/// voids the sender's own abandoned deployment.
Task<std::vector<DeploymentRecord>> claim_name(Call& call, KnownChain chain);

/// Returns "no deployment named "Vault" is recorded for chain 1".
std::string not_recorded_text(const Call& call, const ChainIdentity& chain);

/// Makes find_deployments() return a record that exists only in this dry run. Until `fields` has an
/// address, it abandons the step instead.
void plan_deployment(Call& call, const ChainIdentity& chain, Json fields);

}  // namespace runbook::eth
