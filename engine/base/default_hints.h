#pragma once
// The hints of error_codes.def, with their commands as data.

#include <string_view>

#include "engine/base/advice.h"

namespace runbook {

/// Reads a hint in which braces mark each command: "retry with {runbook resume RUN --rerun STEP}".
/// RUN and STEP are the command's run and step. Other braces are text.
Sentence read_marked_hint(std::string_view hint);

}  // namespace runbook
