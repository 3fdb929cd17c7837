#pragma once
// Asks a terminal for the required parameters that no source has.

#include <functional>

#include "engine/session/inputs.h"
#include "engine/session/run_reporter.h"

namespace runbook {

/// Returns what `read` returns. If it fails only for missing parameters and
/// somebody can be asked, this adds their values to `options.prompted`, and calls it again. Throws
/// the error of `read` otherwise, also if the question is left open. REQUIRES: no event loop is
/// running.
Inputs read_inputs_or_ask(const std::function<Inputs()>& read, const Header& header,
                          const RunOptions& options, RunReporter& reporter);

}  // namespace runbook
