#pragma once
// A recorded result refers to a secret wherever it contained the value, even by coincidence.

#include <string>

#include "engine/step/session.h"

namespace runbook {

/// Returns a sentence that names the finished steps whose results a new value of the secret
/// changes, or an empty string.
std::string rotated_results_text(const Session& session, const std::string& secret);

/// Prints that sentence as a warning, if there is one.
void warn_of_rotated_results(const Session& session, const std::string& secret);

}  // namespace runbook
