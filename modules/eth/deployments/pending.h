#pragma once
// A named deployment is recorded as pending before it is sent. If its run does not complete the
// record, the next call finds the outcome from the signed transaction and the chain.

#include "modules/eth/deployments/records.h"

namespace runbook::eth {

/// Without `completed` and `undecided`, the transaction has created no contract and never will.
struct PendingOutcome {
  Json completed = Json::value_t::null;  ///< the record's new fields, if the contract exists
  std::optional<Error> undecided{};      ///< deployment_pending, if it may still be created
  /// Its call is open and uses this URL, so it is resent even if the node was restarted.
  bool is_resent_here = false;
};

/// Reads the store and the chain, and changes neither. REQUIRES: record.is_pending().
Task<PendingOutcome> examine_pending(Call& call, KnownChain chain, DeploymentRecord record);

}  // namespace runbook::eth
