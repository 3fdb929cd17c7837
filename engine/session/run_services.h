#pragma once
// The services of a run are recorded when they start and end, and found again when the run is
// resumed.

#include "engine/session/engine_parts.h"

namespace runbook {

/// Records from now on when a service starts and ends.
void record_services(EngineParts& parts);

/// Looks for each recorded service that has not been ended and was started by a call that is done.
/// Starts one that is gone again, with the same command and port, if its restart rule allows that;
/// else throws SessionStop, which says since when it is gone. Throws it also if the port is taken
/// and steps were done since. Fails as Services::start() does.
Task<void> find_services_again(EngineParts& parts);

/// Ends all services of the run that live, and says which. Fails as Services::stop().
Task<void> end_services(EngineParts& parts);

/// Says which services go on after the end of the run. Fails as Services::status().
void name_services(EngineParts& parts);

}  // namespace runbook
