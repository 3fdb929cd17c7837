#pragma once
// The phases of eth.deploy. With `name` or `salt`, a call may reuse a contract and send nothing.

#include "engine/module/module.h"

namespace runbook::eth {

/// Returns transaction_identity(), and the name if there is one.
Json deploy_identity(Call& call);
/// Returns the intent of a transaction, or { reused, text } with the result of the call. Throws as
/// claim_name() and prepare_transaction(), and Error(deployment_changed).
Task<Intent> prepare_deploy(Call& call);
/// These two complete the pending record of a named deployment.
Task<Json> run_deploy(Call& call);
Task<Outcome> probe_deploy(Call& call);
Task<Preview> preview_deploy(Call& call);

}  // namespace runbook::eth
