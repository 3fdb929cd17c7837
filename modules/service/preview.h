#pragma once
// Services in a dry run. Only functions that a dry run executes, such as ssh.forward, really start
// one; its files are in the dry run's temporary directory.

#include <string>

#include "engine/module/module.h"
#include "engine/service/service.h"

namespace runbook::service {

/// Returns whether a dry run has really started the service that the call names.
bool is_started_by_dry_run(Call& call);

/// Returns owner_of(call), but in a dry run the real run's services unless is_started_by_dry_run().
/// Use it only to read. Abandons the step if the dry run has skipped the start of the service.
Services& observed_owner(Call& call);

std::string describe_start(Call& call);
std::string describe_stop(Call& call);

/// Records that the service would be running. `port` is its fixed port, or 0.
Preview skip_start(Call& call, int port);
/// Predicts service.stop. REQUIRES: !is_started_by_dry_run(call).
Preview skip_stop(Call& call);

}  // namespace runbook::service
