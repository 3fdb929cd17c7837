#pragma once
// The report of a resume that was rejected for a corrected parameter.

#include <string>

#include "engine/advice/suggested_commands.h"
#include "engine/base/error.h"
#include "engine/view/style.h"

namespace runbook {

/// Returns whether explain_changed_parameters() has completed the error.
bool is_corrected_parameter(const Error& error);
/// Returns the change and the steps that it affects.
std::string parameter_findings(const Error& error, const Style& style);
/// Returns "Next:" and the commands, each below its explanation.
std::string parameter_commands(const Error& error, const Style& style,
                               const StateOption& state_option);

}  // namespace runbook
