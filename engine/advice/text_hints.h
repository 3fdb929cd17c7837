#pragma once
// Reads hints that exist only as text: those of recipes, modules and stored errors.

#include <string_view>

#include "engine/base/advice.h"
#include "engine/base/error.h"

namespace runbook {

/// Each line is a finding ("Sentence." or "note: text") or an answer ("text", "text: COMMAND", or
/// "text:" above indented commands). The commands are ShellLines.
Advice advice_in_hint(std::string_view hint);
/// Returns whether the hint of a module's failed command only points to the command's output.
bool points_to_output(const Error& error);

}  // namespace runbook
