#pragma once
// The stops for a parameter or secret that has another value than in the run's latest session.

#include <set>
#include <string>

#include "engine/base/advice.h"
#include "engine/session/inputs.h"

namespace runbook {

/// Returns the resume that keeps the recorded values of these parameters, and has no -p or -P.
CommandLine keeping_command(const RunOptions& options, std::set<std::string> names,
                            const CommandLine::Options& placement = {});

/// Throws Error(secret_changed) if a secret without may_change has another fingerprint.
void reject_changed_secrets(const Header& header, const RunOptions& options,
                            const Json& fingerprints, const Inputs& inputs);

/// Throws Error(parameters_changed) if another parameter without may_change has changed.
void reject_changed_values(const Header& header, const RunOptions& options,
                           const RecordedParameters& recorded, const Inputs& inputs,
                           bool can_restart);

}  // namespace runbook
