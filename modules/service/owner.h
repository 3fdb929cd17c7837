#pragma once
// Finds the services of the run that a call's `run` option names.

#include "engine/module/module.h"
#include "engine/service/service.h"

namespace runbook::service {

/// Returns the services of that run, or of the calling run if the option is absent. Changes to
/// another run's services are not recorded in its journal. Throws Error(option_invalid) if the
/// option is not a full run ID.
Services& owner_of(Call& call);

/// Returns the services whose files are in the directory of this run. REQUIRES: a full run ID.
Services& services_in_runs_folder(Host& host, const std::string& run);

}  // namespace runbook::service
